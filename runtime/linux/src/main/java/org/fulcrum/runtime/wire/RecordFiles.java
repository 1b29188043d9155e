package org.fulcrum.runtime.wire;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.linux.sys.DurableFiles;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A directory with one file per record. The first byte of a file is the version of its format. */
public record RecordFiles<T>(Path directory, String suffix, Class<T> type, int version) implements RecordStore<T> {
    private static final Logger LOG = LoggerFactory.getLogger(RecordFiles.class);

    /** An unreadable record is logged and skipped. */
    @Override
    public List<T> readAll() throws IOException {
        List<T> records = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + suffix)) {
                files.forEach(file -> read(file).ifPresent(records::add));
            }
        }
        return records;
    }

    private Optional<T> read(Path file) {
        try {
            FrameReader in = new FrameReader(Files.readAllBytes(file));
            int found = in.u8();
            if (found != version) {
                throw new IOException("this release cannot read version " + found);
            }
            return Optional.of(RecordCodec.decode(type, in));
        } catch (IOException e) {
            LOG.error(LogEvent.FILE_ERROR, "skipping the unreadable record {}: {}", file, e.getMessage());
            return Optional.empty();
        }
    }

    public static void createPrivate(Path directory) throws IOException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    @Override
    public void store(String name, T record) throws IOException {
        if (!Files.exists(directory)) {
            createPrivate(directory);
            DurableFiles.force(directory.resolve(".."));
        }
        Path next = directory.resolve(name + ".new");
        try (OutputStream out = Files.newOutputStream(next)) {
            out.write(version);
            out.write(RecordCodec.encode(type, record));
        }
        DurableFiles.replace(next, fileOf(name));
    }

    public Path fileOf(String name) {
        return directory.resolve(name + suffix);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(fileOf(name));
    }
}
