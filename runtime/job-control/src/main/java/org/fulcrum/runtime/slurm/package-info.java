/**
 * Access to Slurm: its commands, its settings, and the cgroups of its jobs. This package decides nothing;
 * {@code slurm.node} does. All classes are thread-safe. Calls of {@link org.fulcrum.runtime.slurm.SlurmController}
 * block for up to 20 s.
 */
@NullMarked
package org.fulcrum.runtime.slurm;

import org.jspecify.annotations.NullMarked;
