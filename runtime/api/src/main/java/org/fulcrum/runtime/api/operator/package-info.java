/** What a console or a command can do with a cluster. Most methods are short forms for sending one request. */
@NullMarked
package org.fulcrum.runtime.api.operator;

import org.jspecify.annotations.NullMarked;
