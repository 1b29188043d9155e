/**
 * Calls of a body that wait for their results, and polls that the host answers itself.
 *
 * <p>An instance belongs to one thread, unless its class comment allows more.
 */
@NullMarked
package org.fulcrum.runtime.guest.pending;

import org.jspecify.annotations.NullMarked;
