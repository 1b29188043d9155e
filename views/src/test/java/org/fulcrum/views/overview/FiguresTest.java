package org.fulcrum.views.overview;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.ClusterSample;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.NodeBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.SlurmSamples;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Test;

class FiguresTest {
    @Test
    void figuresCountTheLivingNodesOfTheLocalSiteAndTheMovesOfTheHour() {
        ProcessSnapshot lost = Samples.process("n1", 9, "n3");
        SnapshotIndex cluster = new SnapshotIndex(new ClusterBuilder()
                .nodes(
                        new NodeBuilder("n1").processors(4, 1.5).build(),
                        new NodeBuilder("n2").processors(8, 2).build(),
                        Samples.node("n3"),
                        new NodeBuilder("b1").site("b").build())
                .sites(Samples.localSite("a"), Samples.site("b", true, 0, 0))
                .processes(Samples.process("n1", 7, "n1"), Samples.process("n1", 8, "n2"), lost)
                .losses(Samples.death("n3", lost))
                .activities(movedAgo(4_000), movedAgo(6_000))
                .build());
        ClusterSample sample = new ClusterSample(Samples.TAKEN_AT.minusSeconds(5), 3, 12, 1, 1, 1, 3, 4, 1);
        assertEquals(
                List.of("2 of 3 1 dead", "0 running 1 lost", "3.5 of 12 ", "7 and 2 failed "),
                Figures.of(cluster, List.of(sample, sample), new RecentMoves()).stream()
                        .filter(figure -> !figure.id().equals("memory"))
                        .map(figure -> figure.value() + " " + figure.detail() + " " + figure.note())
                        .toList());
    }

    private static List<String> firstTwo(SlurmSamples cluster) {
        return Figures.of(cluster.build(), List.of(), new RecentMoves()).stream()
                .limit(2)
                .map(figure -> figure.state() + " " + figure.value() + " " + figure.note())
                .toList();
    }

    @Test
    void clusterThatSlurmHasClosedIsAlarming() {
        assertEquals(
                List.of("ALARMING 0 4 closed", "NORMAL 3 3 programs, 0 away"),
                firstTwo(new SlurmSamples().blockedReboot().inState("mixed+drain")));
    }

    @Test
    void jobsOfASilentNodeAreAtRisk() {
        assertEquals(
                List.of("ALARMING 3 1 not responding", "WARNING 0 2 at risk"),
                firstTwo(new SlurmSamples().silentNodeWithOneProtectedJob()));
    }

    private static Activity movedAgo(long millis) {
        return new Activity(
                millis,
                new ProcessKey("n1", 8),
                "n1",
                "n2",
                MovePhase.DONE,
                0,
                0,
                millis,
                Optional.of(Samples.moved("n1", "n2")),
                "");
    }

    @Test
    void moveStillCountsAfterRefusalsHavePushedItOutOfTheSnapshot() {
        RecentMoves recent = new RecentMoves();
        recent.update(new ClusterBuilder().activities(movedAgo(1_000)).build());
        recent.update(new ClusterBuilder().build());

        assertEquals(1, recent.succeededSince(Samples.TAKEN_AT.minusSeconds(5)));
    }

    @Test
    void movesCountIfTheSamplesLackThem() {
        SnapshotIndex cluster = new SnapshotIndex(new ClusterBuilder()
                .activities(movedAgo(6_000), movedAgo(7_000))
                .build());
        ClusterSample afterReboot = new ClusterSample(Samples.TAKEN_AT.minusSeconds(5), 3, 12, 1, 1, 1, 3, 0, 0);

        assertEquals(
                "2",
                Figures.of(cluster, List.of(afterReboot), new RecentMoves())
                        .getLast()
                        .value());
    }

    @Test
    void restartedJobIsNoLongerAtRisk() {
        assertEquals(
                "WARNING 1 1 at risk",
                firstTwo(new SlurmSamples().silentNodeWithOneProtectedJob().afterRestart())
                        .getLast());
    }
}
