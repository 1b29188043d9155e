package org.fulcrum.runtime.linux.agent;

import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;

/** Names one process of this node, even after its pid is used again. */
public record ProcessId(int pid, long startTicks) {
    /** Names no process. */
    public static final ProcessId NONE = new ProcessId(0, 0);

    /** Returns the name of the process that has a pid now. */
    public static ProcessId of(int pid) {
        return new ProcessId(pid, ProcFs.startTime(pid).orElse(-1L));
    }

    /** Returns a process and its ancestors. */
    public static Stream<ProcessId> lineOf(int pid) {
        return ProcFs.withAncestors(pid).stream().map(ProcessId::of);
    }

    /** Returns whether the process exists, perhaps as a zombie. */
    public boolean exists() {
        return ProcFs.startTime(pid).equals(Optional.of(startTicks));
    }

    /** Returns whether the process has a living thread. */
    public boolean isAlive() {
        return ProcFs.isAlive(pid, startTicks);
    }

    /** Returns a pidfd, or a negative errno if the process has ended. */
    public int open() {
        int pidfd = (int) Kernel.call(Nr.PIDFD_OPEN, pid, 0);
        if (pidfd >= 0 && !isAlive()) {
            Descriptors.close(pidfd);
            return -Errno.ESRCH;
        }
        return pidfd;
    }

    /** Sends a signal, unless the process has ended. */
    public void signal(int signal) {
        try (DescriptorPool pool = new DescriptorPool()) {
            Kernel.call(Nr.PIDFD_SEND_SIGNAL, pool.add(open()), signal, 0, 0);
        }
    }

    /** Waits for the end of the process. Returns false after the timeout. */
    public boolean awaitEnd(int timeoutMillis) {
        try (DescriptorPool pool = new DescriptorPool()) {
            int pidfd = pool.add(open());
            if (pidfd >= 0) {
                FileCalls.awaitEvents(pidfd, -1, timeoutMillis);
            }
        }
        return !isAlive();
    }
}
