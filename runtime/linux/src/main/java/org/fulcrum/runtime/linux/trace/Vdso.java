package org.fulcrum.runtime.linux.trace;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.proc.WaitStatus;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.Vma;

/**
 * The vdso of a process, and the injection point that the runtime adds to the vdso. The vdso is code that the kernel
 * maps into every process (vdso(7)). The injection point is a small part of the parasite, which is code of the runtime.
 * The injection point consists of a syscall instruction and a waiting loop.
 *
 * <p>Stopped threads can execute injected calls at this syscall instruction. If the tracer ends, the threads stay in
 * the waiting loop until the next runtime takes over. After any other syscall instruction, the threads would execute
 * code of the program with the registers of an injected call.
 *
 * <p>The injection point is at the end of the last page, if there is enough room. Otherwise it replaces the first entry
 * of the section table, which is empty by definition (elf(5), SHN_UNDEF). Confined to the tracer thread.
 */
public final class Vdso {
    private static final int STEPS = 5000;
    private static final String NAME = "[vdso]";
    private static final int PROGRAM_TABLE = 32;
    private static final int SECTION_TABLE = 40;
    private static final int PROGRAM_ENTRY_BYTES = 54;
    private static final int PROGRAM_ENTRIES = 56;
    private static final int SECTION_ENTRY_BYTES = 58;
    private static final int SECTION_ENTRIES = 60;
    private static final int SEGMENT_OFFSET = 8;
    private static final int SEGMENT_FILE_BYTES = 32;

    private final TracedProcess process;
    private final Vma mapping;
    private final SignalFrames frames;
    private final long injectionPoint;
    private final boolean room;

    private Vdso(TracedProcess process, Vma mapping, List<Vma> allMappings) {
        this.process = process;
        this.mapping = mapping;
        frames = new SignalFrames(process, allMappings);
        byte[] image = process.memory().read(process.pid(), mapping.start(), (int) mapping.length());
        int at = room(image);
        room = at >= 0;
        injectionPoint = mapping.start() + (room ? at : syscallOffset(image));
    }

    /** Returns the vdso of a process. Empty if the process has none. */
    static Optional<Vdso> of(TracedProcess process) {
        List<Vma> all = process.mappings();
        return all.stream().filter(v -> v.path().equals(NAME)).findFirst().map(v -> new Vdso(process, v, all));
    }

    /** Returns the vdso of a process that must have one. */
    static Vdso in(TracedProcess process) {
        return of(process).orElseThrow(() -> new IllegalStateException("process " + process.pid() + " has no vdso"));
    }

    /**
     * Returns the offset in the vdso at which the injection point can be written or already is. -1 if there is no room.
     */
    private static int room(byte[] image) {
        ByteBuffer elf = ByteBuffer.wrap(image).order(ByteOrder.LITTLE_ENDIAN);
        int sections = (int) elf.getLong(SECTION_TABLE);
        int end = sections + elf.getShort(SECTION_ENTRIES) * elf.getShort(SECTION_ENTRY_BYTES);
        for (int i = 0; i < elf.getShort(PROGRAM_ENTRIES); i++) {
            int segment = (int) elf.getLong(PROGRAM_TABLE) + i * elf.getShort(PROGRAM_ENTRY_BYTES);
            end = Math.max(
                    end, (int) (elf.getLong(segment + SEGMENT_OFFSET) + elf.getLong(segment + SEGMENT_FILE_BYTES)));
        }
        int last = image.length - ParasiteLayout.INJECTION_POINT_BYTES;
        if (end <= last && unused(image, last)) {
            return last;
        }
        boolean table = sections > 0 && elf.getShort(SECTION_ENTRY_BYTES) >= ParasiteLayout.INJECTION_POINT_BYTES;
        return table && unused(image, sections) ? sections : -1;
    }

    private static boolean unused(byte[] image, int at) {
        byte[] now = Arrays.copyOfRange(image, at, at + ParasiteLayout.INJECTION_POINT_BYTES);
        return Arrays.equals(now, new byte[ParasiteLayout.INJECTION_POINT_BYTES]) || Parasite.isInjectionPointCode(now);
    }

    private static int syscallOffset(byte[] image) {
        for (int i = 0; i + 1 < image.length; i++) {
            if (image[i] == 0x0f && image[i + 1] == 5) {
                return i;
            }
        }
        throw new IllegalStateException("a vdso without a system call");
    }

    /**
     * Writes the injection point into the vdso if there is room. Returns the address of a syscall instruction for
     * injected calls.
     */
    long prepare() {
        if (room) {
            Parasite.write(process.pid(), injectionPoint, Parasite.injectionPointCode());
        }
        return injectionPoint;
    }

    /** Removes the injection point from the vdso. No thread may execute code there. */
    public void erase() {
        if (room) {
            Parasite.write(process.pid(), injectionPoint, new byte[ParasiteLayout.INJECTION_POINT_BYTES]);
        }
    }

    /** Returns the address of the loop in which a thread waits for a tracer. 0 if the vdso has no room for it. */
    long waitingLoop() {
        return room ? injectionPoint + ParasiteLayout.WAITING_LOOP : 0;
    }

    /** Returns whether a thread executes the injection point. */
    boolean isAtInjectionPoint(Registers r) {
        return room && r.rip() >= injectionPoint && r.rip() < injectionPoint + ParasiteLayout.INJECTION_POINT_BYTES;
    }

    /**
     * Returns whether a thread executes a function of the vdso for the program. Such a thread cannot move, because the
     * code and data of the vdso differ between kernels.
     */
    boolean executes(Registers r) {
        return r.rip() >= mapping.start() && r.rip() < mapping.end() && !isAtInjectionPoint(r);
    }

    /**
     * Returns whether a thread computes in a signal handler that will return into the vdso. False for a thread in a
     * system call, which must not run again before its capture.
     */
    boolean isInterruptedByHandler(int hostTid, Registers r) {
        return r.origRax() < 0
                && !isAtInjectionPoint(r)
                && frames.returnAddresses(r.rsp(), process.ptrace().signalMask(hostTid)).stream()
                        .anyMatch(at -> mapping.overlaps(at, at + 1));
    }

    /**
     * Single-steps all threads of a process out of the vdso, and out of the copy of the home node's vdso. Allowed only
     * for a body, which dies with its tracer. The trap of a step would kill any other process if its tracer ended.
     */
    public static void stepOut(TracedProcess process, HomeVdso copy, Consumer<WaitStatus> stops) {
        of(process)
                .ifPresent(vdso -> BreakpointGuard.keepIgnoredSignal(process, () -> {
                    process.threads().forEach(tid -> vdso.stepOut(tid, copy, stops));
                    return vdso;
                }));
    }

    private void stepOut(int homeTid, HomeVdso copy, Consumer<WaitStatus> stops) {
        Ptrace ptrace = process.ptrace();
        int tid = process.hostTid(homeTid);
        long mask = ptrace.signalMask(tid);
        for (int i = 0; i < STEPS && isInside(ptrace.registers(tid), copy); i++) {
            process.blockSignals(homeTid);
            Kernel.check(ptrace.step(tid), "stepping out of the vdso");
            stops.accept(ptrace.await(tid));
        }
        ptrace.setSignalMask(tid, mask);
    }

    private boolean isInside(Registers r, HomeVdso copy) {
        return executes(r) || copy.contains(r.rip());
    }
}
