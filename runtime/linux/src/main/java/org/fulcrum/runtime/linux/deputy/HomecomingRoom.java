package org.fulcrum.runtime.linux.deputy;

import static org.fulcrum.runtime.abi.MapFlags.MAP_PRIVATE_FIXED_ANONYMOUS_NORESERVE;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_AS;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_DATA;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_NOFILE;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_SIGPENDING;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.linux.state.SignalRequeue;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;

/**
 * Makes room for a homecoming in a process that is near its limits. The process needs the program's memory and the
 * scratch region at the same time, a few descriptors, and room in its queue of signals. Not thread-safe.
 */
final class HomecomingRoom {
    /** Memory for the small mappings that a homecoming adds, in bytes. */
    private static final long SPARE_BYTES = 1 << 20;

    /** Number of descriptors that a homecoming needs at most, besides one per thread if it fails. */
    private static final int SPARE_DESCRIPTORS = 128;

    /** Number of signals that other processes of the user may queue during a homecoming. */
    private static final int SPARE_SIGNALS = 4096;

    private static final int FIRST_REAL_TIME_SIGNAL = 32;

    private final TracedProcess process;
    private final List<Runnable> restores = new ArrayList<>();

    HomecomingRoom(TracedProcess process) {
        this.process = process;
    }

    /**
     * Raises the limits that are too low. If a memory limit stays too low, the unused part of the scratch region goes.
     */
    void make(ProcessImage image) {
        List<Long> limits = ResourceLimits.all(process.pid());
        if (limits.isEmpty()) {
            return; // the process has ended
        }
        long tableSize =
                ProcFs.status(process.pid(), "FDSize").map(Long::parseLong).orElse(0L);
        raise(limits, RLIMIT_NOFILE, tableSize + image.threads().size() + SPARE_DESCRIPTORS);
        makeForSignals(limits, image);
        long bytes = image.mappings().stream().mapToLong(Vma::length).sum()
                + ParasiteLayout.regionBytes(image.scratchSlots())
                + SPARE_BYTES;
        boolean fitsAddresses = raise(limits, RLIMIT_AS, bytes);
        boolean fitsData = raise(limits, RLIMIT_DATA, bytes);
        if (!fitsAddresses || !fitsData) {
            process.shrinkScratch(SignalRequeue.requiredSlots(image));
        }
    }

    /**
     * Makes room for the real-time signals that wait in the body. They are queued only after the commit, where nothing
     * may fail. Other signals do not need room.
     */
    private void makeForSignals(List<Long> limits, ProcessImage image) {
        long waiting = image.allPending()
                .filter(info -> SignalInfo.signal(info) >= FIRST_REAL_TIME_SIGNAL)
                .count();
        if (waiting == 0) {
            return;
        }
        long queued = ProcFs.status(process.pid(), "SigQ") // signals of all processes of the user, and the limit
                .map(figures -> Long.parseLong(figures.substring(0, figures.indexOf('/'))))
                .orElse(0L);
        long hard = limits.get(2 * RLIMIT_SIGPENDING + 1);
        if (!raise(limits, RLIMIT_SIGPENDING, queued + waiting + SPARE_SIGNALS) && hard < queued + waiting) {
            throw new KernelException(
                    "queueing " + waiting + " waiting signals under RLIMIT_SIGPENDING of process " + process.pid(),
                    Errno.EAGAIN);
        }
    }

    /** Raises a limit to {@code needed}, or as far as this runtime may. Returns whether the limit is high enough. */
    private boolean raise(List<Long> limits, int resource, long needed) {
        int pid = process.pid();
        long soft = limits.get(2 * resource);
        long hard = limits.get(2 * resource + 1);
        if (Long.compareUnsigned(soft, needed) >= 0) {
            return true;
        }
        restores.add(() -> ResourceLimits.set(pid, resource, soft, hard));
        if (ResourceLimits.set(pid, resource, needed, Long.compareUnsigned(hard, needed) < 0 ? needed : hard)) {
            return true;
        }
        ResourceLimits.set(pid, resource, hard, hard);
        return false;
    }

    /**
     * Maps the slots again that were removed for a homecoming that has failed. The program's private memory must make
     * room for them.
     *
     * @param end first address after the complete scratch region
     */
    static void restoreSlots(TracedProcess process, long end) {
        if (process.call(process.leader(), Nr.MSYNC, end - PAGE_BYTES, PAGE_BYTES, 0) != -Errno.ENOMEM) {
            return;
        }
        List<Step> steps = new ArrayList<>();
        process.mappings().stream()
                .filter(v -> !v.fileBacked() && !v.shared() && !v.kernelOwned() && !v.stack())
                .forEach(v -> steps.add(Step.tolerant("munmap", Nr.MUNMAP, v.start(), v.length())));
        long start = process.injection().scratch() + ParasiteLayout.regionBytes(ParasiteLayout.BODY_SLOTS);
        steps.add(Step.of(
                "mapping the scratch region",
                Nr.MMAP,
                start,
                end - start,
                Vma.READ | Vma.WRITE,
                MAP_PRIVATE_FIXED_ANONYMOUS_NORESERVE,
                -1,
                0));
        process.batch(process.leader(), steps);
    }

    /** Gives the process its own limits again. Must come before the program runs. */
    void restoreLimits() {
        restores.forEach(Runnable::run);
        restores.clear();
    }
}
