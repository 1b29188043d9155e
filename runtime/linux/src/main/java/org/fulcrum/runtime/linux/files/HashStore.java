package org.fulcrum.runtime.linux.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the hashes of the 8,192 most recently used files by their {@link FileStamp}, in memory and in a text file.
 * Damaged lines are ignored, because a hash can be computed again. Thread-safe.
 */
final class HashStore {
    private static final Logger LOG = LoggerFactory.getLogger(HashStore.class);
    private static final String HEADER = "fulcrum-file-hashes 1";
    private static final Pattern LINE = Pattern.compile("(\\S+) ([0-9a-f]{64})");
    private static final int MAX_HASHES = 8192;
    private static final int MAX_FILE_BYTES = MAX_HASHES * 256;

    private final Path file;
    private final Object saveLock = new Object();
    private final AtomicBoolean changed = new AtomicBoolean();
    private final LinkedHashMap<String, String> hashes = new LinkedHashMap<>(64, 0.75f, true);

    /** Reads the hashes that an earlier runtime has saved in this file. */
    HashStore(Path file) {
        this.file = file;
        try (InputStream in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.ISO_8859_1);
            if (text.startsWith(HEADER + "\n")) {
                text.lines()
                        .map(LINE::matcher)
                        .filter(Matcher::matches)
                        .forEach(line -> hashes.put(line.group(1), line.group(2)));
            }
        } catch (IOException missing) {
            LOG.debug("starting without stored file hashes: {}", missing.toString());
        }
    }

    /** Returns the hash of a file, or an empty text. */
    synchronized String get(String stamp) {
        return hashes.getOrDefault(stamp, "");
    }

    synchronized void put(String stamp, String hash) {
        hashes.put(stamp, hash);
        changed.set(true);
        if (hashes.size() > MAX_HASHES) {
            hashes.pollFirstEntry();
        }
    }

    /** Saves the hashes if there are new ones. */
    void saveChanges() {
        synchronized (saveLock) {
            if (changed.getAndSet(false)) {
                save();
            }
        }
    }

    /** Replaces the file. Only its owner may read it, because it also has the hashes of private files. */
    private void save() {
        Path next = file.resolveSibling(file.getFileName() + ".new");
        try {
            Files.deleteIfExists(next);
            Files.createFile(next, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(next, text());
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.warn(
                    LogEvent.FILE_ERROR,
                    "cannot save {}, the hashes will be computed again after a restart: {}",
                    file,
                    e.toString());
        }
    }

    private synchronized String text() {
        StringBuilder text = new StringBuilder(HEADER).append('\n');
        hashes.forEach(
                (stamp, hash) -> text.append(stamp).append(' ').append(hash).append('\n'));
        return text.toString();
    }
}
