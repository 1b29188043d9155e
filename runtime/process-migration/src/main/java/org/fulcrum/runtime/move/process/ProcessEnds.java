package org.fulcrum.runtime.move.process;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Epoll;
import org.fulcrum.runtime.linux.sys.KernelException;

/**
 * Reports the ends of processes at once, so that other nodes soon learn of a free CPU. The caller must still poll,
 * because a process may get no descriptor. Used by one thread.
 */
final class ProcessEnds implements AutoCloseable {
    private static final int MAX_WATCHED = 512;

    private final Epoll epoll = new Epoll();

    private final Set<ProcessId> processes = new HashSet<>();
    private final Map<Integer, ProcessId> byPidfd = new HashMap<>();

    /** Watches a process until its end, if possible. */
    void watch(ProcessId process) {
        int pidfd = byPidfd.size() >= MAX_WATCHED || processes.contains(process) ? -1 : process.open();
        if (pidfd < 0) {
            return;
        }
        try {
            epoll.add(pidfd);
            processes.add(process);
            byPidfd.put(pidfd, process);
        } catch (KernelException noRoom) {
            Descriptors.close(pidfd);
        }
    }

    /** Waits for the whole time, and meanwhile reports each watched process that ends. */
    void reportFor(Duration time, Consumer<ProcessId> listener) throws InterruptedException {
        long endNanos = System.nanoTime() + time.toNanos();
        for (long millis = time.toMillis(); millis > 0; millis = (endNanos - System.nanoTime()) / 1_000_000) {
            int count = epoll.await((int) millis);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            for (int i = 0; i < count; i++) {
                listener.accept(remove(epoll.readyDescriptor(i)));
            }
        }
    }

    private ProcessId remove(int pidfd) {
        ProcessId process = Objects.requireNonNull(byPidfd.remove(pidfd));
        processes.remove(process);
        epoll.remove(pidfd);
        Descriptors.close(pidfd);
        return process;
    }

    @Override
    public void close() {
        byPidfd.keySet().forEach(Descriptors::close);
        epoll.close();
    }
}
