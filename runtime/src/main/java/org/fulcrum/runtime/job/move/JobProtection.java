package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobParticipant;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.protection.Guard;
import org.fulcrum.runtime.job.protection.GuardRecord;
import org.fulcrum.runtime.job.protection.Guards;
import org.fulcrum.runtime.job.protection.SharedTracing;
import org.fulcrum.runtime.job.store.CheckpointFiles;
import org.fulcrum.runtime.job.store.ImageDirectory;
import org.fulcrum.runtime.job.store.JobStore;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.precopy.RunningProcess;

/** The steps that a protected job adds to its moves. They do nothing for other jobs. */
public record JobProtection(JobContext context) {
    private static final List<String> KERNEL_DIRECTORIES = List.of("/dev", "/proc", "/sys");

    /** A job from storage keeps the directory of its image. Any other job gets a directory without a checkpoint. */
    public static String imageOf(MoveRecord arrival) {
        return arrival.image().isEmpty() ? arrival.moveId() : arrival.image();
    }

    /** Gives the keeper of a new copy its filter and its guard. */
    void confine(Agent root, Agent keeper, MoveRecord arrival) throws IOException {
        if (arrival.job().isProtected()) {
            ImageLease lease = new ImageLease(
                    arrival.image().isEmpty() ? ImageLease.Stage.WITHDRAWN : ImageLease.Stage.RESUMED,
                    arrival.moveId(),
                    context.self());
            context.guards()
                    .start(
                            root,
                            keeper,
                            new Guards.Owner(arrival.job(), arrival.user(), arrival.moveId(), imageOf(arrival)),
                            settings(arrival, lease));
        }
    }

    private Guard.Settings settings(MoveRecord arrival, ImageLease lease) throws JobRefused {
        JobStore store = context.store();
        List<String> ignored = Stream.of(
                        KERNEL_DIRECTORIES,
                        arrival.job().protection().getFirst().exceptions())
                .flatMap(List::stream)
                .toList();
        return new Guard.Settings(
                store.directory() + "/" + imageOf(arrival),
                lease.fileName(),
                store.rules().lease().toMillis(),
                store.rules().copyLimitBytes(),
                ignored);
    }

    /**
     * The image has the files of the job's private directories. A scratch directory that nodes share needs the undo
     * log.
     */
    private void watch(Guard guard, MoveRecord arrival) {
        arrival.scratchPlaces(context.home().scratchDirectories()).keySet().forEach(guard::ignore);
        arrival.copy().inPlace().forEach(facts -> facts.scratchDirectories().forEach(guard::ignore));
        if (context.home().participantOf(arrival.job()).mayRestartJob()) {
            guard.deferEnd();
        }
        guard.watch(arrival.job().firstPid());
    }

    /** Lets the participant treat the guard of a new copy like its keeper. */
    void afterBuild(MoveRecord arrival, JobParticipant participant) throws IOException {
        Optional<GuardRecord> record = context.guards().ofMove(arrival.moveId());
        if (record.isPresent()) {
            participant.afterBuild(record.get().guard().pid());
        }
    }

    /** Returns a descriptor of the runtime from which the keeper of a new copy reads its deadline. */
    OptionalInt openDeadline(MoveRecord arrival) {
        return context.guards().ofMove(arrival.moveId()).stream()
                .mapToInt(record -> context.guards().connect(record).openDeadline())
                .findFirst();
    }

    /** Creates what the guard of a new copy needs in the checkpoint directory. */
    void prepareDirectory(MoveRecord arrival) throws IOException {
        if (arrival.job().isProtected() && arrival.image().isEmpty()) {
            try (UserAgent agent = context.agentOf(arrival.user(), 0)) {
                ImageDirectory directory = context.store().open(agent, imageOf(arrival));
                directory.create(new ImageLease(ImageLease.Stage.WITHDRAWN, arrival.moveId(), context.self()));
                directory.checkpointFiles().createLogDirectory();
            }
        }
    }

    /**
     * Must precede the first step of a new copy. Kills a copy whose lease another node has taken. The call may be
     * repeated.
     */
    void begin(MoveRecord arrival) throws IOException {
        GuardRecord record = context.guards().ofMove(arrival.moveId()).orElse(null);
        if (record == null) {
            return;
        }
        Guard guard = context.guards().connect(record);
        try {
            watch(guard, arrival);
            if (!arrival.image().isEmpty()
                    && guard.state().equals(new Guard.State(false, ""))
                    && !(guard.beginLog(
                                    CheckpointFiles.firstNumberIn(arrival.job().epoch()))
                            && guard.protect())) {
                context.guards().noteCheckpoint(arrival.moveId(), 0, 0); // so the next checkpoint begins at once
            }
        } catch (IllegalStateException ended) {
            record.keeper().signal(SIGKILL);
            record.keeper().awaitEnd(-1);
        }
    }

    /** Lets the runtime stop the processes of a job. */
    void beforeStop(Job job) {
        context.guards().of(job).ifPresent(Guard::pauseTracing);
    }

    /** Returns a wrapper for the processes of a running job. The guard traces nothing while one of them is stopped. */
    UnaryOperator<RunningProcess> stopsOf(Job job) {
        return context.guards()
                .of(job)
                .<UnaryOperator<RunningProcess>>map(guard -> new SharedTracing(guard)::wrap)
                .orElse(UnaryOperator.identity());
    }

    /** Follows each resume of a job. */
    void afterStop(Job job) {
        try {
            context.guards().of(job).ifPresent(Guard::resumeTracing);
        } catch (IllegalStateException ended) {
            // The next guard traces the job.
        }
    }

    /** Precedes the commit of a move. Otherwise, the job could also restart from its checkpoint. */
    void beforeCommit(Job job) {
        context.guards().of(job).ifPresent(guard -> guard.withdraw("a move of the job has failed"));
    }

    /** Gives a running job a new guard. Its log begins with the next checkpoint. */
    public void replaceGuard(MoveRecord arrival, GuardRecord record) throws IOException {
        try (Agent root = Agent.start(context.programs());
                UserAgent agent = context.agentOf(arrival.user(), 0)) {
            Optional<ImageLease> lease = context.store()
                    .open(agent, record.image())
                    .lease()
                    .filter(found -> found.move().equals(arrival.moveId()));
            if (lease.isEmpty()) {
                record.keeper().signal(SIGKILL);
                return;
            }
            context.guards().replace(root, arrival.user(), record, settings(arrival, lease.get()));
        }
        context.guards().of(arrival.job()).ifPresent(guard -> {
            guard.withdraw("its guard was killed");
            watch(guard, arrival);
            guard.resumeTracing();
        });
    }
}
