/**
 * The processes that this node manages: their residency, their journal, and the link to their host.
 *
 * <p>An instance belongs to one thread, unless its class comment allows more.
 */
@NullMarked
package org.fulcrum.runtime.move.process;

import org.jspecify.annotations.NullMarked;
