package org.fulcrum.runtime.linux.state;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Opcodes;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.abi.VdsoImage;
import org.fulcrum.runtime.linux.pages.PageScan;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.trace.HomeVdso;
import org.fulcrum.runtime.linux.trace.Parasite;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.CLibrary;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.Vma;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the C library of a program call the code of a {@link UsageTable}. The program's processor clocks and its raw
 * clock then continue on all nodes (decision 18). Two things change, both in the program's private memory:
 *
 * <ul>
 *   <li>The library's pointer to the vdso's clock_gettime points to the table's function.
 *   <li>In getrusage and times, a jump replaces the first of the instructions {@code mov $nr, %eax; syscall}.
 * </ul>
 *
 * <p>Confined to the tracer thread.
 */
public final class UsageHooks {
    private static final Logger LOG = LoggerFactory.getLogger(UsageHooks.class);

    /** Max number of bytes that are searched at the end of a mapping. Linkers put the C library behind the program. */
    private static final int MAX_SEARCH_BYTES = 16 << 20;

    private static final byte CALL = (byte) 0xe8;
    private static final byte JUMP = (byte) 0xe9;
    private static final int SITE_BYTES = Opcodes.MOV_EAX_BYTES + Registers.SYSCALL_INSTRUCTION_BYTES;

    /** {@code lea -128(%rsp), %rsp}: the 128 bytes below the stack pointer belong to the calling function. */
    private static final byte[] SKIP_RED_ZONE = {0x48, (byte) 0x8d, 0x64, 0x24, (byte) 0x80};

    /** {@code lea 128(%rsp), %rsp}. */
    private static final byte[] RESTORE_STACK = {0x48, (byte) 0x8d, (byte) 0xa4, 0x24, (byte) 0x80, 0, 0, 0};

    private final TracedProcess process;
    private final CLibrary library;
    private Optional<UsageTable> installed = Optional.empty();
    private @Nullable KernelException refusal;

    /** The instructions {@code mov $nr, %eax; syscall} at an address. */
    private record CallSite(long address, int nr) {}

    public UsageHooks(TracedProcess process, CLibrary library) {
        this.process = process;
        this.library = library;
    }

    /**
     * Makes the library call the code of a table, and creates the table if there is none. The code adds nothing until
     * {@link #add}. The process must have its memory. A program that has no room for the table continues without it.
     *
     * @param vdso the vdso that the program calls
     * @return the image with the registers with which the threads must resume
     */
    public ProcessImage install(ProcessImage image, HomeVdso vdso) {
        Optional<UsageTable> existing = UsageTable.find(process, image.mappings());
        existing.ifPresent(UsageTable::disable);
        try {
            return vdso.function(VdsoImage.CLOCK_GETTIME)
                    .map(function -> redirect(image, existing, function))
                    .orElse(image);
        } catch (KernelException refused) {
            refusal = refused;
            LOG.debug("process {} gets no code for its clocks: {}", process.pid(), refused.getMessage());
            return image;
        }
    }

    private ProcessImage redirect(ProcessImage image, Optional<UsageTable> existing, long vdsoFunction) {
        List<Vma> current = process.mappings();
        UsageTable table = existing.orElseGet(
                () -> UsageTable.create(process, library.nearbyAddress(current, UsageTable.BYTES), vdsoFunction));
        installed = Optional.of(table);
        replacePointers(library.partsIn(current, false), vdsoFunction, table.clockEntry());
        List<CallSite> sites = table.hasJumps() ? List.of() : redirectCalls(library.partsIn(current, true), table);
        return image.mapThreads(t ->
                t.withRegisters(outsideOf(sites, t.registers().replace(vdsoFunction, table.clockEntry()))));
    }

    /** Lets the program's clocks include the usage that this node's kernel has not counted. */
    public void add(ProcessUsage missing) {
        installed.ifPresent(table -> table.enable(missing));
    }

    /**
     * Lets the program's CLOCK_MONOTONIC_RAW follow CLOCK_MONOTONIC from now on, on all nodes.
     *
     * @param leadNanos time by which the raw clock is ahead; may be negative
     * @throws KernelException if {@link #install} has failed, because the raw clock would jump
     */
    public void setRawLead(long leadNanos) {
        if (refusal != null) {
            throw refusal;
        }
        installed.ifPresent(table -> table.setRawLead(leadNanos));
    }

    /** Returns {@link UsageTable#afterLocalCall}; 0 if the program has no table. */
    public long afterLocalCall() {
        return installed.map(UsageTable::afterLocalCall).orElse(0L);
    }

    /** Searches only changed pages, because a file cannot contain the address of the vdso. */
    private void replacePointers(List<Vma> data, long from, long to) {
        byte[] replacement = ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(to)
                .array();
        for (PageRun run : PageScan.changedPages(process.pid(), data, Map.of())) {
            ByteBuffer words = ByteBuffer.wrap(readEnd(run.start(), run.end())).order(ByteOrder.LITTLE_ENDIAN);
            for (int i = 0; i < words.limit(); i += Long.BYTES) {
                if (words.getLong(i) == from) {
                    Parasite.write(process.pid(), run.end() - words.limit() + i, replacement);
                }
            }
        }
    }

    private List<CallSite> redirectCalls(List<Vma> code, UsageTable table) {
        List<CallSite> sites = code.stream()
                .flatMap(v -> findCalls(v).stream())
                .filter(site -> Math.abs(site.address() - table.callEntry()) < Integer.MAX_VALUE - UsageTable.BYTES)
                .limit(UsageTable.MAX_JUMPS)
                .toList();
        for (int i = 0; i < sites.size(); i++) {
            CallSite site = sites.get(i);
            long jump = table.jump(i);
            Parasite.write(process.pid(), jump, detour(site, jump, table.callEntry()));
            ByteBuffer start = ByteBuffer.allocate(Opcodes.MOV_EAX_BYTES).order(ByteOrder.LITTLE_ENDIAN);
            putBranch(start, site.address(), JUMP, jump);
            Parasite.write(process.pid(), site.address(), start.array());
        }
        return sites;
    }

    /** Returns code for the address {@code at}, which calls {@code entry} and then continues behind the site. */
    private static byte[] detour(CallSite site, long at, long entry) {
        ByteBuffer code = ByteBuffer.allocate(UsageTable.JUMP_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        code.put(Opcodes.MOV_EAX).putInt(site.nr()).put(SKIP_RED_ZONE);
        putBranch(code, at, CALL, entry);
        code.put(RESTORE_STACK);
        putBranch(code, at, JUMP, site.address() + SITE_BYTES);
        return code.array();
    }

    private List<CallSite> findCalls(Vma v) {
        List<CallSite> sites = new ArrayList<>();
        byte[] bytes = readEnd(v.start(), v.end()); // without the C2 compiler, an array is much faster than a buffer
        ByteBuffer code = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        for (int i = 0; i + SITE_BYTES <= bytes.length; i++) {
            if (bytes[i] == Opcodes.MOV_EAX && code.getShort(i + Opcodes.MOV_EAX_BYTES) == Opcodes.SYSCALL) {
                int nr = code.getInt(i + 1);
                if (nr == Nr.GETRUSAGE || nr == Nr.TIMES) {
                    sites.add(new CallSite(v.end() - code.limit() + i, nr));
                }
            }
        }
        return sites;
    }

    /** Appends a call or a jump to code that will be at {@code start}. */
    private static void putBranch(ByteBuffer code, long start, byte opcode, long target) {
        code.put(opcode);
        code.putInt(Math.toIntExact(target - (start + code.position() + Integer.BYTES)));
    }

    /** Moves a thread that is about to make the system call of a site back to the site's new jump. */
    private static Registers outsideOf(List<CallSite> sites, Registers registers) {
        Registers next = registers.copy();
        if (next.origRax() >= 0 && Errno.isRestart(next.rax())) {
            next.rewind();
        }
        for (CallSite site : sites) {
            if (next.rip() == site.address() + Opcodes.MOV_EAX_BYTES && next.rax() == site.nr()) {
                next.rip(site.address());
                next.origRax(-1);
                return next;
            }
        }
        return registers;
    }

    private byte[] readEnd(long start, long end) {
        int length = (int) Math.min(end - start, MAX_SEARCH_BYTES);
        return process.memory().read(process.pid(), end - length, length);
    }
}
