package org.fulcrum.views.decisions;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.ManualClock;
import org.fulcrum.views.NodeBuilder;
import org.fulcrum.views.RecordedCommands;
import org.fulcrum.views.Samples;
import org.fulcrum.views.kit.data.Notice;
import org.junit.jupiter.api.Test;

class SteadyRecommendationsTest {
    private static final ProcessSnapshot PROGRAM = Samples.process("n1", 7, "n1");
    private static final Recommendation TO_N2 = to("n2", 20);
    private static final Recommendation TO_N3 = to("n3", 30);

    private final ManualClock clock = new ManualClock();
    private final SteadyRecommendations steady = new SteadyRecommendations(clock::millis);
    private final RecordedCommands commands = new RecordedCommands();
    private final List<Notice> notices = new ArrayList<>();
    private final DecisionsController controller = new DecisionsController(steady, commands, commands, notices::add);

    private static Recommendation to(String node, double gainSeconds) {
        return new Recommendation(PROGRAM.key(), "n1", node, "leaves a crowded node", gainSeconds, 1, List.of());
    }

    private static ClusterBuilder cluster(Recommendation... recommendations) {
        return new ClusterBuilder().processes(PROGRAM).recommendations(recommendations);
    }

    private void after(long seconds, ClusterBuilder cluster) {
        clock.advanceSeconds(seconds);
        steady.apply(cluster.index());
    }

    @Test
    void aRecommendationStaysUnchangedForTenSeconds() {
        after(0, cluster(TO_N2));
        after(1, cluster());
        after(8, cluster(TO_N3));
        assertEquals(List.of(TO_N2), steady.shown());
        after(1, cluster(TO_N3));
        assertEquals(List.of(TO_N3), steady.shown());
        after(9, cluster());
        assertEquals(List.of(TO_N3), steady.shown());
        after(1, cluster());
        assertEquals(List.of(), steady.shown());
    }

    @Test
    void applyOrdersTheShownTargetWhileThePointerHoldsTheList() {
        after(0, cluster(TO_N2));
        steady.hold(true);
        after(60, cluster(TO_N3));
        controller.apply(steady.shown().getFirst());
        assertEquals(List.of("n1:7 to n2"), commands.orders);
        steady.hold(false);
        after(1, cluster(TO_N3));
        assertEquals(List.of(TO_N3), steady.shown());
    }

    @Test
    void smallGainsAreHiddenButMovesWithAnotherPurposeAreShown() {
        after(0, cluster(to("n2", 4.9)));
        assertEquals(List.of(), steady.shown());
        after(1, cluster(to("n2", -1)));
        assertEquals(List.of(to("n2", -1)), steady.shown());
    }

    @Test
    void aChangedSituationIsNamedAndNothingIsMoved() {
        after(0, cluster(TO_N2));
        steady.hold(true);
        assertRefused("the program has ended", cluster().processes());
        assertRefused("the program runs on n3 now", cluster().processes(Samples.process("n1", 7, "n3")));
        assertRefused("the program is lost", cluster().losses(Samples.death("n1", PROGRAM)));
        assertRefused("n2 is dead", cluster().losses(Samples.death("n2")));
        assertRefused("n2 is draining", cluster().availabilityOfN2(Samples.draining(1)));
        assertRefused(
                "n2 has become busy",
                cluster().nodes(new NodeBuilder("n2").processors(4, 6).build()));
        clock.advanceSeconds(10);
        assertRefused("n1 no longer recommends this move", cluster());
    }

    private void assertRefused(String why, ClusterBuilder cluster) {
        after(1, cluster);
        controller.apply(TO_N2);
        assertEquals(List.of(), commands.orders);
        assertEquals(
                "The situation has changed: " + why + ". xz -T2 /srv/lib.tar (n1:7) was not moved.",
                notices.getLast().text());
    }

    @Test
    void aMoveThatIsMadeIsNoLongerRecommended() {
        after(0, cluster(TO_N2));
        after(1, new ClusterBuilder().processes(Samples.process("n1", 7, "n2")).recommendations(TO_N2));

        assertEquals(List.of(), steady.shown());
    }
}
