/**
 * Moves processes between nodes. The steps of a move are preflight, build, freeze, capture, stream, commit and resume.
 * If a step fails, the earlier steps are undone. The home node controls the move. The control plane uses the interface
 * {@link org.fulcrum.runtime.move.Engine}.
 *
 * <p>Threads: each move runs on its own thread from order to end. This thread waits for the tracer of the process, for
 * the host's stream and for the control plane, always with a timeout.
 */
@NullMarked
package org.fulcrum.runtime.move;

import org.jspecify.annotations.NullMarked;
