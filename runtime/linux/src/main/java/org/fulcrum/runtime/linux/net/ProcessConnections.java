package org.fulcrum.runtime.linux.net;

import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_TCP;
import static org.fulcrum.runtime.abi.SocketFlags.SHUT_RDWR;
import static org.fulcrum.runtime.abi.SocketFlags.SO_PROTOCOL;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;

/** The TCP connections of another process. */
public final class ProcessConnections {
    private static final int STANDARD_STREAMS = 3;

    private ProcessConnections() {}

    /** Ends all TCP connections of a process, except its standard streams. Does nothing if the process has ended. */
    public static void cut(int pid) {
        long pidfd = Kernel.call(Nr.PIDFD_OPEN, pid, 0);
        if (Kernel.failed(pidfd)) {
            return;
        }
        for (int fd : RuntimeSockets.allDescriptors(pid)) {
            int copy = fd < STANDARD_STREAMS ? -1 : Descriptors.copyFromProcess((int) pidfd, fd);
            if (copy >= 0) {
                if (Descriptors.option(copy, SO_PROTOCOL) == IPPROTO_TCP) {
                    Kernel.call(Nr.SHUTDOWN, copy, SHUT_RDWR);
                }
                Descriptors.close(copy);
            }
        }
        Descriptors.close((int) pidfd);
    }
}
