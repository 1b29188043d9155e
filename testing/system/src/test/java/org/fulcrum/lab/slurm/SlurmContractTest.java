package org.fulcrum.lab.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmException;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmLink;
import org.fulcrum.runtime.slurm.model.ModelCommands;
import org.fulcrum.runtime.slurm.model.ModelScheduler;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.StartsSlurm;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the same commands against three releases of Slurm and against the model that the simulation uses. */
@SecondTier
@Tag("lab")
@Tag("runtime.slurm")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@StartsSlurm
@ParameterizedClass
@EnumSource
class SlurmContractTest {
    private static final SlurmController.Reservation ON_N2 =
            new SlurmController.Reservation("contract", "n2", "all", 0, 0, "30", true);

    enum Target {
        MODEL(""),
        SLURM_22_05("22.05"),
        SLURM_24_11("24.11"),
        SLURM_26_05("26.05");

        final String release;

        Target(String release) {
            this.release = release;
        }
    }

    @Parameter
    Target target = Target.MODEL;

    private Optional<Lab> lab = Optional.empty();
    private final ModelScheduler model =
            new ModelScheduler(List.of("n1", "n2"), System::currentTimeMillis, new SleepingScripts());
    private SlurmLink link = new ModelCommands(model);

    private static final class SleepingScripts implements ModelScheduler.Launcher {
        @Override
        public void launch(SlurmJob job) {}

        @Override
        public void terminate(String id, String cause) {}

        @Override
        public boolean hasProcesses(String id) {
            return false;
        }
    }

    private record LabLink(Lab lab, int release) implements SlurmLink {
        @Override
        public String run(List<String> words) throws SlurmException {
            Lab.CommandResult result = lab.exec(
                    "n1",
                    Stream.concat(Stream.of("env", "SLURM_TIME_FORMAT=%s", "FULCRUM_PROXY=off"), words.stream())
                            .toArray(String[]::new));
            if (result.status() != 0) {
                throw new SlurmException(result.text() + result.errors());
            }
            return result.text().strip();
        }

        @Override
        public List<SlurmJob> jobs(String... options) throws SlurmException {
            List<String> fields = SlurmJob.fields(release);
            return run(Stream.concat(
                                    Stream.of("squeue", "--noheader", "--Format=" + String.join(":|,", fields) + ":|"),
                                    Stream.of(options))
                            .toList())
                    .lines()
                    .map(line -> line.split("\\|", -1))
                    .map(values -> SlurmJob.of(IntStream.range(0, fields.size())
                            .boxed()
                            .collect(Collectors.toMap(fields::get, i -> values[i]))))
                    .toList();
        }
    }

    /** The labs have no daemons of Fulcrum. */
    @BeforeParameterizedClassInvocation(injectArguments = false)
    void up() {
        if (target != Target.MODEL) {
            lab = Optional.of(Lab.upWithArguments(
                    "t-slurm-contract",
                    Map.of("FULCRUM_LAB_NODE_COMMAND", "true"),
                    "--slurm=" + target.release,
                    "--nodes",
                    "2"));
            link = new LabLink(lab.get(), Integer.parseInt(target.release.replace(".", "")));
        }
    }

    @AfterEach
    void cancelJobs() throws IOException {
        SlurmController slurm = new SlurmController(link);
        slurm.cancel("--name=contract");
        for (SlurmJob job : slurm.jobs()) {
            await(job.id(), SlurmJob::isOver);
        }
        slurm.removeReservation(ON_N2.name());
    }

    @AfterParameterizedClassInvocation(injectArguments = false)
    void down() {
        lab.ifPresent(Lab::close);
    }

    private SlurmJob read(String id) {
        model.tick();
        try {
            return new SlurmController(link).job(id).orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private SlurmJob await(String id, Predicate<SlurmJob> condition) {
        Waits.until("job " + id + " has changed", Duration.ofSeconds(90), () -> condition.test(read(id)));
        return read(id);
    }

    private SlurmJob start() throws IOException {
        return await(
                link.run(List.of(
                        "sbatch",
                        "--parsable",
                        "--job-name=contract",
                        "--time=10",
                        "--chdir=/",
                        "--output=/dev/null",
                        "--wrap=exec sleep 600")),
                job -> job.isRunning() && !job.reason().equals("Prolog"));
    }

    private SlurmJob requeued(SlurmController slurm, boolean holds) throws IOException {
        SlurmJob job = start();
        slurm.update(job, "AdminComment=note");
        slurm.requeue(job, holds);
        return await(job.id(), SlurmJob::isPending);
    }

    @Test
    void requeueCountsARestartAndDelaysTheJob() throws IOException {
        SlurmController slurm = new SlurmController(link);
        SlurmJob job =
                await(requeued(slurm, false).id(), found -> found.reason().equals("BeginTime"));

        assertEquals(
                List.of(1, "note", false, 10L),
                List.of(
                        job.restarts(),
                        job.adminComment(),
                        job.isHeld(),
                        job.times().limitMinutes()));
    }

    @Test
    void requeueOfAWaitingJobChangesNothing() throws IOException {
        SlurmController slurm = new SlurmController(link);
        SlurmJob job = requeued(slurm, false);

        slurm.requeue(job, true);
        assertFalse(read(job.id()).isHeld());
        assertEquals(1, read(job.id()).restarts());
    }

    @Test
    void heldJobStartsInItsReservationAfterItsRelease() throws IOException {
        SlurmController slurm = new SlurmController(link);
        SlurmJob job = requeued(slurm, true);
        slurm.reserve(ON_N2);
        assertThrows(SlurmException.class, () -> slurm.reserve(ON_N2));
        slurm.update(job, "ReqNodeList=", "ReservationName=contract", "StartTime=now", "TimeLimit=5");
        assertTrue(read(job.id()).isHeld());

        slurm.release(job);

        SlurmJob started = await(job.id(), SlurmJob::isRunning);
        assertEquals("n2", started.nodeList());
        assertEquals(5, (started.times().endSeconds() - started.times().startSeconds()) / 60);
        assertThrows(SlurmException.class, () -> slurm.removeReservation("contract"));
        slurm.update(started, "ReservationName=");
        slurm.removeReservation("contract");
        assertTrue(read(job.id()).isRunning());
    }

    @Test
    void runningJobTakesANewEndButNoNewStart() throws IOException {
        SlurmController slurm = new SlurmController(link);
        SlurmJob job = start();

        assertThrows(SlurmException.class, () -> slurm.update(job, "StartTime=now"));
        slurm.update(job, "EndTime=now+1200");
        assertEquals(20, read(job.id()).times().limitMinutes());
    }

    @Test
    void cancelledJobIsNotRequeued() throws IOException {
        SlurmController slurm = new SlurmController(link);
        SlurmJob job = start();
        slurm.cancel(job.id());
        await(job.id(), SlurmJob::isOver);

        slurm.requeue(job, true);
        assertThrows(SlurmException.class, () -> slurm.update(job, "TimeLimit=5"));
        assertEquals("CANCELLED", read(job.id()).state());
    }

    @Test
    void drainedNodeGetsNoJob() throws IOException {
        SlurmController slurm = new SlurmController(link);
        slurm.drain("n1", "repair");
        try {
            assertEquals("repair", slurm.node("n1").orElseThrow().reason());
            assertEquals("n2", start().nodeList());
        } finally {
            slurm.resume("n1");
        }
        assertFalse(slurm.node("n1").orElseThrow().isDrained());
    }
}
