package org.fulcrum.runtime.move.steps;

import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.core.balance.MoveLimits;
import org.fulcrum.runtime.linux.sys.Bandwidth;

/** The moves of processes and jobs that this node carries out, and its latest ended moves. Thread-safe. */
public final class MoveActivities {
    private static final int MAX_LISTED = 64;

    /** Time for which a cancellation waits for the end of its move. A question between nodes times out after 5 s. */
    private static final long CANCEL_WAIT_MILLIS = 3_000;

    private final Deque<MoveProgress> latest = new ConcurrentLinkedDeque<>();
    private final Map<MoveProgress, Running> running = new ConcurrentHashMap<>();
    private final AtomicLong ids = new AtomicLong();
    private final Runnable onChange;
    private volatile Supplier<MoveLimits> limits = () -> MoveLimits.DEFAULT;

    private record Running(int pid, MoveCause cause) {}

    public MoveActivities(Runnable onChange) {
        this.onChange = onChange;
    }

    /** Sets the source of the policy's limits. */
    public void setLimits(Supplier<MoveLimits> source) {
        limits = source;
        Bandwidth.OF_NODE.setLimit(() -> source.get().megabytesPerSecond() * 1_000_000);
    }

    /** Returns a timing with the pause of the policy, unless it names its own pause. */
    public MoveTiming complete(MoveTiming timing) {
        return timing.orPause(limits.get().pauseMillis());
    }

    /** Lists the move of a whole job, under the key of its first process. */
    public MoveProgress beginJob(
            String jobId, ProcessKey first, String from, String to, MoveCause cause, MoveTiming timing) {
        MoveProgress progress = begin(first, from, to, ReasonMarks.ofJob(jobId), cause, timing);
        progress.belongsTo(jobId);
        return progress;
    }

    /** Lists a new move. */
    public MoveProgress begin(
            ProcessKey process, String from, String to, String why, MoveCause cause, MoveTiming timing) {
        MoveProgress progress =
                new MoveProgress(ids.incrementAndGet(), process, from, to, why, complete(timing), onChange);
        running.put(progress, new Running(process.pid(), cause));
        CompletableFuture<?> unusedEnd = progress.result().thenRun(() -> running.remove(progress));
        latest.addFirst(progress);
        // A long move must stay in the list, however many short moves follow it.
        for (Iterator<MoveProgress> oldest = latest.descendingIterator();
                latest.size() > MAX_LISTED && oldest.hasNext(); ) {
            if (!running.containsKey(oldest.next())) {
                oldest.remove();
            }
        }
        onChange.run();
        return progress;
    }

    /** Removes an ended move from the list. */
    public void forget(MoveProgress progress) {
        latest.remove(progress);
        onChange.run();
    }

    /** Returns at most 64 moves, newest first. Moves in progress push ended moves out. */
    public List<Activity> list() {
        return List.copyOf(latest).stream()
                .map(move -> Map.entry(move, running.containsKey(move)))
                .sorted(Map.Entry.<MoveProgress, Boolean>comparingByValue().reversed())
                .limit(MAX_LISTED)
                .map(Map.Entry::getKey)
                .sorted(Comparator.comparingLong(MoveProgress::id).reversed())
                .map(MoveProgress::snapshot)
                .toList();
    }

    /** Returns the latest move in progress of a process, or of the job that begins with this process. */
    public Optional<MoveProgress> of(int pid) {
        return running.entrySet().stream()
                .filter(move -> move.getValue().pid() == pid)
                .map(Map.Entry::getKey)
                .max(Comparator.comparingLong(MoveProgress::id));
    }

    /** Returns the number under which the move of a job to a node is listed; 0 without such a move. */
    public int numberOf(String jobId, String to) {
        return running.entrySet().stream()
                .filter(move ->
                        move.getKey().isOfJob(jobId) && move.getKey().to().equals(to))
                .mapToInt(move -> move.getValue().pid())
                .findFirst()
                .orElse(0);
    }

    /** Ends the rounds of all moves. */
    public void hurryAll() {
        running.keySet().forEach(MoveProgress::hurry);
    }

    /**
     * Cancels the move of a process, or of the job that begins with this process. Waits up to 3 s for its end.
     *
     * @param isOperator whether the caller may also cancel a move that a node needs, as in a drain
     * @return the target of the cancelled move
     */
    public String cancel(int pid, String by, boolean isOperator) throws OperatorException {
        Optional<MoveProgress> move = of(pid);
        Optional<MoveCause> cause = move.map(running::get).map(Running::cause);
        if (move.isEmpty() || cause.isEmpty()) {
            throw new OperatorException("not-moving", "no move is in progress");
        }
        if (cause.get() == MoveCause.HOMECOMING) {
            throw new OperatorException("not-now", "the program needs its home node, so this move cannot be cancelled");
        }
        if (!isOperator && cause.get() != MoveCause.ORDER && !cause.get().isForSpeed()) {
            throw new OperatorException(
                    "not-root", "the program must leave its node; only an operator may cancel this move");
        }
        if (!move.get().cancel(by)) {
            throw new OperatorException(
                    "too-late",
                    "the program is already starting on " + move.get().to());
        }
        move.get()
                .result()
                .thenApply(_ -> true)
                .completeOnTimeout(false, CANCEL_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        return move.get().to();
    }
}
