package org.fulcrum.runtime.jobmanager;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.job.Job;
import org.junit.jupiter.api.Test;

class JobMoveTimesTest {
    private static final Job PLAIN = new Job("j-a", "", "sleep", 5, "ann", 0, 0, 7, 1, 0, "");
    private static final Job OF_SLURM = new Job("j-b", "", "sleep", 5, "ann", 0, 0, 8, 1, 0, "12");
    private static final Verdict QUICK = new Verdict(true, List.of(), 0, 100, 100);

    private final List<Activity> moves = new ArrayList<>();
    private final JobMoveTimes times = new JobMoveTimes(moves::stream);

    private void addMove(long bytes, double millis) {
        MoveResult moved = new MoveResult.Moved(new MoveCost("n2", "n3", bytes, millis, millis));
        moves.add(new Activity(
                        moves.size(),
                        new ProcessKey("n2", 9),
                        "n2",
                        "n3",
                        MovePhase.DONE,
                        bytes,
                        bytes,
                        0,
                        Optional.of(moved),
                        "")
                .ofJob(Optional.of("j-c")));
    }

    @Test
    void smallMovesOfOtherNodesSetTheShortestTime() {
        assertEquals(100, times.estimate().applyAsDouble(PLAIN, QUICK));

        addMove(1 << 20, 600);
        addMove(1 << 20, 1000);
        addMove(1 << 30, 60_000);

        assertEquals(800, times.estimate().applyAsDouble(PLAIN, QUICK));
    }

    @Test
    void onlyJobsOfSlurmPayForTheHandover() {
        for (int i = 0; i < 10; i++) {
            times.add(OF_SLURM, new MoveCost("n1", "n2", 1, 500, 500), 6_500);
        }

        assertEquals(6_100, times.estimate().applyAsDouble(OF_SLURM, QUICK), 10);
        assertEquals(100, times.estimate().applyAsDouble(PLAIN, QUICK));
    }
}
