/** Parses lists of hosts and ports. */
@NullMarked
package org.fulcrum.runtime.input.network;

import org.jspecify.annotations.NullMarked;
