package org.fulcrum.runtime.scheduling;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.ProcStat;
import org.fulcrum.runtime.move.process.ProcessStatus;

/** A new program that waits to be placed on the best node. Only one thread may use this object at a time. */
final class PendingPlacement {
    /**
     * CPU time that a program must use before it is placed without its user's request, in milliseconds. Most programs
     * end earlier, and a move would cost them more time than it saves.
     */
    static final long MIN_USED_MILLIS = 100;

    /**
     * Max time to wait until a program is ready to be placed, in milliseconds. After that, the program stays at home.
     */
    static final long TIMEOUT_MILLIS = 20_000;

    /**
     * CPU time that a program needs to load itself and its libraries, in milliseconds. A program that moves earlier
     * must return home for system calls that it makes only at its start, and then stays there.
     */
    static final long LOADING_MILLIS = 50;

    /**
     * Max duration of loading, in milliseconds. If a program has used less than {@link #LOADING_MILLIS} of CPU time by
     * then, it is loaded and waits for something.
     */
    static final long MAX_LOADING_MILLIS = 500;

    /** After this many checks without new CPU time, only one in this many checks reads the process. */
    private static final int IDLE_CHECKS = 8;

    private final ProcessKey key;
    private final boolean requestedByUser;
    private final Optional<String> launcher;
    private final long sinceNanos;
    private final long ticksBefore;
    private final LoadingDetector startPhase = new LoadingDetector();
    private long usedMillis;
    private long startNanos;
    private int retries;
    private int idleChecks;
    private boolean postponed;

    /** The next step for the program. */
    enum State {
        /** Check the program again later. */
        WAITING,
        /** Check the program again later, and keep it at home meanwhile: it is still loading. */
        LOADING,
        /** Select a node for the program. */
        READY,
        /** Do nothing more: the program stays where it is. */
        DONE
    }

    /**
     * Creates the entry of a new program.
     *
     * @param key the process of the program
     * @param requested whether the user asked for the best node
     * @param launcher path of the launcher that the process executes before it executes the program; empty if the
     *     program already runs
     * @param now the current time, in nanoseconds
     */
    PendingPlacement(ProcessKey key, boolean requested, Optional<String> launcher, long now) {
        this.sinceNanos = now;
        this.key = key;
        this.requestedByUser = requested;
        this.launcher = launcher;
        this.ticksBefore = ProcFs.cpuTicks(key.pid());
    }

    ProcessKey key() {
        return key;
    }

    /** Returns a text that is equal for siblings. Empty for a program that a launcher has started. */
    Optional<String> kindOfChild() {
        return launcher.isPresent()
                ? Optional.empty()
                : ProcFs.executable(key.pid())
                        .map(program -> ProcFs.status(key.pid(), "NSpgid").orElse("") + program);
    }

    /** Returns the processor time that a process has used on this node. */
    static long totalMillis(ProcessKey process) {
        return ProcFs.cpuTicks(process.pid()) * 1_000 / ProcFs.TICKS_PER_SECOND;
    }

    boolean requestedByUser() {
        return requestedByUser;
    }

    /** Marks that the program stays at home only until the figures of the nodes have settled. */
    void postpone() {
        postponed = true;
    }

    boolean isPostponed() {
        return postponed;
    }

    /** Counts a repeated attempt. Returns the number of repeated attempts before this one. */
    int countRetry() {
        return retries++;
    }

    /**
     * Checks whether the program is ready to be placed.
     *
     * @param home the engine's data about the process
     * @param now the current time, in nanoseconds
     */
    State check(ProcessStatus home, long now) {
        boolean mayMove = requestedByUser || home.terms().automatic();
        if (!mayMove || home.residency() != Residency.AT_HOME || millis(sinceNanos, now) > TIMEOUT_MILLIS) {
            return State.DONE;
        }
        if (startNanos == 0) {
            Optional<String> executable = ProcFs.executable(key.pid());
            if (executable.isEmpty() || executable.equals(launcher)) {
                return State.WAITING;
            }
            startNanos = now;
        }
        if (idleChecks++ >= IDLE_CHECKS && idleChecks % IDLE_CHECKS != 0 && !requestedByUser) {
            return State.WAITING;
        }
        long usedBefore = usedMillis;
        usedMillis = (ProcFs.cpuTicks(key.pid()) - ticksBefore) * 1_000 / ProcFs.TICKS_PER_SECOND;
        if (requestedByUser) {
            return usedMillis >= LOADING_MILLIS || millis(startNanos, now) >= MAX_LOADING_MILLIS
                    ? State.READY
                    : State.WAITING;
        }
        if (usedMillis == usedBefore) {
            return State.WAITING;
        }
        idleChecks = 0;
        if (!startPhase.isOver(usedMillis, ProcFs.readsAndWrites(key.pid()), ProcFs.hadChildren(key.pid()))
                || usedMillis < MIN_USED_MILLIS) {
            return State.LOADING;
        }
        return computes() ? State.READY : State.WAITING;
    }

    /** Returns false for a script, whose children do the work, and for a single thread that waits. */
    private boolean computes() {
        return ProcStat.of(key.pid())
                .filter(stat -> stat.childTicks() < stat.cpuTicks() && (stat.isRunnable() || stat.threads() > 1))
                .isPresent();
    }

    private static long millis(long from, long to) {
        return TimeUnit.NANOSECONDS.toMillis(to - from);
    }
}
