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
import org.fulcrum.runtime.platform.OpenMemory;
import org.fulcrum.runtime.platform.SharedObject;
import org.fulcrum.runtime.platform.Vma;

/** Decides which memory of a process is freed when the process becomes a deputy. Thread-safe. */
public final class DeputyMemory {

    /** FALLOC_FL_KEEP_SIZE and FALLOC_FL_PUNCH_HOLE (fallocate(2)). */
    private static final int PUNCH_HOLE = 0x1 | 0x2;

    /** Indexes of arg_start and env_end in {@link ProcFs#stat} (proc_pid_stat(5)). */
    private static final int ARG_START_INDEX = 45;

    private static final int ENV_END_INDEX = 48;

    private DeputyMemory() {}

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
        if (KernelFeatures.has(KernelFeature.FREE_LOCKED)) {
            steps.add(Step.tolerant("madvise", Nr.MADVISE, from, to - from, MADV_DONTNEED_LOCKED));
        } else { // the homecoming locks the memory again
            steps.add(Step.tolerant("munlock", Nr.MUNLOCK, from, to - from));
            steps.add(Step.tolerant("madvise", Nr.MADVISE, from, to - from, MADV_DONTNEED));
        }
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
