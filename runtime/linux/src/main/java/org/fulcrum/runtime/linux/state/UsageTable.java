package org.fulcrum.runtime.linux.state;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.linux.trace.CodeRegion;
import org.fulcrum.runtime.linux.trace.Parasite;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.ResourceUsage;
import org.fulcrum.runtime.platform.Vma;

/**
 * A {@link CodeRegion} with the usage of a program on other nodes, and with the code that adds this usage to the
 * figures of this node's kernel. {@code launcher/usage.c} and {@code usage.lds} define the same layout. All threads of
 * the process must be stopped. Confined to the tracer thread.
 */
public final class UsageTable {
    /** Size of the region, in bytes. */
    static final int BYTES = 256 << 10;

    /** Size of the place for one jump from the C library to {@link #callEntry}, in bytes. */
    static final int JUMP_BYTES = 32;

    /** Number of places for jumps. */
    static final int MAX_JUMPS = 32;

    private static final CodeRegion REGION = new CodeRegion("fulcrum's usage\n", BYTES);
    private static final byte[] CODE = Parasite.load("usage.bin");

    private static final int CLOCK_ENTRY = 0x10;
    private static final int CALL_ENTRY = 0x80;
    private static final int AFTER_LOCAL_CALL = 0xbf5;
    private static final int JUMPS = 0xc00;
    private static final int VERSION = 0x1000;
    private static final int PID = VERSION + 8;
    private static final int VDSO_FUNCTION = VERSION + 16;
    private static final int RAW_LEAD = VERSION + 24;
    private static final int COUNT = VERSION + 32;
    private static final int ENTRIES = VERSION + 40;
    private static final int ENTRY_BYTES = 16 + ResourceUsage.RUSAGE_BYTES;
    private static final int MAX_ENTRIES = (BYTES - ENTRIES) / ENTRY_BYTES;

    /** Thread id in the entry for the whole process. */
    private static final int WHOLE_PROCESS = 0;

    private final TracedProcess process;
    private final long base;

    private UsageTable(TracedProcess process, long base) {
        this.process = process;
        this.base = base;
    }

    /** Returns the table that an earlier move has made, if it is among the mappings. */
    public static Optional<UsageTable> find(TracedProcess process, List<Vma> mappings) {
        return REGION.find(process, mappings).stream()
                .mapToObj(base -> new UsageTable(process, base))
                .findFirst();
    }

    /**
     * Maps an empty table and its code.
     *
     * @param preferred address of the region if it is free; 0 lets the kernel choose
     * @param vdsoFunction address of the vdso's clock_gettime, which reads all other clocks
     */
    static UsageTable create(TracedProcess process, long preferred, long vdsoFunction) {
        UsageTable table = new UsageTable(process, REGION.create(process, preferred));
        table.writeBytes(CLOCK_ENTRY, Arrays.copyOfRange(CODE, CLOCK_ENTRY, CODE.length));
        table.writeLong(VDSO_FUNCTION, vdsoFunction);
        return table;
    }

    /** Returns the address of the function that replaces the vdso's clock_gettime. */
    long clockEntry() {
        return base + CLOCK_ENTRY;
    }

    /** Returns the address of the function that replaces the syscall instruction of getrusage(2) and times(2). */
    long callEntry() {
        return base + CALL_ENTRY;
    }

    /** Returns the address behind the syscall instruction with which the code reads this kernel's own counts. */
    long afterLocalCall() {
        return base + AFTER_LOCAL_CALL;
    }

    /** Returns whether the table has room for all threads. */
    public static boolean fits(ProcessUsage usage) {
        return usage.threads().size() < MAX_ENTRIES;
    }

    /** Returns the address of the place for a jump. */
    long jump(int index) {
        return base + JUMPS + (long) index * JUMP_BYTES;
    }

    /** Returns whether a jump has been written. */
    boolean hasJumps() {
        return readLong(JUMPS) != 0;
    }

    /** Makes the code add this usage. If the table is too small, the threads with the least usage are left out. */
    void enable(ProcessUsage missing) {
        List<Integer> tids = missing.threads().keySet().stream()
                .sorted(Comparator.comparingLong(tid -> -missing.thread(tid).clockNanos()))
                .limit(MAX_ENTRIES - 1)
                .toList();
        ByteBuffer entries =
                ByteBuffer.allocate((1 + tids.size()) * ENTRY_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        putEntry(entries, WHOLE_PROCESS, missing.total());
        tids.forEach(tid -> putEntry(entries, tid, missing.thread(tid)));
        writeBytes(ENTRIES, entries.array());
        writeLong(COUNT, 1L + tids.size());
        setOwner(process.leader());
    }

    /** Makes the code compute CLOCK_MONOTONIC_RAW from CLOCK_MONOTONIC. A lead that is already set stays. */
    void setRawLead(long nanos) {
        if (readLong(RAW_LEAD) == 0) {
            writeLong(RAW_LEAD, nanos == 0 ? 1 : nanos); // 0 means that no lead is set
            raiseVersion();
        }
    }

    /** Makes the code add nothing. On a host, the runtime then answers the calls and adds the usage itself. */
    void disable() {
        setOwner(0);
    }

    /** Returns the usage that the code adds. Empty if the process has only inherited the table from its parent. */
    public Optional<ProcessUsage> added() {
        if (readLong(PID) != process.leader()) {
            return Optional.empty();
        }
        int count = Math.clamp(readLong(COUNT), 1, MAX_ENTRIES); // the program can overwrite its own memory
        ByteBuffer entries = readBytes(ENTRIES, count * ENTRY_BYTES);
        Map<Integer, ResourceUsage> threads = new HashMap<>();
        while (entries.hasRemaining()) {
            int tid = (int) entries.getLong();
            threads.put(tid, ResourceUsage.read(entries.getLong(), entries).withoutNegatives());
        }
        return Optional.ofNullable(threads.remove(WHOLE_PROCESS)).map(total -> new ProcessUsage(total, threads));
    }

    private static void putEntry(ByteBuffer entries, int tid, ResourceUsage usage) {
        usage.write(entries.putLong(tid).putLong(usage.clockNanos()));
    }

    private void setOwner(int pid) {
        writeLong(PID, pid);
        raiseVersion();
    }

    private void raiseVersion() {
        writeLong(VERSION, readLong(VERSION) + 1);
    }

    private long readLong(int offset) {
        return readBytes(offset, Long.BYTES).getLong();
    }

    private ByteBuffer readBytes(int offset, int length) {
        return ByteBuffer.wrap(process.memory().read(process.pid(), base + offset, length))
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    private void writeBytes(int offset, byte[] bytes) {
        Parasite.write(process.pid(), base + offset, bytes);
    }

    private void writeLong(int offset, long value) {
        writeBytes(
                offset,
                ByteBuffer.allocate(Long.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(value)
                        .array());
    }
}
