/**
 * A node beside Slurm (docs/administrators/slurm.md). {@link org.fulcrum.runtime.node.slurm.NodeSlurm} connects the
 * parts. Only the watch has a thread that waits for Slurm's controller; the heartbeat never does.
 */
@NullMarked
package org.fulcrum.runtime.node.slurm;

import org.jspecify.annotations.NullMarked;
