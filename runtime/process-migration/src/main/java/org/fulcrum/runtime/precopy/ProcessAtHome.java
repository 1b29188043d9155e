package org.fulcrum.runtime.precopy;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.deputy.HomeProcess;
import org.fulcrum.runtime.linux.memory.StagedMemory;

/**
 * A running process on its home node. Each stop is a freeze like that of a move, so interrupted calls continue, and the
 * next runtime resumes the process after a crash. After an unchecked exception, the caller must resume the process from
 * its crash record.
 */
public final class ProcessAtHome implements RunningProcess {
    private static final int EXIT_TIMEOUT_MILLIS = 1_000;

    private final ProcessId process;
    private final HomeProcess.CrashRecord record;
    private final Supplier<Optional<String>> blocker;
    private final Lock stopping = new ReentrantLock(true);

    /** Creates an instance. {@code blocker} returns why the process must not be stopped or read now. */
    public ProcessAtHome(int pid, HomeProcess.CrashRecord record, Supplier<Optional<String>> blocker) {
        process = ProcessId.of(pid);
        this.record = record;
        this.blocker = blocker;
    }

    @Override
    public int localPid() {
        return process.pid();
    }

    @Override
    public boolean whileStopped(Consumer<StagedMemory.Calls> work) throws IOException {
        stopping.lock();
        try {
            if (!process.isAlive()) {
                return false;
            }
            requireMovable();
            stopFor(work);
            requireMovable(); // the process may have started a privileged program before the stop
            return true;
        } catch (RuntimeException e) {
            if (!process.awaitEnd(EXIT_TIMEOUT_MILLIS)) {
                throw e;
            }
            record.clearUndo();
            return false;
        } finally {
            stopping.unlock();
        }
    }

    private void requireMovable() throws IOException {
        Optional<String> cause = blocker.get();
        if (cause.isPresent()) {
            throw new IOException(cause.get());
        }
    }

    private void stopFor(Consumer<StagedMemory.Calls> work) {
        try (HomeProcess frozen = HomeProcess.freeze(process.pid(), record)) {
            try {
                work.accept((nr, arguments) -> frozen.call(traced -> {
                    traced.injectInVdso();
                    return traced.call(traced.leader(), nr, arguments);
                }));
            } finally {
                frozen.detach(record);
            }
        }
    }
}
