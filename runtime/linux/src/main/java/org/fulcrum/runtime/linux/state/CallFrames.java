package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.ClockFlags.CLOCK_MONOTONIC;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.trace.Parasite;
import org.fulcrum.runtime.linux.trace.TracedProcess;

/**
 * Lets threads continue an interrupted call with other arguments than the program has given. The thread makes the call
 * in the finish code ({@link ParasiteLayout#FINISH}), which then restores the program's registers from a frame on the
 * thread's stack. A thread keeps its frame if further moves interrupt the same call. Confined to the tracer thread.
 *
 * <pre>
 *   0  the program's rip, rsp and rbx
 *  24  the program's six arguments
 *  72  number of the call
 *  80  arguments 0 to 2 of the call, while the thread polls
 * 104  struct pollfd
 * 112  a structure to which an argument of the call points
 * </pre>
 */
final class CallFrames {
    private static final int CALL_OFFSET = 72;
    private static final int POLL_OFFSET = 104;
    private static final int STRUCTURE_OFFSET = 112;
    private static final int FRAME_BYTES = 176;
    private static final int STACK_ALIGNMENT = 16;

    /**
     * Distance of a frame from the program's stack pointer, in bytes. The gap contains the red zone of 128 bytes
     * (System V ABI, 3.2.2), and the timeouts that {@link InterruptedWaits} stores below it.
     */
    private static final int GAP_BYTES = 176;

    private final TracedProcess process;
    private final FinishCodeRegion region;

    CallFrames(TracedProcess process, FinishCodeRegion region) {
        this.process = process;
        this.region = region;
    }

    /**
     * Returns registers with which a thread continues its call in the finish code. Empty if its stack is full.
     *
     * @param stopped registers directly after the interrupted call
     * @param next registers with which the thread would continue the call at the same place
     */
    Optional<Registers> enter(Registers stopped, Registers next) {
        Registers r = next.copy();
        if (isCodeAt(process, stopped.rip() - ParasiteLayout.FINISH_AFTER_CALL)
                || isCodeAt(process, stopped.rip() - ParasiteLayout.FINISH_AFTER_POLL)) {
            return Optional.of(r);
        }
        ByteBuffer frame = ByteBuffer.allocate(FRAME_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        frame.putLong(stopped.rip()).putLong(stopped.rsp()).putLong(stopped.rbx());
        Arrays.stream(stopped.arguments()).forEach(frame::putLong);
        frame.putLong(stopped.origRax());
        long address = stopped.rsp() - GAP_BYTES - FRAME_BYTES & -STACK_ALIGNMENT;
        if (!push(address, frame.array())) {
            return Optional.empty();
        }
        r.rip(region.code() + ParasiteLayout.FINISH_AFTER_CALL + next.rip() - stopped.rip());
        r.rsp(address);
        r.rbx(0);
        return Optional.of(r);
    }

    private boolean push(long address, byte[] frame) {
        if (tryWrite(address, frame)) {
            return true;
        }
        // A stack grows only when the process itself writes below it. Any call with an output does that.
        process.call(process.leader(), Nr.CLOCK_GETTIME, CLOCK_MONOTONIC, address);
        return tryWrite(address, frame);
    }

    private boolean tryWrite(long address, byte[] bytes) {
        try {
            process.memory().write(process.pid(), address, bytes);
            return true;
        } catch (KernelException noRoom) {
            return false;
        }
    }

    /** Adds bytes or messages that are already done to the result of the call. The thread must have a frame. */
    static void addToResult(Registers r, long done) {
        r.rbx(r.rbx() + done);
    }

    /** Stores a structure of at most 64 bytes in the frame of a thread. Returns the address of the structure. */
    long storeStructure(Registers r, byte[] structure) {
        process.memory().write(process.pid(), r.rsp() + STRUCTURE_OFFSET, structure);
        return r.rsp() + STRUCTURE_OFFSET;
    }

    /**
     * Makes a thread poll the socket of its call before it makes the call. The call fails with EAGAIN if the poll times
     * out, and with EINTR if a signal handler runs. Later moves shorten the poll like any other poll.
     *
     * @param r registers of a thread that has a frame, directly after its call; this method changes them
     */
    void pollFirst(Registers r, long timeoutNanos) {
        ByteBuffer call = ByteBuffer.allocate(STRUCTURE_OFFSET - CALL_OFFSET)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(r.origRax());
        call.putLong(r.argument(0)).putLong(r.argument(1)).putLong(r.argument(2));
        call.putInt((int) r.argument(0))
                .putInt(SocketTimeouts.Direction.of(r.origRax()).event());
        process.memory().write(process.pid(), r.rsp() + CALL_OFFSET, call.array());
        r.rip(r.rip() - ParasiteLayout.FINISH_AFTER_CALL + ParasiteLayout.FINISH_AFTER_POLL);
        r.origRax(Nr.POLL);
        r.rax(-Errno.ERESTARTNOHAND);
        r.argument(0, r.rsp() + POLL_OFFSET);
        r.argument(1, 1);
        r.argument(2, InterruptedWaits.millis(timeoutNanos));
    }

    /** Returns the number of the call that a thread makes at an instruction. Empty if that is not the finish code. */
    static OptionalInt callNumber(TracedProcess process, Registers r, long instruction) {
        if (!isCodeAt(process, instruction + Registers.SYSCALL_INSTRUCTION_BYTES - ParasiteLayout.FINISH_AFTER_CALL)) {
            return OptionalInt.empty();
        }
        byte[] number = process.memory().read(process.pid(), r.rsp() + CALL_OFFSET, Integer.BYTES);
        return OptionalInt.of(
                ByteBuffer.wrap(number).order(ByteOrder.LITTLE_ENDIAN).getInt());
    }

    private static boolean isCodeAt(TracedProcess process, long address) {
        try {
            return Arrays.equals(
                    Parasite.finishCode(), process.memory().read(process.pid(), address, ParasiteLayout.FINISH_BYTES));
        } catch (KernelException unmapped) {
            return false;
        }
    }
}
