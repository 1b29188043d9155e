package org.fulcrum.runtime.node.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the obstacles and warnings of a handover that need no controller. */
class HandoverRulesTest {
    @ParameterizedTest
    @CsvSource({
        "MIXED+DRAIN, none",
        "MIXED+REBOOT_REQUESTED, cancel_reboot n1",
        "ALLOCATED+DRAIN+REBOOT_REQUESTED, cancel_reboot n1",
        "MIXED+DRAIN+POWER_DOWN, State=RESUME"
    })
    void pendingShutdownOfTheOldNodeIsAnObstacle(String state, String advice) {
        String obstacle = RequeueCheck.shutdownObstacle(SlurmNode.parse("NodeName=n1 State=" + state))
                .orElse("none");

        assertTrue(obstacle.contains(advice), obstacle);
    }

    @Test
    void onlyScriptThatUsesTheNodeListGetsAWarning() {
        assertEquals(List.of(), HandoverWarnings.ofScript("#!/bin/sh\n# no srun, no mpirun\necho $SLURM_JOB_ID\n"));
        assertEquals(
                List.of("the script contains SLURM_JOB_NODELIST, but Slurm's variables will still name the old node"),
                HandoverWarnings.ofScript("#!/bin/sh\nssh ${SLURM_JOB_NODELIST} true\n"));
    }

    @Test
    void jobStaysAfterTwoFailedHandoversUntilTheNextOrder() {
        FailedHandovers failures = new FailedHandovers();
        failures.add("j-a", "full");
        failures.add("j-b", "full");
        assertEquals(Optional.empty(), failures.obstacle("j-a"));

        failures.add("j-a", "broken pipe");
        assertTrue(failures.obstacle("j-a").orElseThrow().endsWith("broken pipe"));

        failures.clear();
        assertEquals(Optional.empty(), failures.obstacle("j-a"));
    }
}
