package org.fulcrum.lab.slurm;

import org.fulcrum.testing.SecondTier;

/** Tests each Slurm feature with Slurm 24.11. */
@SecondTier
class Slurm2411Test extends SlurmFeatures {
    Slurm2411Test() {
        super("24.11");
    }
}
