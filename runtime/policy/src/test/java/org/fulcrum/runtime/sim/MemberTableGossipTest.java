package org.fulcrum.runtime.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.fulcrum.runtime.core.balance.Availability;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.input.InvalidLineException;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the two models of gossip: {@link WindowGossip}, the faster one for large simulations, and
 * {@link MemberTableGossip} with the tables of real nodes. Both must lead to similar results.
 */
class MemberTableGossipTest {
    private static Outcome run(Scenario scenario, long seed) {
        return new Simulation(scenario, JobGenerator.create(scenario, seed), "ours", seed, () -> 0).run("ours");
    }

    private static Outcome run(String text, String gossip) throws InvalidLineException {
        return Experiment.run(ScenarioFile.parse(text + "\ngossip " + gossip), "ours", 1, () -> 0);
    }

    /**
     * In a small cluster, a window has room for all nodes. Both models then know the same, so the nodes decide the
     * same.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void bothModelsGiveSameResultInSmallCluster(long seed) {
        Scenario scenario = RandomScenario.of(seed);
        Scenario withRealTables = scenario.with(scenario.settings().withRealTables());
        assertEquals(run(scenario, seed).endings(), run(withRealTables, seed).endings());
    }

    /**
     * In a larger cluster, the real tables contain more nodes than a window has entries, and some of their news is
     * older.
     */
    @Test
    @SecondTier
    void bothModelsGiveSimilarResultsInLargerCluster() throws InvalidLineException {
        String scenario = """
                nodes 64 cores 4
                jobs 12 on n1..n32 length exponential 60s memory 50MB
                until 10min
                """;
        Outcome fast = run(scenario, "fast");
        Outcome real = run(scenario, "real");
        assertEquals(1, fast.meanSlowdown() / real.meanSlowdown(), 0.03);
        assertEquals(1, (double) fast.moves() / real.moves(), 0.25, () -> fast + " " + real);
    }

    @Test
    void nothingMovesInSteadyScenarioWithRealTables() throws InvalidLineException {
        assertEquals(
                0,
                run(Experiment.builtIn("steady").orElseThrow().replaceFirst("(?m)^until .*", "until 10min"), "real")
                        .moves());
    }

    /**
     * Decisions depend on the newest entries, and both models have equally many of them. For example, a node has two or
     * three entries of up to one beat, and about five of up to two beats.
     */
    @Test
    void bothModelsHaveEquallyManyNewEntries() {
        int nodes = 100;
        List<String> names = IntStream.range(0, nodes).mapToObj(i -> "n" + i).toList();
        List<String> site = names.stream().map(n -> "").toList();
        GossipModel fast = new WindowGossip(nodes, new GossipReceivers(site, false, new SplittableRandom(1)), 32, 1);
        GossipModel real =
                new MemberTableGossip(names, new GossipReceivers(site, false, new SplittableRandom(1)), 32, 1);
        for (GossipModel model : List.of(fast, real)) {
            for (int beat = 0; beat < 60 * nodes; beat++) {
                int node = beat % nodes;
                model.beat(node, view(names.get(node)), beat / (double) nodes);
            }
        }
        for (int maxAge : new int[] {1, 2, 3}) {
            assertEquals(
                    1,
                    entriesPerNode(fast, nodes, maxAge) / entriesPerNode(real, nodes, maxAge),
                    0.05,
                    "younger than " + maxAge + " s");
        }
        assertTrue(
                entriesPerNode(real, nodes, 30) > 2 * entriesPerNode(fast, nodes, 30),
                "real tables contain more old entries");
    }

    private static double entriesPerNode(GossipModel model, int nodes, int maxAgeSeconds) {
        long count = 0;
        for (int node = 0; node < nodes; node++) {
            for (KnownNode known : model.knownNodes(node, 60)) {
                count += known.ageMillis() < 1000L * maxAgeSeconds ? 1 : 0;
            }
        }
        return (double) count / nodes;
    }

    private static NodeView view(String name) {
        return new NodeView(name, "", 4, 1, 0, 0, 1000, 0, 0, 0, Availability.OPEN);
    }
}
