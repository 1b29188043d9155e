package org.fulcrum.runtime.job.records;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.wire.RecordFiles;

/** The records of job moves in the state directory. They survive a cut in power. Thread-safe. */
public final class MoveRecords {

    private static final int VERSION = 1;

    private static final String STATUS = ".status";
    private static final Duration LIFETIME = Duration.ofDays(30);
    private static final Duration LATEST = Duration.ofMinutes(5);
    private static final Duration LISTED = Duration.ofDays(7);
    private static final Comparator<MoveRecord> IN_LIFE_OF_JOB = Comparator.<MoveRecord>comparingLong(
                    r -> r.job().epoch())
            .thenComparing(r -> r.state().isOfOldHome());

    private final RecordFiles<MoveRecord> files;
    private final Map<String, MoveRecord> byId = new ConcurrentHashMap<>();

    /** Reads all records. An unreadable record is logged and skipped, so its job stays frozen. */
    public MoveRecords(Path stateDirectory) throws IOException {
        files = new RecordFiles<>(stateDirectory.resolve("job-moves"), ".move", MoveRecord.class, VERSION);
        files.readAll().forEach(record -> byId.put(record.moveId(), record));
    }

    /** Returns when the record is on the disk. Only one thread at a time may store a record of one move. */
    public void store(MoveRecord record) throws IOException {
        files.store(record.moveId(), record);
        byId.put(record.moveId(), record);
    }

    public Collection<MoveRecord> all() {
        return byId.values();
    }

    public Optional<MoveRecord> get(String moveId) {
        return Optional.ofNullable(byId.get(moveId));
    }

    /** Returns the record of the move that has brought a job to this node. */
    public Optional<MoveRecord> arrivalOf(Job job) {
        return all().stream()
                .filter(r -> r.state() == JobHandover.RUNNING
                        && r.job().id().equals(job.id())
                        && r.job().epoch() == job.epoch())
                .findFirst();
    }

    /** Returns whether a job has left its first processes in order to be rebuilt below a guard. */
    public boolean isRebuiltInPlace(Job job) {
        return all().stream()
                .anyMatch(r -> r.state() == JobHandover.LEFT
                        && r.isInPlace()
                        && r.job().id().equals(job.id())
                        && r.job().epoch() == job.epoch());
    }

    /** Returns the facts about the copy that a resume replaces in place; empty for any other arrival. */
    public Optional<MoveRecord.Copy> originalOf(MoveRecord arrival) {
        return get(arrival.image())
                .filter(stored -> stored.isInPlace()
                        && stored.job().epoch() + 1 == arrival.job().epoch()
                        && stored.copy().boot().equals(arrival.copy().boot()))
                .map(MoveRecord::copy);
    }

    /** Stores the scratch entries of a new checkpoint, if the job has the scratch directories of this node. */
    public synchronized void noteCheckpointScratch(Job job, List<ScratchEntry> entries) throws IOException {
        Optional<MoveRecord> arrival = arrivalOf(job)
                .filter(found -> found.isInPlace() && !found.copy().scratch().equals(entries));
        if (arrival.isPresent()) {
            store(arrival.get().with(arrival.get().job(), arrival.get().copy().withScratch(entries, "")));
        }
    }

    /** Stores when a copy has died that had the scratch directories of this node. Only the first call counts. */
    public synchronized void noteCrash(String moveId, long millis) throws IOException {
        Optional<MoveRecord> arrival = get(moveId)
                .filter(found -> found.isInPlace()
                        && found.copy().crashMillis() == 0
                        && found.state() == JobHandover.RUNNING
                        && waitStatus(found).isEmpty());
        if (arrival.isPresent()) {
            store(arrival.get().with(arrival.get().job(), arrival.get().copy().withCrash(millis)));
        }
    }

    /**
     * Returns the facts with the entries that a job has last taken from the scratch directories of this node, its first
     * home. A job that was rebuilt in place has taken them at its next move or its last checkpoint.
     */
    public MoveRecord.Copy lastWithScratch(MoveRecord departure) {
        return arrivalOf(departure.job().atNextHome())
                .filter(MoveRecord::isInPlace)
                .map(arrival -> all().stream()
                        .filter(r -> r.state() == JobHandover.LEFT
                                && r.job().id().equals(arrival.job().id())
                                && r.job().epoch() == arrival.job().epoch())
                        .findFirst()
                        .orElse(arrival))
                .orElse(departure)
                .copy();
    }

    /** Returns the record of the job's last arrival or departure. */
    public Optional<MoveRecord> lastOf(String jobId) {
        return all().stream()
                .filter(r -> r.job().id().equals(jobId))
                .filter(r -> r.state() == JobHandover.RUNNING || r.state() == JobHandover.LEFT)
                .max(IN_LIFE_OF_JOB);
    }

    /**
     * Returns the last arrival or departure of the jobs that have moved within 5 minutes before the newest record,
     * unless they have ended here. The list of jobs forgets a job after 7 days, so older records do not count.
     */
    public List<MoveRecord> latestOutcomes() {
        long since = Math.max(
                all().stream().mapToLong(this::storedMillis).max().orElse(0) - LATEST.toMillis(),
                System.currentTimeMillis() - LISTED.toMillis());
        return all().stream()
                .filter(record -> storedMillis(record) >= since)
                .filter(record -> waitStatus(record).isEmpty()
                        && lastOf(record.job().id()).equals(Optional.of(record)))
                .toList();
    }

    /** Returns the last departure of each job that has not come back, the oldest one first. */
    public List<MoveRecord> lastDepartures() {
        Map<String, MoveRecord> lastByJob = new HashMap<>();
        all().stream()
                .filter(r -> r.state() == JobHandover.RUNNING || r.state() == JobHandover.LEFT)
                .sorted(IN_LIFE_OF_JOB)
                .forEach(r -> lastByJob.put(r.job().id(), r));
        return lastByJob.values().stream()
                .filter(r -> r.state() == JobHandover.LEFT)
                .sorted(Comparator.comparingLong(r -> r.job().startedMillis()))
                .toList();
    }

    public long storedMillis(MoveRecord record) {
        return files.fileOf(record.moveId()).toFile().lastModified();
    }

    /** Returns the file into which the keeper writes the job's status. */
    public Path statusFile(String moveId) {
        return files.directory().resolve(moveId + STATUS);
    }

    public OptionalInt waitStatus(MoveRecord arrival) {
        try {
            return OptionalInt.of(Integer.parseInt(
                    Files.readString(statusFile(arrival.moveId())).strip()));
        } catch (IOException | NumberFormatException notWritten) {
            return OptionalInt.empty();
        }
    }

    /** Removes the records of moves that have ended, 30 days after the move and after the end of the job. */
    public void removeOld() throws IOException {
        long limit = System.currentTimeMillis() - LIFETIME.toMillis();
        for (MoveRecord record : all()) {
            List<Path> paths = List.of(statusFile(record.moveId()), files.fileOf(record.moveId()));
            if (record.state().isFinal()
                    && paths.stream().allMatch(file -> file.toFile().lastModified() < limit)
                    && !record.firstProcess().isAlive()) {
                for (Path file : paths) {
                    Files.deleteIfExists(file);
                }
                byId.remove(record.moveId());
            }
        }
    }

    /** Removes the record of an ended move that no other node asks about. */
    public void remove(String moveId) throws IOException {
        if (get(moveId).filter(record -> record.state().isFinal()).isPresent()) {
            files.delete(moveId);
            byId.remove(moveId);
        }
    }
}
