package org.fulcrum.runtime.linux.deputy;

import static org.fulcrum.runtime.abi.MapFlags.MADV_DONTNEED;
import static org.fulcrum.runtime.abi.MapFlags.MADV_DONTNEED_LOCKED;
import static org.fulcrum.runtime.abi.MapFlags.MADV_REMOVE;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.memory.MemoryDescriptors;
import org.fulcrum.runtime.linux.memory.SealedPages;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.runtime.platform.MemoryArea;
import org.fulcrum.runtime.platform.OpenMemory;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.SharedObject;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.VmaFlag;

/** Decides which memory of a process is freed when the process becomes a deputy. Thread-safe. */
public final class DeputyMemory {

    /** FALLOC_FL_KEEP_SIZE and FALLOC_FL_PUNCH_HOLE (fallocate(2)). */
    private static final int PUNCH_HOLE = 0x1 | 0x2;

    /** Indexes of arg_start and env_end in {@link ProcFs#stat} (proc_pid_stat(5)). */
    private static final int ARG_START_INDEX = 45;

    private static final int ENV_END_INDEX = 48;

    /** Min size of memory that is freed while the deputy already serves calls, and of each of its mappings. */
    private static final long MIN_LATER_BYTES = 16L << 20;

    private static final long MIN_LATER_MAPPING_BYTES = 1L << 20;

    private DeputyMemory() {}

    static int freeAdvice() {
        return KernelFeatures.has(KernelFeature.FREE_LOCKED) ? MADV_DONTNEED_LOCKED : MADV_DONTNEED;
    }

    /** Returns whether the calls of a process would have to wait noticeably while its memory is freed. */
    static boolean isLarge(int pid) {
        return ProcFs.privateBytes(pid) >= MIN_LATER_BYTES;
    }

    /** Returns whether {@link #freeLater} can free a mapping of a large process. */
    static boolean canWait(Vma v) {
        return MemoryArea.canContain(v) && v.length() >= MIN_LATER_MAPPING_BYTES && !v.has(VmaFlag.LOCKED);
    }

    /** Frees mappings of a deputy that already serves calls. */
    public static void freeLater(DeputyParking.Deputy deputy, List<Vma> mappings) {
        long[] arguments = argumentPages(deputy.mirrors().pid());
        PageRuns.ofMappings(mappings)
                .minus(PageRuns.of(new PageRun(arguments[0], arguments[1])))
                .forEach(deputy.listenerCalls()::free);
    }

    /** Returns whether this kernel frees locked pages. The test frees an empty range. */
    public static boolean canFreeLockedPages() {
        return Kernel.call(Nr.MADVISE, 0, 0, MADV_DONTNEED_LOCKED) == 0;
    }

    /**
     * Returns the steps that free the memory of a stopped process.
     *
     * @param mappings current mappings of the process, with their flags
     */
    static List<Step> freeSteps(int pid, List<Vma> mappings) {
        List<Step> steps = new ArrayList<>();
        long[] argumentPages = argumentPages(pid);
        Set<Vma> objects = SharedObject.allMappings(SharedObject.of(mappings));
        for (Vma v : mappings) {
            if (objects.contains(v)) {
                steps.add(Step.tolerant("munmap", Nr.MUNMAP, v.start(), v.length())); // recreated at homecoming
            } else if (!v.kernelOwned() && !v.shared() && !SealedPages.isUnchangeable(v)) {
                addFreeStep(steps, v.start(), Math.clamp(argumentPages[0], v.start(), v.end()));
                addFreeStep(steps, Math.clamp(argumentPages[1], v.start(), v.end()), v.end());
            } else if (v.sharedMemory() && !v.javaCounters()) {
                // Otherwise a page that the program frees while it is away would reappear after its homecoming.
                steps.add(Step.tolerant("munlock", Nr.MUNLOCK, v.start(), v.length()));
                steps.add(Step.tolerant("madvise", Nr.MADVISE, v.start(), v.length(), MADV_REMOVE));
            }
        }
        for (OpenMemory open : MemoryDescriptors.of(pid, mappings)) {
            int descriptor = open.descriptors().getFirst();
            steps.add(Step.tolerant("fallocate", Nr.FALLOCATE, descriptor, PUNCH_HOLE, 0, open.bytes()));
        }
        return steps;
    }

    private static void addFreeStep(List<Step> steps, long from, long to) {
        if (from >= to) {
            return;
        }
        if (freeAdvice() == MADV_DONTNEED) { // the homecoming locks the memory again
            steps.add(Step.tolerant("munlock", Nr.MUNLOCK, from, to - from));
        }
        steps.add(Step.tolerant("madvise", Nr.MADVISE, from, to - from, freeAdvice()));
    }

    /**
     * Returns the bounds of the pages with the program's arguments and environment. The deputy keeps these pages,
     * because tools at home read them (ps(1), pgrep(1)).
     */
    private static long[] argumentPages(int pid) {
        try {
            String[] stat = ProcFs.stat(pid);
            long from = Long.parseUnsignedLong(stat[ARG_START_INDEX]) & -PAGE_BYTES;
            long to = Long.parseUnsignedLong(stat[ENV_END_INDEX]) + PAGE_BYTES - 1 & -PAGE_BYTES;
            return new long[] {from, to};
        } catch (IOException ended) {
            return new long[2];
        }
    }
}
