package org.fulcrum.views.activity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Test;

class ActivityModelTest {
    private static final ProcessKey KEY = new ProcessKey("n1", 7);

    @Test
    void aRunningMoveShowsPhaseAndBytes() {
        ActivityModel.Row row = row(Samples.streaming(KEY, "n1", "n2", 1L << 30, 4L << 30));
        assertEquals(ActivityModel.State.RUNNING, row.state());
        assertEquals(0.25, row.progress());
        assertEquals("streaming, 1.00 of 4.00 GiB", row.detail());
        assertEquals("n1 → n2", row.route());
        assertEquals("xz -T2 /srv/lib.tar  n1:7", row.process());
    }

    @Test
    void anEndedMoveShowsItsResult() {
        ActivityModel.Row row = row(ended(""));
        assertEquals(ActivityModel.State.SUCCEEDED, row.state());
        assertEquals("moved: 96.0 MiB in 412 ms, frozen 38.5 ms", row.detail());
        assertEquals("21 s ago", row.age());
        assertEquals("n1:7#3", row.key());
    }

    @Test
    void anAutomaticMoveShowsItsCause() {
        ActivityModel.Row row = row(ended("leaves a crowded node: pace 0.35 -> 0.90"));
        assertEquals(
                "moved: 96.0 MiB in 412 ms, frozen 38.5 ms; load balancing: the program leaves a crowded node:"
                        + " pace 0.35 -> 0.90",
                row.detail());
    }

    @Test
    void aMoveOfAProgramThatWasLostLaterHasNoTickAndTheDeathHasARow() {
        ProcessSnapshot program = Samples.process("n1", 7, "n2");
        List<ActivityModel.Row> rows = new ActivityModel()
                .rows(new SnapshotIndex(new ClusterBuilder()
                        .processes(program)
                        .activities(ended(""))
                        .losses(Samples.death("n2", program))
                        .build()));
        assertEquals(
                List.of(ActivityModel.State.LOST, ActivityModel.State.LOST),
                rows.stream().map(ActivityModel.Row::state).toList());
        assertEquals(
                "lost with n2; before that moved: 96.0 MiB in 412 ms, frozen 38.5 ms",
                rows.get(0).detail());
        assertEquals(
                "node n2 died; 1 program lost",
                rows.get(1).process() + " " + rows.get(1).detail());
    }

    @Test
    void aMoveOfADrainNamesThePersonAndIsNotCalledAutomatic() {
        assertEquals(
                "moved: 96.0 MiB in 412 ms, frozen 38.5 ms; the program leaves a drained node on the order of root@n3",
                row(ended(ReasonMarks.withPerson("leaves a drained node", "root@n3")))
                        .detail());
    }

    @Test
    void aMoveOfAProgramThatHasEndedHasNoTick() {
        SnapshotIndex cluster =
                new SnapshotIndex(new ClusterBuilder().activities(ended("")).build());
        assertEquals(
                ActivityModel.State.ENDED,
                new ActivityModel().rows(cluster).getFirst().state());
    }

    /** Returns a successful move that a node has ordered for the given reason; empty if a person ordered the move. */
    private static Activity ended(String reason) {
        return new Activity(
                3, KEY, "n1", "n2", MovePhase.DONE, 0, 0, 21_000, Optional.of(Samples.moved("n1", "n2")), reason);
    }

    private static ActivityModel.Row row(Activity activity) {
        return new ActivityModel()
                .rows(new SnapshotIndex(new ClusterBuilder()
                        .processes(Samples.process("n1", 7, "n1"))
                        .activities(activity)
                        .build()))
                .getFirst();
    }
}
