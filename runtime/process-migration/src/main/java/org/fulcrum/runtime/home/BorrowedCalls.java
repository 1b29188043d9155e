package org.fulcrum.runtime.home;

import static org.fulcrum.runtime.abi.FileControl.RWF_NOWAIT;
import static org.fulcrum.runtime.abi.FileControl.SEEK_CUR;
import static org.fulcrum.runtime.abi.OpenFlags.O_APPEND;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_FSIZE;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_NOSIGNAL;

import java.io.IOException;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.TransferRules;
import org.fulcrum.runtime.home.BorrowedDescriptors.DescriptorCopy;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.CallLayout;

/**
 * Executes reads, writes and seeks immediately, if these calls do not have to wait. Uses this runtime's own copies of
 * the deputy's descriptors ({@link BorrowedDescriptors}). All other calls are left to the mirror. In the mirror's own
 * thread, the kernel can wait, be interrupted and raise signals.
 */
final class BorrowedCalls implements AutoCloseable {
    /** Result of {@link #execute} for a call that has been answered. */
    static final long ANSWERED = -1;

    private static final int RLIMIT_FSIZE_UNLIMITED = -1;

    private final BorrowedDescriptors descriptors;
    private final ResultWriter results;
    private final LargeReads largeReads;
    private final ReadAhead readAhead;
    private final FigureReads figureReads;
    private final SpecialFiles specialFiles;
    private boolean mayWrite;
    private final NativeMemory vector = new NativeMemory(16);

    /**
     * Creates the executor for a set of descriptors.
     *
     * @param fileSizeLimit the deputy's RLIMIT_FSIZE, or -1 if there is none; with a limit, the deputy itself must
     *     write
     */
    BorrowedCalls(BorrowedDescriptors descriptors, ResultWriter results, ReadAhead readAhead, long fileSizeLimit) {
        this.readAhead = readAhead;
        this.descriptors = descriptors;
        this.results = results;
        mayWrite = fileSizeLimit == RLIMIT_FSIZE_UNLIMITED;
        largeReads = new LargeReads(results);
        figureReads = new FigureReads(descriptors, results);
        specialFiles = new SpecialFiles(descriptors, results);
    }

    /** Leaves all further writes to the deputy. */
    void disableWrites() {
        mayWrite = false;
    }

    /** Returns whether a call may set RLIMIT_FSIZE. */
    static boolean limitsFileSize(CallRequest call) {
        return call.nr() == Nr.SETRLIMIT && (int) call.argument(0) == RLIMIT_FSIZE
                || call.nr() == Nr.PRLIMIT64 && (int) call.argument(1) == RLIMIT_FSIZE && call.bufferCount() > 0;
    }

    /** Returns the reader of files that show the deputy instead of the program. */
    FigureReads figureReads() {
        return figureReads;
    }

    /** Returns whether this class can execute a call. */
    static boolean canExecute(CallRequest call) {
        return switch (call.nr()) {
            case Nr.READ, Nr.PREAD64, Nr.WRITE, Nr.PWRITE64, Nr.LSEEK -> true;
            default -> false;
        };
    }

    /**
     * Executes a call and sends its result.
     *
     * @return {@link #ANSWERED}, or the number of bytes already written; the mirror must then do the rest of the call
     */
    long execute(CallRequest call) throws IOException {
        if (specialFiles.answer(call)) {
            return ANSWERED;
        }
        return switch (call.nr()) {
            case Nr.READ, Nr.PREAD64 -> read(call) ? ANSWERED : 0;
            case Nr.WRITE, Nr.PWRITE64 -> mayWrite ? write(call) : 0;
            case Nr.LSEEK -> seek(call) ? ANSWERED : 0;
            default -> 0;
        };
    }

    private boolean seek(CallRequest call) throws IOException {
        DescriptorCopy b = descriptors.get((int) call.argument(0));
        if (b == null || b.type() != BorrowedDescriptors.Type.REGULAR_FILE) {
            return false;
        }
        results.begin(call, position(b, call));
        results.send(call.sequence(), Kernel.call(Nr.LSEEK, b.fd(), call.argument(1), call.argument(2)), 0);
        return true;
    }

    private boolean read(CallRequest call) throws IOException {
        DescriptorCopy b = descriptors.get((int) call.argument(0));
        if (b == null || b.type() == BorrowedDescriptors.Type.OTHER || call.bufferCount() != 1) {
            return false;
        }
        int length = call.length(0);
        long position = position(b, call);
        results.begin(call, position);
        boolean isFile = b.type() == BorrowedDescriptors.Type.REGULAR_FILE;
        int aheadBytes = isFile && position >= 0 ? readAhead.plan(call, position) : 0;
        if (isFile && aheadBytes == 0 && largeReads.read(call, b.fd())) {
            return true;
        }
        long to = results.addOut(length);
        long got = readWithoutWaiting(b, call, to, length);
        if (got == -Errno.EAGAIN || got == -Errno.EOPNOTSUPP || got == -Errno.EINTR) {
            results.abandon();
            return false;
        }
        if (aheadBytes > 0 && got == length) {
            readAhead.sendFirst(call, b.fd(), aheadBytes);
        }
        sendRead(call, b, got);
        readAhead.sendRest(call, b.fd());
        return true;
    }

    private void sendRead(CallRequest call, DescriptorCopy b, long got) throws IOException {
        results.trimLast(call.length(0), (int) Math.max(0, got));
        boolean isFile = b.type() == BorrowedDescriptors.Type.REGULAR_FILE;
        if (!isFile) {
            results.relaySignalsFirst();
        }
        results.send(call.sequence(), got, isFile ? CallLayout.FILLS_BUFFERS : 0);
    }

    /**
     * Returns the file position before a call. If this runtime dies during the call, the next runtime uses the position
     * to find out whether the call was executed.
     */
    private static long position(DescriptorCopy b, CallRequest call) {
        if (b.type() != BorrowedDescriptors.Type.REGULAR_FILE) {
            return 0;
        }
        return switch (call.nr()) {
            case Nr.PREAD64 -> call.argument(3);
            case Nr.PWRITE64 -> 0; // can be repeated without harm
            default -> Kernel.call(Nr.LSEEK, b.fd(), 0, SEEK_CUR);
        };
    }

    /** Returns how many bytes of a call an earlier runtime had transferred before it passed the rest to the mirror. */
    long writtenBefore(CallRequest call) {
        DescriptorCopy b = descriptors.get((int) call.argument(0));
        // For a file, the stored value is the file position. The same may be true if the descriptor is unknown.
        boolean file = b == null || b.type() == BorrowedDescriptors.Type.REGULAR_FILE;
        return file || !TransferRules.transfersAllBytes(call.nr(), call.arguments()) ? 0 : results.positionBefore(call);
    }

    /**
     * Handles a call that an earlier runtime had begun when that runtime died. Finds out whether the call was executed,
     * then completes and answers the call.
     *
     * @throws IOException if it cannot be found out whether the call was executed
     */
    void completeInterrupted(CallRequest call) throws IOException {
        DescriptorCopy b = descriptors.get((int) call.argument(0));
        boolean positional = call.nr() == Nr.PREAD64 || call.nr() == Nr.PWRITE64;
        boolean file = b != null && b.type() == BorrowedDescriptors.Type.REGULAR_FILE;
        if (b == null || !file && !positional) {
            throw new IOException("the daemon of the home node died during call " + call.nr() + " on descriptor "
                    + call.argument(0) + "; it is unknown whether the call was executed");
        }
        long storedPosition = results.positionBefore(call);
        long currentPosition = Kernel.call(Nr.LSEEK, b.fd(), 0, SEEK_CUR);
        if (positional || currentPosition == storedPosition) {
            if (execute(call) != ANSWERED) {
                throw new IOException("cannot repeat call " + call.nr() + ", which an earlier daemon had begun");
            }
            return;
        }
        results.resume(call);
        switch (call.nr()) {
            case Nr.READ -> completeRead(call, b, Math.min(call.length(0), currentPosition - storedPosition));
            case Nr.WRITE -> completeWrite(call, b, Math.min(call.length(0), currentPosition - storedPosition));
            default -> results.send(call.sequence(), currentPosition, 0);
        }
    }

    /**
     * Completes a read during which the earlier runtime was killed. In this case the kernel ends the read early
     * (mm/filemap.c, fatal_signal_pending). No program expects this when it reads from a file. {@link #completeWrite}
     * does the same for a write.
     */
    private void completeRead(CallRequest call, DescriptorCopy b, long done) throws IOException {
        int length = call.length(0);
        long to = results.addOut(length);
        long got = Kernel.call(Nr.PREAD64, b.fd(), to, done, results.positionBefore(call));
        if (got == done && done < length) {
            got += Math.max(0, Kernel.call(Nr.READ, b.fd(), to + done, length - done));
        }
        sendRead(call, b, got);
    }

    private void completeWrite(CallRequest call, DescriptorCopy b, long done) throws IOException {
        long rest = call.length(0) - done;
        long more = rest == 0 ? 0 : Kernel.call(Nr.WRITE, b.fd(), call.inputAddress(0) + done, rest);
        results.send(call.sequence(), done + Math.max(0, more), 0);
    }

    /**
     * Answers a read that was executed earlier. Its bytes were not stored, so this method reads them from the file
     * again.
     */
    void repeatRead(CallRequest call) throws IOException {
        DescriptorCopy b = descriptors.get((int) call.argument(0));
        if (b == null || b.type() != BorrowedDescriptors.Type.REGULAR_FILE) {
            throw new IOException("cannot repeat call " + call.nr() + ": descriptor " + call.argument(0)
                    + " no longer refers to the file that the call read");
        }
        results.resume(call);
        readAgain(call, b, results.bytesReadFromFile(call));
    }

    private void readAgain(CallRequest call, DescriptorCopy b, long bytes) throws IOException {
        long to = results.addOut(call.length(0));
        sendRead(call, b, Kernel.call(Nr.PREAD64, b.fd(), to, bytes, results.positionBefore(call)));
    }

    private long readWithoutWaiting(DescriptorCopy b, CallRequest call, long to, int length) {
        return switch (b.type()) {
            case REGULAR_FILE ->
                call.nr() == Nr.READ
                        ? Kernel.call(Nr.READ, b.fd(), to, length)
                        : Kernel.call(Nr.PREAD64, b.fd(), to, length, call.argument(3));
            case SOCKET -> call.nr() == Nr.READ ? receiveWithoutWaiting(b, to, length) : -Errno.EAGAIN;
            case PIPE -> call.nr() == Nr.READ ? callVectored(Nr.PREADV2, b.fd(), to, length) : -Errno.EAGAIN;
            case OTHER -> -Errno.EAGAIN;
        };
    }

    /**
     * Receives bytes without waiting. A read of 0 bytes does nothing, but a recvfrom(2) of 0 bytes would remove a
     * datagram.
     */
    private static long receiveWithoutWaiting(DescriptorCopy b, long to, int length) {
        return length == 0 ? 0 : Kernel.call(Nr.RECVFROM, b.fd(), to, length, MSG_DONTWAIT, 0, 0);
    }

    private long write(CallRequest call) throws IOException {
        DescriptorCopy b = descriptors.get((int) call.argument(0));
        if (b == null || !b.runtimeMayWrite() || call.bufferCount() != 1 || appends(b)) {
            return 0;
        }
        long from = call.inputAddress(0);
        int length = call.length(0);
        results.begin(call, position(b, call));
        long done = writeWithoutWaiting(b, call, from, length);
        // After EPIPE, the mirror must repeat the write: the writing thread gets SIGPIPE.
        if (done == -Errno.EAGAIN || done == -Errno.EOPNOTSUPP || done == -Errno.EINTR || done == -Errno.EPIPE) {
            results.abandon();
            return 0;
        }
        if (done > 0 && done < length && b.type() != BorrowedDescriptors.Type.REGULAR_FILE && isBlocking(b)) {
            results.setWritten(done);
            return done;
        }
        results.send(call.sequence(), done, 0);
        return ANSWERED;
    }

    /**
     * Returns whether writes always go to the end of the file. The file position before such a write does not show how
     * many bytes were written.
     */
    private static boolean appends(DescriptorCopy b) {
        return b.type() == BorrowedDescriptors.Type.REGULAR_FILE && Descriptors.hasStatusFlag(b.fd(), O_APPEND);
    }

    /** Returns whether a write waits until all bytes are written. */
    private static boolean isBlocking(DescriptorCopy b) {
        return !Descriptors.hasStatusFlag(b.fd(), O_NONBLOCK);
    }

    private long writeWithoutWaiting(DescriptorCopy b, CallRequest call, long from, int length) {
        return switch (b.type()) {
            case REGULAR_FILE ->
                call.nr() == Nr.WRITE
                        ? Kernel.call(Nr.WRITE, b.fd(), from, length)
                        : Kernel.call(Nr.PWRITE64, b.fd(), from, length, call.argument(3));
            case SOCKET ->
                call.nr() == Nr.WRITE
                        ? Kernel.call(Nr.SENDTO, b.fd(), from, length, MSG_DONTWAIT | MSG_NOSIGNAL, 0, 0)
                        : -Errno.EAGAIN;
            case PIPE -> call.nr() == Nr.WRITE ? callVectored(Nr.PWRITEV2, b.fd(), from, length) : -Errno.EAGAIN;
            case OTHER -> -Errno.EAGAIN;
        };
    }

    @Override
    public void close() {
        largeReads.close();
    }

    private long callVectored(int nr, int fd, long address, int length) {
        vector.putLong(0, address);
        vector.putLong(8, length);
        return Kernel.call(nr, fd, vector.address(), 1, -1, -1, RWF_NOWAIT);
    }
}
