/**
 * Reads the words that people type: times, sizes, lists of nodes and patterns. Does no I/O and uses no other package,
 * so the decisions, the simulator and the console can all use it. All classes are thread-safe.
 */
@NullMarked
package org.fulcrum.runtime.input;

import org.jspecify.annotations.NullMarked;
