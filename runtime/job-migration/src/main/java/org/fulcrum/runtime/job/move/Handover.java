package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.core.residency.PauseState;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.copy.FrozenCopy;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.process.HostLink;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part of one move, from its first record until its copy of the job runs or is gone. {@link JobHandover}
 * decides; this class stores each decision and then carries it out. Thread-safe.
 */
public final class Handover {
    private static final Logger LOG = LoggerFactory.getLogger(Handover.class);

    private final JobContext context;
    private final MoveRecords records;
    private final FrozenCopy copy;
    private final CopyPause pause;
    private final Consumer<MoveRecord> onEnd;
    private final Set<ProcessId> claimed = ConcurrentHashMap.newKeySet();
    private final Queue<Map.Entry<ProcessId, HostLink>> hostLinks = new ConcurrentLinkedQueue<>();
    private volatile MoveRecord record;
    private volatile boolean attended;
    private volatile boolean ended;
    private volatile boolean isPaused;
    private volatile Optional<String> doubt = Optional.empty();
    private boolean hasLocks = true;
    private String loggedDoubt = "";

    /**
     * Creates the handover of a stored record.
     *
     * @param attended whether the move's own thread still works with the copy
     */
    Handover(JobContext context, MoveRecords records, MoveRecord record, boolean attended, Consumer<MoveRecord> onEnd)
            throws IOException {
        this.context = context;
        this.records = records;
        this.record = record;
        this.attended = attended;
        this.onEnd = onEnd;
        copy = context.copyOf(record);
        pause = new CopyPause(context, record.job(), copy);
    }

    public MoveRecord record() {
        return record;
    }

    public FrozenCopy copy() {
        return copy;
    }

    CopyPause pause() {
        return pause;
    }

    /** Returns whether the job has this copy, which only waits until other parts have their file locks again. */
    public boolean isPaused() {
        return isPaused;
    }

    public boolean isAttended() {
        return attended;
    }

    boolean hasEnded() {
        return ended;
    }

    public Optional<String> doubt() {
        return doubt;
    }

    /** Keeps a process and its descendants from leaving this node one by one. */
    void claim(ProcessId process) {
        claimed.add(process);
    }

    /** Keeps the former connection of a deputy open until the move has ended, so that the host keeps the body. */
    void keepOpen(ProcessId deputy, HostLink link) {
        hostLinks.add(Map.entry(deputy, link));
    }

    /** If the job stays and a deputy was killed meanwhile, nobody else would end its body soon. */
    private void closeHostLinks() {
        for (Map.Entry<ProcessId, HostLink> link : hostLinks) {
            if (record.state() == JobHandover.KEPT && !link.getKey().isAlive()) {
                link.getValue().release();
            } else {
                link.getValue().close();
            }
        }
    }

    public boolean claims(ProcessId process) {
        return claimed.contains(process) || record.copy().keeper().equals(process);
    }

    /** Stores that the move's own thread has done its part. At the old home, this is the commit. */
    synchronized void succeed(Job here, MoveRecord.Copy facts) throws IOException {
        if (!copy.isWhole()) {
            throw new IOException("a process of the job was killed during the move");
        }
        store(record.with(here, facts).with(record.state().afterSuccess()));
    }

    private void store(MoveRecord next) throws IOException {
        records.store(next);
        record = next;
    }

    /** Ends the work of the move's own thread, which must no longer trace the copy. */
    synchronized void leave() {
        attended = false;
        attempt(() -> enter(record.state().afterFailure()));
    }

    /**
     * Acts on the state of the other node, unless the move's own thread still works. Returns the state of this node.
     */
    synchronized JobHandover answer(JobHandover peer) {
        if (!attended) {
            attempt(() -> enter(record.state().unattended(copy.isWhole()).afterReport(peer)));
        }
        return record.state();
    }

    /** Does what needs no other node. Returns whether the move has ended. */
    synchronized boolean continueAlone() {
        attempt(() -> enter(record.state().unattended(copy.isWhole())));
        return ended;
    }

    /**
     * Exchanges the states with the other node. Holds no lock meanwhile, because that node may ask at the same time.
     */
    void exchange() throws IOException {
        JobHandover peer = context.report(record);
        doubt = Optional.empty();
        if (!answer(peer).isFinal() && doubt.isEmpty()) {
            noteDoubt(record.peer()
                    + (peer == JobHandover.UNKNOWN
                            ? " has no record of the move"
                            : " has not decided yet; see its log"));
        }
    }

    public synchronized void resolve(boolean resumes) throws IOException {
        enter(record.state().resolved(resumes));
    }

    private interface Step {
        void run() throws IOException;
    }

    private void attempt(Step step) {
        try {
            step.run();
        } catch (IOException | RuntimeException | Error e) {
            LOG.debug("a step of move {} has failed", record.moveId(), e);
            noteDoubt(Failures.describe(e));
        }
    }

    synchronized void noteDoubt(String cause) {
        doubt = Optional.of(cause);
        if (!ended && !cause.equals(loggedDoubt)) {
            loggedDoubt = cause;
            LOG.warn(
                    LogEvent.MOVE_FAILED,
                    "the move of job {} has not ended, trying again every second: {}",
                    record.job().id(),
                    cause);
        }
    }

    private void enter(JobHandover next) throws IOException {
        if (next != record.state()) {
            if (next.runs()) {
                hasLocks = true;
                copy.setLocks(record.copy().locks(), true);
            }
            store(record.with(next));
        }
        if (next == JobHandover.HANDED_OVER && hasLocks) {
            copy.setLocks(record.copy().locks(), false);
            hasLocks = false;
        } else if (next.isFinal() && !ended) {
            MoveOutcome outcome = new MoveOutcome(context, records, record, copy);
            if (!isPaused) {
                outcome.carryOut();
            }
            if (next.runs()) {
                if (!pause.checkAndEnter(PauseState.Stage.RUNNING)
                        && record.firstProcess().isAlive()) {
                    pause.noteFrozen(false);
                    isPaused = true;
                    return;
                }
                outcome.resume();
            }
            copy.delete();
            closeHostLinks();
            if (isPaused && record.isCheckpoint()) {
                records.remove(record.moveId());
            }
            ended = true;
            onEnd.accept(record);
        }
    }
}
