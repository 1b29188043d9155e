package org.fulcrum.runtime.core.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.domains.Domain;
import net.jqwik.api.domains.DomainContext;
import org.junit.jupiter.api.Test;

/**
 * Tests decisions with invalid figures in reports and measurements. Such figures must not cause invalid decisions or
 * exceptions.
 */
@Domain(Clusters.class)
@Domain(DomainContext.Global.class)
class BadFiguresTest {
    private static final Parameters PARAMETERS = Parameters.DEFAULT;

    @Provide
    Arbitrary<Double> invalidFigures() {
        return Arbitraries.of(Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY, -1.0, -1e300);
    }

    private static NodeView withFigure(NodeView n, int figure, double value) {
        return new NodeView(
                n.name(),
                n.site(),
                figure == 0 ? value : n.cores(),
                figure == 1 ? value : n.speed(),
                figure == 2 ? value : n.load(),
                figure == 3 ? value : n.foreignLoad(),
                figure == 6 ? (long) value : n.memoryTotalBytes(),
                figure == 7 ? (long) value : n.memoryUsedBytes(),
                figure == 4 ? value : n.memoryStall(),
                figure == 5 ? value : n.homeTraffic(),
                n.availability());
    }

    private static ProcessView withFigure(ProcessView p, int figure, double value) {
        return new ProcessView(
                p.id(),
                p.home(),
                p.homeSite(),
                p.user(),
                p.kind(),
                figure == 0 ? value : p.cpuDemand(),
                figure == 1 ? (long) value - 1 : p.bytes(),
                figure == 2 ? value : p.homeSecondsPerSecond(),
                figure == 3 ? value : p.workedSeconds(),
                p.residentMillis(),
                p.stayReason(),
                p.mayLeaveSite());
    }

    private static void assertValid(List<Decision> decisions) {
        for (Decision d : decisions) {
            assertTrue(d.paceThere() > 0 && Double.isFinite(d.paceThere()), d::toString);
            assertTrue(Double.isFinite(d.moveSeconds()) && d.moveSeconds() > 0, d::toString);
            assertFalse(Double.isNaN(d.gainSeconds()), d::toString);
        }
    }

    @Property(tries = 2000)
    void nodeWithInvalidProcessorFiguresReceivesNoProcesses(
            @ForAll Situation s, @ForAll("invalidFigures") double invalid, @ForAll @IntRange(max = 2) int figure) {
        List<KnownNode> candidates = s.candidates().stream()
                .map(k -> new KnownNode(withFigure(k.node(), figure, invalid), k.ageMillis(), k.bytesPerSecond()))
                .toList();
        Situation situation =
                new Situation(s.self(), s.processes(), candidates, s.movesInFlight(), s.rules(), s.chance());
        List<Decision> all = new ArrayList<>(Balance.decide(situation, PARAMETERS));
        all.addAll(DrainPlanner.of(situation, PARAMETERS).steps());
        // A negative load counts as 0. Such a node may receive processes, and Trust rates it afterwards.
        assertTrue(figure == 2 && Double.isFinite(invalid) || all.isEmpty(), all::toString);
    }

    @Property(tries = 2000)
    void decisionsStayValidWithAnyInvalidFigure(
            @ForAll Situation s,
            @ForAll("invalidFigures") double invalid,
            @ForAll @IntRange(max = 7) int figure,
            @ForAll @IntRange(max = 20) int variant) {
        List<KnownNode> candidates = new ArrayList<>(s.candidates());
        for (int i = 0; i < candidates.size(); i += 2) {
            KnownNode k = candidates.get(i);
            candidates.set(
                    i,
                    new KnownNode(
                            withFigure(k.node(), figure, invalid),
                            k.ageMillis(),
                            variant == 0 ? invalid : k.bytesPerSecond()));
        }
        List<ProcessView> processes = new ArrayList<>(s.processes());
        processes.replaceAll(p -> variant % 3 == 1 ? withFigure(p, figure % 4, invalid) : p);
        NodeView self = variant % 3 == 2 ? withFigure(s.self(), figure, invalid) : s.self();
        Situation situation = new Situation(self, processes, candidates, s.movesInFlight(), s.rules(), s.chance());
        assertValid(Balance.decide(situation, PARAMETERS));
        assertValid(DrainPlanner.of(situation, PARAMETERS).steps());
        for (ProcessView p : processes) {
            Optional<String> chosen =
                    BestNode.place(self, p, candidates, s.rules(), PARAMETERS).node();
            assertTrue(chosen.isPresent());
            assertFalse(AdmissionRule.refusal(self, processes, p, 1, s.rules(), PARAMETERS)
                    .filter(String::isEmpty)
                    .isPresent());
        }
    }

    @Property
    void processWithInvalidMeasurementStaysAndDrainGivesReason(
            @ForAll Situation s, @ForAll @IntRange(max = 3) int figure) {
        List<ProcessView> processes = s.processes().stream()
                .map(p -> withFigure(p, figure, Double.NaN))
                .toList();
        Situation situation =
                new Situation(s.self(), processes, s.candidates(), s.movesInFlight(), s.rules(), s.chance());
        assertEquals(List.of(), Balance.decide(situation, PARAMETERS));
        DrainSteps drain = DrainPlanner.of(situation, PARAMETERS);
        assertEquals(processes.size(), drain.staying().size());
        drain.staying().forEach(stay -> assertFalse(stay.why().isEmpty()));
    }

    @Test
    void nodeWithoutCoresOrSpeedIsNoCandidate() {
        NodeView idle = Clusters.node("idle", 4, 1, 0, 1000, 0);
        for (NodeView unusable :
                List.of(withFigure(idle, 0, 0), withFigure(idle, 1, 0), withFigure(idle, 1, Double.NaN))) {
            List<KnownNode> known = List.of(new KnownNode(unusable, 0, 1));
            assertEquals(List.of(), new Candidates(Clusters.node("here", 4, 1, 9, 1000, 0), known, PARAMETERS).all());
        }
    }
}
