package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWTIME;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.wire.RecordFiles;

/** The guards of this node. They outlive the runtime. Thread-safe. */
public final class Guards {
    private static final int VERSION = 1;

    private final RecordFiles<GuardRecord> files;
    private final Map<String, GuardRecord> byMove = new ConcurrentHashMap<>();
    private final Map<ProcessId, Guard> connections = new ConcurrentHashMap<>();

    /** A job on this node, with the move that brings it and the name of its directory. */
    public record Owner(Job job, JobUser user, String moveId, String image) {}

    /** Reads the records of earlier runtimes. */
    public Guards(Path runDirectory) throws IOException {
        files = new RecordFiles<>(runDirectory.resolve("guards"), ".guard", GuardRecord.class, VERSION);
        files.readAll().forEach(record -> byMove.put(record.moveId(), record));
    }

    /** Installs the filter in a keeper that has no children yet, and starts its guard. */
    public void start(Agent root, Agent keeper, Owner owner, Guard.Settings settings) throws IOException {
        RecordFiles.createPrivate(files.directory());
        int listener = keeper.installFilter();
        GuardRecord record = new GuardRecord(
                owner.job.id(),
                owner.job.epoch(),
                owner.moveId,
                owner.image,
                ProcessId.of(keeper.localPid()),
                listener,
                ProcessId.NONE,
                0,
                0);
        Files.deleteIfExists(stateFile(record));
        startGuard(root, owner, record, settings);
    }

    /** Starts a further guard for a job whose guard has ended. {@code root} is used up. */
    public void replace(Agent root, Owner owner, GuardRecord record, Guard.Settings settings) throws IOException {
        root.enter(record.keeper().pid(), CLONE_NEWTIME);
        connections.remove(record.guard());
        startGuard(root, owner, record, settings);
    }

    private void startGuard(Agent root, Owner owner, GuardRecord record, Guard.Settings settings) throws IOException {
        try (DescriptorPool pool = new DescriptorPool()) {
            int listener = pool.add(
                    Descriptors.copyFromProcess(pool.add(record.keeper().open()), record.listener()));
            Kernel.check(listener, "taking the listener from the job's keeper");
            store(record.with(
                    Guard.start(root, owner.job, owner.user, record.keeper(), listener, stateFile(record), settings)
                            .process()));
        }
    }

    private synchronized void store(GuardRecord record) throws IOException {
        files.store(record.moveId(), record);
        byMove.put(record.moveId(), record);
    }

    private Path stateFile(GuardRecord record) {
        return files.directory().resolve(record.moveId() + ".state");
    }

    /** Stores the time and the size of a job's latest checkpoint. */
    public synchronized void noteCheckpoint(String moveId, long millis, long bytes) throws IOException {
        GuardRecord record = byMove.get(moveId);
        if (record != null) {
            store(record.withCheckpoint(millis, bytes));
        }
    }

    /** Returns all records. The jobs of some may have ended. */
    public List<GuardRecord> all() {
        return List.copyOf(byMove.values());
    }

    /** Returns the record of a job that runs on this node. */
    public Optional<GuardRecord> recordOf(Job job) {
        return job.isProtected()
                ? all().stream()
                        .filter(record -> record.jobId().equals(job.id())
                                && record.keeper().pid() == job.keeperPid()
                                && record.keeper().isAlive())
                        .findFirst()
                : Optional.empty();
    }

    /** Returns the record of the job that a move has brought. It disappears with a reboot. */
    public Optional<GuardRecord> ofMove(String moveId) {
        return Optional.ofNullable(byMove.get(moveId));
    }

    /** Returns the connection to a guard. */
    public Guard connect(GuardRecord record) {
        return connections.computeIfAbsent(record.guard(), process -> new Guard(process, stateFile(record)));
    }

    /** Returns the guard of a job that runs on this node. */
    public Optional<Guard> of(Job job) {
        return recordOf(job).map(this::connect);
    }

    /** Forgets a job whose keeper has ended. */
    public synchronized void remove(GuardRecord record) throws IOException {
        byMove.remove(record.moveId());
        connections.remove(record.guard());
        Files.deleteIfExists(stateFile(record));
        files.delete(record.moveId());
    }
}
