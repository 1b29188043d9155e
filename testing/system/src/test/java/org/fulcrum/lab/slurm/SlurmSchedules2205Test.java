package org.fulcrum.lab.slurm;

import org.fulcrum.testing.SecondTier;

/** Tests time limits and defragmentation with Slurm 22.05. */
@SecondTier
class SlurmSchedules2205Test extends ScheduleCases {
    SlurmSchedules2205Test() {
        super("22.05");
    }
}
