package org.fulcrum.runtime.slurm.requeue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.allocation.HandoverWarnings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the obstacles and warnings of a handover that need no controller. */
class HandoverRulesTest {
    @ParameterizedTest
    @CsvSource({
        "MIXED+DRAIN, none",
        "MIXED+REBOOT_REQUESTED, cancel_reboot n1",
        "ALLOCATED+DRAIN+REBOOT_REQUESTED, cancel_reboot n1",
        "MIXED+DRAIN+POWER_DOWN, State=RESUME"
    })
    void pendingShutdownOfTheOldNodeIsAnObstacle(String state, String advice) {
        String obstacle = RequeueCheck.shutdownObstacle(SlurmNode.parse("NodeName=n1 State=" + state))
                .orElse("none");

        assertTrue(obstacle.contains(advice), obstacle);
    }

    @Test
    void onlyScriptThatUsesTheNodeListGetsAWarning() {
        assertEquals(List.of(), HandoverWarnings.ofScript("#!/bin/sh\n# no srun, no mpirun\necho $SLURM_JOB_ID\n"));
        assertEquals(
                List.of("the script contains SLURM_JOB_NODELIST, but Slurm's variables will still name the old node"),
                HandoverWarnings.ofScript("#!/bin/sh\nssh ${SLURM_JOB_NODELIST} true\n"));
    }

    /** A search that begins again at each of these characters would take hours. */
    @ParameterizedTest
    @ValueSource(ints = {'\r', 0x85, 0x2028, 0x301})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void scriptWithMillionsOfUnusualCharactersIsSearchedOnce(int character) {
        String script = "#!/bin/sh\necho " + Character.toString(character).repeat(2_000_000) + "\nsrun true\n";
        assertTrue(HandoverWarnings.containsSrun(script));
        assertEquals(List.of(), HandoverWarnings.ofScript(script));
    }

    @Test
    void jobStaysAfterTwoFailedHandoversUntilTheNextOrder() {
        FailedHandovers failures = new FailedHandovers();
        failures.add("j-a", "n2", "full");
        failures.add("j-b", "n2", "full");
        assertEquals(Optional.empty(), failures.obstacle("j-a"));

        assertEquals(Set.of("n3"), failures.withoutLastTarget("j-a", Set.of("n2", "n3")));
        assertEquals(Set.of("n2"), failures.withoutLastTarget("j-a", Set.of("n2")));
        failures.add("j-a", "n3", "broken pipe");
        assertTrue(failures.obstacle("j-a").orElseThrow().endsWith("broken pipe"));

        failures.clear();
        assertEquals(Optional.empty(), failures.obstacle("j-a"));
    }

    @Test
    void jobAtItsTimeLimitStays() {
        SlurmJob job =
                SlurmJob.of(Map.of("State", "RUNNING", "BatchFlag", "1", "TimeLimit", "1:00", "EndTime", "1000"));
        assertEquals(Optional.empty(), RequeueCheck.obstacle(job, 0, 999_000));
        assertEquals(
                Optional.of("has reached its time limit"),
                RequeueCheck.obstacle(job, 0, 1_000_000).map(Reason::text));
    }

    @ParameterizedTest
    @CsvSource({
        "2-200%5, JobArrayTaskLimit, '', true",
        "7, JobArrayTaskLimit, '', true",
        "2-200, Resources, '', false",
        "2-200%5, BeginTime, '', false",
        "7, JobArrayTaskLimit, 'fulcrum:job=j-a,state=queued', false"
    })
    void onlyTasksThatCouldTakeTheTurnAreDelayed(String tasks, String reason, String comment, boolean waits) {
        assertEquals(
                waits,
                Turn.mustWait(
                        SlurmJob.of(Map.of(
                                "ArrayTaskID",
                                tasks,
                                "Reason",
                                reason,
                                "EligibleTime",
                                "5000",
                                "admin_comment",
                                comment)),
                        1000));
    }

    @ParameterizedTest
    @CsvSource({"RUNNING, n1, 2, true", "RUNNING, n1, 1, false", "RUNNING, n2, 2, false", "SUSPENDED, n1, 2, false"})
    void storedJobResumesOnlyInALaterAllocationOnThisNode(String state, String node, String restarts, boolean resumes) {
        assertEquals(
                resumes,
                Arrival.isNewAllocation(
                        SlurmJob.of(Map.of(
                                "State",
                                state,
                                "NodeList",
                                node,
                                "RestartCnt",
                                restarts,
                                "admin_comment",
                                "fulcrum:job=j-a,state=stored,restarts=1")),
                        "n1.example.org"));
    }

    @ParameterizedTest
    @CsvSource({
        "CANCELLED, queued, CANCEL",
        "TIMEOUT, stored, NONE",
        "PENDING, stored, QUEUE",
        "PENDING, held, NONE",
        "PENDING, queued, NONE",
        "RUNNING, stored, NONE"
    })
    void onlyACancellationEndsAStoredJob(String state, String ticket, StoredSlurmJobs.Care care) {
        assertEquals(
                care,
                StoredSlurmJobs.careFor(
                        SlurmJob.of(Map.of("State", state, "admin_comment", "fulcrum:job=j-a,state=" + ticket))));
    }

    @Test
    void onlyDirectoriesThatTheEpilogRemovesOnTheNodeAreRemoved(@TempDir Path root) throws IOException {
        for (String path : List.of("node/ann/job.1", "node/cache", "job/ann/job.1/deep", "job/cache", "job/results")) {
            Files.createDirectories(root.resolve(path));
        }
        PrologDirectories directories = PrologDirectories.of(Map.of(root + "/node", root + "/job"));
        assertEquals(List.of(), directories.removable());
        Files.delete(root.resolve("node/ann/job.1"));
        assertEquals(List.of(root + "/job/ann/job.1"), directories.removable());
    }

    @ParameterizedTest
    @CsvSource({
        "1030, 1014, running, true",
        "1030, 1015, running, false",
        "1600, 1030, running, false",
        "1600, 1500, stored, true"
    })
    void tasksGetTheSignalOfAPreemptionIfTheJobIsNotBeingStored(String end, long now, String state, boolean waits) {
        SlurmJob job = SlurmJob.of(Map.of(
                "TimeLimit",
                "60",
                "PreemptTime",
                "1000",
                "EndTime",
                end,
                "admin_comment",
                "fulcrum:job=j-a,state=" + state));
        assertEquals(waits, Preemptions.mayStillBeStored(job, now));
    }

    @ParameterizedTest
    @CsvSource({
        "TIMEOUT, j-a, 5, 1, none",
        "RUNNING, j-other, 5, 1, none",
        "PENDING, j-a, 5, 1, still has",
        "CANCELLED, j-a, 5, 1, none",
        "TIMEOUT, j-a, 6, 1, another job",
        "TIMEOUT, j-a, 5, 2, --nodes=1"
    })
    void newSlurmJobTakesOnlyAnAbandonedJobOfItsUser(
            String state, String ticket, String uid, String nodes, String cause) {
        String obstacle = Adoptions.obstacle(
                        new Job("j-a", "", "", 5, "ann", 0, 1, 0, 0, 0, "7"),
                        Optional.of(SlurmJob.of(Map.of(
                                "JobID",
                                "7",
                                "UserID",
                                "5",
                                "State",
                                state,
                                "admin_comment",
                                "fulcrum:job=" + ticket + ",state=held"))),
                        SlurmJob.of(Map.of("JobID", "8", "UserID", uid, "NumNodes", nodes)))
                .orElse("none");
        assertTrue(obstacle.contains(cause), obstacle);
    }

    private static SlurmJob allocation(String id, String ticket) {
        return SlurmJob.of(
                Map.of("JobID", id, "UserID", "5", "NumNodes", "1", "State", "RUNNING", "admin_comment", ticket));
    }

    @Test
    void adoptionNeverReplacesATicket() {
        Job job = new Job("j-a", "", "", 5, "ann", 0, 1, 0, 0, 0, "7");
        String round = "fulcrum:job=j-a,state=queued,limit=60,round=1,left=20,more=3580";
        SlurmJob own = allocation("7", round);

        assertEquals(Optional.empty(), Adoptions.obstacle(job, Optional.of(own), own)); // as in a repeated adoption
        assertEquals(List.of(), Adoptions.settings(job, own, false));
        assertTrue(Adoptions.obstacle(job, Optional.empty(), allocation("6", round))
                .isPresent());
        assertEquals(
                List.of("AdminComment=fulcrum:job=j-a,state=queued,restarts=-1,norequeue=1"),
                Adoptions.settings(job, allocation("8", ""), false));
        assertTrue(Adoptions.settings(job, allocation("8", ""), true).getFirst().contains("force=1"));
    }

    @ParameterizedTest
    @CsvSource({
        "2-9%1, 600, '', true",
        "2-9%1, 604, '', true",
        "2-9%1, 15, 8, false",
        "2-9%1, 3600, '', false",
        "2-9, 600, '', false",
        "2, 600, 8, true"
    })
    void onlyTheDelayOfAHandoverIsShortened(String tasks, long leftSeconds, String delayedId, boolean isShortened) {
        SlurmJob sibling = SlurmJob.of(Map.of(
                "JobID",
                "8",
                "ArrayJobID",
                "7",
                "ArrayTaskID",
                tasks,
                "StartTime", // the estimate of the backfill scheduler, which a delay does not change
                "36000",
                "EligibleTime",
                Long.toString(1_000 + leftSeconds)));

        assertEquals(isShortened, Turn.isDelayed(sibling, Set.of(delayedId), 1_000));
    }

    @Test
    void unequalPartsStayIfSlurmWouldNotEvenThemOut() {
        Part one = new Part("n1", "n1", "10.0.0.1", 24, "eth0", 1500, 2).inAllocation(1, List.of());
        List<Part> unequal = List.of(one, one.inAllocation(2, List.of()));
        assertEquals(
                List.of(false, true, false),
                List.of(
                        RequeueCheck.sharesObstacle(unequal, 2205).isPresent(),
                        RequeueCheck.sharesObstacle(unequal, 2411).isPresent(),
                        RequeueCheck.sharesObstacle(List.of(one, one), 2411).isPresent()));
    }
}
