/**
 * A node beside Slurm (docs/administrators/slurm.md). {@link org.fulcrum.runtime.slurm.node.NodeSlurm} connects the
 * parts. Only the watch has a thread that waits for Slurm's controller; the heartbeat never does.
 */
@NullMarked
package org.fulcrum.runtime.slurm.node;

import org.jspecify.annotations.NullMarked;
