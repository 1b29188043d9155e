package org.fulcrum.runtime.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.fulcrum.runtime.core.balance.Cause;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.input.InvalidLineException;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Test;

class SimulationTest {
    private static final RunObserver NO_OBSERVER = () -> 0;

    private static final List<String> OTHER_POLICIES = List.of("none", "round-robin", "least-loaded", "power-of-two");

    private static Outcome run(String scenario, String policy, long seed) {
        return Experiment.run(Experiment.builtInScenario(scenario), policy, seed, () -> 0);
    }

    private static Outcome runText(String text, String policy) throws InvalidLineException {
        return Experiment.run(ScenarioFile.parse(text), policy, 1, () -> 0);
    }

    @Test
    void sameSeedGivesSameResult() {
        assertEquals(
                Experiment.runRandom("ours", 7, Parameters.DEFAULT, NO_OBSERVER),
                Experiment.runRandom("ours", 7, Parameters.DEFAULT, NO_OBSERVER));
        assertEquals(run("sites", "ours", 3).log(), run("sites", "ours", 3).log());
    }

    @Test
    void nothingMovesOnBalancedClusterDespiteNoise() {
        for (long seed = 1; seed <= 2; seed++) {
            assertEquals(0, run("steady", "ours", seed).moves(), "seed " + seed);
        }
    }

    /**
     * On half of the nodes, other work starts or stops once per minute, for an hour. To even out one such change, at
     * least 16 moves are necessary, a quarter of the processes. Processes may move through nodes in between, so up to
     * half of the processes may move per change.
     */
    @Test
    void oscillatingLoadMovesAtMostHalfOfProcessesPerChange() {
        int loadChanges = 60;
        for (long seed = 1; seed <= 3; seed++) {
            Outcome o = run("oscillating", "ours", seed);
            assertTrue(o.movesForProcess() <= loadChanges / 2.0, () -> o.movesForProcess() + " moves per process");
            assertTrue(o.moves() > 0, "processes leave nodes with other work");
        }
    }

    /** In the paper (§4.5), migration reduces the time from 590 s to 369 s, by 37.5 %. */
    @Test
    void movesRelieveMemoryPressureAsMuchAsInPaper() {
        double without = run("memory-pressure", "none", 1).seconds();
        double with = run("memory-pressure", "ours", 1).seconds();
        assertTrue(with <= without * (1 - 0.375), () -> without + " s to " + with + " s");
    }

    @Test
    void processesLeaveDrainedNodeAndAvoidCordonedNode() {
        Outcome o = run("drain", "ours", 1);
        assertEquals(4, o.causes().get(Cause.DRAIN));
        assertTrue(
                o.log().stream().noneMatch(line -> line.contains("-> n5") || line.contains("-> n1")),
                () -> o.log().toString());
        assertEquals(0, o.unfinished());
    }

    @Test
    void guestsGiveWayToProcessesOfLocalSite() {
        Outcome o = run("sites", "ours", 1);
        assertTrue(o.causes().getOrDefault(Cause.PRIORITY, 0) > 0, o.causes()::toString);
        assertEquals(0, o.unfinished());
    }

    @Test
    void nodeThatFalselyClaimsToBeIdleDoesLittleHarm() {
        double leastLoaded = run("liar", "least-loaded", 1).meanSlowdown();
        double ours = run("liar", "ours", 1).meanSlowdown();
        assertTrue(ours < 3 && ours < leastLoaded / 5, () -> "slowdown " + ours + ", least-loaded " + leastLoaded);
    }

    @Test
    void processesLeaveNodeThatBecomesSlow() throws InvalidLineException {
        String text = "nodes 3 cores 2\njobs 2 on n1 length 600s\nat 100s speed n1 0.1";
        assertTrue(runText(text, "ours").seconds() < 610);
        assertEquals(5100, runText(text, "none").seconds(), 1);
        assertTrue(runText(text.replace("n1 0.1", "n1 0"), "ours").seconds() < 615);
    }

    @Test
    void overdueProcessesMakeRoomOnTheFasterNode() throws InvalidLineException {
        Outcome o = runText("""
                nodes 1 cores 2 speed 2
                nodes 1 cores 4 speed 1
                jobs 2 on n1 length 4000s class overdue
                jobs 2 on n1 length 2000s at 100s
                """, "ours");
        assertEquals(2, o.causes().get(Cause.OVERDUE), o.log()::toString);
        assertTrue(o.endings().subList(2, 4).stream().allMatch(end -> end < 1120), o.endings()::toString);
    }

    /** testing/bench/results/simulator.md has the results of a larger run with 3,000 scenarios. */
    @SecondTier
    @Test
    void fulcrumPolicyIsBestInRandomScenarios() {
        Experiment.PolicySummary ours = Experiment.summarize("ours", 1, 60, Parameters.DEFAULT, NO_OBSERVER);
        assertTrue(ours.relativeMean() < 1.1 && ours.relativeWorst() < 1.5, ours::toString);
        assertTrue(ours.movesForProcess() < 0.5, ours::toString);
        for (String policy : OTHER_POLICIES) {
            Experiment.PolicySummary other = Experiment.summarize(policy, 1, 60, Parameters.DEFAULT, NO_OBSERVER);
            assertTrue(ours.relativeMean() < other.relativeMean(), () -> ours + " " + other);
            assertTrue(ours.relativeWorst() < other.relativeWorst(), () -> ours + " " + other);
        }
    }

    /**
     * The scenario with seed 1143 has a node that thrashes. When the price of this node did not include the thrashing,
     * the slowdown was 519 times the optimum.
     */
    @Test
    void processesLeaveThrashingNodes() {
        assertTrue(Experiment.runRandom("ours", 1143, Parameters.DEFAULT, NO_OBSERVER)
                        .relativeSlowdown()
                < 2);
    }

    @Test
    void slowProcessorsAreUsedWhileFastOnesAreCrowded() throws InvalidLineException {
        String text = """
                nodes 1 cores 4 speed 2
                nodes 1 cores 4 speed 1
                jobs 8 on n1 length 600s
                """;
        Outcome o = runText(text, "ours");
        assertEquals(1.5, runText(text, "none").relativeSlowdown(), 0.01);
        assertTrue(o.relativeSlowdown() < 1.2, o::toString);
        assertTrue(o.moves() <= 8, () -> "three processes leave and return: " + o.log());
    }

    /** testing/bench/results/simulator.md has the results of a larger run with 10,000 nodes. */
    @SecondTier
    @Test
    void slowdownStaysLowInLargerCluster() throws InvalidLineException {
        Outcome small = runText(largeCluster(50), "ours");
        Outcome large = runText(largeCluster(1000), "ours");
        assertEquals(0, large.unfinished());
        assertTrue(small.relativeSlowdown() < 1.3 && large.relativeSlowdown() < 1.3, () -> small + " " + large);
    }

    private static String largeCluster(int nodes) {
        return """
                nodes %d cores 4
                jobs 8 on n1..n%d length exponential 100s memory 50MB
                until 1h
                """.formatted(nodes, nodes / 2);
    }

    @Test
    void waitingShellsStayAndAForkingProgramLeavesLessAndLessOften() {
        Outcome o = run("shells", "ours", 1);
        assertEquals(0, o.unfinished());
        assertTrue(o.log().stream().allMatch(line -> line.contains("n1:4 ")), o.log()::toString);
        assertTrue(o.moves() >= 4 && o.moves() <= 16, o.log()::toString);
    }

    @Test
    void scriptsGainOnlyWithABestHome() throws InvalidLineException {
        String scripts = "nodes 3\njobs 3 on n1 at 5s length 10s script";
        assertEquals(35, runText(scripts, "ours").seconds(), 0.01);
        assertEquals(15, runText(scripts + " home best", "ours").seconds(), 0.01);
        assertTrue(run("sweep", "ours", 1).seconds() < run("sweep", "none", 1).seconds());
        assertTrue(run("sweep-home-best", "ours", 1).seconds()
                < run("sweep", "ours", 1).seconds());
    }

    @Test
    void scriptsGetNewHomesIfThePolicyAllowsIt() throws InvalidLineException {
        Outcome o = runText("nodes 3\nbalance jobMoves all\njobs 3 on n1 at 5s length 100s script", "ours");
        assertEquals(2, o.moves(), o.log()::toString);
        assertEquals(110, o.seconds(), 5);
    }

    @Test
    void missingLibrariesKeepAShortJobAtHome() throws InvalidLineException {
        String jobs = "nodes 2\nlink 100MB/s\njobs 2 on n1 length 5s";
        assertEquals(1, runText(jobs, "ours").moves());
        assertEquals(0, runText(jobs + " libraries 500MB", "ours").moves());
    }

    @Test
    void scenarioMayHaveTabsButNotTooManyJobs() throws InvalidLineException {
        assertEquals(
                2,
                ScenarioFile.parse("vary\tp\t1 2\nnodes 1\njobs p on n1 length 1s")
                        .variants()
                        .size());
        InvalidLineException refused = assertThrows(
                InvalidLineException.class, () -> ScenarioFile.parse("nodes 1000\njobs 100000 on all length 1s"));
        assertTrue(String.valueOf(refused.getMessage()).contains("100000000 jobs"), refused::getMessage);
    }
}
