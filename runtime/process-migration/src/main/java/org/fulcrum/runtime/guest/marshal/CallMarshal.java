package org.fulcrum.runtime.guest.marshal;

import static org.fulcrum.runtime.abi.ClockFlags.SIGEV_NONE;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGSTOP;
import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_TCP;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_ZEROCOPY;
import static org.fulcrum.runtime.abi.SocketFlags.SIOCGIFCONF;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_ATTACH_FILTER;
import static org.fulcrum.runtime.abi.SocketFlags.SO_ATTACH_REUSEPORT_CBPF;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_ZEROCOPY_RECEIVE;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.SyscallRule;
import org.fulcrum.runtime.abi.SyscallRule.Argument;
import org.fulcrum.runtime.guest.marshal.NestedCalls.MessageDirection;
import org.fulcrum.runtime.linux.proc.MappingQuery;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.CallLayout;
import org.jspecify.annotations.Nullable;

/**
 * Converts a system call of a body into a request frame. Reads the input of the call from the body's memory, and notes
 * where the output belongs. Not thread-safe.
 */
public final class CallMarshal implements AutoCloseable {
    /** Result for a call that cannot be forwarded. The process must return to its home node and make the call there. */
    public static final long NEEDS_HOME = Long.MIN_VALUE;

    private static final int MAX_BITS = 1 << 16;
    private static final int SIGEVENT_BYTES = 64;
    private static final long NEVER_BLOCKED = Signals.bit(SIGKILL) | Signals.bit(SIGSTOP);

    private final HostFiles hostFiles;
    private final MappingQuery mappings;
    private final RequestFrame frame;
    private final NestedCalls nested;
    private final CountedBuffers countedBuffers;
    private final TransferCalls transfers;
    private final NativeMemory struct = new NativeMemory(SIGEVENT_BYTES);

    private long homeNr;
    private @Nullable Long mask;

    /**
     * Creates a converter for the calls of one process.
     *
     * @param bodyPid pid of the process on this node
     * @param homePid pid of the process on the home node
     */
    public CallMarshal(int bodyPid, int homePid) {

        hostFiles = new HostFiles(homePid);
        mappings = new MappingQuery(bodyPid);
        frame = new RequestFrame(mappings);
        Vectors vectors = new Vectors(frame);
        nested = new NestedCalls(frame, vectors);
        countedBuffers = new CountedBuffers(frame);
        transfers = new TransferCalls(mappings, frame, vectors, nested, countedBuffers);
    }

    /**
     * Returns the multi-part transfer whose first part is the call that was built last. Returns null if this call is
     * the whole transfer.
     *
     * @param homeTid tid of the calling thread on the home node
     */
    public @Nullable LargeTransfer largeTransfer(int homeTid) {
        return transfers.largeTransfer(homeTid, (int) homeNr);
    }

    /** Returns the frame that was built last. */
    public RequestFrame frame() {
        return frame;
    }

    /**
     * Returns the signals that are blocked while the last built call waits. Returns null if the thread's usual signal
     * mask applies.
     */
    public @Nullable Long mask() {
        return mask;
    }

    /**
     * Builds a request.
     *
     * @param homeTid tid of the calling thread on the home node
     * @return length of the payload in bytes; {@link #NEEDS_HOME}; or a negative errno with which the call must be
     *     answered
     */
    public long build(int homeTid, int nr, SyscallRule rule, long[] arguments) {
        frame.begin(arguments);
        mask = null;
        transfers.begin(arguments);
        homeNr = nr;
        homeNr = translate(nr, rule);
        homeNr = homeNr < 0 ? homeNr : transfers.finish((int) homeNr);
        if (homeNr < 0) {
            return homeNr;
        }
        homeNr = hostFiles.replaceOpen(frame, nr, arguments, homeNr);
        if (nr == Nr.MMAP) {
            homeNr = CallLayout.MAP_FILE;
            return frame.finish(homeTid, CallLayout.MAP_FILE);
        }
        return homeNr == NEEDS_HOME ? NEEDS_HOME : frame.finish(homeTid, (int) homeNr);
    }

    /**
     * Fills in the arguments and buffers. Returns the number of the call that the home node must make, or a negative
     * result as in {@link #build}.
     */
    private long translate(int nr, SyscallRule rule) {
        long[] arguments = frame.arguments();
        return switch (nr) {
            case Nr.READ, Nr.PREAD64, Nr.WRITE, Nr.PWRITE64 -> transfers.fromBuffer(nr);
            case Nr.READV -> transfers.fromVector(Nr.READ);
            case Nr.PREADV -> transfers.fromVector(Nr.PREAD64);
            case Nr.WRITEV -> transfers.fromVector(Nr.WRITE);
            case Nr.PWRITEV -> transfers.fromVector(Nr.PWRITE64);
            case Nr.PREADV2 ->
                arguments[5] != 0
                        ? transfers.fromVectorWithFlags(nr)
                        : transfers.fromVector(arguments[3] == -1 ? Nr.READ : Nr.PREAD64);
            case Nr.PWRITEV2 ->
                arguments[5] != 0
                        ? transfers.fromVectorWithFlags(nr)
                        : transfers.fromVector(arguments[3] == -1 ? Nr.WRITE : Nr.PWRITE64);
            case Nr.SENDTO -> isZeroCopy(arguments[3]) ? NEEDS_HOME : transfers.send();
            case Nr.SENDMSG -> isZeroCopy(arguments[2]) ? NEEDS_HOME : transfers.sendMessage();
            case Nr.RECVFROM -> transfers.receive();
            case Nr.RECVMSG -> nested(nr, nested.message(MessageDirection.RECEIVED));
            case Nr.SENDMMSG ->
                isZeroCopy(arguments[3]) ? NEEDS_HOME : nested(nr, nested.messages(MessageDirection.SENT));
            case Nr.RECVMMSG -> receiveMessages();
            case Nr.SETXATTRAT -> attribute(nr, MessageDirection.SENT);
            case Nr.GETXATTRAT -> attribute(nr, MessageDirection.RECEIVED);
            case Nr.IOCTL ->
                (int) arguments[1] == SIOCGIFCONF ? nested(nr, nested.interfaces()) : convertByRule(nr, rule);
            case Nr.SETSOCKOPT -> attachesFilter() ? nested(nr, nested.filter()) : convertByRule(nr, rule);
            case Nr.GETSOCKOPT -> isUnsupportedOption() ? NEEDS_HOME : convertByRule(nr, rule);
            default -> convertByRule(nr, rule);
        };
    }

    /**
     * Returns whether a socket option has a length that is not in bytes, or a value that contains addresses of the
     * program.
     */
    private boolean isUnsupportedOption() {
        int level = (int) frame.arguments()[1];
        int option = (int) frame.arguments()[2];
        return level == SOL_SOCKET && option == SO_ATTACH_FILTER
                || level == IPPROTO_TCP && option == TCP_ZEROCOPY_RECEIVE;
    }

    static long nested(int nr, long result) {
        return result < 0 ? result : nr;
    }

    /**
     * Returns whether a send uses MSG_ZEROCOPY. Such a call cannot be forwarded: the deputy would reuse the pages
     * before the kernel has sent them.
     */
    private static boolean isZeroCopy(long flags) {
        return (flags & MSG_ZEROCOPY) != 0;
    }

    private boolean attachesFilter() {
        long[] arguments = frame.arguments();
        int option = (int) arguments[2];
        return (int) arguments[1] == SOL_SOCKET
                && (option == SO_ATTACH_FILTER || option == SO_ATTACH_REUSEPORT_CBPF)
                && arguments[3] != 0;
    }

    private long attribute(int nr, MessageDirection way) {
        for (int i : new int[] {1, 3}) {
            long failed = frame.arguments()[i] == 0 ? 0 : frame.addString(i, frame.arguments()[i]);
            if (failed < 0) {
                return failed;
            }
        }
        return nested(nr, nested.attribute(way));
    }

    private long receiveMessages() {
        long result = nested.messages(MessageDirection.RECEIVED);
        long timeout = frame.arguments()[4];
        if (result == 0 && timeout != 0) {
            result = frame.addInputOutput(4, timeout, 16);
        }
        return nested(Nr.RECVMMSG, result);
    }

    private long convertByRule(int nr, SyscallRule rule) {
        boolean[] handled = new boolean[frame.arguments().length];
        for (int i = 0; i < rule.arguments().size(); i++) {
            long result = handled[i] ? 0 : addArgument(i, rule.arguments().get(i), handled);
            if (result < 0) {
                return result;
            }
        }
        return nr;
    }

    private long addArgument(int i, Argument rule, boolean[] handled) {
        long pointer = frame.arguments()[i];
        if (pointer == 0 && rule.shape() != SyscallRule.Shape.VALUE && rule.shape() != SyscallRule.Shape.ADDRESS) {
            return 0;
        }
        return switch (rule.shape()) {
            case VALUE -> 0;
            case STRING -> frame.addString(i, pointer);
            case IN -> frame.addInput(i, pointer, rule.count());
            case OUT -> addOutput(i, pointer, rule.count());
            case BOTH -> frame.addInputOutput(i, pointer, rule.count());
            case TIMEOUT -> frame.addTimeout(i, pointer, rule.count());
            case IN_COUNTED, BOTH_COUNTED, OUT_WHOLE, OUT_COUNTED ->
                countedBuffers.addArgument((int) homeNr, i, rule, pointer);
            case SELF_SIZED -> nested.selfSized(i, pointer, rule.count());
            case SIGNAL_EVENT -> addSignalEvent(i, pointer);
            case IN_READABLE -> frame.readable(i, pointer, rule.count());
            case BITS -> addBits(i, pointer, (int) frame.arguments()[rule.count()]);
            case ADDRESS -> countedBuffers.addAddress((int) homeNr, i, pointer, rule.count(), handled);
            case MASK -> mask(i, pointer, frame.arguments()[i + 1]);
            case MASK_INSIDE -> readNestedMask(i, pointer);
            case SCATTER, GATHER, MESSAGE_IN, MESSAGE_OUT -> NEEDS_HOME;
        };
    }

    /**
     * Adds a set of {@code count} bits. If the set is larger than the descriptor table, the kernel reads only a part of
     * the set. Only the kernel knows the size of this part, so a very large set brings the program home.
     */
    private long addBits(int i, long pointer, int count) {
        return count < 0 || count > MAX_BITS
                ? NEEDS_HOME
                : frame.addInputOutput(i, pointer, (count + Long.SIZE - 1) / Long.SIZE * Long.BYTES);
    }

    /**
     * Adds an output buffer. If the program cannot write to the buffer for new descriptors, the home node gets an
     * invalid address. Otherwise it would create descriptors whose numbers the program never learns.
     */
    private long addOutput(int i, long pointer, int length) {
        boolean createsDescriptors = homeNr == Nr.PIPE || homeNr == Nr.PIPE2 || homeNr == Nr.SOCKETPAIR;
        return createsDescriptors && frame.writable(new long[] {pointer, length}, length) < length
                ? countedBuffers.addUnusable(i)
                : frame.addOutput(i, pointer, length, 0);
    }

    /**
     * Reads the call's own signal mask. {@code MaskedWaits} applies the mask on this node, where the program's signals
     * are. The home node waits without a mask.
     */
    private long mask(int i, long pointer, long bytes) {
        frame.arguments()[i] = 0;
        if (bytes != Long.BYTES) {
            return -Errno.EINVAL;
        }
        long failed = frame.peek(pointer, struct, Long.BYTES);
        mask = struct.getLong(0) & ~NEVER_BLOCKED;
        return failed;
    }

    private long readNestedMask(int i, long pointer) {
        long failed = frame.peek(pointer, struct, 2 * Long.BYTES);
        frame.arguments()[i] = 0;
        return failed < 0 || struct.getLong(0) == 0 ? failed : mask(i, struct.getLong(0), struct.getLong(Long.BYTES));
    }

    /**
     * Adds a struct sigevent. A timer may signal one thread ({@code GuestTimers}), which is also how glibc implements
     * SIGEV_THREAD for timers. Any other call that asks to notify a thread brings the program home.
     */
    private long addSignalEvent(int i, long pointer) {
        long failed = frame.peek(pointer, struct, SIGEVENT_BYTES);
        if (failed < 0) {
            return failed;
        }
        return homeNr != Nr.TIMER_CREATE && struct.getInt(12) > SIGEV_NONE
                ? NEEDS_HOME
                : frame.addInput(i, pointer, SIGEVENT_BYTES);
    }

    @Override
    public void close() {
        mappings.close();
    }
}
