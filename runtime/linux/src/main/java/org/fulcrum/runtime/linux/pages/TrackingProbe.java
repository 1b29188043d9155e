package org.fulcrum.runtime.linux.pages;

import static org.fulcrum.runtime.abi.MapFlags.MAP_PRIVATE_ANONYMOUS;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiFunction;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.MemoryArea;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.Vma;

/**
 * Tries the kinds of {@link WriteTracker} with a real write of this process. A kernel without soft-dirty bits accepts
 * the order to clear them, and then reports no page as written.
 */
public final class TrackingProbe {
    private static final long BYTES = 2L * PAGE_BYTES;

    private TrackingProbe() {}

    /** Returns whether {@link ProtectionTracker} works. */
    public static boolean hasProtection() {
        return PageScan.isSupported()
                && findsWrite((pid, region) -> new ProtectionTracker(
                        pid,
                        (int) Kernel.check(
                                Kernel.call(Nr.USERFAULTFD, ProtectionTracker.CREATION_FLAGS), "userfaultfd"),
                        v -> v.start() == region.start()));
    }

    /** Returns whether {@link SoftDirtyTracker} works. */
    public static boolean hasSoftDirtyBits() {
        return findsWrite((pid, _) -> new SoftDirtyTracker(pid));
    }

    private static boolean findsWrite(BiFunction<Integer, Vma, WriteTracker> start) {
        // The pages without access keep the kernel from merging the region with its neighbours.
        long frame = Kernel.check(
                Kernel.call(Nr.MMAP, 0, 2 * BYTES, 0, MAP_PRIVATE_ANONYMOUS, -1, 0), "mapping memory for a probe");
        Vma region = new MemoryArea(frame + PAGE_BYTES, frame + PAGE_BYTES + BYTES, 0).asMapping();
        try {
            Kernel.check(Kernel.call(Nr.MPROTECT, region.start(), BYTES, region.protection()), "mprotect");
            ByteBuffer pages = NativeMemory.bufferAt(region.start(), BYTES)
                    .put(0, (byte) 1)
                    .put((int) BYTES - 1, (byte) 1);
            try (WriteTracker tracker =
                    start.apply((int) ProcessHandle.current().pid(), region)) {
                tracker.restart(List.of(region), _ -> false);
                pages.put(0, (byte) 2);
                PageRuns secondPage = PageRuns.of(new PageRun(region.start() + PAGE_BYTES, region.end()));
                return tracker.read(List.of(region)).unwritten().equals(secondPage);
            }
        } catch (IOException | KernelException unsupported) {
            return false;
        } finally {
            Kernel.call(Nr.MUNMAP, frame, 2 * BYTES);
        }
    }
}
