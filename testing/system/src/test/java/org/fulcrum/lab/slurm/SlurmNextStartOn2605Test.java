package org.fulcrum.lab.slurm;

import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.condition.EnabledIf;

/** Repeats the tests of the next start with Slurm 26.05, which checks other things in a requeue. */
@EnabledIf(
        value = "org.fulcrum.lab.slurm.BatchJob#machineHasCgroupV1",
        disabledReason = "these tests read the files of cgroup v1")
@SecondTier
class SlurmNextStartOn2605Test extends NextStartCases {
    SlurmNextStartOn2605Test() {
        super("t-slurm-next-2605", "--slurm=26.05");
    }
}
