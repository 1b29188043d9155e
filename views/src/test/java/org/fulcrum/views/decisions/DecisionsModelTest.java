package org.fulcrum.views.decisions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.ManualClock;
import org.fulcrum.views.NodeBuilder;
import org.fulcrum.views.RecordedCommands;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedJobs;
import org.fulcrum.views.decisions.DecisionsModel.Row;
import org.junit.jupiter.api.Test;

class DecisionsModelTest {
    private static final ProcessKey KEY = new ProcessKey("n1", 7);
    private static final Recommendation RECOMMENDATION =
            new Recommendation(KEY, "n1", "n3", "leaves a crowded node", 12.4, 96L << 20, List.of("cost 4 here"));

    private final ManualClock clock = new ManualClock();
    private final RecordedCommands commands = new RecordedCommands();
    private final SteadyRecommendations steady = new SteadyRecommendations(clock::millis);
    private final DecisionsModel model = new DecisionsModel(steady, commands);
    private final DecisionsController controller = new DecisionsController(steady, commands, commands, notice -> {});

    private void applySnapshot(String automation, Recommendation... recommendations) {
        clock.advanceSeconds(10);
        apply(new ClusterBuilder()
                .nodes(Stream.of("n1", "n3")
                        .map(name ->
                                new NodeBuilder(name).automation(automation).build())
                        .toArray(NodeSnapshot[]::new))
                .processes(
                        Samples.process("n1", 7, "n1"),
                        Samples.process("n2", 3, "n2"),
                        Samples.process("n10", 3, "n10"))
                .recommendations(recommendations));
    }

    private void apply(ClusterBuilder cluster) {
        steady.apply(cluster.index());
        model.apply(cluster.index());
    }

    @Test
    void aRowShowsTheDetailsOfARecommendation() {
        applySnapshot("manual", RECOMMENDATION);
        Row row = model.rows().getFirst();
        assertEquals("xz -T2 /srv/lib.tar", row.program());
        assertEquals("n1 → n3", row.route());
        assertEquals("It leaves a crowded node", row.cause());
        assertEquals("saves about 12.4 s", row.gain());
        assertEquals("96.0 MiB", row.bytes());
        assertFalse(row.expanded());
    }

    @Test
    void aMoveThatHelpsOnlyOtherProcessesShowsNoGain() {
        applySnapshot(
                "manual",
                new Recommendation(
                        KEY, "n1", "n3", "makes room for processes with a higher priority", -1, 0, List.of()));
        assertEquals("helps other programs", model.rows().getFirst().gain());
    }

    @Test
    void rowsAreInOrderOfNodeAndProcess() {
        Recommendation ten = new Recommendation(new ProcessKey("n10", 3), "n10", "n1", "x", 9, 0, List.of());
        Recommendation two = new Recommendation(new ProcessKey("n2", 3), "n2", "n1", "x", 6, 0, List.of());
        applySnapshot("manual", ten, two, RECOMMENDATION);
        assertEquals(
                List.of("n1:7", "n2:3", "n10:3"),
                model.rows().stream().map(row -> row.process().toString()).toList());
    }

    @Test
    void applyingARecommendationTwiceMovesTheProcessOnce() {
        applySnapshot("manual", RECOMMENDATION);
        controller.apply(model.rows().getFirst().move());
        controller.apply(model.rows().getFirst().move());
        assertEquals(List.of("n1:7 to n3"), commands.orders);
        assertTrue(model.rows().getFirst().moving());
    }

    @Test
    void aRowUnderThePointerShowsThatItsProgramHasMovedOrEnded() {
        applySnapshot("manual", RECOMMENDATION);
        steady.hold(true);
        apply(new ClusterBuilder().processes(Samples.process("n1", 7, "n3")));
        assertTrue(model.rows().getFirst().done());
        apply(new ClusterBuilder());
        assertEquals("the program has ended", model.rows().getFirst().outdated());
    }

    @Test
    void reasonsUseTheWordsOfAdministrators() {
        assertEquals(
                "expected speed 0.52 here, 0.97 there (1 is a reference CPU); assumed error of loads 5 %",
                ReasonText.of(
                        "marginal cost 4.2 here, 1.31 there; pace 0.52 here, 0.97 there; assumed error of loads 5 %"));
        assertEquals(
                "n1: 3.00 of 2 CPUs wanted, speed 0.90, memory 9 %",
                ReasonText.of("n1: demand 3.00 on 2 x 0.90, memory 9 %"));
    }

    @Test
    void reasonsStayExpandedWhileTheNumbersChange() {
        applySnapshot("manual", RECOMMENDATION);
        model.toggle(KEY);
        applySnapshot(
                "manual", new Recommendation(KEY, "n1", "n3", "leaves a crowded node", 9, 1, List.of("cost 3 here")));
        assertTrue(model.rows().getFirst().expanded());
        applySnapshot("manual");
        applySnapshot("manual", RECOMMENDATION);
        assertFalse(model.rows().getFirst().expanded());
    }

    @Test
    void anEmptyListExplainsWhyItIsEmpty() {
        applySnapshot("full");
        assertTrue(model.emptyText().contains("moves automatically"), model.emptyText());
        assertEquals("Automation is full on 2 of 2 nodes: nodes move programs automatically.", model.automationText());
        applySnapshot("manual");
        assertTrue(model.emptyText().contains("no program would save 5 s or more"), model.emptyText());
    }

    @Test
    void recommendationForAJobMovesTheWholeJob() {
        Recommendation ofJob = new Recommendation(KEY, "n1", "n3", Recommendation.WHOLE_JOB, 12.4, 0, List.of());
        ProcessSnapshot first = Samples.process("n1", 7, "n1");
        ClusterBuilder cluster = new ClusterBuilder()
                .nodes(new NodeBuilder("n1").build(), new NodeBuilder("n3").build())
                .processes(first)
                .recommendations(ofJob);
        steady.apply(ScriptedJobs.index(cluster.build(), "admin", ScriptedJobs.job("j-1", first)));

        controller.apply(ofJob);

        assertEquals(List.of("j-1 to n3"), commands.orders);
    }
}
