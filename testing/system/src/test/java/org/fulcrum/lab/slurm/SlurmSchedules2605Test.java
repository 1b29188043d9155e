package org.fulcrum.lab.slurm;

import org.fulcrum.testing.SecondTier;

/** Tests time limits and defragmentation with Slurm 26.05. */
@SecondTier
class SlurmSchedules2605Test extends ScheduleCases {
    SlurmSchedules2605Test() {
        super("26.05");
    }
}
