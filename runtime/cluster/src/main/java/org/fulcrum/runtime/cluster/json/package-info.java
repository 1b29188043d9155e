/** The JSON of requests and their results, between members and through ssh. */
@NullMarked
package org.fulcrum.runtime.cluster.json;

import org.jspecify.annotations.NullMarked;
