package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.wire.RecordFiles;

/** The moves of jobs that have not ended on this node, at most one per job. Thread-safe. */
public final class Handovers {
    private static final long RETRY_NANOS = 1_000_000_000;
    private static final Duration END_TIMEOUT = Duration.ofSeconds(10);

    /** Time for which an order waits if the other side has not confirmed the commit. */
    private static final Duration DOUBT_TIMEOUT = Duration.ofSeconds(15);

    private final JobContext context;
    private final MoveRecords records;
    private final Consumer<MoveRecord> onEnd;
    private final Map<String, Handover> byMove = new ConcurrentHashMap<>();
    private final Map<String, Thread> askersByJob = new ConcurrentHashMap<>();

    public Handovers(JobContext context, MoveRecords records, Consumer<MoveRecord> onEnd) {
        this.context = context;
        this.records = records;
        this.onEnd = onEnd;
    }

    /** Continues the moves of earlier runtimes. */
    public void takeOver() throws IOException {
        // A cut in power may have come between the record of a move and the entry in the node's list of jobs.
        for (MoveRecord record : records.latestOutcomes()) {
            if (record.state().runs()) {
                context.home().arrived(record.job());
            } else {
                context.home().left(record.job(), record.peer());
            }
        }
        records.lastDepartures()
                .forEach(left ->
                        context.mailboxesOf(left).restoreForwarding(left.copy().mailboxes(), left.peer()));
        for (MoveRecord record : records.all()) {
            Handover handover = new Handover(context, records, record, false, this::end);
            if (record.state().isFinal() && !handover.copy().exists()) {
                onEnd.accept(record);
            } else {
                handover.copy().processes().forEach(handover::claim);
                add(handover);
                finish(handover);
            }
        }
    }

    /** Stores the first record of a move. The caller must call {@link #finish} in the end. */
    Handover begin(MoveRecord record) throws IOException {
        // A job can come back before this node has dropped its old copy.
        return begin(record, END_TIMEOUT)
                .orElseThrow(() -> new IOException("another move of the job has not ended on " + context.self()));
    }

    /** Like {@link #begin(MoveRecord)}, but returns empty at once if another move has not ended. */
    Optional<Handover> beginNow(MoveRecord record) throws IOException {
        return begin(record, Duration.ZERO);
    }

    private Optional<Handover> begin(MoveRecord record, Duration timeout) throws IOException {
        Handover handover = new Handover(context, records, record, true, this::end);
        synchronized (this) {
            if (!awaitAbsence(record.job().id(), timeout, _ -> true)
                    || records.get(record.moveId()).isPresent()) {
                return Optional.empty();
            }
            add(handover);
        }
        try {
            records.store(record);
            RecordFiles.createPrivate(handover.copy().directory());
            return Optional.of(handover);
        } catch (IOException | RuntimeException e) {
            end(record);
            throw new IOException(context.self() + " cannot record the move: " + e.getMessage(), e);
        }
    }

    private synchronized void add(Handover handover) {
        byMove.put(handover.record().moveId(), handover);
        reportCopy(handover.record().job().id());
    }

    private void reportCopy(String jobId) {
        context.home()
                .setCopy(
                        jobId,
                        ofJob(jobId)
                                .filter(handover -> !handover.isPaused())
                                .map(Handover::record)
                                .filter(record -> !record.isCheckpoint())
                                .map(MoveRecord::job));
    }

    private void end(MoveRecord record) {
        try {
            onEnd.accept(record);
        } finally {
            synchronized (this) {
                byMove.remove(record.moveId());
                reportCopy(record.job().id());
                notifyAll();
            }
        }
    }

    /** Ends a move, or else lets a thread ask the other node every second until the move has ended. */
    void finish(Handover handover) {
        if (handover.isAttended()) {
            handover.leave();
        }
        if (!handover.continueAlone()) {
            Thread.ofPlatform()
                    .daemon()
                    .name("handover " + handover.record().job().id())
                    .start(() -> askUntilEnded(handover));
        }
    }

    private void askUntilEnded(Handover handover) {
        String jobId = handover.record().job().id();
        askersByJob.put(jobId, Thread.currentThread());
        for (notePause(handover); !handover.continueAlone(); notePause(handover)) {
            try {
                if (!handover.isPaused()) {
                    handover.exchange();
                }
            } catch (IOException | RuntimeException e) {
                handover.noteDoubt(
                        handover.record().image().isEmpty()
                                ? handover.record().peer() + " does not answer"
                                : "the checkpoint directory fails: " + Failures.describe(e));
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
        askersByJob.remove(jobId, Thread.currentThread());
    }

    private synchronized void notePause(Handover handover) {
        if (handover.isPaused()) {
            reportCopy(handover.record().job().id());
            notifyAll();
        }
    }

    /** Lets a paused part check at once whether it may resume. */
    public void wake(String jobId) {
        ofJob(jobId).filter(Handover::isPaused).ifPresent(_ -> LockSupport.unpark(askersByJob.get(jobId)));
    }

    /** Waits at most 10 s while a job is frozen for a checkpoint or for another part. Returns whether it runs. */
    public boolean awaitResume(String jobId) {
        return awaitAbsence(
                jobId,
                END_TIMEOUT,
                handover -> handover.isPaused() || handover.record().isCheckpoint());
    }

    /** Waits for the end of a move whose own thread has finished. */
    JobHandover awaitEnd(Handover handover) throws OperatorException {
        MoveRecord record = handover.record();
        if (betweenMoves(record.job().id(), DOUBT_TIMEOUT, () -> true).isEmpty() && !handover.hasEnded()) {
            throw new OperatorException(
                    "in-doubt",
                    "job " + record.job().id() + " stays frozen until its move "
                            + (record.state().isOfOldHome() ? "to " : "from ") + record.peer() + " has ended: "
                            + handover.doubt().orElse(record.peer() + " does not answer")
                            + "; if that machine never returns, use `fulcrum resolve`");
        }
        return handover.record().state();
    }

    /** Acts on the report of another node, and returns the state of this node. */
    public JobHandover answer(JobMessage.Report report) {
        Handover handover = byMove.get(report.moveId());
        return handover != null
                ? handover.answer(report.state())
                : records.get(report.moveId()).map(MoveRecord::state).orElse(JobHandover.UNKNOWN);
    }

    public Collection<Handover> all() {
        return byMove.values();
    }

    public Optional<Handover> ofJob(String jobId) {
        return all().stream()
                .filter(handover -> handover.record().job().id().equals(jobId))
                .findFirst();
    }

    /**
     * Does short work while no move of a job can begin. Returns empty if a move has not ended within the timeout. The
     * move of a paused copy counts as ended.
     */
    public synchronized <T> Optional<T> betweenMoves(String jobId, Duration timeout, Supplier<T> work) {
        return awaitAbsence(jobId, timeout, handover -> !handover.isPaused())
                ? Optional.of(work.get())
                : Optional.empty();
    }

    /** Returns whether the job has no move of a kind, at the latest after the timeout. */
    private synchronized boolean awaitAbsence(String jobId, Duration timeout, Predicate<Handover> kind) {
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            while (ofJob(jobId).filter(kind).isPresent() && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return ofJob(jobId).filter(kind).isEmpty();
    }
}
