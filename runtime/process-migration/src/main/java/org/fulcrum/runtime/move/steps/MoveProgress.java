package org.fulcrum.runtime.move.steps;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.rules.MoveEstimate;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.precopy.Precopy;
import org.fulcrum.runtime.precopy.PrecopyStatus;

/** The progress of one move, and the means to cancel or hurry it. Thread-safe. */
public final class MoveProgress implements Precopy.Observer {
    private static final String CANCELLED = MoveResult.RolledBack.CANCELLED;

    private final long id;
    private final ProcessKey process;
    private final String from;
    private final String to;
    private final String why;
    private volatile Optional<String> job = Optional.empty();
    private final MoveTiming timing;
    private final Runnable onChange;
    private final long startNanos = System.nanoTime();
    private final List<Runnable> interruptions = new ArrayList<>();
    private final CompletableFuture<MoveResult> result = new CompletableFuture<>();
    private volatile MovePhase phase = MovePhase.PREFLIGHT;
    private volatile PrecopyStatus rounds = PrecopyStatus.NONE;
    private volatile Optional<Reason> cancellation = Optional.empty();
    private volatile boolean isHurried;
    private volatile long maxBytesWithoutRounds;
    private volatile long memoryBytes;
    private volatile long pauseBytes;
    private volatile long pauseBytesDone;
    private volatile int processes;
    private volatile int threads;
    private volatile long frozenNanos;
    private volatile double frozenMillis;
    private boolean isFinal;

    /**
     * Starts the record of a move.
     *
     * @param why cause of an automatic move; empty if a person ordered the move
     * @param timing must name its pause
     */
    public MoveProgress(
            long id, ProcessKey process, String from, String to, String why, MoveTiming timing, Runnable onChange) {
        this.id = id;
        this.process = process;
        this.from = from;
        this.to = to;
        this.why = why;
        this.timing = timing;
        this.onChange = onChange;
    }

    void belongsTo(String jobId) {
        job = Optional.of(jobId);
    }

    /** Returns whether this is the move of a whole job with this id. */
    public boolean isOfJob(String jobId) {
        return job.equals(Optional.of(jobId));
    }

    public long id() {
        return id;
    }

    /** Returns the name of the target node. */
    String to() {
        return to;
    }

    /** Returns the wanted pause, and the time that is left now. */
    public MoveTiming timing() {
        return new MoveTiming(
                timing.pauseMillis(), isHurried ? 0 : Math.max(0, timing.withinMillis() - (long) elapsedMillis()));
    }

    public void phase(MovePhase next) {
        phase = next;
        onChange.run();
    }

    @Override
    public boolean continues(PrecopyStatus status) throws IOException {
        requireWanted();
        boolean isNewRound = status.round() != rounds.round();
        rounds = status;
        if (isNewRound) {
            phase(MovePhase.STREAM);
        }
        return timing().withinMillis() > 0;
    }

    /** Returns whether memory was copied while the program ran. */
    boolean hasRounds() {
        return rounds.round() > 0;
    }

    /** Lets a single process of up to this size travel in the pause. */
    public void skipRoundsUpTo(long bytes) {
        maxBytesWithoutRounds = bytes;
    }

    long maxBytesWithoutRounds() {
        return maxBytesWithoutRounds;
    }

    /** Ends the rounds. The remaining memory travels in the pause. */
    public void hurry() {
        isHurried = true;
    }

    /** Makes the move fail. Returns false if its commit has begun. */
    public synchronized boolean cancel(String by) {
        if (!isFinal && cancellation.isEmpty()) {
            cancellation = Optional.of(Reason.blocker(CANCELLED, by + " has cancelled the move"));
            interruptions.forEach(Runnable::run);
        }
        return cancellation.isPresent();
    }

    /** Adds an action that makes a long step fail when the move is cancelled. The action must not block. */
    public synchronized void onCancel(Runnable interruption) {
        interruptions.add(interruption);
    }

    /** Makes a transfer fail if the move is cancelled. */
    public void requireWanted() throws IOException {
        if (cancellation.isPresent()) {
            throw new IOException(cancellation.get().text());
        }
    }

    public void failIfCancelled() throws MoveFailed {
        if (cancellation.isPresent()) {
            throw new MoveFailed(CANCELLED, cancellation.get().text());
        }
    }

    /** Returns the result of a move that has failed before its commit. A cancellation explains any failure. */
    public MoveResult rolledBack(Reason cause) {
        return new MoveResult.RolledBack(causeOf(cause));
    }

    /** Returns the cancellation, or else the cause of a failure. */
    public Reason causeOf(Reason failure) {
        return cancellation.orElse(failure);
    }

    /** Fails if the move is cancelled. Otherwise, it cannot be cancelled any more. */
    public void beginCommit() throws MoveFailed {
        synchronized (this) {
            failIfCancelled();
            endCancellation();
        }
        phase(MovePhase.COMMIT);
    }

    private synchronized void endCancellation() {
        isFinal = true;
        interruptions.clear();
    }

    /** Notes the captured processes. */
    public void captured(List<CapturedProcess> captured) {
        memoryBytes = captured.stream().mapToLong(CapturedProcess::bytes).sum();
        pauseBytes = captured.stream().mapToLong(one -> one.pageRuns().bytes()).sum();
        threads =
                captured.stream().mapToInt(one -> one.image().threads().size()).sum();
        processes = captured.size();
    }

    /** Notes the size of a job's memory, and how much of it travels in the pause. Its processes may share pages. */
    public void jobMeasured(long bytes, long bytesInPause) {
        memoryBytes = bytes;
        pauseBytes = bytesInPause;
        processes = Math.max(1, processes);
    }

    long bytesDone() {
        return pauseBytesDone;
    }

    /** Notes how many bytes have travelled in the pause. */
    public void bytesDone(long bytes) {
        pauseBytesDone = bytes;
    }

    /** Notes that the program is being frozen. */
    public synchronized void programFrozen() {
        frozenNanos = System.nanoTime();
    }

    /** Runs a short action if the pause has not begun. The pause waits for the action. */
    public synchronized <T> Optional<T> beforePause(Supplier<T> action) {
        return frozenNanos == 0 ? Optional.of(action.get()) : Optional.empty();
    }

    /** Notes that the program runs again. */
    public void programResumed() {
        frozenMillis = (System.nanoTime() - frozenNanos) / 1e6;
    }

    /** Returns what the move has cost so far. */
    public MoveCost cost() {
        return new MoveCost(from, to, memoryBytes, elapsedMillis(), frozenMillis);
    }

    /** Returns the measurements of a move that has succeeded. */
    public MoveEstimate.Figures figures() {
        return new MoveEstimate.Figures(to, processes, threads, pauseBytes, frozenMillis, rounds);
    }

    private double elapsedMillis() {
        return (System.nanoTime() - startNanos) / 1e6;
    }

    public void finish(MoveResult end) {
        endCancellation();
        result.complete(end);
        phase(MovePhase.DONE);
    }

    /** Returns the result, which is complete at the end of the move. */
    public CompletableFuture<MoveResult> result() {
        return result.copy();
    }

    public Activity snapshot() {
        PrecopyStatus status = rounds;
        long rest = processes == 0 ? status.remainingBytes() : pauseBytes - pauseBytesDone;
        long done = status.sentBytes() + pauseBytesDone;
        long remainingMillis = result.isDone() ? 0 : (long) (rest * 1e3 / status.bytesPerSecond());
        return new Activity(
                id,
                process,
                from,
                to,
                phase,
                done,
                done + rest,
                (long) elapsedMillis(),
                result.isDone() ? Optional.of(result.join()) : Optional.empty(),
                why,
                status.round() == 0
                        ? Activity.Copy.NONE
                        : new Activity.Copy(status.round(), remainingMillis, status.runPercent()),
                job);
    }
}
