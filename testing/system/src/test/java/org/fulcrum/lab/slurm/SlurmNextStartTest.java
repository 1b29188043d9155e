package org.fulcrum.lab.slurm;

import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.condition.EnabledIf;

/** Runs the tests of the next start with this machine's release of Slurm. */
@EnabledIf(
        value = "org.fulcrum.lab.slurm.BatchJob#machineHasCgroupV1",
        disabledReason = "these tests read the files of cgroup v1")
@SecondTier
class SlurmNextStartTest extends NextStartCases {
    SlurmNextStartTest() {
        super("t-slurm-next");
    }
}
