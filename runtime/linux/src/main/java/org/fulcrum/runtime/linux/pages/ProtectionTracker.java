package org.fulcrum.runtime.linux.pages;

import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.DescriptorTable;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.RuntimeWrites;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.MemoryArea;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.Vma;

/**
 * Tracks writes with the asynchronous write protection of a userfaultfd (Linux 6.7). The kernel itself removes the
 * protection of a page at its first write, also in a system call. Only the runtime has the descriptor, so the
 * protection ends with the runtime.
 */
public final class ProtectionTracker implements WriteTracker {
    /** Argument of userfaultfd(2). With UFFD_USER_MODE_ONLY, the call needs no privilege. */
    public static final int CREATION_FLAGS = O_CLOEXEC | 1;

    private static final long API = 0xC018_AA3FL;
    private static final long API_VERSION = 0xAA;
    private static final long ASYNCHRONOUS_AND_UNPOPULATED = 1 << 15 | 1 << 13;
    private static final long REGISTER = 0xC020_AA00L;
    private static final long MODE_WRITE_PROTECT = 2;

    /** Min content of new mappings for which the process is stopped to register them. */
    private static final long MIN_NEW_BYTES = 2 << 20;

    /** Max range of one request. The program cannot change its mappings meanwhile. */
    private static final long PART_BYTES = 1L << 30;

    private final int pid;
    private final int fd;
    private final NativeMemory argument = new NativeMemory(4 * Long.BYTES);

    /** Takes over a new userfaultfd of a stopped process, and registers the mappings of the process. */
    public ProtectionTracker(int pid, int fd, Predicate<Vma> selection) {
        this.pid = pid;
        this.fd = fd;
        try {
            Kernel.check(request(API, API_VERSION, ASYNCHRONOUS_AND_UNPOPULATED, 0), "UFFDIO_API");
            List<Vma> unusedAll = register(selection);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Returns the userfaultfds that a runtime has created in a process, but could not take over before it died. */
    public static List<Integer> leftIn(int pid) {
        return DescriptorTable.readInBackground(pid).join().special().entrySet().stream()
                .filter(entry -> entry.getValue() == DescriptorTable.Kind.USERFAULTFD)
                .map(Map.Entry::getKey)
                .filter(number ->
                        ProcFs.text(pid, "fdinfo/" + number).orElse("").contains("API:\taa:0:"))
                .toList();
    }

    private long request(long type, long first, long second, long third) {
        argument.putLong(0, first);
        argument.putLong(8, second);
        argument.putLong(16, third);
        return Kernel.call(Nr.IOCTL, fd, type, argument.address());
    }

    /**
     * Registers whole mappings, and returns them. The process must be stopped. If a mapping grew meanwhile, the kernel
     * would split it, and the program's next mremap(2) would fail.
     */
    private List<Vma> register(Predicate<Vma> selection) {
        try {
            List<Vma> selected = ProcFs.mappings(pid).stream().filter(selection).toList();
            selected.forEach(v -> request(REGISTER, v.start(), v.length(), MODE_WRITE_PROTECT));
            return selected;
        } catch (IOException ended) {
            return List.of();
        }
    }

    @Override
    public Scan restart(List<Vma> mappings, Stop stop) throws IOException {
        List<Vma> untracked = new ArrayList<>();
        Scan scan = scan(mappings, true, untracked);
        if (read(untracked).existing().bytes() >= MIN_NEW_BYTES) {
            NavigableMap<Long, Vma> byStart = new TreeMap<>();
            untracked.forEach(v -> byStart.put(v.start(), v));
            List<Vma> added = new ArrayList<>();
            stop.during(() -> added.addAll(register(v -> {
                Map.Entry<Long, Vma> below = byStart.lowerEntry(v.end());
                return MemoryArea.canContain(v)
                        && below != null
                        && below.getValue().end() > v.start();
            })));
            // Before Linux 6.13, mremap(2) takes the protection of pages along to a mapping that is not registered.
            PageRuns existing = scan(untracked, true, new ArrayList<>()).existing();
            scan = new Scan(scan.existing().plus(existing), scan.unwritten().minus(PageRuns.ofMappings(added)));
        }
        RuntimeWrites.exclude(pid, () -> {});
        return scan;
    }

    @Override
    public boolean beganInStop() {
        return false;
    }

    @Override
    public Scan read(List<Vma> mappings) {
        return scan(mappings, false, new ArrayList<>());
    }

    private Scan scan(List<Vma> mappings, boolean protects, List<Vma> untracked) {
        ScanRequest.Search search = new ScanRequest.Search(
                ScanRequest.IS_ZERO | GuardPages.category(),
                ScanRequest.IS_PRESENT | ScanRequest.IS_SWAPPED,
                ScanRequest.IS_TRACKED | ScanRequest.IS_WRITTEN,
                protects);
        PageRuns.Builder existing = new PageRuns.Builder();
        PageRuns.Builder unwritten = new PageRuns.Builder();
        int pagemap = PageScan.open(pid);
        try {
            ScanRequest request = new ScanRequest(pagemap);
            for (Vma v : mappings) {
                boolean isTracked = true;
                for (long at = v.start(); isTracked && at < v.end(); at = (at & -PART_BYTES) + PART_BYTES) {
                    long end = Math.min(v.end(), (at & -PART_BYTES) + PART_BYTES);
                    isTracked = request.scan(at, end, search, (from, to, categories) -> {
                        existing.add(from, to);
                        if (categories == ScanRequest.IS_TRACKED) {
                            unwritten.add(from, to);
                        }
                    });
                }
                if (!isTracked) {
                    untracked.add(v);
                }
            }
        } finally {
            Descriptors.close(pagemap);
        }
        return new Scan(existing.build(), unwritten.build());
    }

    @Override
    public void close() {
        Descriptors.close(fd);
    }
}
