package org.fulcrum.runtime.wire;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.postal.codec.FrameException;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.postal.codec.FrameWriter;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.MemoryPeaks;
import org.fulcrum.runtime.platform.OpenMemory;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessSettings;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.ResourceUsage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.ThreadScheduling;
import org.fulcrum.runtime.platform.ThreadTimer;
import org.fulcrum.runtime.platform.Vma;

/**
 * Encodes and decodes the image of a process, for moves and for the journal. Numbers are little-endian. Thread-safe.
 */
public final class ImageCodec {
    /** Max size of an encoded image, in bytes. The limits of a program keep its image below this size. */
    public static final int MAX_BYTES = 256 << 20;

    private static final int TIMER_BYTES = 40;
    private static final int OPEN_MEMORY_BYTES = 24;

    private ImageCodec() {}

    /** Encodes a captured process for a move. */
    public static byte[] capturedProcess(CapturedProcess c) {
        FrameWriter w = new FrameWriter(MAX_BYTES);
        usage(w, c.usage().total());
        w.putInt(c.usage().threads().size());
        c.usage().threads().forEach((tid, usage) -> usage(w.putInt(tid), usage));
        w.putLong(c.usage().peaks().virtualKilobytes())
                .putLong(c.usage().peaks().residentKilobytes());
        state(w, c);
        w.putInt(c.image().timers().size());
        c.image().timers().forEach(t -> timer(w, t));
        w.putInt(c.image().openMemory().size());
        c.image().openMemory().forEach(m -> openMemory(w, m));
        settings(w, c.image().settings());
        return w.payload();
    }

    /** Decodes a captured process that a move has sent. */
    public static CapturedProcess capturedProcess(FrameReader r) throws FrameException {
        return capturedProcess(r, NodeRelease.CURRENT.maxProtocol());
    }

    /** Decodes a captured process in a version of the protocol. A host of release 0.1 can still send a program home. */
    public static CapturedProcess capturedProcess(FrameReader r, int protocol) throws FrameException {

        ResourceUsage whole = usage(r);
        Map<Integer, ResourceUsage> threads = new HashMap<>();
        for (int i = Wire.count(r, ResourceUsage.COUNTS * Long.BYTES); i > 0; i--) {
            threads.put(r.int32(), usage(r));
        }
        MemoryPeaks peaks = new MemoryPeaks(r.int64(), r.int64());
        CapturedProcess c = state(r, true, protocol <= NodeRelease.V0_1.maxProtocol());
        List<ThreadTimer> timers = new ArrayList<>();
        for (int i = Wire.count(r, TIMER_BYTES); i > 0; i--) {
            timers.add(new ThreadTimer(r.int32(), r.int32(), r.int32(), r.int64(), r.int32(), r.int64(), r.int64()));
        }
        List<OpenMemory> open = new ArrayList<>();
        for (int i = Wire.count(r, OPEN_MEMORY_BYTES); i > 0; i--) {
            open.add(openMemory(r));
        }
        ProcessSettings settings = settings(r);
        r.requireEnd();
        return new CapturedProcess(
                c.image().withTimers(timers).withOpenMemory(open).withSettings(settings),
                c.pageRuns(),
                c.wholeMappings(),
                new ProcessUsage(whole, threads, peaks));
    }

    private static void settings(FrameWriter w, ProcessSettings s) {
        w.putInt(s.protectionKeys())
                .putInt(s.futureLocks())
                .putInt(s.processorTimers().size());
        s.processorTimers()
                .forEach(t -> w.putInt(t.which()).putLong(t.intervalMicros()).putLong(t.remainingMicros()));
        w.putBoolean(s.hugePages()).putBoolean(s.matrixTiles());
    }

    private static ProcessSettings settings(FrameReader r) throws FrameException {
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

    private static List<PageRun> runs(FrameReader r) throws FrameException {
        List<PageRun> runs = new ArrayList<>();
        for (int i = Wire.count(r, 2 * Long.BYTES); i > 0; i--) {
            runs.add(new PageRun(r.int64(), r.int64()));
        }
        return runs;
    }

    private static PageRuns pageRuns(FrameReader r, boolean isRelease01) throws FrameException {
        try {
            return isRelease01 ? PageRuns.of(runs(r).toArray(PageRun[]::new)) : PageRuns.decode(r.bytes(MAX_BYTES));
        } catch (IllegalArgumentException e) {
            throw new FrameException(FrameException.Problem.BAD_VALUE, "invalid list of pages: " + e.getMessage());
        }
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

    /**
     * Encodes an image for the journal. Omits the timers, because the home node's kernel still has the timers of the
     * deputy.
     */
    public static byte[] journalImage(ProcessImage image) {
        FrameWriter w = new FrameWriter(MAX_BYTES);
        state(w, new CapturedProcess(image, PageRuns.NONE, List.of()));
        return w.payload();
    }

    private static void state(FrameWriter w, CapturedProcess c) {
        ProcessImage p = c.image();
        w.putInt(p.pid()).putLong(p.scratchBase()).putInt(p.scratchSlots());
        w.putInt(p.threads().size());
        p.threads().forEach(t -> thread(w, t));
        mappings(w, p.mappings());
        w.putBytes(p.signalActions());
        w.putInt(p.memoryMap().size());
        p.memoryMap().forEach(w::putLong);
        w.putBytes(p.auxiliaryVector());
        blocks(w, p.pending());
        w.putString(p.name());
        w.putBytes(c.pageRuns().encoded());
        mappings(w, c.wholeMappings());
        p.threads().forEach(t -> scheduling(w, t.scheduling()));
        w.putLong(p.clockNanos());
    }

    /**
     * Decodes an image from the journal. Also decodes images of release 0.0.
     *
     * @param withScheduling whether the image contains the scheduling settings of the threads
     */
    public static ProcessImage journalImage(FrameReader r, boolean withScheduling) throws FrameException {
        ProcessImage image = state(r, withScheduling, false).image();
        r.requireEnd();
        return image;
    }

    private static CapturedProcess state(FrameReader r, boolean withScheduling, boolean isRelease01)
            throws FrameException {
        int pid = r.int32();
        long base = r.int64();
        int slots = r.int32();
        List<ThreadImage> threads = new ArrayList<>();
        for (int i = Wire.count(r, 64); i > 0; i--) {
            threads.add(thread(r));
        }
        List<Vma> mappings = mappings(r);
        byte[] actions = r.bytes(Wire.MAX_BLOCK_BYTES);
        List<Long> memoryMap = new ArrayList<>();
        for (int i = Wire.count(r, 8); i > 0; i--) {
            memoryMap.add(r.int64());
        }
        byte[] auxv = r.bytes(Wire.MAX_BLOCK_BYTES);
        List<byte[]> pending = blocks(r);
        String name = r.string(Wire.MAX_TEXT_BYTES);
        PageRuns runs = pageRuns(r, isRelease01);
        List<Vma> whole = mappings(r);
        for (int i = 0; withScheduling && i < threads.size(); i++) {
            threads.set(i, threads.get(i).withScheduling(scheduling(r)));
        }
        long clock = withScheduling ? r.int64() : 0;
        ProcessImage image = new ProcessImage(
                pid,
                base,
                slots,
                threads,
                mappings,
                actions,
                memoryMap,
                auxv,
                pending,
                name,
                clock,
                List.of(),
                List.of(),
                ProcessSettings.NONE);
        return new CapturedProcess(image, runs, whole);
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

    private static void mappings(FrameWriter w, List<Vma> mappings) {
        w.putInt(mappings.size());
        for (Vma v : mappings) {
            w.putLong(v.start()).putLong(v.end()).putU8(v.protection()).putBoolean(v.shared());
            w.putLong(v.offset()).putString(v.device()).putLong(v.inode()).putString(v.path());
            w.putInt(v.flags());
        }
    }

    private static List<Vma> mappings(FrameReader r) throws FrameException {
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

    private static void blocks(FrameWriter w, List<byte[]> blocks) {
        w.putInt(blocks.size());
        blocks.forEach(w::putBytes);
    }

    private static List<byte[]> blocks(FrameReader r) throws FrameException {
        List<byte[]> blocks = new ArrayList<>();
        for (int i = Wire.count(r, 4); i > 0; i--) {
            blocks.add(r.bytes(Wire.MAX_BLOCK_BYTES));
        }
        return blocks;
    }
}
