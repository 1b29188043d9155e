package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNET;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNS;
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
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.store.CheckpointFiles;
import org.fulcrum.runtime.job.store.ImageDirectory;
import org.fulcrum.runtime.job.store.JobStore;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.precopy.RunningProcess;

/** The steps that a protected job adds to its moves. They do nothing for other jobs. */
public record JobProtection(JobContext context, MoveRecord move) implements JobParticipant {
    private static final List<String> KERNEL_DIRECTORIES = List.of("/dev", "/proc", "/sys");

    /** A job from storage keeps the directory of its image. Any other job gets a directory without a checkpoint. */
    public static String imageOf(MoveRecord arrival) {
        return arrival.image().isEmpty() ? arrival.moveId() : arrival.image();
    }

    /** Gives the keeper of a new copy its filter and its guard. */
    @Override
    public void confine(Agent root, Agent keeper) throws IOException {
        if (move.job().isProtected()) {
            ImageLease lease = new ImageLease(
                    move.image().isEmpty() ? ImageLease.Stage.WITHDRAWN : ImageLease.Stage.RESUMED,
                    move.moveId(),
                    context.self());
            context.guards().start(root, keeper, owner(), settings(lease));
        }
    }

    private Guards.Owner owner() {
        return new Guards.Owner(move.job(), move.user(), move.moveId(), imageOf(move));
    }

    /** Returns whether this copy has the job's lease and undo log. A further part follows the first part. */
    private boolean hasLease() {
        return move.job().isProtected() && move.job().position() == 0;
    }

    private Guard.Settings settings(ImageLease lease) throws JobRefused {
        JobStore store = context.store();
        List<String> ignored = Stream.of(
                        KERNEL_DIRECTORIES, move.job().protection().getFirst().exceptions())
                .flatMap(List::stream)
                .toList();
        return new Guard.Settings(
                store.directory() + "/" + imageOf(move),
                lease.fileName(),
                store.rules().lease().toMillis(),
                store.rules().copyLimitBytes(),
                ignored);
    }

    /**
     * The image has the files of the job's private directories. A scratch directory that nodes share needs the undo
     * log.
     */
    private void ignoreScratch(Guard guard) {
        move.scratchPlaces(context.home().scratchDirectories()).keySet().forEach(guard::ignore);
        move.copy().inPlace().forEach(facts -> facts.scratchDirectories().forEach(guard::ignore));
    }

    private void watch(Guard guard) {
        ignoreScratch(guard);
        if (context.home().batchSystemOf(move.job()).mayRestartJob()) {
            guard.deferEnd();
        }
        guard.watch(move.job().firstPid());
    }

    @Override
    public OptionalInt helperPid() {
        return context.guards().ofMove(move.moveId()).stream()
                .mapToInt(record -> record.guard().pid())
                .findFirst();
    }

    @Override
    public OptionalInt openDeadline() {
        return context.guards().ofMove(move.moveId()).stream()
                .mapToInt(record -> context.guards().connect(record).openDeadline())
                .findFirst();
    }

    /** Creates what the guard of a new copy needs in the checkpoint directory. */
    @Override
    public void beforePrepared() throws IOException {
        if (move.job().hasPeers()) { // a restart of several parts begins its log before the commit
            context.guards()
                    .ofMove(move.moveId())
                    .map(context.guards()::connect)
                    .ifPresent(this::ignoreScratch);
        }
        if (hasLease() && move.image().isEmpty()) {
            try (UserAgent agent = context.agentOf(move.user(), 0)) {
                ImageDirectory directory = context.store().open(agent, imageOf(move));
                directory.create(new ImageLease(ImageLease.Stage.WITHDRAWN, move.moveId(), context.self()));
                directory.checkpointFiles().createLogDirectory();
            }
        }
    }

    /** Kills a copy whose lease another node has taken. */
    @Override
    public void afterArrival(List<ProcessId> processes) throws IOException {
        GuardRecord record = context.guards().ofMove(move.moveId()).orElse(null);
        if (record == null) {
            return;
        }
        Guard guard = context.guards().connect(record);
        try {
            watch(guard);
            if (hasLease()
                    && !move.image().isEmpty()
                    && guard.state().equals(new Guard.State(false, ""))
                    && !protectImage(guard)) {
                context.guards().noteCheckpoint(move.moveId(), 0, 0); // so the next checkpoint begins at once
            }
        } catch (IllegalStateException ended) {
            record.keeper().signal(SIGKILL);
            record.keeper().awaitEnd(-1);
        }
    }

    /** The images of parts that have hibernated one by one are no checkpoint. Their guard then has no log. */
    private boolean protectImage(Guard guard) {
        if (!move.job().hasPeers()) {
            return guard.beginLog(CheckpointFiles.firstNumberIn(move.job().epoch())) && guard.protect();
        }
        boolean isProtected = guard.protect();
        if (!isProtected) {
            guard.withdraw("");
        }
        return isProtected;
    }

    /** Lets the runtime stop the processes of a job. */
    @Override
    public void beforeFreeze() {
        context.guards().of(move.job()).ifPresent(Guard::pauseTracing);
    }

    /** Returns a wrapper for the processes of a running job. The guard traces nothing while one of them is stopped. */
    static UnaryOperator<RunningProcess> stopsOf(JobContext context, Job job) {
        return context.guards()
                .of(job)
                .<UnaryOperator<RunningProcess>>map(guard -> new SharedTracing(guard)::wrap)
                .orElse(UnaryOperator.identity());
    }

    @Override
    public void afterResume() {
        try {
            context.guards().of(move.job()).ifPresent(Guard::resumeTracing);
        } catch (IllegalStateException ended) {
            // The next guard traces the job.
        }
    }

    /** Precedes the commit of a move. Otherwise, the job could also restart from its checkpoint. */
    @Override
    public void beforeCommit() {
        context.guards()
                .of(move.job())
                .ifPresent(guard -> guard.withdraw(
                        move.job().hasPeers() ? JobCheckpoints.PART_MOVES : "a move of the job has failed"));
    }

    /** Gives a running job a new guard. Its log begins with the next checkpoint. */
    public void replaceGuard(GuardRecord record) throws IOException {
        try (Agent root = Agent.start(context.programs());
                UserAgent agent = context.agentOf(move.user(), 0)) {
            Optional<ImageLease> lease = hasLease()
                    ? context.store()
                            .open(agent, record.image())
                            .lease()
                            .filter(found -> found.move().equals(move.moveId()))
                    : Optional.of(new ImageLease(ImageLease.Stage.WITHDRAWN, move.moveId(), context.self()));
            if (lease.isEmpty()) {
                record.keeper().signal(SIGKILL);
                return;
            }
            context.networkOf(move.job())
                    .ifPresent(network ->
                            root.enter(network.namespace().caretaker().pid(), CLONE_NEWNET | CLONE_NEWNS));
            context.guards().replace(root, owner(), record, settings(lease.get()));
        }
        context.guards().of(move.job()).ifPresent(guard -> {
            guard.withdraw("its guard was killed");
            watch(guard);
            guard.resumeTracing();
        });
    }
}
