/**
 * A process on its home node. {@code HomeProcess} freezes the process, parks it as a deputy, and rebuilds it in a
 * homecoming. {@code Mirrors} lets the threads of a deputy execute calls.
 *
 * <p>An instance belongs to one thread, unless its class comment allows more.
 */
@NullMarked
package org.fulcrum.runtime.linux.deputy;

import org.jspecify.annotations.NullMarked;
