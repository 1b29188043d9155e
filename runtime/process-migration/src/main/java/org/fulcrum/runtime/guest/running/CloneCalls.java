package org.fulcrum.runtime.guest.running;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.guest.link.HomeLink;
import org.fulcrum.runtime.linux.trace.Ptrace;
import org.fulcrum.runtime.linux.trace.TracedProcess;

/**
 * Rewrites the clone calls of a body, so that each new thread gets the tid of its mirror on the home node. All methods
 * must run on the body's tracer thread.
 */
final class CloneCalls {
    private static final long CLONE_THREAD = 0x10000;
    private static final int CLONE_ARGS_BYTES = 88;
    private static final int CLONE_SLOT_BYTES = 128;
    private static final int CLONE_SLOTS = 1024;
    private static final int LEGACY_STACK_BYTES = 0x1000;

    /**
     * Flags of clone(2) that clone3(2) also accepts. The exit signal is not among them, nor is CLONE_DETACHED, which
     * has no effect.
     */
    private static final long LEGACY_FLAGS = 0xffff_ffffL & ~0xff & ~0x40_0000;

    private final TracedProcess process;
    private final Ptrace ptrace;
    private final HomeLink home;
    private final Map<Integer, Clone> clones = new HashMap<>();
    private final Map<Integer, Clone> newThreads = new HashMap<>();
    private int cloneCount;

    /**
     * A clone call that is being rewritten. The fields are its number, the program's first two arguments, and the tid
     * that the home node assigned to the new thread.
     */
    private record Clone(int nr, long firstArgument, long secondArgument, int homeTid) {}

    CloneCalls(TracedProcess process, Ptrace ptrace, HomeLink home) {
        this.process = process;
        this.ptrace = ptrace;
        this.home = home;
    }

    /** Returns whether the call at which a thread has stopped creates a thread, not a process. */
    boolean makesThread(int hostTid) {
        Registers r = ptrace.registers(hostTid);
        if (r.origRax() == Nr.CLONE) {
            return (r.argument(0) & CLONE_THREAD) != 0;
        }
        if (r.origRax() != Nr.CLONE3) {
            return false;
        }
        byte[] flags = process.memory().read(process.pid(), r.argument(0), 8);
        return (ByteBuffer.wrap(flags).order(ByteOrder.LITTLE_ENDIAN).getLong() & CLONE_THREAD) != 0;
    }

    /** Turns a clone call into a clone3 call that gives the new thread the tid of its mirror. */
    void rewrite(int hostTid, int homeTid) {
        Registers r = ptrace.registers(hostTid);
        clones.put(hostTid, new Clone((int) r.origRax(), r.argument(0), r.argument(1), homeTid));
        long slot = process.injection().scratch()
                + ParasiteLayout.slotOffset(0)
                + (long) CLONE_SLOT_BYTES * (cloneCount++ % CLONE_SLOTS);
        ByteBuffer args = ByteBuffer.allocate(CLONE_SLOT_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        if (r.origRax() == Nr.CLONE3) {
            int size = (int) Math.min(CLONE_ARGS_BYTES, r.argument(1));
            args.put(0, process.memory().read(process.pid(), r.argument(0), size));
        } else {
            args.putLong(0, r.argument(0) & LEGACY_FLAGS);
            args.putLong(16, r.argument(3)); // child_tid
            args.putLong(24, r.argument(2)); // parent_tid
            args.putLong(40, r.argument(1) - LEGACY_STACK_BYTES);
            args.putLong(48, LEGACY_STACK_BYTES);
            args.putLong(56, r.argument(4)); // tls
        }
        args.putLong(64, slot + CLONE_ARGS_BYTES + 8);
        args.putLong(72, 1);
        args.putInt(CLONE_ARGS_BYTES + 8, homeTid);
        process.memory().write(process.pid(), slot, args.array());
        r.origRax(Nr.CLONE3);
        r.argument(0, slot);
        r.argument(1, CLONE_ARGS_BYTES);
        ptrace.setRegisters(hostTid, r);
    }

    /**
     * Returns the tid, on the home node, of the thread that a rewritten call creates; 0 if {@code parent} has made no
     * such call.
     */
    int newHomeTid(int parent) {
        Clone clone = clones.get(parent);
        return clone == null ? 0 : clone.homeTid();
    }

    /** Notes that a rewritten call has created a thread, whose arguments must be restored at its first stop. */
    void noteNewThread(int parent, int child) {
        Clone clone = clones.get(parent);
        if (clone != null) {
            newThreads.put(child, clone);
        }
    }

    /** Restores the arguments of a rewritten clone call in the new thread, at its first stop. */
    void restoreInNewThread(int hostTid) {
        Clone clone = newThreads.remove(hostTid);
        if (clone != null) {
            restoreArguments(hostTid, clone);
        }
    }

    private void restoreArguments(int hostTid, Clone clone) {
        Registers r = ptrace.registers(hostTid);
        r.argument(0, clone.firstArgument());
        r.argument(1, clone.secondArgument());
        ptrace.setRegisters(hostTid, r);
    }

    /** Restores the arguments of a rewritten clone call in the thread that made the call. */
    void restoreInParent(int hostTid) {
        Clone clone = clones.get(hostTid);
        if (clone != null) {
            restoreArguments(hostTid, clone);
        }
    }

    /**
     * Cleans up after a rewritten clone call that created no thread. If the kernel wants to restart the call, restores
     * the original call number. Asks the home node to end the mirror.
     */
    void undo(int hostTid) {
        Clone clone = clones.remove(hostTid);
        if (clone != null) {
            Registers r = ptrace.registers(hostTid);
            if (Errno.isRestart(r.rax())) {
                r.origRax(clone.nr());
                ptrace.setRegisters(hostTid, r);
            }
            home.dropMirror(clone.homeTid());
        }
    }
}
