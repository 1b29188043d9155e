package org.fulcrum.views.map.model;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.views.kit.data.JobEntry;

/** The moves that the cluster reports, and this console's orders that have no answer yet. Does not use JavaFX. */
public final class ActiveMoves {
    private final Set<ProcessKey> ordered = new HashSet<>();
    private final Set<String> orderedJobs = new HashSet<>();
    private final Map<String, Activity> jobMoves = new HashMap<>();
    private final Map<ProcessKey, Activity> activeMoves = new HashMap<>();
    private final Set<ProcessKey> movedByPeople = new HashSet<>();
    private final Runnable listener;

    ActiveMoves(Runnable listener) {
        this.listener = listener;
    }

    /** Replaces the reported moves. */
    void apply(List<Activity> activities) {
        activeMoves.clear();
        jobMoves.clear();
        movedByPeople.clear();
        for (Activity move : activities) {
            if (move.result().isEmpty()) {
                activeMoves.putIfAbsent(move.process(), move);
                move.job().ifPresent(id -> jobMoves.putIfAbsent(id, move));
            }
            if (move.reason().isEmpty() || move.job().isPresent()) {
                movedByPeople.add(move.process());
            }
        }
    }

    Collection<Activity> reported() {
        return activeMoves.values();
    }

    boolean isMovedByPerson(ProcessKey key) {
        return ordered.contains(key) || movedByPeople.contains(key);
    }

    /** Returns the current move of a program; empty if the program is not moving. */
    public Optional<Activity> move(ProcessKey key) {
        return Optional.ofNullable(activeMoves.get(key));
    }

    /** Returns whether a program is moving or has been ordered to move. */
    public boolean isMoving(ProcessKey key) {
        return ordered.contains(key) || activeMoves.containsKey(key);
    }

    /** Returns the current move of a job, or of its first process. */
    public Optional<Activity> move(JobEntry job) {
        return Optional.ofNullable(jobMoves.get(job.id()))
                .or(() -> move(job.total().key()).filter(_ -> !job.isStored()));
    }

    /** Returns whether a job or its first process is moving, or has been ordered to move. */
    public boolean isMoving(JobEntry job) {
        return orderedJobs.contains(job.id())
                || job.isMoving()
                || jobMoves.containsKey(job.id())
                || !job.isStored() && isMoving(job.total().key());
    }

    boolean isOrdered(JobEntry job) {
        return orderedJobs.contains(job.id());
    }

    /** Records that a job has been ordered to move, or that the order has been answered. */
    void ordered(JobEntry job, boolean pending) {
        if (pending) {
            orderedJobs.add(job.id());
        } else {
            orderedJobs.remove(job.id());
        }
        ordered(job.isStored() ? List.of() : List.of(job.total().key()), pending);
    }

    boolean isOrdered(ProcessKey key) {
        return ordered.contains(key);
    }

    /** Records that programs have been ordered to move, or that their orders have been answered. */
    void ordered(List<ProcessKey> keys, boolean pending) {
        keys.forEach(pending ? ordered::add : ordered::remove);
        listener.run();
    }
}
