package org.fulcrum.runtime.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.lifecycle.rules.DrainRule;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.work.ManualWork;
import org.junit.jupiter.api.Test;

class JobControllerTest {
    private static final Job JOB = job("j-a");

    private final ManualWork work = new ManualWork();
    private final JobController controller = new JobController(work, work);

    private static Job job(String id) {
        return new Job(id, "", "sh", 1000, "ann", 0, 1, 7, 0, 0, "");
    }

    private void addJob(Job job, long bytes) {
        controller.noteRunning(job);
        controller.observe(job, running -> running.withSize(Optional.of(new JobSize(bytes, 1, 1))));
    }

    private void drain(Optional<Instant> deadline, Function<JobStatus, StepResult> step) {
        controller.addRule(new DrainRule(), step);
        controller.observe(facts -> facts.withDrain(Optional.of(new JobDrainOrder(false, deadline, false))));
    }

    @Test
    void pauseDoublesAfterEachLastingFailureUpToItsMax() {
        List<Long> seconds = new ArrayList<>();
        addJob(JOB, 1);
        drain(Optional.empty(), _ -> {
            seconds.add(work.millis() / 1000);
            return new StepResult.Failed("has a device", false);
        });

        for (int i = 0; i < 100; i++) {
            work.runRound();
            work.sleep(Duration.ofSeconds(1));
        }

        assertEquals(List.of(0L, 1L, 3L, 7L, 15L, 31L, 61L, 91L), seconds);
    }

    @Test
    void largeJobsLeaveOneAtATimeBeforeADeadline() {
        addJob(job("j-a"), 300L << 20);
        addJob(job("j-b"), 200L << 20);
        drain(Optional.of(Instant.MAX), _ -> StepResult.FINAL);

        assertEquals(List.of("drain j-b"), work.runRound());
        assertEquals(List.of("drain j-a"), work.runRound());
    }

    @Test
    void eventsOfAnOldEpochLeaveAJobThatHasReturnedAlone() {
        addJob(JOB, 1);
        drain(Optional.empty(), _ -> new StepResult.Failed("too late", false));
        work.fireTimers();
        controller.noteRunning(JOB.atNextHome());

        assertEquals(List.of("drain j-a"), work.runRound());
        controller.noteGone(JOB);

        assertFalse(controller.claimOrder(JOB));
        assertEquals(JOB.atNextHome(), controller.status(JOB.id()).runningJob());
        assertEquals(Map.of(), controller.status(JOB.id()).attempts());
    }

    @Test
    void wakeUpDuringAStepCausesOneMoreStep() {
        controller.submit(JOB.id(), JobOperation.ARRIVAL, () -> new StepResult.Again(Duration.ofHours(1)));
        work.fireTimers();
        controller.wake(JOB.id(), JobOperation.ARRIVAL);
        work.runRound();

        assertEquals(List.of("arrival j-a"), work.runRound());
        assertEquals(List.of(), work.runRound());
    }

    @Test
    void waitingOperationsDoNotCountAgainstTheLimit() {
        for (int i = 0; i < 5; i++) {
            controller.submit("j-" + i, JobOperation.ARRIVAL, () -> new StepResult.Again(Duration.ofHours(1)));
        }

        assertEquals(4, work.runRound().size());
        assertEquals(List.of("arrival j-4"), work.runRound());
    }

    @Test
    void stepThatThrowsEndsItsOperation() {
        controller.submit(JOB.id(), JobOperation.EVICTION, () -> {
            throw new IllegalStateException("ordered by the test");
        });
        assertFalse(controller.submit(JOB.id(), JobOperation.EVICTION, () -> StepResult.DONE));

        work.runRound();

        assertEquals(List.of(), controller.snapshot());
    }

    @Test
    void requestDuringAnObservationRepeatsItOnce() {
        Observations observations = new Observations(work);
        AtomicInteger runs = new AtomicInteger();
        observations.start(Observations.Kind.STORE, () -> {
            if (runs.incrementAndGet() == 1) {
                observations.request(Observations.Kind.STORE);
                observations.request(Observations.Kind.STORE);
            }
            return Optional.empty();
        });

        IntStream.range(0, 4).forEach(_ -> work.runRound());

        assertEquals(2, runs.get());
    }
}
