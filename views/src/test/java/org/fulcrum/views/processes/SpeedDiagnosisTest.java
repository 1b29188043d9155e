package org.fulcrum.views.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.NodeBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Test;

class SpeedDiagnosisTest {
    private static final ProcessSnapshot CROWDED = Samples.working("n10", 1, "n10", 19, 0);

    private static NodeBuilder node(String name, double demand) {
        return new NodeBuilder(name).processors(1, demand);
    }

    private static SnapshotIndex crowdedWith(NodeBuilder... others) {
        return new ClusterBuilder()
                .nodes(Stream.concat(Stream.of(node("n10", 5)), Stream.of(others))
                        .map(NodeBuilder::build)
                        .toArray(NodeSnapshot[]::new))
                .processes(CROWDED, Samples.process("n10", 2, "n10"), Samples.process("n8", 3, "n10"))
                .index();
    }

    @Test
    void aCrowdedProgramIsSentToTheLeastBusyNode() {
        SpeedDiagnosis diagnosis =
                SpeedDiagnosis.of(crowdedWith(node("n7", 3), node("n8", 2)), CROWDED, Optional.empty());
        assertEquals("wants 1.00 CPUs, gets 0.19: three programs share n10; on n8 it would get 0.33", diagnosis.text());
        assertEquals(0.19, diagnosis.computing(), 1e-9);
        assertEquals(0.81, diagnosis.processorWait(), 1e-9);
    }

    @Test
    void drainingStaleAndForeignNodesAreNotSuggested() {
        SnapshotIndex cluster = new ClusterBuilder()
                .nodes(
                        node("n10", 5).build(),
                        node("n1", 0).availability(Samples.draining(0)).build(),
                        node("n2", 0).ageMillis(9_000).build(),
                        node("n3", 0).site("b").build(),
                        node("n4", 0).build())
                .sites(Samples.localSite("a"))
                .losses(Samples.death("n4"))
                .index();
        assertEquals(
                Optional.empty(),
                SpeedDiagnosis.of(cluster, CROWDED, Optional.empty()).betterNode());
    }

    @Test
    void theSuggestionStaysWhileAnotherNodeIsOnlySlightlyBetter() {
        SnapshotIndex cluster = crowdedWith(node("n7", 2), node("n8", 2.1));
        assertEquals(
                Optional.of("n8"),
                SpeedDiagnosis.of(cluster, CROWDED, Optional.of("n8")).betterNode());
        assertEquals(
                Optional.of("n7"),
                SpeedDiagnosis.of(cluster, CROWDED, Optional.empty()).betterNode());
    }

    @Test
    void aProgramThatWaitsForItsHomeIsSentHome() {
        ProcessSnapshot program = Samples.working("n1", 1, "n2", 100, 1);
        SpeedDiagnosis diagnosis = SpeedDiagnosis.of(new ClusterBuilder().index(), program, Optional.empty());
        assertEquals(
                "wants 1.00 CPUs, gets 1.00: it waits for its home node n1 50 % of the time; at home on n1 it"
                        + " would run about 2.0 times as fast",
                diagnosis.text());
    }

    @Test
    void memoryStallsAreNamedAndAFastProgramGetsNoAdvice() {
        ProcessSnapshot program = Samples.working("n1", 1, "n1", 100, 0);
        SnapshotIndex stalled = new ClusterBuilder()
                .nodes(node("n1", 1).memoryStall(0.31).build(), node("n2", 0).build())
                .index();
        assertEquals(
                "wants 1.00 CPUs, gets 1.00: n1 waits for memory 31 % of the time; on n2 it would get 1.00 and"
                        + " enough memory",
                SpeedDiagnosis.of(stalled, program, Optional.empty()).text());
        assertEquals(
                "wants 1.00 CPUs, gets 1.00: nothing slows it down",
                SpeedDiagnosis.of(new ClusterBuilder().index(), program, Optional.empty())
                        .text());
    }
}
