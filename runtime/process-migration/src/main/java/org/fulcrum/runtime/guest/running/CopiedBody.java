package org.fulcrum.runtime.guest.running;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.fulcrum.runtime.linux.body.Body;
import org.fulcrum.runtime.linux.memory.StagedMemory;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.ProcessMemoryFile;
import org.fulcrum.runtime.precopy.RunningProcess;

/**
 * A body whose memory is copied while it runs. A stop interrupts its threads, and keeps the tracer from resuming them.
 * Forwarded calls are not cancelled: their threads stop when they get the result.
 */
public record CopiedBody(Body body, Session session) implements RunningProcess {
    private static final long STOP_TIMEOUT_NANOS = 1_000_000_000;
    private static final long POLL_NANOS = 50_000;

    @Override
    public int localPid() {
        return body.localPid();
    }

    @Override
    public boolean whileStopped(Consumer<StagedMemory.Calls> work) {
        return body.tracer().call(() -> {
            List<Integer> threads = new ArrayList<>(session.tracing().interruptRunning(tid -> stateOf(tid) != 't'));
            long deadline = System.nanoTime() + STOP_TIMEOUT_NANOS;
            for (threads.removeIf(this::hasStopped); !threads.isEmpty(); threads.removeIf(this::hasStopped)) {
                if (System.nanoTime() - deadline > 0) {
                    return false;
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
            if (stateOf(localPid()) == 'Z' || !session.tracing().isRunning()) {
                return false;
            }
            work.accept(body::callByCourier);
            return true;
        });
    }

    /** Leaves sleeping threads alone, because they write nothing. */
    @Override
    public void delay(Runnable wait) {
        body.tracer().run(() -> {
            List<Integer> unusedThreads =
                    session.tracing().interruptRunning(tid -> stateOf(tid) == 'R' || waitsForHome(tid));
            wait.run();
        });
    }

    private boolean hasStopped(int hostTid) {
        char state = stateOf(hostTid);
        return state == 't' || state == 'Z' || state == 'X' || state != 'R' && waitsForHome(hostTid);
    }

    private boolean waitsForHome(int hostTid) {
        return session.context().pendingCalls().ofThread(hostTid) != null;
    }

    private static char stateOf(int hostTid) {
        return ProcFs.state(hostTid).orElse('X');
    }

    @Override
    public ProcessMemoryFile openMemory() {
        return ProcessMemoryFile.ofBody(localPid());
    }
}
