package org.fulcrum.views.overview;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.runtime.api.balancing.LoadOutlook;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.NodeBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedJobs;
import org.fulcrum.views.SlurmSamples;
import org.fulcrum.views.decisions.SteadyRecommendations;
import org.fulcrum.views.kit.data.ClusterDetails;
import org.fulcrum.views.kit.data.NodeOutlook;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Test;

class AttentionTest {
    private final List<String> calls = new ArrayList<>();
    private final OverviewCommands commands = (OverviewCommands) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {OverviewCommands.class},
            (proxy, method, arguments) -> calls.add(method.getName() + " " + arguments[0]));
    private final SteadyRecommendations recommendations = new SteadyRecommendations(() -> 0);
    private final Attention attention = new Attention(commands, recommendations, ZoneOffset.UTC);

    @Test
    void aHealthyClusterNeedsNoAttention() {
        assertEquals(0, find(Samples.cluster(Samples.process("n1", 7, "n2"))).count());
    }

    private List<String> texts(NodeSnapshot node, NodeOutlook outlook) {
        ClusterSnapshot snapshot = new ClusterBuilder()
                .nodes(node)
                .processes(Samples.process("n1", 7, "n1"))
                .build();
        ClusterDetails details = new ClusterDetails(
                Map.of(),
                Access.UNKNOWN,
                Map.of(),
                Optional.empty(),
                RebootProgress.NONE,
                Map.of(),
                List.of(),
                Map.of("n1", outlook));
        return attention.of(new SnapshotIndex(snapshot, details)).rows().stream()
                .map(Attention.Row::text)
                .toList();
    }

    @Test
    void lastingOverloadNeedsAttentionAndNamesItsObstacle() {
        NodeOutlook outlook = new NodeOutlook(0, Optional.of(new LoadOutlook("", "", "no other node has idle CPUs")));
        assertEquals(List.of(), texts(new NodeBuilder("n1").processors(4, 24).build(), outlook));
        assertEquals(
                List.of("n1 wants 6.0 times its CPUs. Nothing moves: no other node has idle CPUs"),
                texts(new NodeBuilder("n1").processors(4, 24).load(20).build(), outlook));
    }

    @Test
    void growingMemoryNeedsAttentionBeforeItsThreshold() {
        NodeSnapshot node = new NodeBuilder("n1").memoryUse(0.55).build();
        Optional<LoadOutlook> answer = Optional.of(new LoadOutlook("n1:7", "n3", ""));
        assertEquals(List.of(), texts(node, new NodeOutlook(0.001, answer)));
        assertEquals(
                List.of("n1 reaches its memory threshold in about 40 s. Next to leave: xz -T2 /srv/lib.tar, to n3"),
                texts(node, new NodeOutlook(0.01, answer)));
    }

    @Test
    void rowsAreOrderedByGravityAndEachButtonActsOnItsSubject() {
        ProcessSnapshot program = Samples.process("n1", 7, "n1");
        Recommendation move = new Recommendation(program.key(), "n1", "n4", "leaves a crowded node", 74, 1, List.of());
        List<Attention.Row> rows = find(new ClusterBuilder()
                        .nodes(
                                Samples.node("n4"),
                                new NodeBuilder("n1").memoryStall(0.31).build(),
                                new NodeBuilder("n2")
                                        .availability(Samples.draining(1, "n2:5: it uses a GPU"))
                                        .build())
                        .processes(program)
                        .recommendations(move)
                        .sites(Samples.localSite("a"), Samples.siteWithoutReport("b"))
                        .losses(Samples.death("n3", Samples.process("n3", 9, "n3")))
                        .build())
                .rows();
        assertEquals(
                List.of(
                        "1 program was lost with n3 [Show]",
                        "n3 is dead [Dismiss]",
                        "n1 waits for memory 31 % of the time; move xz -T2 /srv/lib.tar to n4 [Move it]",
                        "The drain of n2 is stuck [Show]",
                        "Site b has sent no news [Detach…]",
                        "Move xz -T2 /srv/lib.tar from n1 to n4 to save about 1 min 14 s [Apply]"),
                rows.stream()
                        .map(row -> row.text() + " [" + row.action().label() + "]")
                        .toList());
        assertEquals(
                List.of("xz", "Last news 2026-01-02 03:03:05 UTC", "", "n2:5: it uses a GPU", "", ""),
                rows.stream().map(Attention.Row::details).toList());
        rows.forEach(row -> row.action().callback().run());
        assertEquals(
                List.of("showNode n3", "dismiss n3", "apply " + move, "maintain [n2]", "detach b", "apply " + move),
                calls);
    }

    @Test
    void aSilentNodeNeedsAttentionBeforeItCountsAsDead() {
        ClusterSnapshot cluster = new ClusterBuilder()
                .nodes(new NodeBuilder("n1").ageMillis(25_000).build())
                .build();
        assertEquals(
                "n1 has been silent for 25 s", find(cluster).rows().getFirst().text());
    }

    @Test
    void onlyEightOfManyFindingsAreRows() {
        Attention.Findings findings = find(new ClusterBuilder()
                .losses(IntStream.range(10, 30)
                        .mapToObj(number -> Samples.death("n" + number))
                        .toArray(NodeLoss[]::new))
                .build());
        assertEquals(8, findings.rows().size());
        assertEquals(20, findings.count());
    }

    @Test
    void jobsThatBlockARebootShareOneRowPerCause() {
        List<Attention.Row> rows =
                attention.of(new SlurmSamples().blockedReboot().build()).rows();

        assertEquals(
                List.of(
                        "2 jobs cannot leave: running srun without a job network",
                        "1 job cannot leave: multi-node job without a job network"),
                rows.stream().map(Attention.Row::text).toList());
        assertEquals("""
                job slurm/2 pool (ada) on n2, n3, 60 min left: it has several nodes, but no job network

                Remedy: submit with FULCRUM_NETWORK=on, or list the partition in slurm.movable""", rows.getLast().details());
    }

    @Test
    void deadNodeNamesTheJobThatRestartsAndTheJobThatDoesNot() {
        Attention.Row row = attention
                .of(new SlurmSamples().silentNodeWithOneProtectedJob().build())
                .rows()
                .getFirst();

        assertEquals("n2 is not responding; 1 job restarts; 1 job is unreachable", row.text());
        assertEquals(
                List.of(
                        "job safe (ada): restarts in 2 min from its checkpoint of 03:01",
                        "job plain (ada): no known checkpoint: lost if the node has died"),
                row.details().lines().skip(1).toList());
    }

    private Attention.Findings find(ClusterSnapshot snapshot) {
        SnapshotIndex cluster = new SnapshotIndex(snapshot);
        recommendations.apply(cluster);
        return attention.of(cluster);
    }

    @Test
    void onlyJobsThatAreStoredForOver30DaysNeedAttention() {
        SnapshotIndex cluster = ScriptedJobs.index(
                Samples.cluster(),
                "admin",
                ScriptedJobs.stored("j-a", "n1", Samples.TAKEN_AT.minus(Duration.ofDays(31))),
                ScriptedJobs.stored("j-b", "n1", Samples.TAKEN_AT.minus(Duration.ofDays(29))));

        assertEquals(
                List.of("1 job has been stored for more than 30 days"),
                attention.of(cluster).rows().stream().map(Attention.Row::text).toList());
    }
}
