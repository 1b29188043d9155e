package org.fulcrum.runtime.move;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCONT;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGSTOP;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.core.residency.ResidencyMachine;
import org.fulcrum.runtime.core.residency.ResidencyMachine.State;
import org.fulcrum.runtime.guest.GuestBodies;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.ManagedProcesses;
import org.fulcrum.runtime.platform.HomecomingCause;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings a node into a state in which its runtime can end without the loss of a program. Thread-safe. */
final class EngineStop {
    private static final Logger LOG = LoggerFactory.getLogger(EngineStop.class);

    /** Failed moves are repeated for this time. A guest waits equally long for a home node that restarts. */
    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(5);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** Timeout for the last result of a deputy. Sending blocks if the host does not read. */
    private static final Duration LAST_CALL_TIMEOUT = Duration.ofSeconds(10);

    private enum AllowedMoves {
        ALL,
        OF_PROCESSES_AWAY,
        NONE
    }

    private final ManagedProcesses processes;
    private final GuestBodies guests;
    private final IntFunction<CompletableFuture<MoveResult>> bringHome;
    private final AtomicInteger continuedProcesses = new AtomicInteger();
    private AllowedMoves allowed = AllowedMoves.ALL;

    EngineStop(ManagedProcesses processes, GuestBodies guests, IntFunction<CompletableFuture<MoveResult>> bringHome) {
        this.processes = processes;
        this.guests = guests;
        this.bringHome = bringHome;
    }

    /** Begins a move, unless it would delay the stop. Synchronized, so that the stop sees each move that has begun. */
    synchronized void beginMove(ManagedProcess process, String node)
            throws OperatorException, ResidencyMachine.OrderRefusedException {
        if (allowed == AllowedMoves.NONE || allowed == AllowedMoves.OF_PROCESSES_AWAY && process.away() == null) {
            throw new OperatorException("not-now", "the home node of " + process.key() + " is stopping");
        }
        process.beginMove(node);
    }

    private synchronized void allow(AllowedMoves moves) {
        allowed = moves;
    }

    /**
     * Brings a process home because its host or this node stops. A deputy that has received SIGSTOP cannot take part in
     * a move, so it is continued until the move has ended.
     */
    CompletableFuture<MoveResult> forceHome(ManagedProcess process) {
        if (!ProcFs.state(process.pid()).equals(Optional.of('T'))) {
            return bringHome.apply(process.pid());
        }
        continuedProcesses.incrementAndGet();
        Signals.send(process.pid(), SIGCONT);
        return bringHome
                .apply(process.pid())
                .whenComplete((result, failed) -> Thread.startVirtualThread(() -> stopAgain(process)));
    }

    /**
     * The order may have been refused because another move had just begun. That move puts the caught SIGCONT back,
     * which would cancel an earlier SIGSTOP.
     */
    private void stopAgain(ManagedProcess process) {
        try {
            await(() -> !isLeavingHost(process), RETRY_TIMEOUT);
            await(() -> isStoppedAfterSignal(process), RETRY_INTERVAL);
        } finally {
            continuedProcesses.decrementAndGet();
        }
    }

    /** Returns true if a process is stopped or gone. Otherwise sends SIGSTOP, whose effect the next call sees. */
    private static boolean isStoppedAfterSignal(ManagedProcess process) {
        if (!process.exists() || ProcFs.state(process.pid()).equals(Optional.of('T'))) {
            return true;
        }
        Signals.send(process.pid(), SIGSTOP);
        return false;
    }

    /** Returns when the runtime may end. Never cuts a move short, because a large program can take many minutes. */
    void run(boolean ownStayAway) {
        allow(AllowedMoves.OF_PROCESSES_AWAY);
        BooleanSupplier isDone = () -> guests.isEmpty()
                && (ownStayAway
                        || processes.all().stream().map(ManagedProcess::state).noneMatch(State::needsHost));
        long deadline = System.nanoTime() + RETRY_TIMEOUT.toNanos();
        while (!isDone.getAsBoolean() && System.nanoTime() - deadline < 0) {
            orderMoves(ownStayAway);
            await(isDone, RETRY_INTERVAL);
        }
        if (!isDone.getAsBoolean()) { // one long move may have used all the time
            awaitMoves();
            orderMoves(ownStayAway);
            await(isDone, RETRY_INTERVAL);
        }
        allow(AllowedMoves.NONE);
        awaitMoves();
        guests.guests()
                .forEach(guest -> LOG.error(
                        LogEvent.GUEST_KILLED, "ending guest {}: it could not leave this stopping node", guest.key()));
        if (!ownStayAway) {
            own(State.AWAY)
                    .forEach(process -> LOG.error(
                            LogEvent.MOVE_FAILED,
                            "{} could not come home; it dies unless this node starts within 5 min",
                            process.key()));
        }
        stopDeputyLoops();
    }

    private void orderMoves(boolean ownStayAway) {
        guests.sendAllHome(HomecomingCause.HOST_STOPS);
        if (!ownStayAway) {
            for (ManagedProcess process : own(State.AWAY)) {
                CompletableFuture<?> unusedEnd = forceHome(process);
            }
        }
    }

    private static boolean isLeavingHost(ManagedProcess process) {
        return process.state().isMoving() && process.away() != null;
    }

    private void awaitMoves() {
        while (guests.isAnyMoving()
                || !own(State.DEPARTING).isEmpty()
                || processes.all().stream().anyMatch(EngineStop::isLeavingHost)
                || continuedProcesses.get() > 0) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /** If the runtime ended within a call, the next runtime could not always find out whether the call was executed. */
    private void stopDeputyLoops() {
        List<Thread> stops = processes.all().stream()
                .flatMap(process -> Stream.ofNullable(process.away()))
                .map(away -> Thread.startVirtualThread(away.loop()::stop))
                .toList();
        await(() -> stops.stream().noneMatch(Thread::isAlive), LAST_CALL_TIMEOUT);
    }

    private List<ManagedProcess> own(State state) {
        return processes.all().stream()
                .filter(process -> process.state() == state)
                .toList();
    }

    private static void await(BooleanSupplier condition, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }
}
