/** Reads the kinds and the states of a job's sockets, and finds the quiet moments of its outside connections. */
@NullMarked
package org.fulcrum.runtime.job.socket;

import org.jspecify.annotations.NullMarked;
