package org.fulcrum.lab.slurm;

import org.fulcrum.testing.SecondTier;

/** Tests each Slurm feature with Slurm 22.05. */
@SecondTier
class Slurm2205Test extends SlurmFeatures {
    Slurm2205Test() {
        super("22.05");
    }
}
