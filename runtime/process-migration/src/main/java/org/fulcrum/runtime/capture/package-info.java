/** The capture of a stopped process for a move. Home nodes and hosts use the same sequence. */
@NullMarked
package org.fulcrum.runtime.capture;

import org.jspecify.annotations.NullMarked;
