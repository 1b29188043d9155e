package org.fulcrum.runtime.move.job;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.wire.RecordCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The records of job moves in the state directory. They survive a cut in power. Thread-safe. */
final class MoveRecords {
    private static final Logger LOG = LoggerFactory.getLogger(MoveRecords.class);
    private static final int VERSION = 1;
    private static final String RECORD = ".move";
    private static final String STATUS = ".status";
    private static final Duration LIFETIME = Duration.ofDays(30);

    private final Path directory;
    private final Map<String, MoveRecord> byId = new ConcurrentHashMap<>();

    /** Reads all records. An unreadable record is logged and skipped, so its job stays frozen. */
    MoveRecords(Path stateDirectory) throws IOException {
        directory = stateDirectory.resolve("job-moves");
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + RECORD)) {
            files.forEach(this::read);
        }
    }

    private void read(Path file) {
        try {
            FrameReader in = new FrameReader(Files.readAllBytes(file));
            int version = in.u8();
            if (version != VERSION) {
                throw new IOException("this release cannot read version " + version);
            }
            MoveRecord record = RecordCodec.decode(MoveRecord.class, in);
            byId.put(record.moveId(), record);
        } catch (IOException e) {
            LOG.error(LogEvent.FILE_ERROR, "skipping the unreadable record {}: {}", file, e.getMessage());
        }
    }

    static void createPrivate(Path directory) throws IOException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Returns when the record is on the disk. Only one thread at a time may store a record of one move. */
    void store(MoveRecord record) throws IOException {
        if (!Files.exists(directory)) {
            createPrivate(directory);
            force(directory.resolve(".."));
        }
        Path next = directory.resolve(record.moveId() + ".new");
        try (OutputStream out = Files.newOutputStream(next)) {
            out.write(VERSION);
            out.write(RecordCodec.encode(MoveRecord.class, record));
        }
        force(next);
        Files.move(next, directory.resolve(record.moveId() + RECORD), StandardCopyOption.ATOMIC_MOVE);
        force(directory);
        byId.put(record.moveId(), record);
    }

    private static void force(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            channel.force(true);
        }
    }

    Collection<MoveRecord> all() {
        return byId.values();
    }

    Optional<MoveRecord> get(String moveId) {
        return Optional.ofNullable(byId.get(moveId));
    }

    /** Returns the record of the move that has brought a job to this node. */
    Optional<MoveRecord> arrivalOf(Job job) {
        return all().stream()
                .filter(r -> r.state() == JobHandover.RUNNING
                        && r.job().id().equals(job.id())
                        && r.job().epoch() == job.epoch())
                .findFirst();
    }

    /** Returns the record of the job's last arrival or departure. */
    Optional<MoveRecord> lastOf(String jobId) {
        return all().stream()
                .filter(r -> r.job().id().equals(jobId))
                .filter(r -> r.state() == JobHandover.RUNNING || r.state() == JobHandover.LEFT)
                .max(Comparator.<MoveRecord>comparingLong(r -> r.job().epoch())
                        .thenComparing(r -> r.state().isOfOldHome()));
    }

    /** Returns the file into which the keeper writes the job's status. */
    Path statusFile(String moveId) {
        return directory.resolve(moveId + STATUS);
    }

    OptionalInt waitStatus(MoveRecord arrival) {
        try {
            return OptionalInt.of(Integer.parseInt(
                    Files.readString(statusFile(arrival.moveId())).strip()));
        } catch (IOException | NumberFormatException notWritten) {
            return OptionalInt.empty();
        }
    }

    /** Removes the records of moves that have ended, 30 days after the move and after the end of the job. */
    void removeOld() throws IOException {
        long limit = System.currentTimeMillis() - LIFETIME.toMillis();
        for (MoveRecord record : all()) {
            List<Path> files = List.of(statusFile(record.moveId()), directory.resolve(record.moveId() + RECORD));
            if (record.state().isFinal()
                    && files.stream().allMatch(file -> file.toFile().lastModified() < limit)
                    && !record.firstProcess().isAlive()) {
                for (Path file : files) {
                    Files.deleteIfExists(file);
                }
                byId.remove(record.moveId());
            }
        }
    }
}
