package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.SocketFlags.AF_NETLINK;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.fulcrum.runtime.abi.ExitReports;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.SocketFlags;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/** Receives the exit statuses of all processes of the machine from the kernel. Not thread-safe. */
final class ProcConnector implements AutoCloseable {
    private static final int ADDRESS_BYTES = 12;

    private final int fd;
    private final NativeMemory message = new NativeMemory(256);

    private ProcConnector(int fd) {
        this.fd = fd;
    }

    /** Opens the connector. Empty in a container, and without CAP_NET_ADMIN before Linux 6.6. */
    static Optional<ProcConnector> open() {
        long fd = seesPidsOfMachine()
                ? Kernel.call(
                        Nr.SOCKET,
                        AF_NETLINK,
                        SocketFlags.SOCK_DGRAM | SocketFlags.SOCK_CLOEXEC,
                        ExitReports.NETLINK_CONNECTOR)
                : -1;
        if (fd < 0) {
            return Optional.empty();
        }
        ProcConnector connector = new ProcConnector((int) fd);
        if (connector.bind() && connector.send(ExitReports.PROC_CN_MCAST_LISTEN)) {
            return Optional.of(connector);
        }
        Descriptors.close(connector.fd);
        return Optional.empty();
    }

    private static boolean seesPidsOfMachine() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/ns/pid"))
                    .toString()
                    .equals(ExitReports.FIRST_PID_NAMESPACE);
        } catch (IOException unknown) {
            return false;
        }
    }

    private boolean bind() {
        message.buffer().putInt(AF_NETLINK).putInt(0).putInt(ExitReports.CN_IDX_PROC);
        return Kernel.call(Nr.BIND, fd, message.address(), ADDRESS_BYTES) == 0;
    }

    private boolean send(int operation) {
        int bytes = ExitReports.EVENT_KIND + Integer.BYTES;
        ByteBuffer out = message.buffer();
        out.putInt(bytes).putInt(ExitReports.NLMSG_DONE).putLong(0); // nlmsghdr
        out.putInt(ExitReports.CN_IDX_PROC)
                .putInt(ExitReports.CN_VAL_PROC)
                .putLong(0)
                .putInt(Integer.BYTES); // cn_msg
        out.putInt(operation);
        return Kernel.call(Nr.WRITE, fd, message.address(), bytes) == bytes;
    }

    int fd() {
        return fd;
    }

    /**
     * Reports the pid and the status of wait(2) of each main thread that has ended since the last call. Does not block.
     */
    void read(BiConsumer<Integer, Integer> listener) {
        while (Kernel.call(Nr.RECVFROM, fd, message.address(), message.size(), SocketFlags.MSG_DONTWAIT) > 0) {
            int pid = message.getInt(ExitReports.EVENT_PROCESS);
            if (message.getInt(ExitReports.EVENT_KIND) == ExitReports.PROC_EVENT_EXIT
                    && message.getInt(ExitReports.EVENT_THREAD) == pid) {
                listener.accept(pid, message.getInt(ExitReports.EVENT_EXIT_CODE));
            }
        }
    }

    @Override
    public void close() {
        send(ExitReports.PROC_CN_MCAST_IGNORE);
        Descriptors.close(fd);
    }
}
