package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.FileControl.ICANON;
import static org.fulcrum.runtime.abi.FileControl.TCGETS;
import static org.fulcrum.runtime.abi.FileControl.TIOCGPTN;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.PollEvents.POLLERR;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_STREAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_ERROR;
import static org.fulcrum.runtime.abi.SocketFlags.SO_RCVLOWAT;
import static org.fulcrum.runtime.abi.SocketFlags.SO_TYPE;

import java.util.function.IntUnaryOperator;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.ChildProcesses;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * A copy of a descriptor of another process. Reports the state of the file, and the settings that decide how long calls
 * on it wait. A result is 0 or false if the file does not have the setting, or if the descriptor cannot be copied.
 * Belongs to one thread.
 */
public final class OpenFileCopy implements AutoCloseable {
    private static final int POLLFD_BYTES = 8;

    /** Offset of revents in struct pollfd. */
    private static final int REVENTS_OFFSET = 6;

    /** Offset of c_lflag in struct termios. */
    private static final int LOCAL_MODES_OFFSET = 12;

    /** Offset of c_cc[VTIME] in struct termios. The next byte is c_cc[VMIN]. */
    private static final int VTIME_OFFSET = 22;

    private static final int VALUE_BYTES = 64;
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long MICRO_NANOS = 1000;

    private final int fd;
    private final NativeMemory value = new NativeMemory(VALUE_BYTES + Integer.BYTES);

    private OpenFileCopy(int fd) {
        this.fd = fd;
    }

    /** Copies a descriptor of a process whose threads are all stopped. */
    static OpenFileCopy ofStoppedProcess(int pid, int fd) {
        return of(pid, pidfd -> Descriptors.copyFromProcess(pidfd, fd));
    }

    /** Copies a descriptor of a deputy, unless another program has replaced the deputy ({@code DeputyGuard}). */
    public static OpenFileCopy ofDeputy(DescriptorOwner deputy, int fd) {
        return of(deputy.pid(), pidfd -> deputy.copyDescriptor(pidfd, fd));
    }

    private static OpenFileCopy of(int pid, IntUnaryOperator copyWithPidfd) {
        int pidfd = (int) Kernel.call(Nr.PIDFD_OPEN, pid, 0);
        if (pidfd < 0) {
            return new OpenFileCopy(-1);
        }
        int copy = copyWithPidfd.applyAsInt(pidfd);
        Descriptors.close(pidfd);
        return new OpenFileCopy(copy);
    }

    /** Returns whether poll(2) reports an error. The write end of a pipe does so if the pipe has no reader. */
    public boolean hasPollError() {
        value.clear(0, POLLFD_BYTES);
        value.putInt(0, fd);
        Kernel.call(Nr.POLL, value.address(), 1, 0);
        return (value.getShort(REVENTS_OFFSET) & POLLERR) != 0;
    }

    boolean isNonBlocking() {
        return Descriptors.hasStatusFlag(fd, O_NONBLOCK);
    }

    boolean isStreamSocket() {
        return Descriptors.option(fd, SO_TYPE) == SOCK_STREAM;
    }

    /** Returns the min number of bytes that a receive waits for (socket(7), SO_RCVLOWAT). */
    int lowWaterMark() {
        return Math.max(0, Descriptors.option(fd, SO_RCVLOWAT));
    }

    /** Returns the value of SO_RCVTIMEO or SO_SNDTIMEO, in nanoseconds. */
    long timeoutNanos(int option) {
        return readOption(option) ? value.getLong(0) * SECOND_NANOS + value.getLong(Long.BYTES) * MICRO_NANOS : 0;
    }

    /** Removes the error that a socket would report to the next call. */
    void clearError() {
        readOption(SO_ERROR);
    }

    /** Returns the min number of bytes that a read of a terminal waits for without a timeout (termios(3), VMIN). */
    int terminalMinBytes() {
        // The master of a pseudoterminal reports the settings of the other end, which do not apply to its own reads.
        if (Kernel.call(Nr.IOCTL, fd, TCGETS, value.address()) < 0
                || Kernel.call(Nr.IOCTL, fd, TIOCGPTN, value.at(VALUE_BYTES)) == 0) {
            return 0;
        }
        int timeAndMin = value.getShort(VTIME_OFFSET);
        boolean waitsForMin = (value.getInt(LOCAL_MODES_OFFSET) & ICANON) == 0 && (timeAndMin & 0xff) == 0;
        return waitsForMin ? timeAndMin >> Byte.SIZE & 0xff : 0;
    }

    private boolean readOption(int option) {
        value.putInt(VALUE_BYTES, VALUE_BYTES);
        return Kernel.call(Nr.GETSOCKOPT, fd, SOL_SOCKET, option, value.address(), value.at(VALUE_BYTES), 0) == 0;
    }

    @Override
    public void close() {
        if (fd >= 0) {
            Descriptors.close(fd);
            ChildProcesses.awaitDescriptorsClosed();
        }
    }
}
