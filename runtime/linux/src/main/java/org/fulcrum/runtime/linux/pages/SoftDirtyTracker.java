package org.fulcrum.runtime.linux.pages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.RuntimeWrites;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.Vma;
import org.jspecify.annotations.Nullable;

/**
 * Tracks writes with soft-dirty bits (Documentation/admin-guide/mm/soft-dirty.rst). Reading and clearing the bits are
 * two steps, and a write between them would be lost. So the process must be stopped for both.
 */
public final class SoftDirtyTracker implements WriteTracker {
    private static final String CLEAR_SOFT_DIRTY = "4";

    private final int pid;
    private boolean hasStarted;
    private boolean beganInStop;
    private Optional<SoftDirtyCanary> canary = Optional.empty();

    public SoftDirtyTracker(int pid) {
        this.pid = pid;
    }

    @Override
    public Scan restart(List<Vma> mappings, Stop stop) throws IOException {
        if (mayClearOwnBits()) {
            return new Scan(PageRuns.NONE, PageRuns.NONE);
        }
        Set<Long> empty = PageScan.largeEmptyMappings(pid, mappings);
        List<Vma> used =
                mappings.stream().filter(v -> !empty.contains(v.start())).toList();
        AtomicReference<@Nullable Scan> stopped = new AtomicReference<>();
        if (hasStarted) {
            stop.during(() -> RuntimeWrites.exclude(pid, () -> {
                Scan scan = read(used);
                stopped.set(clear() ? scan : new Scan(PageRuns.NONE, PageRuns.NONE));
            }));
        }
        Scan scan = stopped.get();
        beganInStop = scan != null;
        if (scan != null) {
            return scan;
        }
        hasStarted = clear();
        RuntimeWrites.exclude(pid, () -> {});
        return new Scan(hasStarted ? read(used).existing() : PageRuns.NONE, PageRuns.NONE);
    }

    @Override
    public boolean beganInStop() {
        return beganInStop;
    }

    /** A garbage collector may use the bits too, and so hide writes. It keeps their file open. */
    private boolean mayClearOwnBits() {
        try {
            return ProcFs.numbersIn(Path.of("/proc/" + pid + "/fd")).stream().anyMatch(this::clearsBits);
        } catch (IOException ended) {
            return false;
        }
    }

    private boolean clearsBits(int fd) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/" + pid + "/fd/" + fd)).endsWith("clear_refs");
        } catch (IOException closed) {
            return false;
        }
    }

    private boolean clear() {
        try {
            Files.writeString(Path.of("/proc/" + pid + "/clear_refs"), CLEAR_SOFT_DIRTY, StandardOpenOption.WRITE);
            canary = SoftDirtyCanary.plant(pid);
            return true;
        } catch (IOException ended) {
            return false;
        }
    }

    @Override
    public Scan read(List<Vma> mappings) {
        PageRuns.Builder existing = new PageRuns.Builder();
        PageRuns.Builder unwritten = new PageRuns.Builder();
        int fd = PageScan.open(pid);
        try (PagemapFile pagemap = new PagemapFile(fd)) {
            mappings.forEach(v -> pagemap.scan(v, existing, unwritten));
        } finally {
            Descriptors.close(fd);
        }
        return new Scan(
                existing.build(),
                canary.filter(SoftDirtyCanary::isCleared).isPresent() ? PageRuns.NONE : unwritten.build());
    }

    @Override
    public void close() {
        // the kernel always maintains the bits
    }
}
