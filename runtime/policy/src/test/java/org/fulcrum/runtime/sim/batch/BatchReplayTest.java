package org.fulcrum.runtime.sim.batch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.core.room.Demand;
import org.fulcrum.runtime.core.room.Resources;
import org.fulcrum.runtime.core.room.RoomPlanner;
import org.junit.jupiter.api.Test;

class BatchReplayTest {
    private static Workload.Job job(long arrival, long seconds, int cpus) {
        return new Workload.Job(
                arrival,
                seconds,
                seconds,
                new Demand(1, new Resources(cpus, 0), false, BitSet.valueOf(new long[] {3})),
                1,
                true);
    }

    @Test
    void onlyAJobThatDelaysNobodyIsBackfilled() {
        Workload workload = new Workload(
                List.of(new Resources(2, 0)),
                List.of(job(0, 1_000, 1), job(1, 500, 2), job(2, 2_000, 1), job(31, 900, 1)));

        assertEquals(
                List.of(0L, 999L, 1_498L, 0L),
                BatchReplay.run(workload, Optional.empty()).waitSeconds());
    }

    @Test
    void migrationShortensTheWaitOfAWideJobAndCountsAsAWait() {
        Workload workload = new Workload(
                List.of(new Resources(2, 0), new Resources(2, 0)),
                List.of(job(0, 10_000, 1), job(0, 10, 1), job(0, 10_000, 1), job(1_000, 100, 2)));

        assertEquals(
                9_000, BatchReplay.run(workload, Optional.empty()).waitSeconds().getLast());
        assertEquals(
                new BatchReplay.Result(List.of(30L, 0L, 0L, 330L), 1, 1, 1),
                BatchReplay.run(workload, Optional.of(new RoomPlanner(RoomPlanner.DEFAULT_WAIT))));
    }
}
