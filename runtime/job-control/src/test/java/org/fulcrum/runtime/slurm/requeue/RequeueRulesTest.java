package org.fulcrum.runtime.slurm.requeue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses.Fate;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.RequeueRules.Answer;
import org.fulcrum.runtime.slurm.requeue.RequeueRules.Facts;
import org.fulcrum.runtime.slurm.requeue.RequeueRules.Step;
import org.fulcrum.runtime.wire.RecordCodec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the decision about each answer of Slurm. The job leaves its first allocation on n1, and its target is n2. */
class RequeueRulesTest {
    private static final Job JOB = new Job("j-a", "", "", 1000, "ann", 0, 1, 5, 0, 0, "12");
    private static final List<String> ANSWERS = List.of(
            "silence",
            "end",
            "forgotten",
            "FAILED n1 2",
            "RUNNING n1 0",
            "SUSPENDED n1 0",
            "COMPLETING n1 1",
            "PENDING - 1",
            "REQUEUE_HOLD - 1",
            "CONFIGURING n2 1",
            "RUNNING n2 1 Prolog",
            "RUNNING n2 1",
            "SUSPENDED n2 1",
            "RUNNING n3 1",
            "RUNNING n1 1");

    private static RequeueRecord record(RequeueRecord.Stage stage, String target) {
        return new RequeueRecord(JOB, stage, "n2", target, 1, 0, 0, true, "", "", "all", false, 0);
    }

    /** Reads "STATE NODE RESTARTS [REASON]". */
    private static Answer answer(String text) {
        List<String> words = List.of((text + " None").split(" "));
        return switch (text) {
            case "silence" -> new Answer.Silence();
            case "end" -> new Answer.End();
            case "forgotten" -> Answer.of(Optional.empty());
            default ->
                Answer.of(Optional.of(SlurmJob.of(Map.of(
                        "State",
                        words.get(0),
                        "NodeList",
                        words.get(1),
                        "RestartCnt",
                        words.get(2),
                        "Reason",
                        words.get(3),
                        "admin_comment",
                        "fulcrum:job=j-a,state=moving"))));
        };
    }

    /** {@code released} is -1 while the job is held. */
    private static Facts facts(String answer, Fate fate, int sinceRequeue, int released) {
        return new Facts(
                "n1",
                answer(answer),
                fate,
                false,
                Duration.ofSeconds(sinceRequeue),
                Optional.of(Duration.ofSeconds(released)).filter(_ -> released >= 0),
                false,
                false);
    }

    @ParameterizedTest
    @CsvSource({
        "silence, n2, 0, -1, WAIT",
        "silence, n2, 31, -1, PAUSE",
        "end, n2, 0, -1, END_JOB",
        "end, n2, 31, 5, END_JOB",
        "CANCELLED n2 1, n2, 9, 5, END_JOB",
        "TIMEOUT n2 1, n2, 9, 5, END_JOB",
        "PREEMPTED n2 1, n2, 9, 5, END_JOB",
        "FAILED n2 1, n2, 9, 5, REVIVE",
        "NODE_FAIL n2 1, n2, 9, 5, REVIVE",
        "FAILED n2 1, n2, 31, 5, PAUSE",
        "FAILED n1 0, n1, 9, 5, REVIVE",
        "FAILED n1 1, n1, 9, 5, PAUSE",
        "DEADLINE - 1, n1, 9, 5, PAUSE",
        "forgotten, n2, 9, 5, PAUSE",
        "RUNNING n1 0, n2, 0, -1, REQUEUE",
        "RUNNING n1 0, n2, 31, -1, REQUEUE",
        "SUSPENDED n1 0, n2, 0, -1, REQUEUE",
        "COMPLETING n1 1, n2, 0, -1, WAIT",
        "COMPLETING n1 1, n2, 31, -1, PAUSE",
        "PENDING - 1, n2, 0, -1, RELEASE",
        "REQUEUE_HOLD - 1, n2, 0, -1, RELEASE",
        "PENDING - 1, n2, 31, -1, PAUSE",
        "PENDING - 1, n2, 9, 5, WAIT",
        "PENDING - 1, n2, 31, 25, PAUSE",
        "PENDING - 1, n1, 9, 5, OPEN_NODE",
        "CONFIGURING n2 1, n2, 9, 5, WAIT",
        "CONFIGURING n2 1, n2, 31, 25, PAUSE",
        "RUNNING n2 1 Prolog, n2, 9, 5, WAIT",
        "RUNNING n2 1 Prolog, n2, 31, 25, PAUSE",
        "SUSPENDED n2 1, n2, 31, 25, PAUSE",
        "RUNNING n2 1, n2, 9, 5, MOVE",
        "RUNNING n2 1, n2, 31, 25, MOVE",
        "RUNNING n1 1, n1, 9, 5, ENTER",
        "RUNNING n3 1, n2, 9, 5, REQUEUE",
        "RUNNING n3 1, n2, 31, 5, PAUSE"
    })
    void jobThatComputesGetsAnAllocationOrStops(
            String answer, String target, int sinceRequeue, int released, Step step) {
        assertEquals(
                step,
                RequeueRules.next(
                        record(RequeueRecord.Stage.REQUEUING, target),
                        facts(answer, Fate.RUNS_HERE, sinceRequeue, released)));
    }

    @ParameterizedTest
    @CsvSource({
        "silence, 5, WAIT",
        "PENDING - 1, -1, RELEASE",
        "PENDING - 1, 89, WAIT",
        "PENDING - 1, 91, SWITCH_TARGET",
        "RUNNING n2 1, 91, MOVE",
        "FAILED n2 1, 5, REVIVE",
        "forgotten, 5, END_JOB",
        "end, 5, END_JOB"
    })
    void frozenJobWaitsForEachOfItsTwoNodesInTurn(String answer, int released, Step step) {
        assertEquals(
                step,
                RequeueRules.next(
                        record(RequeueRecord.Stage.REQUEUING, "n2").paused(true, 1),
                        facts(answer, Fate.RUNS_HERE, 999, released)));
    }

    @ParameterizedTest
    @CsvSource({
        "silence, (storage), -1, WAIT",
        "end, (storage), -1, FINISH",
        "FAILED n2 1, n2, 5, FINISH",
        "forgotten, (storage), -1, FINISH",
        "RUNNING n1 0, (storage), -1, REQUEUE",
        "COMPLETING n1 1, (storage), -1, WAIT",
        "PENDING - 1, (storage), -1, QUEUE",
        "RUNNING n3 1, (storage), -1, FINISH",
        "PENDING - 2, (storage), -1, FINISH",
        "PENDING - 2 JobHeldUser, (storage), -1, QUEUE",
        "PENDING - 1, n2, -1, RELEASE",
        "PENDING - 1, n2, 29, WAIT",
        "PENDING - 1, n2, 31, DROP_TARGET",
        "RUNNING n2 1, n2, 31, WAIT",
        "RUNNING n2 1, n2, 601, FINISH"
    })
    void storedJobEndsInTheQueueOrOnItsTarget(String answer, String target, int released, Step step) {
        assertEquals(
                step,
                RequeueRules.next(
                        record(RequeueRecord.Stage.REQUEUING, target), facts(answer, Fate.IS_STORED, 999, released)));
    }

    @ParameterizedTest
    @CsvSource({"89, WAIT", "91, REVIVE", "-1, REVIVE"})
    void frozenJobThatFailsOnItsOwnNodeIsRequeuedAtIntervals(int released, Step step) {
        assertEquals(
                step,
                RequeueRules.next(
                        record(RequeueRecord.Stage.REQUEUING, "n1").paused(true, 1),
                        facts("FAILED n1 1", Fate.RUNS_HERE, 999, released)));
    }

    @Test
    void storedJobStaysInTheAllocationOfATargetThatHasRefusedIt() {
        RequeueRecord givenUp = record(RequeueRecord.Stage.REQUEUING, "n2").withTarget(Job.STORAGE, 1);

        assertEquals(Step.FINISH, RequeueRules.next(givenUp, facts("RUNNING n2 1", Fate.IS_STORED, 99, -1)));
    }

    @Test
    void noAnswerLetsAJobComputeForLongWithoutAnAllocation() {
        for (String answer : ANSWERS) {
            for (String target : List.of("n1", "n2")) {
                for (int released : List.of(-1, 0, 999)) {
                    Step step = RequeueRules.next(
                            record(RequeueRecord.Stage.REQUEUING, target), facts(answer, Fate.RUNS_HERE, 31, released));
                    boolean hasLocalAllocation = answer.matches("(RUNNING|SUSPENDED) n1.*");
                    assertTrue(
                            Set.of(Step.PAUSE, Step.MOVE, Step.END_JOB).contains(step) || hasLocalAllocation,
                            answer + " " + target + " " + step);
                }
            }
        }
    }

    @Test
    void otherStagesAndFatesNeedNoAnswer() {
        for (String answer : ANSWERS) {
            BiFunction<RequeueRecord.Stage, Fate, Step> next =
                    (stage, fate) -> RequeueRules.next(record(stage, "n2"), facts(answer, fate, 99, 99));
            assertEquals(
                    List.of(Step.GIVE_BACK, Step.PROCEED, Step.FINISH, Step.CLEAN_UP),
                    List.of(
                            next.apply(RequeueRecord.Stage.PREPARING, Fate.RUNS_HERE),
                                    next.apply(RequeueRecord.Stage.PREPARING, Fate.IS_STORED),
                            next.apply(RequeueRecord.Stage.REQUEUING, Fate.HAS_LEFT),
                                    next.apply(RequeueRecord.Stage.DONE, Fate.RUNS_HERE)));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "PENDING - 1, true, false, false, WAIT",
        "PENDING - 1, false, true, false, SWITCH_TARGET",
        "RUNNING n2 1, false, true, false, SWITCH_TARGET",
        "PENDING - 1, false, false, true, PAUSE",
        "RUNNING n2 1, false, false, true, MOVE"
    })
    void openMoveCancellationAndRebootChangeTheStep(
            String answer, boolean isMoving, boolean isCancelled, boolean awaitsShutdown, Step step) {
        assertEquals(
                step,
                RequeueRules.next(
                        record(RequeueRecord.Stage.REQUEUING, "n2"),
                        new Facts(
                                "n1",
                                answer(answer),
                                Fate.RUNS_HERE,
                                isMoving,
                                Duration.ZERO,
                                Optional.empty(),
                                isCancelled,
                                awaitsShutdown)));
    }

    @Test
    void scriptThatHasEndedStillGetsAnAllocationForItsStatus() {
        RequeueRecord record = record(RequeueRecord.Stage.REQUEUING, "n2");
        assertEquals(
                List.of(Step.RELEASE, Step.WAIT),
                List.of(
                        RequeueRules.next(record, facts("PENDING - 1", Fate.HAS_ENDED, 99, -1)),
                        RequeueRules.next(record, facts("RUNNING n2 1", Fate.HAS_ENDED, 99, 5))));
    }

    /** The record as release 0.2 has written it. */
    public record Earlier(
            Job job,
            RequeueRecord.Stage stage,
            String firstTarget,
            String target,
            int cores,
            int restarts,
            long endMillis,
            boolean wasRequeueable,
            String drainReason) {}

    @Test
    void recordOfRelease02Opens() throws IOException {
        byte[] bytes = RecordCodec.encode(
                Earlier.class, new Earlier(JOB, RequeueRecord.Stage.REQUEUING, "n2", "n2", 1, 3, 90_000, false, "fan"));
        RequeueRecord record = RecordCodec.decode(RequeueRecord.class, new FrameReader(bytes));
        assertEquals(
                new RequeueRecord(
                        JOB, RequeueRecord.Stage.REQUEUING, "n2", "n2", 1, 3, 90_000, false, "fan", "", "", false, 0),
                record);
        assertEquals(
                List.of(60L, 3),
                List.of(
                        record.ticket(30_000).leftSeconds(),
                        record.ticket(30_000).restarts()));
    }

    @Test
    void timeInAPauseDoesNotCount() {
        RequeueRecord record = new RequeueRecord(
                        JOB, RequeueRecord.Stage.REQUEUING, "n2", "n2", 1, 0, 100_000, true, "", "", "", false, 0)
                .paused(true, 40_000);
        assertEquals(60, record.ticket(900_000).leftSeconds());
        assertEquals(960_000, record.paused(false, 900_000).endMillis());
    }
}
