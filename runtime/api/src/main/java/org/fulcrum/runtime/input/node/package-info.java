/** Finds the nodes that people name, for the command line and for the daemon. Asks neither DNS nor other nodes. */
@NullMarked
package org.fulcrum.runtime.input.node;

import org.jspecify.annotations.NullMarked;
