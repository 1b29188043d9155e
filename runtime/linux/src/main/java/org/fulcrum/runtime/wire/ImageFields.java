package org.fulcrum.runtime.wire;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.postal.codec.FrameException;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.postal.codec.FrameWriter;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.platform.MemoryPeaks;
import org.fulcrum.runtime.platform.OpenMemory;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.ProcessSettings;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.ResourceUsage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.ThreadScheduling;
import org.fulcrum.runtime.platform.ThreadTimer;
import org.fulcrum.runtime.platform.Vma;

/**
 * Encodes and decodes the parts of an image. Earlier formats use the same layouts, so a layout here must never change.
 */
final class ImageFields {
    private static final int MIN_THREAD_BYTES = 64;

    /** Usual max size of a thread without its extended state. */
    private static final long THREAD_BYTES = 384;

    private static final int TIMER_BYTES = 40;
    private static final int OPEN_MEMORY_BYTES = 24;

    private ImageFields() {}

    static void threads(FrameWriter w, List<ThreadImage> items) {
        w.reserve(items.stream()
                .mapToLong(t -> THREAD_BYTES + t.extendedState().length)
                .sum());
        w.putInt(items.size());
        items.forEach(item -> thread(w, item));
    }

    static List<ThreadImage> threads(FrameReader r) throws FrameException {
        List<ThreadImage> items = new ArrayList<>();
        for (int i = Wire.count(r, MIN_THREAD_BYTES); i > 0; i--) {
            items.add(thread(r));
        }
        return items;
    }

    static void schedulingOf(FrameWriter w, List<ThreadImage> threads) {
        threads.forEach(t -> scheduling(w, t.scheduling()));
    }

    /** Reads the scheduling settings of each thread, and returns the threads with these settings. */
    static List<ThreadImage> withScheduling(FrameReader r, List<ThreadImage> threads) throws FrameException {
        List<ThreadImage> complete = new ArrayList<>();
        for (ThreadImage thread : threads) {
            complete.add(thread.withScheduling(scheduling(r)));
        }
        return complete;
    }

    static void addresses(FrameWriter w, List<Long> items) {
        w.putInt(items.size());
        items.forEach(w::putLong);
    }

    static List<Long> addresses(FrameReader r) throws FrameException {
        List<Long> items = new ArrayList<>();
        for (int i = Wire.count(r, Long.BYTES); i > 0; i--) {
            items.add(r.int64());
        }
        return items;
    }

    static void timers(FrameWriter w, List<ThreadTimer> items) {
        w.putInt(items.size());
        items.forEach(item -> timer(w, item));
    }

    static List<ThreadTimer> timers(FrameReader r) throws FrameException {
        List<ThreadTimer> items = new ArrayList<>();
        for (int i = Wire.count(r, TIMER_BYTES); i > 0; i--) {
            items.add(new ThreadTimer(r.int32(), r.int32(), r.int32(), r.int64(), r.int32(), r.int64(), r.int64()));
        }
        return items;
    }

    static void allOpenMemory(FrameWriter w, List<OpenMemory> items) {
        w.putInt(items.size());
        items.forEach(item -> openMemory(w, item));
    }

    static List<OpenMemory> allOpenMemory(FrameReader r) throws FrameException {
        List<OpenMemory> items = new ArrayList<>();
        for (int i = Wire.count(r, OPEN_MEMORY_BYTES); i > 0; i--) {
            items.add(openMemory(r));
        }
        return items;
    }

    static void processUsage(FrameWriter w, ProcessUsage used) {
        usage(w, used.total());
        w.putInt(used.threads().size());
        used.threads().forEach((tid, usage) -> usage(w.putInt(tid), usage));
        w.putLong(used.peaks().virtualKilobytes()).putLong(used.peaks().residentKilobytes());
    }

    static ProcessUsage processUsage(FrameReader r) throws FrameException {
        ResourceUsage total = usage(r);
        Map<Integer, ResourceUsage> threads = new HashMap<>();
        for (int i = Wire.count(r, ResourceUsage.COUNTS * Long.BYTES); i > 0; i--) {
            threads.put(r.int32(), usage(r));
        }
        return new ProcessUsage(total, threads, new MemoryPeaks(r.int64(), r.int64()));
    }

    static FrameException invalidPages(IllegalArgumentException cause) {
        return new FrameException(FrameException.Problem.BAD_VALUE, "invalid list of pages: " + cause.getMessage());
    }

    static void settings(FrameWriter w, ProcessSettings s) {
        w.putInt(s.protectionKeys())
                .putInt(s.futureLocks())
                .putInt(s.processorTimers().size());
        s.processorTimers()
                .forEach(t -> w.putInt(t.which()).putLong(t.intervalMicros()).putLong(t.remainingMicros()));
        w.putBoolean(s.hugePages()).putBoolean(s.matrixTiles());
    }

    static ProcessSettings settings(FrameReader r) throws FrameException {
        int protectionKeys = r.int32();
        int futureLocks = r.int32();
        List<ProcessSettings.ProcessorTimer> timers = new ArrayList<>();
        for (int i = Wire.count(r, Integer.BYTES + 2 * Long.BYTES); i > 0; i--) {
            timers.add(new ProcessSettings.ProcessorTimer(r.int32(), r.int64(), r.int64()));
        }
        return new ProcessSettings(protectionKeys, futureLocks, timers, r.bool(), r.bool());
    }

    private static void openMemory(FrameWriter w, OpenMemory m) {
        w.putLong(m.inode()).putLong(m.bytes()).putInt(m.descriptors().size());
        m.descriptors().forEach(w::putInt);
        runs(w, m.views());
    }

    private static OpenMemory openMemory(FrameReader r) throws FrameException {
        long inode = r.int64();
        long bytes = r.int64();
        List<Integer> descriptors = new ArrayList<>();
        for (int i = Wire.count(r, Integer.BYTES); i > 0; i--) {
            descriptors.add(r.int32());
        }
        return new OpenMemory(inode, bytes, descriptors, runs(r));
    }

    private static void runs(FrameWriter w, List<PageRun> runs) {
        w.putInt(runs.size());
        runs.forEach(run -> w.putLong(run.start()).putLong(run.end()));
    }

    static List<PageRun> runs(FrameReader r) throws FrameException {
        List<PageRun> runs = new ArrayList<>();
        for (int i = Wire.count(r, 2 * Long.BYTES); i > 0; i--) {
            runs.add(new PageRun(r.int64(), r.int64()));
        }
        return runs;
    }

    private static void usage(FrameWriter w, ResourceUsage u) {
        w.putLong(u.clockNanos()).putLong(u.userMicros()).putLong(u.systemMicros());
        w.putLong(u.maxResidentKilobytes());
        u.counts().forEach(w::putLong);
    }

    private static ResourceUsage usage(FrameReader r) throws FrameException {
        long clock = r.int64();
        long user = r.int64();
        long system = r.int64();
        long resident = r.int64();
        List<Long> counts = new ArrayList<>();
        for (int i = 0; i < ResourceUsage.COUNTS; i++) {
            counts.add(r.int64());
        }
        return new ResourceUsage(clock, user, system, resident, counts);
    }

    private static void thread(FrameWriter w, ThreadImage t) {
        w.putInt(t.tid());
        for (long value : t.registers().toArray()) {
            w.putLong(value);
        }
        w.putBytes(t.extendedState()).putLong(t.signalMask());
        w.putLong(t.rseqAddress()).putInt(t.rseqLength()).putLong(t.rseqSignature());
        w.putLong(t.robustList()).putLong(t.robustLength()).putLong(t.clearTid());
        w.putLong(t.altStackPointer()).putInt(t.altStackFlags()).putLong(t.altStackBytes());
        blocks(w, t.pending());
    }

    private static ThreadImage thread(FrameReader r) throws FrameException {
        int tid = r.int32();
        long[] registers = new long[Registers.COUNT];
        for (int i = 0; i < registers.length; i++) {
            registers[i] = r.int64();
        }
        byte[] extended = r.bytes(Wire.MAX_BLOCK_BYTES);
        return new ThreadImage(
                tid,
                new Registers(registers),
                extended,
                r.int64(),
                r.int64(),
                r.int32(),
                r.int64(),
                r.int64(),
                r.int64(),
                r.int64(),
                r.int64(),
                r.int32(),
                r.int64(),
                blocks(r),
                ThreadScheduling.NONE);
    }

    private static void timer(FrameWriter w, ThreadTimer t) {
        w.putInt(t.id()).putInt(t.clock()).putInt(t.signal()).putLong(t.value()).putInt(t.tid());
        w.putLong(t.intervalNanos()).putLong(t.remainingNanos());
    }

    private static void scheduling(FrameWriter w, ThreadScheduling m) {
        w.putBytes(m.attributes()).putBytes(m.processorMask()).putLong(m.timerSlackNanos());
    }

    private static ThreadScheduling scheduling(FrameReader r) throws FrameException {
        return new ThreadScheduling(r.bytes(Wire.MAX_BLOCK_BYTES), r.bytes(Wire.MAX_BLOCK_BYTES), r.int64());
    }

    static void mappings(FrameWriter w, List<Vma> mappings) {
        w.putInt(mappings.size());
        for (Vma v : mappings) {
            w.putLong(v.start()).putLong(v.end()).putU8(v.protection()).putBoolean(v.shared());
            w.putLong(v.offset()).putString(v.device()).putLong(v.inode()).putString(v.path());
            w.putInt(v.flags());
        }
    }

    static List<Vma> mappings(FrameReader r) throws FrameException {
        List<Vma> mappings = new ArrayList<>();
        for (int i = Wire.count(r, 46); i > 0; i--) {
            mappings.add(new Vma(
                    r.int64(),
                    r.int64(),
                    r.u8(),
                    r.bool(),
                    r.int64(),
                    r.string(Wire.MAX_TEXT_BYTES),
                    r.int64(),
                    r.string(Wire.MAX_TEXT_BYTES),
                    r.int32()));
        }
        return mappings;
    }

    static void blocks(FrameWriter w, List<byte[]> blocks) {
        w.putInt(blocks.size());
        blocks.forEach(w::putBytes);
    }

    static List<byte[]> blocks(FrameReader r) throws FrameException {
        List<byte[]> blocks = new ArrayList<>();
        for (int i = Wire.count(r, 4); i > 0; i--) {
            blocks.add(r.bytes(Wire.MAX_BLOCK_BYTES));
        }
        return blocks;
    }
}
