package org.fulcrum.runtime.linux.proc;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.fulcrum.runtime.abi.ExitReports;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Epoll;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * Reports the ends of processes that are no children of the runtime. One thread calls {@link #await}; any thread may
 * add processes.
 */
public final class ExitWatch implements AutoCloseable {
    /** Index of the exit status in {@link ProcFs#stat}. */
    private static final int EXIT_CODE = 49;

    private static final int START = 19;

    /** The kernel reports the end of a process a moment before its status. */
    private static final int STATUS_TRIES = 10;

    private static final long STATUS_PAUSE_NANOS = 2_000_000;

    private record Subject(int pid, long startTicks, Consumer<OptionalInt> listener) {}

    private final Epoll epoll = new Epoll();
    private final NativeMemory info = new NativeMemory(ExitReports.PIDFD_INFO_BYTES);
    private final Map<Integer, Subject> byPidfd = new HashMap<>();
    private final Map<Integer, OptionalInt> connectorStatusByPid = new HashMap<>();
    private final boolean needsConnector;

    /** Open only while processes are watched, because each process of the machine wakes the reader. */
    private Optional<ProcConnector> connector = Optional.empty();

    private boolean closed;

    /** Creates a watch for the running kernel. A pidfd has the exit status since Linux 6.15. */
    public ExitWatch() {
        needsConnector = System.getProperty("os.version", "").matches("([45]\\.\\d+|6\\.(\\d|1[0-4]))(\\D.*)?");
    }

    /**
     * Starts to watch a process. Returns false if the process is gone.
     *
     * @param listener receives the status of wait(2), or empty if the kernel does not report the status
     */
    public synchronized boolean add(int pid, long startTicks, Consumer<OptionalInt> listener) {
        if (closed) {
            return ProcFs.isAlive(pid, startTicks);
        }
        int pidfd = (int) Kernel.call(Nr.PIDFD_OPEN, pid, 0);
        if (!ProcFs.startTime(pid).equals(Optional.of(startTicks))) {
            Descriptors.close(pidfd);
            return false;
        }
        Kernel.check(pidfd, "pidfd_open of process " + pid);
        if (needsConnector && byPidfd.isEmpty() && connector.isEmpty()) {
            connector = ProcConnector.open();
            connector.ifPresent(open -> epoll.add(open.fd()));
        }
        byPidfd.put(pidfd, new Subject(pid, startTicks, listener));
        connectorStatusByPid.put(pid, OptionalInt.empty());
        epoll.add(pidfd);
        return true;
    }

    /** Waits for ends, and calls their listeners. May return early. The timeout -1 means no limit. */
    public void await(int timeoutMillis) {
        int count = epoll.await(timeoutMillis);
        for (int i = 0; i < count; i++) {
            int fd = epoll.readyDescriptor(i);
            if (!epoll.isWakeUp(fd)) {
                subjectOf(fd).ifPresent(subject -> report(fd, subject));
            }
        }
        readConnector();
        closeUnusedConnector();
    }

    /** Makes {@link #await} return. */
    public void wake() {
        epoll.wake();
    }

    private synchronized Optional<Subject> subjectOf(int fd) {
        return Optional.ofNullable(byPidfd.get(fd));
    }

    private void report(int pidfd, Subject subject) {
        OptionalInt status = zombieStatus(subject);
        for (int tries = 0; status.isEmpty() && tries < STATUS_TRIES; tries++) {
            LockSupport.parkNanos(tries == 0 ? 0 : STATUS_PAUSE_NANOS);
            status = reapedStatus(pidfd, subject.pid);
        }
        synchronized (this) {
            byPidfd.remove(pidfd);
            connectorStatusByPid.remove(subject.pid);
            epoll.remove(pidfd);
            Descriptors.close(pidfd);
        }
        subject.listener.accept(status);
    }

    private static OptionalInt zombieStatus(Subject subject) {
        try {
            String[] words = ProcFs.stat(subject.pid);
            return Long.parseLong(words[START]) == subject.startTicks
                    ? OptionalInt.of(Integer.parseInt(words[EXIT_CODE].strip()))
                    : OptionalInt.empty();
        } catch (IOException reaped) {
            return OptionalInt.empty();
        }
    }

    private synchronized OptionalInt reapedStatus(int pidfd, int pid) {
        info.putLong(0, ExitReports.PIDFD_INFO_EXIT);
        if (Kernel.call(Nr.IOCTL, pidfd, ExitReports.PIDFD_GET_INFO, info.address()) == 0
                && (info.getLong(0) & ExitReports.PIDFD_INFO_EXIT) != 0) {
            return OptionalInt.of(info.getInt(ExitReports.PIDFD_INFO_EXIT_CODE));
        }
        readConnector();
        return connectorStatusByPid.getOrDefault(pid, OptionalInt.empty());
    }

    private synchronized void readConnector() {
        connector.ifPresent(
                open -> open.read((pid, status) -> connectorStatusByPid.replace(pid, OptionalInt.of(status))));
    }

    private synchronized void closeUnusedConnector() {
        if (byPidfd.isEmpty() && connector.isPresent()) {
            epoll.remove(connector.get().fd());
            connector.get().close();
            connector = Optional.empty();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        byPidfd.keySet().forEach(Descriptors::close);
        byPidfd.clear();
        closeUnusedConnector();
        epoll.close();
    }
}
