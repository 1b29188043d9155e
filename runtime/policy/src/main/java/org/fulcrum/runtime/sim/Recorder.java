package org.fulcrum.runtime.sim;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import org.fulcrum.runtime.core.balance.Decision;
import org.fulcrum.runtime.core.balance.SiteRules;
import org.fulcrum.runtime.core.balance.Situation;
import org.jspecify.annotations.Nullable;

/**
 * Records at each heartbeat what a node knew and what the node decided. {@link Replay} can later run the recorded work
 * under other policies.
 *
 * <p>The newest heartbeats are in the given file. When this file is full, it is renamed to {@code FILE.1}. The previous
 * {@code FILE.1} becomes {@code FILE.2}, and so on. The oldest file is deleted. Each file can be read alone
 * ({@link Recording}).
 *
 * <p>Not thread-safe. Each heartbeat causes one write of some kilobytes.
 */
public final class Recorder implements Closeable {
    /** Max size of a file in bytes. */
    public static final long MAX_FILE_BYTES = 8L << 20;

    /** Max number of files, including the current file. */
    public static final int MAX_FILES = 8;

    private final Path file;
    private final long maxFileBytes;
    private final int maxFiles;
    /** The current file. Null after {@link #close}, and after an error until a new file has been created. */
    private @Nullable OutputStream out;

    private boolean closed;
    private long writtenBytes;
    private @Nullable SiteRules writtenRules;

    /**
     * Starts a recording. An existing recording of an earlier runtime is kept as older files.
     *
     * @param file file for the newest heartbeats; its directory is created if it is missing
     * @throws IOException if the file cannot be written
     */
    public Recorder(Path file) throws IOException {
        this(file, MAX_FILE_BYTES, MAX_FILES);
    }

    Recorder(Path file, long maxFileBytes, int maxFiles) throws IOException {
        this.file = file.toAbsolutePath();
        this.maxFileBytes = maxFileBytes;
        this.maxFiles = maxFiles;
        Path directory = this.file.getParent();
        if (directory != null) {
            Files.createDirectories(directory);
        }
        rotate();
    }

    /**
     * Records what a node knew and decided at one heartbeat.
     *
     * @param atMillis time of the heartbeat in milliseconds since 1970
     * @param situation what the node knew
     * @param decisions what the node decided
     * @throws IOException if the heartbeat cannot be written; later calls try to continue in a new file
     */
    public void beat(long atMillis, Situation situation, List<Decision> decisions) throws IOException {
        if (closed) {
            throw new IOException(file + " is closed");
        }
        byte[] bytes = RecordLines.beat(atMillis, situation, decisions).getBytes(StandardCharsets.UTF_8);
        if (out == null || (writtenBytes + bytes.length > maxFileBytes && writtenRules != null)) {
            rotate();
        }
        if (!situation.rules().equals(writtenRules)) {
            SiteRules before = Objects.requireNonNullElse(writtenRules, SiteRules.NO_PARTNERS);
            write(RecordLines.rules(before, situation.rules()).getBytes(StandardCharsets.UTF_8));
            writtenRules = situation.rules();
        }
        if (writtenBytes + bytes.length > maxFileBytes) {
            throw new IOException("a beat of %d bytes does not fit into %s, which can have at most %d bytes"
                    .formatted(bytes.length, file, maxFileBytes));
        }
        write(bytes);
    }

    /**
     * Writes to the current file. After an error, nothing more is written to this file, because its last line may be
     * incomplete.
     */
    private void write(byte[] bytes) throws IOException {
        OutputStream stream = out;
        if (stream == null) {
            throw new IOException("cannot create " + file);
        }
        try {
            stream.write(bytes);
        } catch (IOException failed) {
            closeFile();
            throw failed;
        }
        writtenBytes += bytes.length;
    }

    private void rotate() throws IOException {
        closeFile();
        for (int age = maxFiles - 1; age > 0; age--) {
            Path younger = fileOfAge(file, age - 1);
            if (Files.exists(younger)) {
                Files.move(younger, fileOfAge(file, age), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        out = Files.newOutputStream(file);
        writtenBytes = 0;
        writtenRules = null;
        write(RecordLines.HEADER.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the path of the file with the given age. Age 0 is the newest file. */
    static Path fileOfAge(Path file, int age) {
        return age == 0 ? file : file.resolveSibling(file.getFileName() + "." + age);
    }

    @Override
    public void close() throws IOException {
        closed = true;
        closeFile();
    }

    private void closeFile() throws IOException {
        OutputStream last = out;
        out = null;
        if (last != null) {
            last.close();
        }
    }
}
