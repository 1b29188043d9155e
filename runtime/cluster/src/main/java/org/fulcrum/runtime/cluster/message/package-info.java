/** The messages that members send to each other, as immutable records. */
@NullMarked
package org.fulcrum.runtime.cluster.message;

import org.jspecify.annotations.NullMarked;
