package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.MapFlags.MADV_COLLAPSE;
import static org.fulcrum.runtime.abi.MapFlags.MADV_POPULATE_WRITE;
import static org.fulcrum.runtime.abi.Page.HUGE_PAGE_BYTES;
import static org.fulcrum.runtime.abi.Prctl.PR_GET_THP_DISABLE;
import static org.fulcrum.runtime.abi.Prctl.PR_SET_THP_DISABLE;

import java.lang.ref.Reference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.AreaPages;
import org.fulcrum.runtime.platform.MemoryArea;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.VmaFlag;

/**
 * Keeps a move from multiplying the memory of a sparse heap. Where transparent huge pages are allowed, the first page
 * that arrives in a block of 2 MiB makes the kernel fill the whole block. A block that already has a small page gets
 * only small pages. Confined to the tracer thread.
 */
public final class HugePages {
    /** Max size of the pages that one call creates. */
    private static final long POPULATED_BYTES = 16 << 20;

    private static final Path SETTING = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    /** Number of pages per batch. Each batch restores the setting of the process, even if the runtime dies. */
    private static final int PAGES_PER_BATCH = ParasiteLayout.MAX_STEPS - 2;

    private HugePages() {}

    /** Turns transparent huge pages off in a process. Its existing huge pages stay. */
    public static void disable(TracedProcess process) {
        process.callOrThrow(process.leader(), "PR_SET_THP_DISABLE", Nr.PRCTL, PR_SET_THP_DISABLE, 1, 0, 0, 0);
    }

    /**
     * Gives one small page to each block that the arriving pages fill only partly. The pages must be writable.
     *
     * @param mappings the mappings that receive the pages, sorted by address
     */
    static void keepSparseBlocksSmall(TracedProcess process, PageRuns runs, List<Vma> mappings) {
        List<Long> pages = pagesToKeepSmall(runs, mappings);
        if (pages.isEmpty()) {
            return;
        }
        long setting = process.call(process.leader(), Nr.PRCTL, PR_GET_THP_DISABLE, 0, 0, 0, 0);
        for (int from = 0; from < pages.size(); from += PAGES_PER_BATCH) {
            List<Step> steps = new ArrayList<>();
            steps.add(Step.tolerant("prctl", Nr.PRCTL, PR_SET_THP_DISABLE, 1));
            for (long page : pages.subList(from, Math.min(pages.size(), from + PAGES_PER_BATCH))) {
                steps.add(Step.tolerant("madvise", Nr.MADVISE, page, 1, MADV_POPULATE_WRITE));
            }
            steps.add(Step.tolerant("prctl", Nr.PRCTL, PR_SET_THP_DISABLE, setting & 1, setting & ~1));
            process.batch(process.leader(), steps);
        }
    }

    /** Returns one arriving page of each block that would become a huge page, but is filled only partly. */
    static List<Long> pagesToKeepSmall(PageRuns runs, List<Vma> mappings) {
        List<Vma> eligible = eligible(mappings);
        return eligible.isEmpty() ? List.of() : firstPagesOfSparseBlocks(runs, eligible);
    }

    private static List<Vma> eligible(List<Vma> mappings) {
        boolean always = KernelFiles.read(SETTING).contains("[always]");
        return mappings.stream()
                .filter(v -> !v.shared() && v.length() >= HUGE_PAGE_BYTES)
                .filter(v -> v.has(VmaFlag.HUGE) || always && !v.has(VmaFlag.NOT_HUGE))
                .toList();
    }

    /**
     * Turns the full blocks among some pages of a running process into huge pages, as far as the kernel can.
     * Thread-safe.
     */
    public static void collapse(ProcessId process, AreaPages pages) {
        List<Vma> mappings =
                eligible(pages.areas().stream().map(MemoryArea::asMapping).toList());
        NativeMemory range = new NativeMemory(2 * Long.BYTES);
        try (DescriptorPool pool = new DescriptorPool()) {
            int pidfd = pool.add(process.open());
            for (PageRun run : pages.pages().intersect(PageRuns.ofMappings(mappings))) {
                for (long at = run.start() + HUGE_PAGE_BYTES - 1 & -HUGE_PAGE_BYTES;
                        at + HUGE_PAGE_BYTES <= run.end();
                        at += HUGE_PAGE_BYTES) {
                    range.putLong(0, at);
                    range.putLong(Long.BYTES, HUGE_PAGE_BYTES);
                    Kernel.call(Nr.PROCESS_MADVISE, pidfd, range.address(), 1, MADV_COLLAPSE, 0, 0);
                }
            }
        } finally {
            Reference.reachabilityFence(range);
        }
    }

    /** Returns the first arriving page of each block that lies in one of the mappings and is filled only partly. */
    static List<Long> firstPagesOfSparseBlocks(PageRuns runs, List<Vma> mappings) {
        List<Long> pages = new ArrayList<>();
        long lastBlock = -1;
        int index = 0;
        for (PageRun run : runs) {
            // Only the first and the last block of a range can have gaps.
            for (long page : new long[] {run.start(), Math.max(run.start(), run.end() - 1 & -HUGE_PAGE_BYTES)}) {
                long block = page & -HUGE_PAGE_BYTES;
                while (index < mappings.size() && mappings.get(index).end() < block + HUGE_PAGE_BYTES) {
                    index++;
                }
                boolean isEligible =
                        index < mappings.size() && mappings.get(index).start() <= block;
                if (isEligible && block != lastBlock && (run.start() > block || run.end() < block + HUGE_PAGE_BYTES)) {
                    pages.add(page);
                    lastBlock = block;
                }
            }
        }
        return pages;
    }

    /** Lets a process create the pages of the runs that can have huge pages. Changes no byte. */
    public static void populate(Iterable<PageRun> runs, StagedMemory.Calls calls) {
        for (PageRun run : runs) {
            for (long start = run.start(); run.end() - start >= HUGE_PAGE_BYTES; start += POPULATED_BYTES) {
                calls.call(Nr.MADVISE, start, Math.min(POPULATED_BYTES, run.end() - start), MADV_POPULATE_WRITE);
            }
        }
    }
}
