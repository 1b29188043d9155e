package org.fulcrum.runtime.jobmanager;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.linux.sys.DurableFiles;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entries of a node's jobs, and their file. Each change appends one line, and the last line of a job counts.
 * Thread-safe.
 */
final class JobTable {
    /** Max number of stored jobs that no longer run here. */
    static final int MAX_CLOSED = 1000;

    static final Duration MAX_AGE = Duration.ofDays(7);

    private static final Logger LOG = LoggerFactory.getLogger(JobTable.class);
    private static final String FORMAT = "fulcrum-jobs 1";

    private final Path file;
    private final Map<String, JobEntry> running = new LinkedHashMap<>();

    /** The oldest entry is first. */
    private final Map<String, JobEntry> closed = new LinkedHashMap<>();

    private int appendedLines;
    private boolean incomplete;

    JobTable(Path stateDirectory) {
        file = stateDirectory.resolve("job-list");
        try {
            if (Files.exists(file)) {
                read();
            }
        } catch (IOException failed) {
            LOG.error(LogEvent.FILE_ERROR, "cannot read {}, starting without jobs: {}", file, TextFile.cause(failed));
        }
        rewrite();
    }

    private void read() throws IOException {
        List<String> lines = new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                .lines()
                .toList();
        if (lines.isEmpty() || !lines.getFirst().equals(FORMAT)) {
            Path saved =
                    Files.move(file, file.resolveSibling("job-list.unreadable"), StandardCopyOption.REPLACE_EXISTING);
            throw new IOException("its format is unknown; the file is now " + saved);
        }
        int damagedLines = 0;
        for (String line : lines.subList(1, lines.size())) {
            try {
                index(JobJson.GSON.fromJson(line, JobEntry.class));
            } catch (RuntimeException damaged) {
                damagedLines++;
            }
        }
        if (damagedLines > 0) {
            LOG.warn(LogEvent.FILE_ERROR, "skipping the damaged lines of {}: {}", file, damagedLines);
        }
    }

    synchronized Optional<JobEntry> get(String id) {
        expire();
        return Optional.ofNullable(running.getOrDefault(id, closed.get(id)));
    }

    synchronized List<Job> running() {
        return running.values().stream().map(JobEntry::job).toList();
    }

    synchronized List<JobEntry> all() {
        expire();
        return Stream.concat(closed.values().stream(), running.values().stream())
                .toList();
    }

    /** Stores an entry. Does not wait for the disk. */
    synchronized void put(JobEntry entry) {
        index(entry);
        try {
            Files.writeString(file, JobJson.GSON.toJson(entry) + "\n", StandardOpenOption.APPEND);
            appendedLines++;
        } catch (IOException failed) {
            markIncomplete(failed);
        }
    }

    private void index(JobEntry entry) {
        running.remove(entry.job().id());
        closed.remove(entry.job().id());
        (entry.isRunning() ? running : closed).put(entry.job().id(), entry);
        expire();
    }

    private void expire() {
        long oldestMillis = System.currentTimeMillis() - MAX_AGE.toMillis();
        var entries = closed.values().iterator();
        while (entries.hasNext() && (entries.next().changedMillis() < oldestMillis || closed.size() > MAX_CLOSED)) {
            entries.remove();
        }
    }

    /** Waits until all entries are on the disk. Also removes outdated lines, and repairs the file after an error. */
    void sync() {
        synchronized (this) {
            if (incomplete || appendedLines > 4 * MAX_CLOSED + running.size()) {
                rewrite();
            }
        }
        try {
            DurableFiles.force(file);
        } catch (IOException failed) {
            markIncomplete(failed);
        }
    }

    private synchronized void rewrite() {
        Path draft = file.resolveSibling("job-list.new");
        try {
            Files.createDirectories(file.resolveSibling(""));
            Files.deleteIfExists(draft);
            Files.createFile(draft, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.write(
                    draft,
                    Stream.concat(Stream.of(FORMAT), all().stream().map(JobJson.GSON::toJson))
                            .toList());
            DurableFiles.replace(draft, file);
            appendedLines = 0;
            incomplete = false;
        } catch (IOException failed) {
            markIncomplete(failed);
        }
    }

    private synchronized void markIncomplete(IOException cause) {
        if (!incomplete) {
            LOG.error(
                    LogEvent.FILE_ERROR,
                    "cannot write {}, so a restart would forget jobs: {}",
                    file,
                    TextFile.cause(cause));
        }
        incomplete = true;
    }
}
