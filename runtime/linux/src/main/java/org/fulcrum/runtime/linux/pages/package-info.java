/**
 * Finds the pages of a process that a move must copy, and its guard pages. A {@code WriteTracker} finds the pages that
 * a running process writes. The process need not be traced.
 *
 * <p>An instance belongs to one thread, unless its class comment allows more.
 */
@NullMarked
package org.fulcrum.runtime.linux.pages;

import org.jspecify.annotations.NullMarked;
