package org.fulcrum.views.map.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Test;

class MapModelTest {
    private static final ProcessKey KEY = new ProcessKey("n1", 7);

    private final MapModel model = new MapModel();

    @Test
    void cardsAreSortedByNodeNumberAndOmitObservers() {
        model.apply(new SnapshotIndex(new ClusterBuilder()
                .nodes(Samples.node("n10"), Samples.node("n2"), Samples.observer("console"), Samples.node("n1"))
                .build()));
        assertEquals(
                List.of("n1", "n2", "n10"),
                model.cards().stream().map(card -> card.node().name()).toList());
    }

    @Test
    void aProcessIsOnTheCardWhereItRuns() {
        model.apply(new SnapshotIndex(Samples.cluster(
                Samples.process("n2", 9, "n2"), Samples.process("n1", 8, "n2"), Samples.process("n1", 7, "n2"))));
        assertEquals(List.of("n1:7", "n1:8", "n2:9"), keys(model.cards().get(1).processes()));
        assertTrue(model.cards().get(0).processes().isEmpty());
    }

    @Test
    void oneSiteIsALaneWithoutAName() {
        model.apply(new SnapshotIndex(Samples.cluster()));
        assertEquals(1, model.lanes().size());
        assertEquals("", model.lanes().getFirst().name());
        assertEquals(model.cards(), model.lanes().getFirst().cards());
        assertEquals(Optional.empty(), model.otherSite("n1"));
    }

    @Test
    void severalSitesAreLanesInTheOrderOfTheSnapshot() {
        SiteSnapshot siteB = Samples.site("b", true, 0, 0);
        model.apply(new SnapshotIndex(Samples.twoSites(siteB, 1)
                .processes(Samples.process("n1", 7, "n3"))
                .sites(Samples.localSite("a"), Samples.siteWithoutReport("z"), siteB)
                .build()));
        assertEquals(
                List.of("a n1 n2", "z", "b n3 n4"),
                model.lanes().stream()
                        .map(lane -> Stream.concat(
                                        Stream.of(lane.name()),
                                        lane.cards().stream()
                                                .map(card -> card.node().name()))
                                .collect(Collectors.joining(" ")))
                        .toList());
        assertEquals(
                List.of("n1:7"), keys(model.lanes().get(2).cards().getFirst().processes()));
        assertEquals(Optional.of("b"), model.otherSite("n3"));
        assertEquals(Optional.empty(), model.otherSite("n1"));
    }

    @Test
    void aProcessOnAnAbsentNodeIsListedSeparately() {
        model.apply(new SnapshotIndex(Samples.cluster(Samples.process("n1", 7, "n9"))));
        assertEquals(List.of("n1:7"), keys(model.processesOnAbsentNodes()));
    }

    @Test
    void newSnapshotsUpdateTheDraggedProcess() {
        ProcessSnapshot before = Samples.process("n1", 7, "n1");
        model.apply(new SnapshotIndex(Samples.cluster(before)));
        model.drag(new MapDrag(List.of(before), Optional.of("n2"), Optional.empty(), List.of()));
        model.apply(new SnapshotIndex(Samples.cluster(Samples.process("n1", 7, "n3"))));
        assertEquals("n3", model.drag().orElseThrow().programs().getFirst().node());
        assertEquals(Optional.of("n2"), model.drag().orElseThrow().over());
    }

    @Test
    void aProcessCountsAsMovingFromOrderToEndOfMove() {
        model.apply(new SnapshotIndex(Samples.cluster(Samples.process("n1", 7, "n1"))));
        assertFalse(model.activeMoves().isMoving(KEY));
        model.activeMoves().ordered(List.of(KEY), true);
        assertTrue(model.activeMoves().isMoving(KEY));
        model.activeMoves().ordered(List.of(KEY), false);
        model.apply(new SnapshotIndex(new ClusterBuilder()
                .processes(Samples.process("n1", 7, "n1"))
                .activities(Samples.streaming(KEY, "n1", "n2", 1, 4))
                .build()));
        assertTrue(model.activeMoves().isMoving(KEY));
    }

    private static List<String> keys(List<ProcessSnapshot> processes) {
        return processes.stream().map(p -> p.key().toString()).toList();
    }
}
