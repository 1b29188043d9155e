/**
 * The steps of departures, onward moves and homecomings, and the recovery after a step has failed. Each move runs on
 * its own thread.
 */
@NullMarked
package org.fulcrum.runtime.move.steps;

import org.jspecify.annotations.NullMarked;
