package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.FutexOps.FUTEX_COMMAND;
import static org.fulcrum.runtime.abi.FutexOps.FUTEX_WAIT_BITSET;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.OptionalInt;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Opcodes;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.trace.TracedProcess;

/**
 * Makes threads repeat their own call instead of restart_syscall(2). The kernel continues some calls with a relative
 * timeout through restart_syscall, for example after a stop and SIGCONT. Only that kernel knows the remaining time, and
 * only for that thread. On another node, or after the thread has made another call, restart_syscall has no effect. The
 * registers of the thread no longer contain the number of its own call, so this class finds the number. Confined to the
 * tracer thread.
 */
final class RestartedCall {
    /** Highest clock id of clock_nanosleep(2) that does not belong to a process or thread. */
    private static final int MAX_CLOCK = 15;

    private static final int TIMESPEC_BYTES = 16;
    private static final long NANOS = 1_000_000_000L;

    private final TracedProcess process;
    private final Registers registers;

    private RestartedCall(TracedProcess process, Registers r) {
        this.process = process;
        this.registers = r;
    }

    /**
     * Changes the registers of a thread that is in restart_syscall(2), or is about to make it. The thread then repeats
     * its own call.
     *
     * @param r registers of the thread; if its own call cannot be identified, the call ends with EINTR
     */
    static void repeatOwnCall(TracedProcess process, Registers r) {
        RestartedCall call = new RestartedCall(process, r);
        if (r.origRax() == Nr.RESTART_SYSCALL && Errno.isRestart(r.rax())) {
            int nr = call.callNumberAt(r.rip() - Registers.SYSCALL_INSTRUCTION_BYTES);
            r.origRax(nr);
            if (nr < 0) {
                r.rax(-Errno.EINTR);
            }
        } else if (r.rax() == Nr.RESTART_SYSCALL && call.readShort(r.rip()) == Opcodes.SYSCALL) {
            int nr = r.origRax() >= 0 && r.origRax() != Nr.RESTART_SYSCALL
                    ? (int) r.origRax()
                    : call.callNumberAt(r.rip());
            r.rip(r.rip() + Registers.SYSCALL_INSTRUCTION_BYTES); // as if the thread were already in its call
            r.origRax(nr);
            r.rax(nr < 0 ? -Errno.EINTR : -Errno.ERESTART_RESTARTBLOCK);
        }
    }

    /** Returns the number of the call that is made at an address. -1 if the call cannot be identified. */
    private int callNumberAt(long instruction) {
        OptionalInt inFrame = CallFrames.callNumber(process, registers, instruction);
        if (inFrame.isPresent()) {
            return inFrame.getAsInt();
        }
        byte[] before = read(instruction - Opcodes.MOV_EAX_BYTES, Opcodes.MOV_EAX_BYTES);
        if (before.length == Opcodes.MOV_EAX_BYTES && before[0] == Opcodes.MOV_EAX) {
            int nr = ByteBuffer.wrap(before).order(ByteOrder.LITTLE_ENDIAN).getInt(1);
            return nr == Nr.POLL || nr == Nr.NANOSLEEP || nr == Nr.FUTEX || nr == Nr.CLOCK_NANOSLEEP ? nr : -1;
        }
        return callNumberByArguments();
    }

    /**
     * Identifies an interrupted call by its arguments. The kernel uses restart_syscall(2) for four calls: poll,
     * nanosleep, futex and clock_nanosleep. Returns -1 if it is none of them.
     */
    private int callNumberByArguments() {
        int first = (int) registers.argument(0);
        int second = (int) registers.argument(1);
        if (second == 0 && first <= MAX_CLOCK && first == registers.argument(0) && isTime(registers.argument(2))) {
            return Nr.CLOCK_NANOSLEEP;
        }
        int command = second & FUTEX_COMMAND;
        boolean waits = command == 0 || command == FUTEX_WAIT_BITSET;
        if (second != 0 && waits && readable(registers.argument(0)) && isTime(registers.argument(3))) {
            return Nr.FUTEX;
        }
        if (isTime(registers.argument(0)) && (registers.argument(1) == 0 || readable(registers.argument(1)))) {
            return Nr.NANOSLEEP;
        }
        boolean hasArray = second == 0 || readable(registers.argument(0));
        return hasArray && second >= 0 && (int) registers.argument(2) > 0 ? Nr.POLL : -1;
    }

    private boolean isTime(long address) {
        byte[] time = read(address, TIMESPEC_BYTES);
        if (time.length < TIMESPEC_BYTES) {
            return false;
        }
        ByteBuffer b = ByteBuffer.wrap(time).order(ByteOrder.LITTLE_ENDIAN);
        long nanos = b.getLong(8);
        return b.getLong(0) >= 0 && nanos >= 0 && nanos < NANOS;
    }

    private boolean readable(long address) {
        return read(address, Integer.BYTES).length == Integer.BYTES;
    }

    private short readShort(long address) {
        byte[] bytes = read(address, Short.BYTES);
        return bytes.length < Short.BYTES
                ? 0
                : ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getShort();
    }

    private byte[] read(long address, int length) {
        try {
            return process.memory().read(process.pid(), address, length);
        } catch (KernelException unmapped) {
            return new byte[0];
        }
    }
}
