package org.fulcrum.runtime.slurm.timeout;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmPartition;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.allocation.OwnHandlers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeoutRulesTest {
    @ParameterizedTest
    @CsvSource({
        "0 min, NONE, 0, 1000 true",
        "10 min, NONE, 0, 1560 false",
        "10 min, 1, 0, 1020 false",
        "1 min, NONE, 10000000000, 1060 true",
        "UNLIMITED, NONE, 0, never",
        "0 min, UNLIMITED, 0, never"
    })
    void jobGetsAllTimeThatSlurmGrants(String ofSite, String ofPartition, long bytes, String expected) {
        SlurmJob job = SlurmJob.of(Map.of("Partition", "p", "TimeLimit", "10", "EndTime", "1000"));

        assertEquals(
                expected,
                TimeoutSchedule.of(
                                job,
                                bytes,
                                new SlurmSettings(Map.of("OverTimeLimit", ofSite)),
                                List.of(new SlurmPartition(Map.of("PartitionName", "p", "OverTimeLimit", ofPartition))))
                        .map(schedule -> schedule.storeSeconds() + " " + schedule.needsExtension())
                        .orElse("never"));
    }

    @Test
    void updateOverridesTheVariableAndKeepsOtherWords() {
        String comment = TimeWish.TIMEOUT.addTo(TimeWish.TIMEOUT.addTo("note", "store"), "kill");

        assertEquals("note fulcrum:timeout=kill", comment);
        assertEquals("kill", TimeWish.TIMEOUT.valueIn(_ -> "store", comment));
        assertEquals("90", TimeWish.TOTAL_TIME.valueIn(_ -> "90", comment));
    }

    @ParameterizedTest
    @CsvSource({
        "#SBATCH --signal=B:USR1@60, true",
        "#SBATCH -t 5 --signal USR1, true",
        "##SBATCH --signal=USR1, false",
        "#SBATCH -t 5 # --signal=USR1, false",
        "scancel --signal=USR1 7, false"
    })
    void onlyADirectiveRequestsASignal(String line, boolean requests) {
        assertEquals(requests, OwnHandlers.requestsSignal("#!/bin/sh\n" + line + "\n"));
    }
}
