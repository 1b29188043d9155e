/**
 * Changes Slurm's configuration for {@code fulcrum slurm enable}, and takes the changes back. Each change is marked in
 * its file.
 */
@NullMarked
package org.fulcrum.runtime.slurm.setup;

import org.jspecify.annotations.NullMarked;
