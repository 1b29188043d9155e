package org.fulcrum.lab.slurm;

import org.fulcrum.testing.SecondTier;

/** Tests each Slurm feature with Slurm 26.05. */
@SecondTier
class Slurm2605Test extends SlurmFeatures {
    Slurm2605Test() {
        super("26.05");
    }
}
