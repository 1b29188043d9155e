package org.fulcrum.runtime.linux.deputy;

import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_NOSIGNAL;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.net.RuntimeSockets;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.state.DescriptorOwner;
import org.fulcrum.runtime.linux.state.ThreadRebuild;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.linux.trace.DeputyGuard;
import org.jspecify.annotations.Nullable;

/**
 * The mirrors of a deputy. Each mirror is a thread that executes only the runtime's code in the deputy. The mirror
 * sleeps until it receives a call. Mirrors are not traced, so they keep sleeping if this runtime dies. Only one thread
 * may use an instance.
 */
public final class Mirrors implements DescriptorOwner, AutoCloseable {
    private static final long CHECK_INTERVAL_NANOS = 50_000;
    private static final long END_TIMEOUT_NANOS = 20_000_000_000L;
    private static final int CLONE_ARGS_STACK = 40;
    private static final int CLONE_ARGS_STACK_SIZE = 48;

    private final int pid;
    private final boolean nested;
    private final long scratch;
    private final int slots;
    private final RemoteMemory memory = new RemoteMemory();
    private final NativeMemory request = new NativeMemory(ParasiteLayout.REQUEST_BYTES);
    private final NativeMemory reply = new NativeMemory(ParasiteLayout.REPLY_BYTES);
    private final ControlBlocks controlBlocks;
    private final TreeMap<Integer, Mirror> mirrors = new TreeMap<>();
    private final Map<Integer, LastCall> lastCalls = new HashMap<>();
    private final boolean[] slotUsed;
    private final int[] endingTids;

    private long runtimeSequence;
    private boolean closed;
    private @Nullable DeputyGuard guard;

    /**
     * One mirror.
     *
     * @param tid thread id that the program sees
     * @param localTid thread id on this node, which differs in a PID namespace
     * @param slot index of the mirror's slot in the scratch region, the runtime's memory in the deputy
     * @param socket the runtime's end of the mirror's socket
     */
    public record Mirror(int tid, int localTid, int slot, int socket) {}

    /**
     * The last call that a mirror executed for an earlier runtime.
     *
     * @param sequence number of the call at the host
     * @param result result of the call
     */
    public record LastCall(long sequence, long result) {}

    /**
     * Creates an instance without mirrors for the deputy {@code pid}.
     *
     * @param scratch first address of the scratch region
     * @param slots number of slots in the scratch region
     */
    Mirrors(int pid, long scratch, int slots) {
        this.pid = pid;
        nested = PidNamespace.isNested(pid);
        this.scratch = scratch;
        this.slots = slots;
        slotUsed = new boolean[slots];
        endingTids = new int[slots];
        controlBlocks = new ControlBlocks(pid, scratch, slots, memory);
    }

    /** Returns whether an address range overlaps the scratch region, the runtime's memory in the deputy. */
    public boolean usesMemory(long address, long length) {
        return address < scratch + ParasiteLayout.regionBytes(slots) && scratch < address + length;
    }

    /** Protects all further access with a {@link DeputyGuard}. Must be called before the threads run untraced. */
    DeputyGuard guard() {
        guard = new DeputyGuard(pid, memory);
        return guard;
    }

    @Override
    public int copyDescriptor(int pidfd, int fd) {
        int copy = Descriptors.copyFromProcess(pidfd, fd);
        if (copy >= 0 && guard != null && !guard.isIntact()) {
            Descriptors.close(copy);
            return -Errno.ESRCH;
        }
        return copy;
    }

    @Override
    public int pid() {
        return pid;
    }

    /** Returns whether the deputy has a PID namespace of its own. */
    public boolean isNested() {
        return nested;
    }

    /** Records the last call that a mirror executed for an earlier runtime. */
    void recordLastCall(int tid, LastCall last) {
        lastCalls.put(tid, last);
    }

    /**
     * Returns the number of slots in the scratch region, the runtime's memory in the deputy. Each thread uses one slot.
     */
    public int slots() {
        return slots;
    }

    /** Returns the last call that a mirror executed for an earlier runtime; null if there is none. */
    public @Nullable LastCall lastCall(int tid) {
        return lastCalls.get(tid);
    }

    /** Returns the same call as {@link #lastCall}, and removes its record. */
    public @Nullable LastCall removeLastCall(int tid) {
        return lastCalls.remove(tid);
    }

    /** Returns all mirrors, by thread id. */
    public Map<Integer, Mirror> all() {
        return mirrors;
    }

    /** Returns the mirror of a thread; null if there is none. */
    public @Nullable Mirror of(int tid) {
        return mirrors.get(tid);
    }

    /** Returns a mirror for calls that any mirror can execute. */
    public Mirror any() {
        return mirrors.firstEntry().getValue();
    }

    /** Marks a slot as used, because it already belongs to a thread. */
    void markUsed(int slot) {
        slotUsed[slot] = true;
    }

    /** Reserves a free slot. Returns its index; -1 if no slot is free. */
    int reserveSlot() {
        for (int i = 0; i < slots; i++) {
            if (!slotUsed[i] || endingTids[i] != 0 && hasEnded(pid, endingTids[i])) {
                slotUsed[i] = true;
                endingTids[i] = 0;
                return i;
            }
        }
        return -1;
    }

    /** Adds a mirror, whose thread starts by waiting for a call. */
    void add(Mirror mirror) {
        mirrors.put(mirror.tid(), mirror);
    }

    /** Returns whether a thread has ended, so that it executes no more code. */
    private static boolean hasEnded(int pid, int tid) {
        return Signals.sendToThread(pid, tid, 0) == -Errno.ESRCH
                || ProcFs.state(tid).map(s -> s == 'Z' || s == 'X').orElse(true);
    }

    /** Waits until a thread has ended. Returns false if the deadline passes first. */
    static boolean awaitEnd(int pid, int tid, long deadlineNanos) {
        while (!hasEnded(pid, tid)) {
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            LockSupport.parkNanos(CHECK_INTERVAL_NANOS);
        }
        return true;
    }

    /**
     * Waits until a thread of a deputy is in a system call or has ended. Before each call, the thread reads the number
     * of its socket from its control block. After this wait, the thread therefore uses the number that is there now.
     */
    static void awaitCall(int tid) {
        while (ProcFs.text(tid, "syscall").map(s -> s.startsWith("running")).orElse(false)) {
            LockSupport.parkNanos(CHECK_INTERVAL_NANOS);
        }
    }

    /**
     * Waits until all mirrors that were asked to end have ended, and no longer use their stacks. Returns false if this
     * takes more than 2 s.
     */
    boolean awaitEnding() {
        long deadline = System.nanoTime() + END_TIMEOUT_NANOS;
        return Arrays.stream(endingTids).allMatch(tid -> tid == 0 || awaitEnd(pid, tid, deadline));
    }

    /**
     * Removes a mirror that was asked to end. Its slot contains the thread's stack, so the slot is not reused before
     * the thread has ended.
     */
    private void remove(int tid) {
        Mirror removed = mirrors.remove(tid);
        if (removed != null) {
            endingTids[removed.slot()] = removed.localTid();
            Descriptors.close(removed.socket());
        }
    }

    /**
     * Returns the mirrors of threads that the body does not have. The home node creates a mirror for each clone(2) of
     * the body, but a move may interrupt the clone. The message that the mirror is not needed may arrive too late, or
     * on a stream that is no longer read.
     *
     * @param tids thread ids of the body's threads
     */
    public List<Mirror> surplus(Set<Integer> tids) {
        return mirrors.values().stream().filter(m -> !tids.contains(m.tid())).toList();
    }

    /**
     * Asks a mirror to end, and removes it. The mirror closes its own end of the socket, because perhaps no other
     * mirror is idle and could close it.
     */
    public void end(Mirror mirror, int code) {
        send(mirror, Nr.EXIT, new long[] {code});
        remove(mirror.tid());
    }

    /** Returns the control blocks of the deputy's threads. */
    public ControlBlocks controlBlocks() {
        return controlBlocks;
    }

    /** Returns the address of a mirror's data area. */
    public long dataAddress(Mirror mirror) {
        return dataAddress(mirror.slot());
    }

    private long dataAddress(int slot) {
        return scratch + ParasiteLayout.slotOffset(slot) + ParasiteLayout.SLOT_DATA;
    }

    /** Returns the log of the signals that the signal listener has taken. */
    public SignalLog signalLog() {
        return new SignalLog(memory, pid, scratch);
    }

    /** Returns an object that reads and writes the deputy's memory. */
    public RemoteMemory memory() {
        return memory;
    }

    /** Sends a call of the runtime itself, not of the body, to an idle mirror. Returns 0 or a negative errno. */
    public long send(Mirror mirror, long nr, long[] arguments) {
        return send(mirror, --runtimeSequence, nr, arguments);
    }

    /**
     * Sends a call to an idle mirror.
     *
     * @param sequence positive number of the call at the host; the mirror records it together with the result
     * @param arguments up to six arguments
     * @return 0 or a negative errno
     */
    public long send(Mirror mirror, long sequence, long nr, long[] arguments) {
        request.putLong(0, nr);
        for (int i = 0; i < 6; i++) {
            request.putLong(8 + 8L * i, i < arguments.length ? arguments[i] : 0);
        }
        request.putLong(56, sequence);
        long result = Kernel.call(
                Nr.SENDTO,
                mirror.socket(),
                request.address(),
                ParasiteLayout.REQUEST_BYTES,
                MSG_NOSIGNAL | MSG_DONTWAIT,
                0,
                0);
        return Kernel.failed(result) ? result : 0;
    }

    /**
     * Answer of a mirror to a call.
     *
     * @param present whether the mirror has sent a result
     * @param ended whether the mirror is gone
     * @param value the result; meaningless if {@code present} is false
     */
    public record Result(boolean present, boolean ended, long value) {}

    /** Receives the result of the call that was sent to a mirror, if there is one. Does not wait. */
    public Result poll(Mirror mirror) {
        return receive(mirror, MSG_DONTWAIT);
    }

    private Result receive(Mirror mirror, int flags) {
        long length =
                Kernel.call(Nr.RECVFROM, mirror.socket(), reply.address(), ParasiteLayout.REPLY_BYTES, flags, 0, 0);
        if (length == ParasiteLayout.REPLY_BYTES) {
            return new Result(true, false, reply.getLong(0));
        }
        boolean isEmpty = length == -Errno.EAGAIN || length == -Errno.EINTR;
        return new Result(false, !isEmpty, 0);
    }

    /** Makes a mirror execute a call, and waits for the result. The call must be one that does not block. */
    public long call(Mirror mirror, long nr, long... arguments) {
        long sent = send(mirror, nr, arguments);
        if (sent < 0) {
            return sent;
        }
        Result result;
        do {
            result = receive(mirror, 0);
        } while (!result.present() && !result.ended());
        return result.ended() ? -Errno.ESRCH : result.value();
    }

    /** Interrupts a blocked call of a mirror. The call ends with EINTR, unless it has a result already. */
    public void cancel(Mirror mirror) {
        Signals.cancel(pid, mirror.localTid());
    }

    /**
     * Starts another thread in the deputy. This method writes only to the new thread's slot, because the parent's slot
     * may contain a result that has not been read yet.
     *
     * @param entry offset of the parasite's entry point for the new thread
     * @param socket number, in the deputy, of the new thread's socket
     * @param signals signals that the new thread waits for if it is a signal listener; 0 for a mirror
     * @param slot index of the new thread's slot
     * @return tid of the new thread, or a negative errno
     */
    long spawn(Mirror parent, int entry, int socket, long signals, int slot) {
        controlBlocks.write(slot, socket, signals);
        long top = scratch + ParasiteLayout.slotStackTop(slot);
        memory.write(pid, top, longs(controlBlocks.address(slot), scratch + entry));
        ByteBuffer args = ByteBuffer.allocate(ThreadRebuild.CLONE_ARGS_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        args.putLong(0, ThreadRebuild.THREAD_FLAGS);
        long stack = scratch + ParasiteLayout.slotOffset(slot);
        args.putLong(CLONE_ARGS_STACK, stack);
        args.putLong(CLONE_ARGS_STACK_SIZE, top - stack);
        long at = dataAddress(slot);
        memory.write(pid, at, args.array());
        return call(parent, ParasiteLayout.SPAWN, at, ThreadRebuild.CLONE_ARGS_BYTES);
    }

    /**
     * Starts a mirror for a new thread of the body. Returns the mirror's tid, or a negative errno.
     *
     * @param minDescriptor lowest number for the mirror's socket in the deputy
     */
    public long spawnMirror(Mirror parent, int minDescriptor) {
        int slot = reserveSlot();
        if (slot < 0) {
            return -Errno.ENOMEM;
        }
        long at = dataAddress(slot);
        long result = call(parent, Nr.SOCKETPAIR, 1, 5 | 0x80000, 0, at);
        if (Kernel.failed(result)) {
            slotUsed[slot] = false;
            return result;
        }
        ByteBuffer fds = ByteBuffer.wrap(memory.read(pid, at, 8)).order(ByteOrder.LITTLE_ENDIAN);
        int pidfd = Descriptors.pidfd(pid);
        int runtimeFd = copyDescriptor(pidfd, fds.getInt(0));
        RuntimeSockets.markAndClose(copyDescriptor(pidfd, fds.getInt(4)));
        Descriptors.close(pidfd);
        long processFd = call(parent, Nr.FCNTL, fds.getInt(4), 1030, minDescriptor);
        call(parent, Nr.CLOSE, fds.getInt(0));
        call(parent, Nr.CLOSE, fds.getInt(4));
        long tid = Kernel.failed(processFd) ? processFd : spawn(parent, ParasiteLayout.SERVE, (int) processFd, 0, slot);
        if (Kernel.failed(tid)) {
            slotUsed[slot] = false;
            Descriptors.close(runtimeFd);
            if (!Kernel.failed(processFd)) {
                call(parent, Nr.CLOSE, processFd);
            }
            return tid;
        }
        add(new Mirror((int) tid, nested ? PidNamespace.localId(pid, (int) tid) : (int) tid, slot, runtimeFd));
        return tid;
    }

    private static byte[] longs(long a, long b) {
        return ByteBuffer.allocate(16)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(a)
                .putLong(b)
                .array();
    }

    boolean isClosed() {
        return closed;
    }

    /** Closes the runtime's ends of the mirrors' sockets. The mirrors sleep from then on. */
    @Override
    public void close() {
        closed = true;
        mirrors.values().forEach(m -> Descriptors.close(m.socket()));
        mirrors.clear();
        if (guard != null) {
            guard.close();
        }
    }
}
