package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.FileControl.RWF_NOWAIT;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_ERRQUEUE;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_OOB;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_WAITFORONE;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntFunction;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.TransferRules;
import org.fulcrum.runtime.linux.files.FileKinds;

/**
 * Finds out how many bytes or messages a transfer waits for before it returns. If a call has returned fewer, then it
 * was cut short and must continue. Works on the home node, where the files are open. Thread-safe.
 */
public final class AwaitedAmount {
    /** Amount of a call that waits for everything that the program has requested. */
    public static final long ALL = Long.MAX_VALUE;

    private AwaitedAmount() {}

    /**
     * Returns the amount that an interrupted call was waiting for; 0 if the call returns with whatever is available.
     * After recvmmsg(2), this method also removes the interruption from the socket. The kernel stores it there as an
     * error for the next call (net/socket.c, do_recvmmsg).
     *
     * @param pid stopped process that has the descriptors of the call
     */
    public static long ofInterruptedCall(int pid, int nr, long[] arguments) {
        return of(pid, nr, arguments, fd -> OpenFileCopy.ofStoppedProcess(pid, fd));
    }

    /** Does the same as {@link #ofInterruptedCall} for a call that a mirror has executed. */
    public static long ofMirrorCall(DescriptorOwner deputy, int nr, long[] arguments) {
        return of(deputy.pid(), nr, arguments, fd -> OpenFileCopy.ofDeputy(deputy, fd));
    }

    private static long of(int pid, int nr, long[] arguments, IntFunction<OpenFileCopy> copyDescriptor) {
        if (!isTransfer(nr)) {
            return 0;
        }
        int fd = (int) arguments[nr == Nr.SPLICE ? 2 : 0];
        Path path = Path.of("/proc/" + pid + "/fd/" + fd);
        if (Files.isRegularFile(path)) {
            return 0; // only a fatal signal interrupts such a transfer
        }
        if (FileKinds.isMemoryDevice(path)) {
            return nr == Nr.SPLICE ? 0 : ALL;
        }
        try (OpenFileCopy file = copyDescriptor.apply(fd)) {
            return file.isNonBlocking() ? 0 : ofBlockingFile(file, nr, arguments);
        }
    }

    /** Returns whether a call transfers bytes or messages through a descriptor, and returns their number. */
    static boolean isTransfer(int nr) {
        return switch (nr) {
            case Nr.READ, Nr.READV, Nr.PREAD64, Nr.PREADV, Nr.PREADV2, Nr.RECVFROM, Nr.RECVMSG, Nr.RECVMMSG -> true;
            case Nr.WRITE, Nr.WRITEV, Nr.PWRITE64, Nr.PWRITEV, Nr.PWRITEV2, Nr.SENDTO, Nr.SENDMSG, Nr.SENDMMSG -> true;
            case Nr.SENDFILE, Nr.SPLICE -> true;
            default -> false;
        };
    }

    private static long ofBlockingFile(OpenFileCopy file, int nr, long[] arguments) {
        return switch (nr) {
            case Nr.WRITE, Nr.WRITEV, Nr.PWRITE64, Nr.PWRITEV, Nr.SENDFILE -> ALL;
            case Nr.PWRITEV2 -> allIf((arguments[5] & RWF_NOWAIT) == 0);
            case Nr.SENDTO, Nr.SENDMMSG -> allIf((arguments[3] & MSG_DONTWAIT) == 0);
            case Nr.SENDMSG -> allIf((arguments[2] & MSG_DONTWAIT) == 0);
            case Nr.SPLICE -> allIf(file.isStreamSocket());
            case Nr.READ, Nr.READV -> ofRead(file, 0);
            case Nr.PREADV2 -> (arguments[5] & RWF_NOWAIT) == 0 ? ofRead(file, 0) : 0;
            case Nr.RECVFROM -> ofRead(file, arguments[3]);
            case Nr.RECVMSG -> ofRead(file, arguments[2]);
            case Nr.RECVMMSG -> ofMessages(file, arguments);
            default -> 0;
        };
    }

    private static long ofRead(OpenFileCopy file, long flags) {
        if ((flags & (MSG_DONTWAIT | MSG_OOB | MSG_ERRQUEUE)) != 0) {
            return 0;
        }
        if (file.isStreamSocket()) {
            return TransferRules.waitsForAll(flags) ? ALL : file.lowWaterMark();
        }
        return file.terminalMinBytes();
    }

    private static long ofMessages(OpenFileCopy socket, long[] arguments) {
        if ((arguments[3] & (MSG_DONTWAIT | MSG_WAITFORONE | MSG_ERRQUEUE)) != 0) {
            return 0;
        }
        socket.clearError();
        return allIf(arguments[4] == 0); // with a timeout, the call may return fewer messages
    }

    private static long allIf(boolean waits) {
        return waits ? ALL : 0;
    }
}
