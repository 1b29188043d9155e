package org.fulcrum.runtime.archive;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.log.LogEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log of lines in a directory, limited in age and size. Each file begins with a line that names the format. A file is
 * continued only by the runtime that has created it, and only until a write fails. So a torn line is always the last
 * line of its file, and readers skip it. One thread may write; all threads may read.
 */
final class LineFiles {

    private static final Logger LOG = LoggerFactory.getLogger(LineFiles.class);

    /** A file is full after this part of the max size or the max age. */
    private static final int FILES = 32;

    private final Path directory;
    private final String header;
    private final Duration maxAge;
    private final long maxBytes;
    private @Nullable Path current;
    private long currentSinceMillis;
    private long currentBytes;
    private boolean failing;

    LineFiles(Path directory, String format, Duration maxAge, long maxBytes) {
        this.directory = directory;
        this.header = format + "\n";
        this.maxAge = maxAge;
        this.maxBytes = maxBytes;
    }

    /** Appends a line. If the disk refuses it, the line is dropped, and only the first failure is logged. */
    void append(String line, long nowMillis) {
        byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
        Path file = current;
        try {
            if (file == null
                    || currentBytes >= maxBytes / FILES
                    || Math.abs(nowMillis - currentSinceMillis) >= maxAge.toMillis() / FILES) {
                removeOld(nowMillis);
                file = create(nowMillis);
            }
            Files.write(file, bytes, StandardOpenOption.APPEND);
            currentBytes += bytes.length;
            current = file;
            failing = false;
        } catch (IOException failed) {
            current = null;
            if (!failing) {
                LOG.error(
                        LogEvent.FILE_ERROR,
                        "cannot write to {}, dropping entries until it works again: {}",
                        directory,
                        failed.toString());
            }
            failing = true;
        }
    }

    private Path create(long nowMillis) throws IOException {
        Files.createDirectories(directory);
        long number = Math.max(
                nowMillis,
                newestFirst().stream().findFirst().map(LineFiles::number).orElse(0L) + 1);
        Path file = Files.createFile(
                directory.resolve(Long.toString(number)),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, header, StandardOpenOption.APPEND);
        currentSinceMillis = nowMillis;
        currentBytes = 0;
        return file;
    }

    /** Deletes the files that are too old or have no lines, and the oldest files above the max size. */
    void removeOld(long nowMillis) {
        long bytes = maxBytes / FILES;
        try {
            for (Path file : newestFirst()) {
                long size = Files.size(file);
                bytes += size;
                if (bytes > maxBytes
                        || size <= header.length()
                        || Files.getLastModifiedTime(file).toMillis() < nowMillis - maxAge.toMillis()) {
                    Files.delete(file);
                }
            }
        } catch (IOException failed) {
            LOG.debug("cannot delete old files in {}: {}", directory, failed.toString());
        }
    }

    /** Returns the complete lines of the files that were begun until a time, the newest line first. Reads lazily. */
    Stream<String> newestLines(long untilMillis) {
        return newestFirst().stream()
                .filter(file -> number(file) <= untilMillis)
                .flatMap(file -> lines(file).reversed().stream());
    }

    private List<String> lines(Path file) {
        try {
            String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            return text.startsWith(header)
                    ? text.substring(header.length(), text.lastIndexOf('\n') + 1)
                            .lines()
                            .toList()
                    : List.of();
        } catch (IOException deleted) {
            return List.of();
        }
    }

    private List<Path> newestFirst() {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> String.valueOf(file.getFileName()).matches("[0-9]{1,18}"))
                    .sorted(Comparator.comparingLong(LineFiles::number).reversed())
                    .toList();
        } catch (IOException | UncheckedIOException missing) {
            return List.of();
        }
    }

    private static long number(Path file) {
        return Long.parseLong(String.valueOf(file.getFileName()));
    }
}
