package org.fulcrum.runtime.precopy;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.fulcrum.postal.codec.FrameException;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.core.precopy.MemoryUse;
import org.fulcrum.runtime.linux.pages.PageScan;
import org.fulcrum.runtime.linux.proc.PinnedPages;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.wire.Wire;

/**
 * Estimates how fast running processes change their memory, without stopping or changing them. Compares the checksums
 * of evenly spread pages at three times. A write that leaves a page as it was goes unnoticed. Thread-safe.
 */
public final class WriteSampler {
    private static final int MAX_SAMPLES = 4096;
    private static final int MIN_SAMPLES = 64;
    private static final long SHORT_NANOS = 40_000_000;
    private static final long LONG_NANOS = 200_000_000;

    /** Processes with less memory in total are not sampled. */
    private static final long MIN_BYTES = 8 << 20;

    /** Assumed time in which the kernel lists one gigabyte of small pages. */
    private static final double SCAN_MILLIS_PER_GIGABYTE = 10;

    private WriteSampler() {}

    /** Returns the use of processes that are assumed to rest. Returns at once. */
    public static MemoryUse assume(Collection<Integer> pids) {
        return pids.stream()
                .map(pid -> assume(ProcFs.privateBytes(pid), threadsOf(pid)))
                .reduce(MemoryUse.NONE, MemoryUse::plus);
    }

    /** Returns the use of a resting process of this size. */
    public static MemoryUse assume(long bytes, int threads) {
        return KernelFeatures.has(KernelFeature.WRITE_TRACKING)
                ? new MemoryUse(bytes, 0, 0, 0, bytes / 1e9 * SCAN_MILLIS_PER_GIGABYTE, threads)
                : MemoryUse.frozen(bytes, threads);
    }

    /** Measures processes together. Takes 0.2 s, unless they are small. */
    public static MemoryUse measure(Collection<Integer> pids) {
        MemoryUse assumed = assume(pids);
        if (assumed.liveBytes() < MIN_BYTES) {
            return assumed;
        }
        List<Sample> samples =
                pids.stream().map(pid -> new Sample(pid, assumed.bytes())).toList();
        samples.forEach(Sample::begin);
        samples.forEach(sample -> sample.compareAfter(SHORT_NANOS));
        samples.forEach(sample -> sample.compareAfter(LONG_NANOS));
        return samples.stream().map(Sample::use).reduce(MemoryUse.NONE, MemoryUse::plus);
    }

    private static int threadsOf(int pid) {
        return ProcFs.status(pid, "Threads").map(Integer::parseInt).orElse(0);
    }

    /** The memory that has changed after some time. */
    private record Change(double seconds, long bytes) {}

    private static final class Sample {
        private final int pid;
        private final long totalBytes;
        private final long liveBytes;
        private final double scanMillis;
        private final List<Long> addresses = new ArrayList<>();
        private final List<Change> changes = new ArrayList<>();
        private final RemoteMemory memory = new RemoteMemory();
        private final NativeMemory page = new NativeMemory(PAGE_BYTES);
        private long[] checksums = {};
        private long beginNanos;

        Sample(int pid, long bytesOfAll) {
            this.pid = pid;
            totalBytes = ProcFs.privateBytes(pid);
            long startNanos = System.nanoTime();
            PageRuns pages = livePages(pid);
            scanMillis = (System.nanoTime() - startNanos) / 1e6;
            liveBytes = PinnedPages.cause(pid).isPresent() ? 0 : pages.bytes();
            // Reading would bring pages back that are swapped out.
            if (liveBytes > 0 && ProcFs.status(pid, "VmSwap").orElse("0 ").startsWith("0 ")) {
                choose(pages, Math.max(MIN_SAMPLES, MAX_SAMPLES * liveBytes / bytesOfAll));
            }
        }

        private static PageRuns livePages(int pid) {
            try {
                List<Vma> mappings = ProcFs.mappingsWithFlags(pid).stream()
                        .filter(TrackedMemory::isWorthTracking)
                        .toList();
                return PageScan.changedPages(pid, mappings, Map.of());
            } catch (IOException | KernelException ended) {
                return PageRuns.NONE;
            }
        }

        /** Takes one page from each of equal parts. Its place varies, so that no pattern of the program hides. */
        private void choose(PageRuns pages, long count) {
            long partPages = Math.max(1, pages.bytes() / PAGE_BYTES / count);
            SplittableRandom random = new SplittableRandom(pid);
            long passed = 0;
            long next = random.nextLong(partPages);
            for (PageRun run : pages) {
                long end = passed + run.length() / PAGE_BYTES;
                for (; next < end; next = addresses.size() * partPages + random.nextLong(partPages)) {
                    addresses.add(run.start() + (next - passed) * PAGE_BYTES);
                }
                passed = end;
            }
        }

        void begin() {
            beginNanos = System.nanoTime();
            checksums = addresses.stream().mapToLong(this::checksum).toArray();
        }

        private long checksum(long address) {
            CRC32C sum = new CRC32C();
            if (memory.readTo(pid, address, page.address(), PAGE_BYTES) == 0) {
                sum.update(page.buffer());
            }
            return sum.getValue();
        }

        void compareAfter(long nanos) {
            LockSupport.parkNanos(beginNanos + nanos - System.nanoTime());
            double seconds = (System.nanoTime() - beginNanos) / 1e9;
            long changed = IntStream.range(0, checksums.length)
                    .filter(i -> checksum(addresses.get(i)) != checksums[i])
                    .count();
            changes.add(new Change(seconds, liveBytes / Math.max(1, checksums.length) * changed));
        }

        MemoryUse use() {
            Change first = changes.getFirst();
            Change last = changes.getLast();
            double rate = Math.max(0, last.bytes() - first.bytes()) / (last.seconds() - first.seconds());
            long hotBytes = (long) Math.max(0, first.bytes() - rate * first.seconds());
            return new MemoryUse(
                    liveBytes, hotBytes, rate, Math.max(0, totalBytes - liveBytes), scanMillis, threadsOf(pid));
        }
    }

    /** Returns the payload of a frame. */
    public static byte[] encode(MemoryUse use) {
        return Wire.writer()
                .putLong(use.liveBytes())
                .putLong(use.hotBytes())
                .putLong((long) use.bytesPerSecond())
                .putLong(use.frozenBytes())
                .putLong((long) use.scanMillis())
                .putInt(use.threads())
                .payload();
    }

    /** Reads the payload of a frame. */
    public static MemoryUse decode(FrameReader r) throws FrameException {
        return new MemoryUse(r.int64(), r.int64(), (double) r.int64(), r.int64(), (double) r.int64(), r.int32());
    }
}
