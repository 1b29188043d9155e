package org.fulcrum.runtime.slurm.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.fulcrum.runtime.input.file.TextFile;

/**
 * The texts of some files, with changes that are not written yet. Uses one character per byte, so that all other bytes
 * stay as they are.
 */
final class FileDrafts {
    private static final int MAX_BYTES = 16 << 20;

    private final Map<Path, FileChange> drafts = new LinkedHashMap<>();

    /** Returns the text of a file on the disk; empty if the file does not exist. */
    static Optional<String> read(Path file) throws IOException {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            if (!attributes.isRegularFile() || attributes.size() > MAX_BYTES) {
                throw new FileSystemException(file.toString(), null, "it is no regular file, or has more than 16 MiB");
            }
            return Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + TextFile.cause(e), e);
        }
    }

    /** Returns the path without symbolic links, so that a link stays a link. */
    static Path resolve(Path file) throws IOException {
        if (Files.exists(file)) {
            return file.toRealPath();
        }
        Path directory = file.toAbsolutePath().resolveSibling("");
        return Files.exists(directory) ? directory.toRealPath().resolve(file.getFileName()) : file;
    }

    private FileChange draftOf(Path file) throws IOException {
        Path real = resolve(file);
        FileChange draft = drafts.get(real);
        if (draft == null) {
            Optional<String> text = read(real);
            draft = new FileChange(real, text, text);
            drafts.put(real, draft);
        }
        return draft;
    }

    Optional<String> text(Path file) throws IOException {
        return draftOf(file).after();
    }

    /** Sets the text of a file. Without a text, the file will be removed. */
    void put(Path file, Optional<String> text) throws IOException {
        FileChange draft = draftOf(file);
        drafts.put(draft.file(), new FileChange(draft.file(), draft.before(), text));
    }

    /** Changes a file if it exists. */
    void edit(Path file, UnaryOperator<String> change) throws IOException {
        put(file, text(file).map(change));
    }

    /** Returns new files first and removed files last, so that no file ever names a missing one. */
    List<FileChange> changes() {
        return drafts.values().stream()
                .filter(draft -> !draft.before().equals(draft.after()))
                .sorted(Comparator.comparing(
                                (FileChange change) -> change.after().isEmpty())
                        .thenComparing(change -> change.before().isPresent()))
                .toList();
    }
}
