/** Tests of Fulcrum beside a real Slurm. */
@NullMarked
package org.fulcrum.lab.slurm;

import org.jspecify.annotations.NullMarked;
