package org.fulcrum.runtime.slurm.requeue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.allocation.NetworkChoice;
import org.fulcrum.runtime.slurm.allocation.SlurmOutput;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.fulcrum.runtime.slurm.requeue.ticket.TicketSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the decisions about protected jobs of Slurm that need no controller. */
class ProtectionRulesTest {

    private static SlurmJob job(String state, String node, int restarts, String ticket) {
        return SlurmJob.of(Map.of(
                "State",
                state,
                "NodeList",
                node,
                "RestartCnt",
                Integer.toString(restarts),
                "TimeLimit",
                "20:00",
                "Requeue",
                "1",
                "Nice",
                "7",
                "admin_comment",
                ticket.isEmpty() ? "" : "fulcrum:job=" + ticket));
    }

    private static String commentIn(List<String> settings) {
        return settings.getFirst().replaceFirst("^AdminComment=fulcrum:job=", "");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "RUNNING | n1 | 1 | j-a,state=protected,restarts=1 | false",
                "COMPLETING | n1 | 1 | j-a,state=protected,restarts=1 | false",
                "CANCELLED | '' | 2 | j-a,state=protected,restarts=1 | false",
                "COMPLETING | n1 | 2 | j-a,state=protected,restarts=1 | true",
                "RUNNING | n1 | 2 | j-a,state=protected,restarts=1 | true",
                "RUNNING | n2 | 2 | j-b,state=protected,restarts=2 | true",
                "RUNNING | n1 | 2 | j-a,state=queued,restarts=1 | false",
                "COMPLETING | n1 | 3 | j-a,state=moving,restarts=1 | true",
                "PENDING | '' | 3 | j-a,state=queued,restarts=1 | true",
                "RUNNING | n1 | 2 | '' | false"
            })
    void endOfAJobCountsUnlessSlurmWillStartItAgain(
            String state, String node, int restarts, String ticket, boolean isRequeued) {
        assertEquals(isRequeued, ProtectedEnds.isRequeued(job(state, node, restarts, ticket), "j-a", "n1"));
    }

    @Test
    void restartChangesOnlyTheCountInTheTicket() {
        SlurmJob requeued = job("PENDING", "", 2, "j-a,state=protected,restarts=1");
        Ticket open = Ticket.of(requeued).orElseThrow().reopened(requeued);
        List<String> queued = TicketSettings.queued(requeued, open);
        assertEquals(List.of("ReqNodeList=", "StartTime=now"), queued.subList(1, queued.size()));
        SlurmJob started = job("RUNNING", "n2", 2, commentIn(queued));
        assertTrue(Arrival.isNewAllocation(started, "n2")
                && Ticket.of(started).orElseThrow().isOfRestart());
        assertEquals(
                List.of("AdminComment=fulcrum:job=j-a,state=protected,restarts=2"),
                TicketSettings.settled(started, open, 0, 0));
    }

    @Test
    void handoverKeepsTheProtectionAndTheFirstLimit() {
        Ticket moving =
                Ticket.issue(job("RUNNING", "n1", 0, "j-a,state=protected"), "j-a", Ticket.State.MOVING, Set.of(), 0);
        assertFalse(moving.isOfRestart());
        SlurmJob moved = SlurmJob.of(Map.of("State", "RUNNING", "RestartCnt", "1", "TimeLimit", "12:00", "Nice", "7"));
        assertEquals(
                "j-a,state=protected,restarts=1,limit=20,set=12",
                commentIn(TicketSettings.settled(moved, moving, 0, 0)));
    }

    @ParameterizedTest
    @CsvSource({
        "PENDING, BeginTime, REOPEN",
        "PENDING, JobHeldUser, NONE",
        "RUNNING, None, NONE",
        "TIMEOUT, None, END",
        "CANCELLED, None, CANCEL",
        "FAILED, None, NONE"
    })
    void jobThatHasDiedFollowsSlurm(String state, String reason, StoredSlurmJobs.Care care) {
        assertEquals(
                care,
                StoredSlurmJobs.careFor(SlurmJob.of(
                        Map.of("State", state, "Reason", reason, "admin_comment", "fulcrum:job=j-a,state=protected"))));
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, '', ./solver # no srun, none",
        "2, 1, '', '', several nodes",
        "1, 0, '', '', --requeue",
        "1, 1, gres/gpu=1, '', GPUs",
        "1, 1, '', srun ./solver, contains srun"
    })
    void userLearnsWhyAJobIsUnprotected(String nodes, String requeue, String resources, String script, String cause) {
        SlurmJob job = SlurmJob.of(Map.of(
                "State", "RUNNING", "BatchFlag", "1", "NumNodes", nodes, "Requeue", requeue, "tres-alloc", resources));
        String obstacle = SlurmProtection.obstacle(job, List.of(), 2205, true, script, 0)
                .map(Reason::text)
                .orElse("none");
        assertTrue(obstacle.contains(cause), obstacle);
    }

    @ParameterizedTest
    @CsvSource({
        "'', all, false, false, UNWANTED",
        "'', all, true, false, WANTED",
        "'', all, true, true, LEFT_TO_USER",
        "'', all, false, true, UNWANTED",
        "yes, all, true, true, LEFT_TO_USER",
        "on, all, true, true, WANTED",
        "off, movable, true, false, UNWANTED",
        "'', movable, false, false, WANTED",
        "'', movable, false, true, LEFT_TO_USER",
        "on, movable, false, true, WANTED"
    })
    void protectionOrPartitionAsksForANetworkUnlessTheJobWouldLoseRdma(
            String variable, String partition, boolean protectsSteps, boolean hasRdma, NetworkChoice expected) {
        Map<String, String> variables = Map.of("FULCRUM_NETWORK", variable, "SLURM_JOB_PARTITION", partition);
        assertEquals(
                expected,
                NetworkChoice.of(
                        name -> variables.getOrDefault(name, ""), List.of("movable"), () -> protectsSteps, hasRdma));
    }

    @ParameterizedTest
    @CsvSource({
        "slurm-12.out, '', '', true",
        "run-00012.log, '', '', true",
        "slurm-120.out, '', '', false",
        "out, '', '', false",
        "slurm-9_0.out, 9, 0, true",
        "slurm-12_12.out, 12, 12, true",
        "slurm-12.out, 12, 12, false",
        "slurm-9.out, 9, 3, false"
    })
    void outputWithTheIdOfAJobHasNoOtherWriter(String name, String arrayId, String taskId, boolean isOwn) {
        assertEquals(isOwn, SlurmOutput.isOfOneJob(name, "12", arrayId, taskId));
    }

    @ParameterizedTest
    @CsvSource({
        "1|slurmstepd: error: *** JOB 12 ON n1 CANCELLED ***|, true",
        "50 %slurmstepd-n1: error: oom-kill|, true",
        "[2025-06-01T10:00:00.123] error: *** JOB 12 ON n1 CANCELLED ***|, true",
        "slurmstepd: error: late|task 2|, false",
        "slurmstepd: error: late|task, false"
    })
    void onlyALastLineOfSlurmExcusesALateChange(String lines, boolean isOfSlurm) {
        assertEquals(isOfSlurm, SlurmOutput.endsWithLineOfSlurm(lines.replace('|', '\n')));
    }
}
