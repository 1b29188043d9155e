package org.fulcrum.runtime.job.caller;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Relay;
import org.fulcrum.runtime.job.holding.FreedStream;
import org.fulcrum.runtime.job.holding.JobRelays;
import org.fulcrum.runtime.job.holding.RelayedStream;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.wire.RecordFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The pumps of this node. They outlive the runtime (docs/engineers/job-moves.md). Thread-safe. */
public final class Pumps {
    private static final Logger LOG = LoggerFactory.getLogger(Pumps.class);
    private static final int VERSION = 1;
    private static final long POLL_NANOS = 5_000_000;

    private final RecordFiles<PumpRecord> files;
    private final Map<ProcessId, PumpRecord> byProcess = new ConcurrentHashMap<>();
    private final Map<PumpRecord, Runnable> reconnectsOfAbandoned = new ConcurrentHashMap<>();

    /** The move that starts a pump, with the job as this node sees it. */
    public record Owner(String moveId, Job job, JobUser user) {}

    public Pumps(Path runDirectory) throws IOException {
        files = new RecordFiles<>(runDirectory.resolve("pumps"), ".pump", PumpRecord.class, VERSION);
        files.readAll().forEach(pump -> byProcess.put(pump.process(), pump));
    }

    /**
     * Starts the pump of a move. The pump does nothing until a {@code RelayLink} connects it.
     *
     * @param directory at the job's end, its working directory
     */
    public void start(Agent root, Owner move, Relay relay, int stream, OptionalInt directory) throws IOException {
        boolean isAtJob = directory.isPresent();
        try (Agent agent = root.fork(0, 0, SIGCHLD)) {
            agent.become(move.user());
            directory.ifPresent(fd -> agent.require("entering the working directory", Nr.FCHDIR, agent.give(fd)));
            Pump.prepare(agent, stream);
            PumpRecord pump = new PumpRecord(
                    move.job().id(),
                    move.moveId(),
                    relay.id(),
                    relay.node(),
                    relay.isInput(),
                    isAtJob,
                    FileStatus.of(stream).key(),
                    ProcessId.of(agent.localPid()));
            files.store(nameOf(pump), pump);
            byProcess.put(pump.process(), pump);
            agent.pump(
                    relay.isInput() != isAtJob,
                    relay.position(),
                    isAtJob ? 0 : move.job().firstPid(),
                    move.job().outputName());
        }
    }

    private static String nameOf(PumpRecord pump) {
        return pump.moveId() + "-" + pump.process().pid();
    }

    public List<PumpRecord> find(Predicate<PumpRecord> wanted) {
        return byProcess.values().stream().filter(wanted).toList();
    }

    public boolean has(ProcessId process) {
        return byProcess.containsKey(process);
    }

    private List<PumpRecord> atJob(String jobId) {
        return find(pump -> pump.isAtJob() && pump.jobId().equals(jobId));
    }

    /** Ends pumps without a report to their peers. */
    public void drop(Predicate<PumpRecord> unwanted) {
        for (PumpRecord pump : find(unwanted)) {
            byProcess.remove(pump.process());
            pump.process().signal(SIGKILL);
            try {
                files.delete(nameOf(pump));
            } catch (IOException e) {
                LOG.warn(LogEvent.FILE_ERROR, "cannot remove the record of a pump: {}", e.toString());
            }
        }
    }

    /**
     * Frees an ended job from a caller that does not answer. The pump writes the rest to the job's output file, and
     * ends. If the caller returns, {@link #flush} runs {@code reconnect}, so that the pump there ends too.
     */
    public void abandon(PumpRecord record, Runnable reconnect) {
        LOG.warn(
                LogEvent.NETWORK_ERROR,
                "ending a relay of the ended job {}, because {} does not answer; output goes to the job's output file",
                record.jobId(),
                record.node());
        reconnectsOfAbandoned.put(record, reconnect);
        try (Pump pump = new Pump(record.process())) {
            pump.order(Pump.Order.GONE);
        }
    }

    private static Optional<Pump.State> stateOf(PumpRecord record, Pump pump) {
        synchronized (record) {
            return pump.state();
        }
    }

    /** The result is exact if the job is frozen, even if its pumps continue. */
    public JobRelays snapshot(String jobId) {
        JobRelays snapshot = new JobRelays(new ArrayList<>(), new HashMap<>());
        for (PumpRecord record : atJob(jobId)) {
            try (Pump pump = new Pump(record.process())) {
                stateOf(record, pump).ifPresent(state -> add(snapshot, record, pump, state));
            }
        }
        return snapshot;
    }

    private static void add(JobRelays snapshot, PumpRecord record, Pump pump, Pump.State state) {
        String id = record.relayId();
        if (state.isDiverted()) {
            snapshot.contentByPipe().put(record.streamKey(), new FreedStream());
            return;
        }
        byte[] queued = record.isInput() ? new byte[0] : pump.queued();
        long position = record.isInput()
                ? state.position() - state.unreadBytes()
                : state.position() + state.unreadBytes() - queued.length;
        snapshot.relays().add(new Relay(id, record.node(), record.isInput(), position, queued));
        snapshot.contentByPipe()
                .put(record.streamKey(), record.isInput() ? new RelayedStream(id, "") : new RelayedStream("", id));
    }

    /** Waits until the caller of an ended job has its output so far, and the input that the job has not read. */
    public void flush(String jobId, BooleanSupplier callerWaits) {
        reconnectsOfAbandoned.forEach((record, reconnect) -> {
            if (record.jobId().equals(jobId) && reconnectsOfAbandoned.remove(record, reconnect)) {
                reconnect.run();
            }
        });
        for (PumpRecord record : atJob(jobId)) {
            try (Pump pump = new Pump(record.process())) {
                pump.order(Pump.Order.STOP);
                long goal = record.isInput()
                        ? Long.MAX_VALUE
                        : stateOf(record, pump)
                                .map(state -> state.position() + state.unreadBytes())
                                .orElse(0L);
                for (int polls = 1;
                        callerWaits.getAsBoolean()
                                && stateOf(record, pump)
                                        .filter(state -> state.position() < goal)
                                        .isPresent();
                        polls++) {
                    LockSupport.parkNanos(Math.min(polls, 100) * POLL_NANOS);
                }
            }
        }
    }

    private List<PumpRecord> atCallers() {
        drop(pump -> !pump.isAtJob() && !pump.process().isAlive());
        return find(pump -> !pump.isAtJob());
    }

    /** Returns the jobs that use streams of this node. */
    public Set<String> relayedJobs() {
        return atCallers().stream().map(PumpRecord::jobId).collect(Collectors.toSet());
    }

    /** Begins to free the jobs with some ids from the streams of this node. */
    public void freeJobs(Predicate<String> isMeant) {
        for (PumpRecord record : atCallers()) {
            if (!isMeant.test(record.jobId())) {
                continue;
            }
            try (Pump pump = new Pump(record.process())) {
                pump.order(Pump.Order.FREE);
            }
        }
    }
}
