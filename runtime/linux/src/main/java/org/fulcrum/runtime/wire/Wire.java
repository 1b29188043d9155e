package org.fulcrum.runtime.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.fulcrum.postal.codec.FrameException;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.postal.codec.FrameWriter;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.platform.BodyLayout;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.HomecomingCause;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.security.Identity;

/**
 * Encodes and decodes the frames of a move, except images ({@link ImageCodec}) and pages. Numbers are little-endian.
 * Fields have the same order as in the records. Readers ignore fields that a later release has appended. Thread-safe.
 */
public final class Wire {
    static final int MAX_TEXT_BYTES = 8192;
    static final int MAX_BLOCK_BYTES = 64 << 10;

    private Wire() {}

    /** Returns a writer for one frame of at most 32 MiB. */
    public static FrameWriter writer() {
        return new FrameWriter(FrameStream.MAX_FRAME_BYTES);
    }

    /** Encodes the first frame of a connection. */
    public static byte[] open(String number, int purpose, boolean mayEndTls) {
        FrameWriter w = writer().putString(number).putU8(purpose);
        return (mayEndTls ? w.putBoolean(true) : w).payload();
    }

    /**
     * The payload of REATTACHED.
     *
     * @param protocol the version in which the host serves the body
     * @param vdso the vdso that the program expects
     */
    public record Reattached(boolean frozen, int protocol, byte[] vdso) {}

    /** Encodes the payload of REATTACHED. */
    public static byte[] reattached(Reattached answer) {
        return writer().putBoolean(answer.frozen())
                .putU8(answer.protocol())
                .putBytes(answer.vdso())
                .payload();
    }

    /** Decodes the payload of REATTACHED. */
    public static Reattached reattached(byte[] payload) throws FrameException {
        FrameReader r = new FrameReader(payload);
        return new Reattached(r.bool(), r.u8(), r.bytes(payload.length));
    }

    /** Encodes one text, of which at most 2,000 characters are kept. */
    public static byte[] text(String text) {
        return writer().putString(shortened(text)).payload();
    }

    /** Decodes one text. */
    public static String text(byte[] payload) throws FrameException {
        return new FrameReader(payload).string(MAX_TEXT_BYTES);
    }

    private static String shortened(String text) {
        return text.length() > 2000 ? text.substring(0, 2000) : text;
    }

    /** Encodes the payload of NEED_HOME. */
    public static byte[] homecomingCause(HomecomingCause cause) {
        FrameWriter w =
                writer().putString(shortened(cause.text())).putU8(cause.kind().code());
        w.putBoolean(cause.descriptor().isPresent());
        cause.descriptor().ifPresent(w::putInt);
        return w.payload();
    }

    /** Decodes the payload of NEED_HOME. */
    public static HomecomingCause homecomingCause(FrameReader r) throws FrameException {
        String text = r.string(MAX_TEXT_BYTES);
        return new HomecomingCause(
                HomecomingCause.Kind.of(r.u8()), text, r.bool() ? OptionalInt.of(r.int32()) : OptionalInt.empty());
    }

    /** Encodes the identity of one file. */
    public static byte[] fileIdentity(FileIdentity file) {
        return put(writer(), file).payload();
    }

    /** Writes hash and stamp as one text. */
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
     * @param innerPid pid that the program sees; differs from {@code pid} in a PID namespace
     * @param nice lowest nice value of the threads if it is above 0, and otherwise 0
     * @param uid user id of the process
     * @param gid group id of the process
     * @param monotonicNanos CLOCK_MONOTONIC at home when this record was created, in nanoseconds
     * @param bootNanos CLOCK_BOOTTIME at home at the same time, in nanoseconds
     * @param rawLeadNanos time by which CLOCK_MONOTONIC_RAW is ahead of CLOCK_MONOTONIC at home
     * @param epoch epoch of the new body if the move succeeds
     * @param files files that the process maps
     * @param vdso content of the vDSO, the code that the home node's kernel maps into every process
     * @param processors mask of the home node's processors
     * @param source node that will send the pages
     */
    public record Prepare(
            String home,
            int pid,
            int innerPid,
            int nice,
            int uid,
            int gid,
            long monotonicNanos,
            long bootNanos,
            long rawLeadNanos,
            long epoch,
            List<FileIdentity> files,
            byte[] vdso,
            byte[] processors,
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
                .putInt(p.innerPid())
                .putInt(p.nice())
                .putInt(p.uid())
                .putInt(p.gid())
                .putLong(p.monotonicNanos())
                .putLong(p.bootNanos())
                .putLong(p.rawLeadNanos())
                .putLong(p.epoch())
                .putInt(p.files().size());
        p.files().forEach(f -> put(w, f));
        return w.putBytes(p.vdso())
                .putBytes(p.processors())
                .putString(p.source().site())
                .putString(p.source().name())
                .payload();
    }

    /** Decodes the data for an empty body. */
    public static Prepare prepare(FrameReader r) throws FrameException {
        String home = r.string(MAX_TEXT_BYTES);
        int pid = r.int32();
        int innerPid = r.int32();
        int nice = r.int32();
        int uid = r.int32();
        int gid = r.int32();
        long monotonic = r.int64();
        long boot = r.int64();
        long rawLead = r.int64();
        long epoch = r.int64();
        List<FileIdentity> files = new ArrayList<>();
        for (int i = count(r, 8); i > 0; i--) {
            files.add(fileIdentity(r));
        }
        byte[] vdso = r.bytes(MAX_BLOCK_BYTES);
        byte[] processors = r.bytes(MAX_BLOCK_BYTES);
        Identity source = Identity.node(r.string(MAX_TEXT_BYTES), r.string(MAX_TEXT_BYTES));
        return new Prepare(
                home, pid, innerPid, nice, uid, gid, monotonic, boot, rawLead, epoch, files, vdso, processors, source);
    }

    /** Encodes the mappings of a running body. */
    public static byte[] layout(BodyLayout layout) {
        FrameWriter w = writer().putInt(layout.mappings().size());
        layout.mappings()
                .forEach(v -> w.putLong(v.start())
                        .putLong(v.end())
                        .putU8(v.protection())
                        .putString(v.path()));
        w.putInt(layout.unfinished().size());
        layout.unfinished().forEach(range -> w.putLong(range.start()).putLong(range.end()));
        return w.payload();
    }

    /** Decodes the mappings of a running body. */
    public static BodyLayout layout(FrameReader r) throws FrameException {
        List<Vma> mappings = new ArrayList<>();
        for (int i = count(r, 2 * Long.BYTES); i > 0; i--) {
            mappings.add(new Vma(r.int64(), r.int64(), r.u8(), false, 0, "", 0, r.string(MAX_TEXT_BYTES)));
        }
        List<BodyLayout.Range> unfinished = new ArrayList<>();
        for (int i = count(r, 2 * Long.BYTES); i > 0; i--) {
            unfinished.add(new BodyLayout.Range(r.int64(), r.int64()));
        }
        return new BodyLayout(mappings, unfinished);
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
     * Reads the number of elements of a list. Fails if the rest of the frame is too short for this number of elements
     * with at least {@code bytesEach} bytes each.
     */
    static int count(FrameReader r, int bytesEach) throws FrameException {
        int count = r.int32();
        if (count < 0 || (long) count * bytesEach > r.remaining()) {
            throw new FrameException(
                    FrameException.Problem.OVERSIZED, "a list of " + count + " in " + r.remaining() + " bytes");
        }
        return count;
    }
}
