package org.fulcrum.runtime.linux.state;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import org.fulcrum.runtime.abi.XsaveLayout;
import org.fulcrum.runtime.linux.sys.Processor;
import org.fulcrum.runtime.linux.trace.Parasite;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.Vma;

/**
 * Makes a program safe on a processor with more vector registers than its last one. Two places save all registers on a
 * stack, in room that the program has measured at its start: glibc's dynamic linker at the first call of a function,
 * and the kernel on an alternate signal stack. Confined to the tracer thread.
 */
public final class RegisterRoom {
    /**
     * {@code and $-64,%rsp; sub SIZE(%rip),%rsp} without the distance of SIZE. The linker reserves its room in this way
     * (glibc, sysdeps/x86_64/dl-trampoline.h and dl-tlsdesc-dynamic.h).
     */
    private static final byte[] RESERVATION = {0x48, (byte) 0x83, (byte) 0xe4, (byte) 0xc0, 0x48, 0x2b, 0x25};

    /** Max size of the code from the reservation to the instruction that saves the registers, in bytes. */
    private static final int SAVING_CODE_BYTES = 160;

    /** Room for the general registers beside the linker's XSAVE area, in bytes. */
    private static final int LINKER_EXTRA_BYTES = 256;

    /** Room for the rest of a signal frame and for a small handler, in bytes. */
    private static final int SIGNAL_EXTRA_BYTES = 1024;

    private static final int ALIGNMENT = 64;
    private static final int MAX_LINKER_BYTES = 4 << 20;
    private static final long AT_BASE = 7;

    private final TracedProcess process;
    private final ProcessImage image;

    private RegisterRoom(TracedProcess process, ProcessImage image) {
        this.process = process;
        this.image = image;
    }

    /**
     * Enlarges the linker's room in a body that has its memory, if this processor needs that.
     *
     * @throws IllegalStateException if the program is not safe on this processor
     */
    public static void ensure(TracedProcess process, ProcessImage image) {
        byte[] here = process.ptrace().extendedState(process.hostTid(process.leader()));
        if (XsaveLayout.hasMoreRegisters(here, image.threads().getFirst().extendedState())) {
            RegisterRoom room = new RegisterRoom(process, image);
            room.checkSignalStacks();
            room.linkerCode().ifPresent(room::enlargeRooms);
        }
    }

    private void checkSignalStacks() {
        int needed = Processor.XSAVE.bytesWithoutTiles() + SIGNAL_EXTRA_BYTES;
        for (ThreadImage t : image.threads()) {
            if (t.altStackBytes() > 0 && t.altStackBytes() < needed) {
                throw new IllegalStateException("the program has a signal stack of " + t.altStackBytes()
                        + " bytes, and the larger registers of this CPU need " + needed
                        + "; choose another node");
            }
        }
    }

    /** A linker that was started as a program has no AT_BASE. An earlier host may have had its code without a path. */
    private Optional<Vma> linkerCode() {
        long base = linkerBase();
        return image.mappings().stream()
                .filter(v -> v.protection() == (Vma.READ | Vma.EXEC) && v.length() <= MAX_LINKER_BYTES)
                .filter(v -> base == 0 ? v.path().contains("/ld-") : v.start() >= base)
                .findFirst();
    }

    private long linkerBase() {
        ByteBuffer vector = ByteBuffer.wrap(image.auxiliaryVector()).order(ByteOrder.LITTLE_ENDIAN);
        while (vector.remaining() >= 2 * Long.BYTES) {
            long type = vector.getLong();
            long value = vector.getLong();
            if (type == AT_BASE) {
                return value;
            }
        }
        return 0;
    }

    private void enlargeRooms(Vma linker) {
        byte[] code = process.memory().read(process.pid(), linker.start(), (int) linker.length());
        for (int at = 0, end = RESERVATION.length; end + Integer.BYTES <= code.length; at++, end++) {
            if (code[at] == RESERVATION[0] && Arrays.equals(code, at, end, RESERVATION, 0, RESERVATION.length)) {
                long next = linker.start() + end + Integer.BYTES;
                requireNoThreadIn(next, next + SAVING_CODE_BYTES);
                enlarge(next
                        + ByteBuffer.wrap(code).order(ByteOrder.LITTLE_ENDIAN).getInt(end));
            }
        }
    }

    private void requireNoThreadIn(long start, long end) {
        if (image.threads().stream()
                .anyMatch(t -> t.registers().rip() >= start && t.registers().rip() < end)) {
            throw new IllegalStateException("a thread is about to save its registers in too little room; try again");
        }
    }

    private void enlarge(long sizeAddress) {
        int needed = Processor.XSAVE.bytesWithoutTiles() + LINKER_EXTRA_BYTES + ALIGNMENT - 1 & -ALIGNMENT;
        ByteBuffer size = ByteBuffer.wrap(process.memory().read(process.pid(), sizeAddress, Long.BYTES))
                .order(ByteOrder.LITTLE_ENDIAN);
        if (size.getLong(0) < needed) {
            Parasite.write(process.pid(), sizeAddress, size.putLong(0, needed).array());
        }
    }
}
