package org.fulcrum.runtime.linux.net;

import static org.fulcrum.runtime.abi.SocketFlags.SOCK_SEQPACKET;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_RCVLOWAT;
import static org.fulcrum.runtime.abi.SocketFlags.SO_TYPE;

import java.io.File;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;

/**
 * Marks the sockets that a runtime creates in a deputy, so that the next runtime can distinguish them from the
 * program's own sockets. The mark is a value of the option SO_RCVLOWAT. This option has no effect on sockets of type
 * SOCK_SEQPACKET (socket(7), unix(7)).
 */
public final class RuntimeSockets {

    /** Value of the mark, which no program has a reason to set. */
    private static final int MARK = 0x4675_6c63;

    /** The C library reserves this signal, so no program chooses it. */
    private static final int LANE_SIGNAL = 33;

    private static final int F_SETSIG = 10;
    private static final int F_GETSIG = 11;

    private RuntimeSockets() {}

    /** Marks a socket through a copy of its descriptor, and closes the copy. Ignores a negative errno. */
    public static void markAndClose(int copy) {
        if (copy >= 0) {
            Descriptors.setOption(copy, SOL_SOCKET, SO_RCVLOWAT, MARK);
            Descriptors.close(copy);
        }
    }

    /** Marks a direct connection between two mailboxes. The signal has no effect without O_ASYNC. */
    public static void markAsLane(int fd) {
        Kernel.call(Nr.FCNTL, fd, F_SETSIG, LANE_SIGNAL);
    }

    /** Returns whether a descriptor of the runtime is a direct connection between two mailboxes. */
    public static boolean isLane(int fd) {
        return Kernel.call(Nr.FCNTL, fd, F_GETSIG) == LANE_SIGNAL;
    }

    /** Returns the numbers of the marked descriptors of a process. */
    public static List<Integer> of(int pid) {
        List<Integer> marked = new ArrayList<>();
        int pidfd = Descriptors.pidfd(pid);
        for (int fd : allDescriptors(pid)) {
            int copy = Descriptors.copyFromProcess(pidfd, fd);
            if (copy >= 0) {
                if (Descriptors.option(copy, SO_RCVLOWAT) == MARK
                        && Descriptors.option(copy, SO_TYPE) == SOCK_SEQPACKET) {
                    marked.add(fd);
                }
                Descriptors.close(copy);
            }
        }
        Descriptors.close(pidfd);
        return marked;
    }

    /** Returns the numbers of all descriptors of a process; none if the process is gone. */
    public static int[] allDescriptors(int pid) {
        String[] names = new File("/proc/" + pid + "/fd").list();
        return names == null
                ? new int[0]
                : Arrays.stream(names).mapToInt(Integer::parseInt).toArray();
    }
}
