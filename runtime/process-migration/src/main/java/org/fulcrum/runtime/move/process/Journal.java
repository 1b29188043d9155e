package org.fulcrum.runtime.move.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.postal.codec.FrameWriter;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.core.residency.Takeover;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.deputy.DeputyRecovery.Stage;
import org.fulcrum.runtime.linux.deputy.HomeProcess;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.rules.WithheldCpuVariable;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.wire.ImageCodec;
import org.fulcrum.runtime.wire.UntaggedImage;
import org.fulcrum.runtime.wire.Wire;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves what a restarted runtime must know about the processes whose home is this node. Each process has one file,
 * which is always replaced as a whole. The files are in the run directory, which exists as long as the processes: until
 * the machine shuts down. Only root can read the files, because they contain processor registers.
 *
 * <p>Replacing the file commits a move. Before that, the move has not happened.
 */
public final class Journal {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
    private static final int VERSION = 4;
    /** Older file version that can still be read. Its image has no sections. */
    private static final int UNTAGGED_VERSION = 3;
    /** Oldest file version that can still be read. Its image also lacks the scheduling settings of the threads. */
    private static final int MIN_VERSION = 2;

    private static final int MAX_NAME_BYTES = 256;
    private static final int MAX_WORDS_BYTES = 4096;
    private static final int MAX_RECORD_BYTES = ImageCodec.MAX_BYTES + FrameStream.MAX_FRAME_BYTES;
    private static final String TERMS = ".terms";
    private static final List<String> SWITCHES = List.of("on", "off");

    private final Path directory;

    /**
     * Content of one file.
     *
     * @param kind whether the process runs at home, is frozen at home, or is away
     * @param pid pid of the process
     * @param startTicks start time of the process in clock ticks since boot; distinguishes the process from a later
     *     process with the same pid
     * @param uid user id of the owner
     * @param gid group id of the process
     * @param epoch epoch of the live copy
     * @param withheld processor features that the program's environment keeps it from using
     * @param image for FROZEN, the state that must be restored; for AWAY, the state at the last capture
     * @param away for AWAY, the location of the body; otherwise null
     */
    public record Entry(
            Takeover.Entry kind,
            int pid,
            long startTicks,
            int uid,
            int gid,
            long epoch,
            CpuFeatures withheld,
            ProcessImage image,
            @Nullable AwayLocation away) {
        /** Returns the name of the node with the live copy. */
        public String node(String home) {
            return away == null ? home : away.node();
        }

        /** Returns this entry for another deputy of the same body, or with another location. */
        public Entry with(ProcessId deputy, AwayLocation location) {
            return new Entry(kind, deputy.pid(), deputy.startTicks(), uid, gid, epoch, withheld, image, location);
        }
    }

    /**
     * Location of a body, and the state of its deputy.
     *
     * @param node name of the host
     * @param address address for reconnecting to the body
     * @param knownFiles paths of the mapped files that are unchanged at home
     * @param stage stage of the deputy: being parked, parked, or being turned back into the program
     */
    public record AwayLocation(String node, HostLink.ReattachAddress address, Set<String> knownFiles, Stage stage) {
        public AwayLocation {
            knownFiles = Set.copyOf(knownFiles);
        }

        public AwayLocation withStage(Stage next) {
            return new AwayLocation(node, address, knownFiles, next);
        }

        public AwayLocation withToken(String token) {
            return new AwayLocation(
                    node, new HostLink.ReattachAddress(address.host(), address.port(), token), knownFiles, stage);
        }
    }

    /** Opens the journal in a run directory. Creates the journal's directory if it is missing. */
    public Journal(Path runDirectory) throws IOException {
        directory = runDirectory.resolve("journal");
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Records that the process runs at home. */
    void recordHome(ManagedProcess process, long epoch) {
        write(process, Takeover.Entry.HOME, epoch, ProcessImage.EMPTY, null);
        delete(resultsFile(process.pid()));
    }

    /** Records that the process is away. In a move to another node, this call is the commit. */
    public Entry recordAway(ManagedProcess process, long epoch, ProcessImage image, AwayLocation location) {
        return write(process, Takeover.Entry.AWAY, epoch, image, location);
    }

    /** Returns the file with the latest call results of a process that is away. */
    public Path resultsFile(int pid) {
        return directory.resolve(pid + ".results");
    }

    /**
     * Returns the crash record of one move: the state that a new runtime must restore if this runtime crashes.
     * {@link HomeProcess} updates the record while it controls the process.
     *
     * @param epoch epoch of the process at home when {@link HomeProcess} no longer controls it
     */
    public HomeProcess.CrashRecord crashRecord(ManagedProcess process, long epoch) {
        return new HomeProcess.CrashRecord() {
            @Override
            public void saveUndo(ProcessImage undo) {
                write(process, Takeover.Entry.FROZEN, epoch, undo, null);
            }

            @Override
            public void clearUndo() {
                recordHome(process, epoch);
            }
        };
    }

    private Entry write(
            ManagedProcess p, Takeover.Entry kind, long epoch, ProcessImage image, @Nullable AwayLocation away) {
        Entry entry = new Entry(kind, p.pid(), p.startTicks(), p.uid(), p.gid(), epoch, p.withheld(), image, away);
        record(entry);
        return entry;
    }

    /** Replaces the entry of a process. */
    public void record(Entry entry) {
        replace(file(entry.pid()), entry.pid(), encode(entry));
    }

    /** Returns the content of an entry's file. */
    public static byte[] encode(Entry entry) {
        FrameWriter writer = new FrameWriter(MAX_RECORD_BYTES)
                .putU8(VERSION)
                .putU8(entry.kind().code())
                .putInt(entry.pid())
                .putLong(entry.startTicks())
                .putInt(entry.uid())
                .putInt(entry.gid())
                .putLong(entry.epoch())
                .putString(WithheldCpuVariable.format(entry.withheld()))
                .putBytes(ImageCodec.journalImage(entry.image()))
                .putBoolean(entry.away() != null);
        AwayLocation away = entry.away();
        if (away != null) {
            writer.putString(away.node())
                    .putString(away.address().host())
                    .putInt(away.address().port())
                    .putString(away.address().token())
                    .putString(away.stage().name())
                    .putBytes(Wire.texts(List.copyOf(away.knownFiles())));
        }
        return writer.payload();
    }

    private static void replace(Path file, int pid, byte[] content) {
        Path next = file.resolveSibling(file.getFileName() + ".new");
        try {
            Files.write(next, content);
            Files.move(next, file, ATOMIC_MOVE, REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the journal of process " + pid + ": " + e.getMessage(), e);
        }
    }

    /**
     * Saves the terms of a process in a separate file, because they change at other times than the rest. The terms must
     * be saved before the process is recorded. Otherwise, a new process could get the terms of an earlier process with
     * the same pid.
     */
    void terms(int pid, ProcessTerms terms) {
        Path file = directory.resolve(pid + TERMS);
        if (terms.equals(ProcessTerms.DEFAULT)) {
            delete(file);
        } else {
            String line =
                    terms.kind().word() + (terms.automatic() ? " on" : " off") + (terms.otherSites() ? " on" : " off");
            replace(file, pid, line.getBytes(UTF_8));
        }
    }

    /**
     * Returns the saved terms of a process. If the terms cannot be read, nodes do not move the process automatically.
     */
    ProcessTerms terms(int pid) {
        Path file = directory.resolve(pid + TERMS);
        try {
            String[] words = Files.readString(file).split(" ", -1);
            Optional<ProcessTerms.Kind> kind = ProcessTerms.Kind.parse(words[0]);
            boolean valid = words.length == 3 && SWITCHES.contains(words[1]) && SWITCHES.contains(words[2]);
            if (valid && kind.isPresent()) {
                return new ProcessTerms(kind.get(), words[1].equals("on"), words[2].equals("on"));
            }
            LOG.error(LogEvent.FILE_ERROR, "ignoring the damaged file {}; process {} moves only on request", file, pid);
        } catch (NoSuchFileException none) {
            return ProcessTerms.DEFAULT;
        } catch (IOException unreadable) {
            LOG.error(
                    LogEvent.FILE_ERROR,
                    "cannot read the terms of process {}; it moves only on request: {}",
                    pid,
                    unreadable.toString());
        }
        return ProcessTerms.DEFAULT.with(ProcessTerms.Change.NOT_AUTOMATIC);
    }

    /** Deletes the files of a process that no longer exists. */
    public void forget(int pid) {
        delete(file(pid));
        delete(resultsFile(pid));
        delete(directory.resolve(pid + TERMS));
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn(LogEvent.FILE_ERROR, "cannot delete {}: {}", file, e.getMessage());
        }
    }

    /** Returns the entry of a process. */
    public Entry read(int pid) throws IOException {
        return decode(Files.readAllBytes(file(pid)));
    }

    /** Returns the entry of a process, if it has one. */
    public Optional<Entry> find(int pid) throws IOException {
        try {
            return Optional.of(read(pid));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
    }

    /** Returns the entries that an earlier runtime has left. Logs and skips files that cannot be read. */
    public List<Entry> read() {
        List<Entry> entries = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*[0-9]")) {
            for (Path file : files) {
                try {
                    entries.add(decode(Files.readAllBytes(file)));
                } catch (IOException e) {
                    LOG.error(LogEvent.FILE_ERROR, "skipping the unreadable journal file {}: {}", file, e.getMessage());
                }
            }
        } catch (IOException e) {
            LOG.error(LogEvent.FILE_ERROR, "cannot list the journal directory {}: {}", directory, e.getMessage());
        }
        return entries;
    }

    /** Reads the content of an entry's file. */
    public static Entry decode(byte[] bytes) throws IOException {
        FrameReader r = new FrameReader(bytes);
        int version = r.u8();
        if (version < MIN_VERSION || version > VERSION) {
            throw new IOException("this release cannot read version " + version);
        }
        Takeover.Entry kind = kind(r.u8());
        int pid = r.int32();
        long start = r.int64();
        int uid = r.int32();
        int gid = r.int32();
        long epoch = r.int64();
        CpuFeatures withheld = WithheldCpuVariable.parse(r.string(MAX_WORDS_BYTES));
        FrameReader stored = new FrameReader(r.bytes(MAX_RECORD_BYTES));
        ProcessImage image = version == VERSION
                ? ImageCodec.journalImage(stored)
                : UntaggedImage.ofJournal(stored, version == UNTAGGED_VERSION);
        AwayLocation away = r.bool() ? readLocation(r) : null;
        r.requireEnd();
        return new Entry(kind, pid, start, uid, gid, epoch, withheld, image, away);
    }

    private static Takeover.Entry kind(int code) throws IOException {
        return Arrays.stream(Takeover.Entry.values())
                .filter(k -> k.code() == code)
                .findFirst()
                .orElseThrow(() -> new IOException("this release does not know the entry kind " + code));
    }

    private static AwayLocation readLocation(FrameReader r) throws IOException {
        String node = r.string(MAX_NAME_BYTES);
        HostLink.ReattachAddress link =
                new HostLink.ReattachAddress(r.string(MAX_NAME_BYTES), r.int32(), r.string(MAX_NAME_BYTES));
        Stage stage = Stage.valueOf(r.string(MAX_NAME_BYTES));
        return new AwayLocation(node, link, Set.copyOf(Wire.texts(new FrameReader(r.bytes(MAX_RECORD_BYTES)))), stage);
    }

    private Path file(int pid) {
        return directory.resolve(Integer.toString(pid));
    }
}
