package org.fulcrum.runtime.wire;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.postal.codec.FrameException;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.postal.codec.FrameWriter;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.FrameStream;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.OpenMemory;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessSettings;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.ResourceUsage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.ThreadScheduling;
import org.fulcrum.runtime.platform.ThreadTimer;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.security.Identity;

/**
 * Encodes and decodes everything that a move sends, except the pages. Numbers are little-endian. Fields have the same
 * order as in the records. Thread-safe.
 */
public final class Wire {
    private static final int MAX_TEXT_BYTES = 8192;
    private static final int MAX_BLOCK_BYTES = 64 << 10;
    private static final int TIMER_BYTES = 40;
    private static final int OPEN_MEMORY_BYTES = 24;

    private Wire() {}

    /** Returns a writer for one frame of at most 32 MiB. */
    public static FrameWriter writer() {
        return new FrameWriter(FrameStream.MAX_FRAME_BYTES);
    }

    /** Encodes the first frame of a connection. Without TLS, the frame is that of release 1b1cbce. */
    public static byte[] open(String number, int purpose, boolean mayEndTls) {
        FrameWriter w = writer().putString(number).putU8(purpose);
        return (mayEndTls ? w.putBoolean(true) : w).payload();
    }

    /** Encodes one text, of which at most 2,000 characters are kept. */
    public static byte[] text(String text) {
        String shortened = text.length() > 2000 ? text.substring(0, 2000) : text;
        return writer().putString(shortened).payload();
    }

    /** Decodes one text. */
    public static String text(byte[] payload) throws FrameException {
        return new FrameReader(payload).string(MAX_TEXT_BYTES);
    }

    /** Encodes the identity of one file. */
    public static byte[] fileIdentity(FileIdentity file) {
        return put(writer(), file).payload();
    }

    /** Writes hash and stamp as one text. An older node takes this text for another hash, and requests the contents. */
    private static FrameWriter put(FrameWriter w, FileIdentity file) {
        return w.putString(file.path()).putLong(file.size()).putString(file.hash() + "/" + file.stamp());
    }

    /** Decodes the identity of one file. */
    public static FileIdentity fileIdentity(FrameReader r) throws FrameException {
        String path = r.string(MAX_TEXT_BYTES);
        long size = r.int64();
        String[] hashAndStamp = r.string(MAX_TEXT_BYTES).split("/", 2);
        return new FileIdentity(path, size, hashAndStamp.length == 2 ? hashAndStamp[1] : "", hashAndStamp[0]);
    }

    /**
     * The data that a host needs to create an empty body.
     *
     * @param home name of the home node
     * @param pid pid of the process at home
     * @param uid user id of the process
     * @param gid group id of the process
     * @param monotonicNanos CLOCK_MONOTONIC at home when this record was created, in nanoseconds
     * @param bootNanos CLOCK_BOOTTIME at home at the same time, in nanoseconds
     * @param epoch epoch of the new body if the move succeeds
     * @param files files that the process maps
     * @param vdso content of the vDSO, the code that the home node's kernel maps into every process
     * @param source node that will send the pages
     */
    public record Prepare(
            String home,
            int pid,
            int uid,
            int gid,
            long monotonicNanos,
            long bootNanos,
            long epoch,
            List<FileIdentity> files,
            byte[] vdso,
            Identity source) {
        /** Copies the list. */
        public Prepare {
            files = List.copyOf(files);
        }
    }

    /** Encodes the data for an empty body. */
    public static byte[] prepare(Prepare p) {
        FrameWriter w = writer().putString(p.home())
                .putInt(p.pid())
                .putInt(p.uid())
                .putInt(p.gid())
                .putLong(p.monotonicNanos())
                .putLong(p.bootNanos())
                .putLong(p.epoch())
                .putInt(p.files().size());
        p.files().forEach(f -> put(w, f));
        return w.putBytes(p.vdso())
                .putString(p.source().site())
                .putString(p.source().name())
                .payload();
    }

    /** Decodes the data for an empty body. */
    public static Prepare prepare(FrameReader r) throws FrameException {
        String home = r.string(MAX_TEXT_BYTES);
        int pid = r.int32();
        int uid = r.int32();
        int gid = r.int32();
        long monotonic = r.int64();
        long boot = r.int64();
        long epoch = r.int64();
        List<FileIdentity> files = new ArrayList<>();
        for (int i = count(r, 8); i > 0; i--) {
            files.add(fileIdentity(r));
        }
        byte[] vdso = r.bytes(MAX_BLOCK_BYTES);
        Identity source = Identity.node(r.string(MAX_TEXT_BYTES), r.string(MAX_TEXT_BYTES));
        return new Prepare(home, pid, uid, gid, monotonic, boot, epoch, files, vdso, source);
    }

    /**
     * Encodes the nice value and the resource limits that ResourceLimits has read. They apply to a body from its first
     * instruction.
     */
    public static byte[] limits(List<Long> limits) {
        FrameWriter w = writer().putInt(limits.size());
        limits.forEach(w::putLong);
        return w.payload();
    }

    /** Decodes the nice value and the resource limits. */
    public static List<Long> limits(FrameReader r) throws FrameException {
        List<Long> limits = new ArrayList<>();
        for (int i = count(r, 8); i > 0; i--) {
            limits.add(r.int64());
        }
        r.requireEnd();
        return limits;
    }

    /** Encodes a list of texts. */
    public static byte[] texts(List<String> texts) {
        FrameWriter w = writer().putInt(texts.size());
        texts.forEach(w::putString);
        return w.payload();
    }

    /** Decodes a list of texts. */
    public static List<String> texts(FrameReader r) throws FrameException {
        List<String> texts = new ArrayList<>();
        for (int i = count(r, 4); i > 0; i--) {
            texts.add(r.string(MAX_TEXT_BYTES));
        }
        return texts;
    }

    /**
     * A captured process, and the pages that must be transferred.
     *
     * @param image state of the process
     * @param pageRuns the pages that must be transferred
     * @param wholeMappings mappings for which the target node has no file, so that all their content comes from
     *     transferred pages
     * @param usage processor time and other resources that the process has used
     * @param hugePages whether the process may get transparent huge pages
     */
    public record CapturedProcess(
            ProcessImage image,
            List<PageRun> pageRuns,
            List<Vma> wholeMappings,
            ProcessUsage usage,
            boolean hugePages) {
        /** Copies the lists. */
        public CapturedProcess {
            pageRuns = List.copyOf(pageRuns);
            wholeMappings = List.copyOf(wholeMappings);
        }

        /** Creates a captured process whose used resources are unknown. */
        public CapturedProcess(ProcessImage image, List<PageRun> runs, List<Vma> whole) {
            this(image, runs, whole, ProcessUsage.NONE, true);
        }
    }

    /** Encodes a captured process for a move. */
    public static byte[] capturedProcess(CapturedProcess c) {
        FrameWriter w = writer().putBoolean(c.hugePages());
        usage(w, c.usage().total());
        w.putInt(c.usage().threads().size());
        c.usage().threads().forEach((tid, usage) -> usage(w.putInt(tid), usage));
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
        boolean hugePages = r.bool();
        ResourceUsage whole = usage(r);
        Map<Integer, ResourceUsage> threads = new HashMap<>();
        for (int i = count(r, ResourceUsage.COUNTS * Long.BYTES); i > 0; i--) {
            threads.put(r.int32(), usage(r));
        }
        CapturedProcess c = state(r, true);
        List<ThreadTimer> timers = new ArrayList<>();
        for (int i = count(r, TIMER_BYTES); i > 0; i--) {
            timers.add(new ThreadTimer(r.int32(), r.int32(), r.int32(), r.int64(), r.int32(), r.int64(), r.int64()));
        }
        List<OpenMemory> open = new ArrayList<>();
        for (int i = count(r, OPEN_MEMORY_BYTES); i > 0; i--) {
            open.add(openMemory(r));
        }
        ProcessSettings settings = settings(r);
        r.requireEnd();
        return new CapturedProcess(
                c.image().withTimers(timers).withOpenMemory(open).withSettings(settings),
                c.pageRuns(),
                c.wholeMappings(),
                new ProcessUsage(whole, threads),
                hugePages);
    }

    /** Decodes a captured process that a host of release 1b1cbce has sent. */
    public static CapturedProcess legacyCapturedProcess(FrameReader r) throws FrameException {
        CapturedProcess captured = state(r, false);
        r.requireEnd();
        return captured;
    }

    private static void settings(FrameWriter w, ProcessSettings s) {
        w.putInt(s.protectionKeys())
                .putInt(s.futureLocks())
                .putInt(s.processorTimers().size());
        s.processorTimers()
                .forEach(t -> w.putInt(t.which()).putLong(t.intervalMicros()).putLong(t.remainingMicros()));
    }

    private static ProcessSettings settings(FrameReader r) throws FrameException {
        int protectionKeys = r.int32();
        int futureLocks = r.int32();
        List<ProcessSettings.ProcessorTimer> timers = new ArrayList<>();
        for (int i = count(r, Integer.BYTES + 2 * Long.BYTES); i > 0; i--) {
            timers.add(new ProcessSettings.ProcessorTimer(r.int32(), r.int64(), r.int64()));
        }
        return new ProcessSettings(protectionKeys, futureLocks, timers);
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
        for (int i = count(r, Integer.BYTES); i > 0; i--) {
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
        for (int i = count(r, 2 * Long.BYTES); i > 0; i--) {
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

    /**
     * Encodes an image for the journal. Omits the timers, because the home node's kernel still has the timers of the
     * deputy.
     */
    public static byte[] journalImage(ProcessImage image) {
        FrameWriter w = writer();
        state(w, new CapturedProcess(image, List.of(), List.of()));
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
        runs(w, c.pageRuns());
        mappings(w, c.wholeMappings());
        p.threads().forEach(t -> scheduling(w, t.scheduling()));
        w.putLong(p.clockNanos());
    }

    /**
     * Decodes an image from the journal. Also decodes images of the previous release.
     *
     * @param withScheduling whether the image contains the scheduling settings of the threads
     */
    public static ProcessImage journalImage(FrameReader r, boolean withScheduling) throws FrameException {
        ProcessImage image = state(r, withScheduling).image();
        r.requireEnd();
        return image;
    }

    private static CapturedProcess state(FrameReader r, boolean withScheduling) throws FrameException {
        int pid = r.int32();
        long base = r.int64();
        int slots = r.int32();
        List<ThreadImage> threads = new ArrayList<>();
        for (int i = count(r, 64); i > 0; i--) {
            threads.add(thread(r));
        }
        List<Vma> mappings = mappings(r);
        byte[] actions = r.bytes(MAX_BLOCK_BYTES);
        List<Long> memoryMap = new ArrayList<>();
        for (int i = count(r, 8); i > 0; i--) {
            memoryMap.add(r.int64());
        }
        byte[] auxv = r.bytes(MAX_BLOCK_BYTES);
        List<byte[]> pending = blocks(r);
        String name = r.string(MAX_TEXT_BYTES);
        List<PageRun> runs = runs(r);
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

    /**
     * Reads the number of elements of a list. Fails if the rest of the frame is too short for this number of elements
     * with at least {@code bytesEach} bytes each.
     */
    private static int count(FrameReader r, int bytesEach) throws FrameException {
        int count = r.int32();
        if (count < 0 || (long) count * bytesEach > r.remaining()) {
            throw new FrameException(
                    FrameException.Problem.OVERSIZED, "a list of " + count + " in " + r.remaining() + " bytes");
        }
        return count;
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
        byte[] extended = r.bytes(MAX_BLOCK_BYTES);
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
        return new ThreadScheduling(r.bytes(MAX_BLOCK_BYTES), r.bytes(MAX_BLOCK_BYTES), r.int64());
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
        for (int i = count(r, 46); i > 0; i--) {
            mappings.add(new Vma(
                    r.int64(),
                    r.int64(),
                    r.u8(),
                    r.bool(),
                    r.int64(),
                    r.string(MAX_TEXT_BYTES),
                    r.int64(),
                    r.string(MAX_TEXT_BYTES),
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
        for (int i = count(r, 4); i > 0; i--) {
            blocks.add(r.bytes(MAX_BLOCK_BYTES));
        }
        return blocks;
    }
}
