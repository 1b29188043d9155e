package org.fulcrum.runtime.core.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.mpi.MpiJobStatus;
import org.fulcrum.runtime.api.mpi.RankSample;
import org.fulcrum.runtime.api.mpi.RankTimes;
import org.fulcrum.runtime.core.balance.Aggressiveness;
import org.fulcrum.runtime.core.balance.Automation;
import org.fulcrum.runtime.core.balance.Parameters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MpiPlannerTest {
    private static SimulatedJob partners() {
        SimulatedJob job = SimulatedJob.of("n1,n1,n2,n2", "1,1,1,1", 2);
        job.connect(0, 2, 2e6);
        job.connect(1, 3, 2e6);
        return job;
    }

    private static SimulatedJob uneven() {
        return SimulatedJob.of("n1,n1,n2,n2", "3,3,1,1", 2);
    }

    private static void runUntilFirstPlan(SimulatedJob job) {
        for (int second = 0; second < 60 && job.migrations == 0; second++) {
            job.run(1);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            n1,n1       | n1,n2       | 2,2     | 0   | 2 | 0 | 1
            n1,n1,n2,n2 | n1,n2,n1,n2 | 3,3,1,1 | 0   | 2 | 0 | 2
            n1,n1,n2,n2 | n1,n2,n1,n2 | 1,1,1,1 | 2e6 | 2 | 0 | 2
            n1,n1       | n1,n1       | 1,1     | 4e6 | 2 | 0 | 0
            n1,n2       | n1,n1       | 1,1     | 4e6 | 2 | 0 | 1
            n1,n2       | n1,n3       | 2,2     | 0   | 3 | 1 | 1
            n1,n1,n1,n1 | n1,n2,n3,n4 | 1,1,1,1 | 0   | 4 | 0 | 3
            n1,n1,n2    | n1,n1,n2    | 1,1,1   | 0   | 2 | 0 | 0
            """)
    void jobReachesItsBestPlacementInTheFewestMigrationsAndStaysThere(
            String first, String best, String work, double bytes, int nodes, double strangerOnN2, int migrations) {
        SimulatedJob job = SimulatedJob.of(first, work, nodes);
        int half = job.work.length / 2;
        IntStream.range(0, half).forEach(rank -> job.connect(rank, rank + half, bytes));
        job.strangers.put("n2", strangerOnN2);

        job.run(10);
        assertEquals(job.stepSeconds(List.of(best.split(",", -1))), job.stepSeconds(), 1e-9);
        job.run(500);
        assertEquals(migrations, job.migrations);
    }

    @Test
    void noisyJobMigratesAtMostTwicePerRankAndHour() {
        SimulatedJob job = SimulatedJob.of("n1,n2,n1,n2,n1,n2", "2,2,2,2,2,2", 2);
        job.noise = 0.12;
        job.run(3_600);
        assertTrue(job.migrations <= 12, job.migrations + " migrations");
    }

    @Test
    void jobWhoseHeavyRanksChangeBeatsTheBestFixedPlacement() {
        SimulatedJob job = uneven();
        double fixedSteps = 0;
        for (String work : List.of("5,5,1,1", "5,1,5,1", "5,1,1,5", "5,5,1,1", "5,1,5,1", "5,1,1,5")) {
            job.work = SimulatedJob.seconds(work);
            job.run(60);
            fixedSteps += 60 / job.stepSeconds(List.of("n1", "n2", "n1", "n2"));
        }
        assertTrue(fixedSteps / job.steps < 0.9, fixedSteps + " steps against " + job.steps);
    }

    @Test
    void planThatMakesTheJobSlowerIsUndoneAndNotRepeated() {
        SimulatedJob job = SimulatedJob.of("n1,n1", "2,2", 2);
        job.hiddenSeconds = nodes -> nodes.contains("n2") ? 0.03 : 0;
        job.run(20);
        MpiJobStatus.Outcome outcome = job.planner.outcomes().getFirst();
        assertTrue(outcome.undone());
        assertEquals(2, outcome.promisedSpeedup(), 0.2);
        assertEquals(0.5, outcome.measuredSpeedup(), 0.1);
        assertTrue(job.status().decision().endsWith("a similar plan has not helped."), job.status()::decision);

        job.run(3_000);
        assertEquals(List.of("n1", "n1"), job.placement);
        assertTrue(job.migrations <= 4, job.migrations + " migrations");
    }

    @Test
    void planIsTriedAgainIfItsUndoBringsNoSpeedBack() {
        SimulatedJob job = SimulatedJob.of("n1,n1", "2,2", 2);
        job.hiddenSeconds = _ -> job.migrations > 0 ? 0.5 : 0;
        job.messagesPerStep = 20;
        job.run(60);
        assertEquals(2, job.migrations);
        assertTrue(job.planner.outcomes().getFirst().undone());

        job.hiddenSeconds = _ -> 0;
        job.run(700);
        assertEquals(List.of(3, Set.of("n1", "n2")), List.of(job.migrations, Set.copyOf(job.placement)));
    }

    /** LAMMPS needs a third more time per step as soon as its crystal has warmed up. */
    @Test
    void planReturnsAtOnceIfTheJobItselfHadSlowedDown() {
        SimulatedJob job = uneven();
        runUntilFirstPlan(job);
        job.work = SimulatedJob.seconds("6,6,2,2");
        job.run(40);

        assertEquals(
                List.of(true, false),
                job.planner.outcomes().stream()
                        .map(MpiJobStatus.Outcome::undone)
                        .toList());
        assertEquals(0.04, job.stepSeconds(), 1e-9);
    }

    @Test
    void rankLeavesForALastingProgramButNotForAShortCommand() {
        SimulatedJob job = SimulatedJob.of("n1,n2", "2,2", 3);
        job.run(60);
        job.strangers.put("n1", 1.0);
        job.run(6);
        job.strangers.clear();
        job.run(60);
        assertEquals(0, job.migrations);

        job.strangers.put("n1", 1.0);
        job.run(10);
        assertEquals(List.of("n3", "n2"), job.placement);
    }

    @Test
    void programThatArrivesDuringTheCheckDoesNotUndoAGoodPlan() {
        SimulatedJob job = uneven();
        runUntilFirstPlan(job);
        job.strangers.putAll(Map.of("n1", 3.0, "n2", 3.0));
        job.run(60);

        assertEquals(2, job.migrations);
        assertEquals(1.3, job.planner.outcomes().getFirst().measuredSpeedup(), 0.15);
    }

    @Test
    void programThatLeavesDuringTheCheckIsNoGainOfThePlan() {
        SimulatedJob job = SimulatedJob.of("n1,n1", "2,2", 2);
        job.strangers.put("n1", 2.0);
        job.stayingRanks.add(0);
        runUntilFirstPlan(job);
        job.strangers.clear();
        job.run(60);

        assertEquals(1, job.migrations);
        assertEquals(2, job.planner.outcomes().getFirst().measuredSpeedup(), 0.2);
    }

    @Test
    void planThatMeetsAnotherJobOnItsTargetIsUndoneAndSoonTriedAgain() {
        SimulatedJob job = SimulatedJob.of("n1,n1", "2,2", 2);
        runUntilFirstPlan(job);
        job.strangers.put("n2", 2.0);
        job.run(10);
        assertEquals(List.of("n1", "n1"), job.placement);

        job.strangers.clear();
        job.run(30);
        assertEquals(Set.of("n1", "n2"), Set.copyOf(job.placement));
    }

    @Test
    void jobThatSlowsDownAfterEachPlanDoesNotOscillate() {
        SimulatedJob job = SimulatedJob.of("n1,n1", "2,2", 2);
        for (int second = 0; second < 500; second++) {
            Arrays.fill(job.work, 1e-4 * Math.pow(3, job.migrations));
            job.run(1);
        }
        assertEquals(6, job.migrations);
    }

    @Test
    void rankDoesNotChaseAProgramThatGivesWayToEachPlan() {
        SimulatedJob job = SimulatedJob.of("n1,n2", "2,2", 3);
        job.cores.put("n2", 2.0);
        job.stayingRanks.add(1);
        job.cores.put("n1", 1.6);
        job.cores.put("n3", 1.6);
        job.strangers.put("n2", 1.0);
        for (int second = 0; second < 500; second++) {
            job.strangers.put("n1", 0.0);
            job.strangers.put("n3", 0.0);
            job.strangers.put(job.placement.getFirst(), second % 30 < 15 ? 0 : 0.9);
            job.run(1);
        }
        assertEquals(1, job.migrations);
    }

    @Test
    void halfOfASwapIsUndoneAndTheSwapIsTriedAgain() {
        SimulatedJob job = SimulatedJob.of("n1,n1,n2,n2", "4,4,2,2", 2);
        double first = job.stepSeconds();
        job.refusingNodes.add("n2");
        job.run(12);
        assertEquals(first, job.stepSeconds(), 1e-9);
        assertTrue(job.planner.outcomes().getFirst().undone());

        job.refusingNodes.clear();
        job.run(60);
        assertEquals(0.03, job.stepSeconds(), 1e-9);
    }

    @Test
    void oldJobTriesWhetherAnUnknownLinkIsFast() {
        SimulatedJob job = SimulatedJob.of("n1,n1", "1,1", 2);
        job.connect(0, 1, 2e6);
        job.linkSpeed = 10e9;
        job.run(590);
        assertEquals(0, job.migrations);
        job.run(30);
        assertEquals(Set.of("n1", "n2"), Set.copyOf(job.placement));
    }

    @Test
    void jobWithLongStepsIsPlannedFromALongPeriod() {
        SimulatedJob job = SimulatedJob.of("n1,n1", "1000,1000", 2);
        job.run(60);
        assertEquals(0, job.migrations);
        job.run(10);
        assertEquals(1, job.migrations);
    }

    @Test
    void ranksGoOnlyWhereTheirMemoryFits() {
        SimulatedJob job = SimulatedJob.of("n1,n1,n1,n1", "1,1,1,1", 2);
        job.freeBytes.put("n2", SimulatedJob.RANK_BYTES * 3 / 2);
        job.run(4);
        assertEquals(1, Collections.frequency(job.placement, "n2"));
    }

    @Test
    void rankWithoutPartnerOnItsNodeIsCheapestToLeave() {
        SimulatedJob job = new SimulatedJob(List.of("n1", "n1", "n1", "n2"), SimulatedJob.seconds("1,1,1,1"), 2, 4);
        job.connect(0, 2, 2e6);
        job.run(10);
        assertEquals(0, job.migrations);
        assertTrue(2 * job.leavingCost(1) < Math.min(job.leavingCost(0), job.leavingCost(2)));
    }

    @Test
    void rankThatMustStayIsPlannedAround() {
        SimulatedJob job = partners();
        job.stayingRanks.addAll(List.of(0, 3));
        job.run(20);
        assertEquals(List.of("n1", "n2", "n1", "n2"), job.placement);
        assertTrue(job.status().decision().endsWith("Rank 0 must stay, like 1 more: it has a GPU."));
    }

    @Test
    void jobWithoutMessagesIsLeftToTheRulesForSingleProcesses() {
        SimulatedJob job = SimulatedJob.of("n1,n1", "1,1", 2);
        job.messagesPerStep = 0;
        job.run(100);
        assertFalse(job.isOwned());
        assertEquals(0, job.migrations);
    }

    @Test
    void plannerGivesUpRanksIfOneOfThemIsNeverMeasured() {
        MpiPlanner planner = new MpiPlanner(2, new LinkSpeeds(), 0);
        planner.add(new RankSample(0, "n1:7", "n1", new RankTimes(1, 0, 0, 0), 50, List.of(), 1, 0, 1, 0, ""), 0);
        assertTrue(planner.ownershipOf(List.of(), Parameters.DEFAULT, 5_000).isPlanned());
        assertFalse(planner.ownershipOf(List.of(), Parameters.DEFAULT, 11_000).isPlanned());
    }

    @Test
    void statusNamesTheSlowestRanksAndWhatAManualPolicyPrevents() {
        SimulatedJob job = uneven();
        job.noise = 0;
        job.parameters = Parameters.of(Automation.MANUAL, Aggressiveness.BALANCED);
        job.run(10);
        assertEquals(
                List.of(
                        "Ranks 0 on n1, 1 on n1 are slowest, waiting for 50 % of the time. The others wait for 83 %.",
                        "n1 has 1.0 CPUs for 2 ranks.", "n2 has 1.0 CPUs for 2 ranks."),
                job.status().limits());
        assertEquals(
                "Migrating 2 ranks would make the job 1.50 times as fast,"
                        + " but that needs `fulcrum policy automation=full`.",
                job.status().decision());
        assertFalse(job.isOwned());
    }

    @ParameterizedTest
    @CsvSource({"0, n3, 2", "2, n1, 0.86", "2, n3, 1", "0, n9, 0"})
    void statusPredictsTheSpeedAfterADrag(int rank, String node, double speedup) {
        SimulatedJob job = SimulatedJob.of("n1,n1,n2,n2", "3,3,1,1", 3);
        job.noise = 0;
        job.parameters = Parameters.of(Automation.MANUAL, Aggressiveness.BALANCED);
        job.run(10);
        assertEquals(speedup, job.predictedSpeedup(rank, node), 0.01);
    }

    @Test
    void statusNamesABusyLinkWithItsLearnedSpeed() {
        SimulatedJob job = partners();
        job.linkSpeed = 40e6;
        job.stayingRanks.addAll(List.of(0, 1, 2, 3));
        job.run(10);
        assertEquals(0.91, job.status().nodes().getFirst().linkUse(), 0.05);
        assertTrue(job.status().limits().stream().anyMatch(line -> line.startsWith("The link of n1 is busy")));
    }
}
