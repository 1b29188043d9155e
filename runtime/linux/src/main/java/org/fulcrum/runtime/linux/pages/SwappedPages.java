package org.fulcrum.runtime.linux.pages;

import static org.fulcrum.runtime.abi.MapFlags.MADV_PAGEOUT;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.lang.ref.Reference;
import java.nio.LongBuffer;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;

/**
 * Keeps a copy from filling the cgroup of a process that is partly swapped out. A read brings each page back and
 * charges it to that cgroup. If the kernel cannot write other pages out as fast, it kills a process. A page that has
 * just been read still has its place in the swap space, so the kernel can drop it without a write. Thread-safe.
 */
public record SwappedPages(int pid) {

    /** Returns empty if no page of a process is swapped out. */
    public static Optional<SwappedPages> of(int pid) {
        return ProcFs.status(pid, "VmSwap")
                .filter(size -> !size.strip().startsWith("0 "))
                .map(_ -> new SwappedPages(pid));
    }

    /** Returns the result of a read of whole pages. Afterwards, those that were swapped out are swapped out again. */
    public long keepOutDuring(long address, long length, LongSupplier read) {
        PageRuns swapped = swappedIn(address, length);
        long result = read.getAsLong();
        int pidfd = swapped.count() == 0 ? -1 : (int) Kernel.call(Nr.PIDFD_OPEN, pid, 0);
        if (pidfd >= 0) {
            NativeMemory range = new NativeMemory(2 * Long.BYTES);
            try {
                for (PageRun run : swapped) {
                    range.putLong(0, run.start());
                    range.putLong(Long.BYTES, run.length());
                    Kernel.call(Nr.PROCESS_MADVISE, pidfd, range.address(), 1, MADV_PAGEOUT, 0, 0);
                }
            } finally {
                Descriptors.close(pidfd);
                Reference.reachabilityFence(range);
            }
        }
        return result;
    }

    private PageRuns swappedIn(long address, long length) {
        LongBuffer words = PagemapFile.wordsOf(pid, address, (int) (length / PAGE_BYTES));
        PageRuns.Builder swapped = new PageRuns.Builder();
        for (long at = address; words.hasRemaining(); at += PAGE_BYTES) {
            if ((words.get() & PagemapFile.SWAPPED) != 0) {
                swapped.add(at, at + PAGE_BYTES);
            }
        }
        return swapped.build();
    }
}
