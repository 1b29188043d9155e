package org.fulcrum.runtime.slurm.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.fulcrum.runtime.input.file.TextFile;

/**
 * Writes the changes of several files, or none of them. Each file is replaced atomically, and keeps its owner and its
 * mode.
 */
public final class FileTransaction {
    private FileTransaction() {}

    /** Makes the changes in their order. New files get the mode 0644, and the owner of {@code model}. */
    public static void apply(List<FileChange> changes, Path model) throws IOException {
        Deque<FileChange> done = new ArrayDeque<>();
        Path current = model;
        try {
            for (FileChange change : changes) {
                current = change.file();
                prepare(change, model);
            }
            for (FileChange change : changes) {
                current = change.file();
                commit(change);
                done.push(change);
            }
        } catch (IOException e) {
            throw new IOException("cannot change " + current + ": " + TextFile.cause(e) + rollBack(done, model), e);
        } finally {
            changes.forEach(change -> draftOf(change).toFile().delete());
        }
    }

    /** The dot hides the draft from a pattern such as {@code Epilog=/etc/slurm/epilog.d/*}. */
    private static Path draftOf(FileChange change) {
        return change.file().resolveSibling("." + change.file().getFileName() + ".fulcrum-new");
    }

    private static void prepare(FileChange change, Path model) throws IOException {
        if (!FileDrafts.read(change.file()).equals(change.before())) {
            throw new IOException("another program has just changed it");
        }
        if (change.after().isEmpty()) {
            return;
        }
        Path draft = draftOf(change);
        Files.deleteIfExists(draft);
        if (change.before().isPresent()) {
            Files.copy(change.file(), draft, StandardCopyOption.COPY_ATTRIBUTES); // for ACLs and labels
        } else {
            Files.createFile(draft);
        }
        Files.writeString(
                draft,
                change.after().get(),
                StandardCharsets.ISO_8859_1,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.SYNC,
                LinkOption.NOFOLLOW_LINKS);
        Path original = change.before().isPresent() ? change.file() : model;
        for (String attribute : List.of("unix:uid", "unix:gid")) {
            Files.setAttribute(draft, attribute, Files.getAttribute(original, attribute), LinkOption.NOFOLLOW_LINKS);
        }
        Files.setAttribute(
                draft,
                "unix:mode",
                change.before().isPresent() ? Files.getAttribute(original, "unix:mode") : 0644,
                LinkOption.NOFOLLOW_LINKS);
    }

    private static void commit(FileChange change) throws IOException {
        if (change.after().isPresent()) {
            Files.move(draftOf(change), change.file(), StandardCopyOption.ATOMIC_MOVE);
        } else {
            Files.delete(change.file());
        }
    }

    /** Returns the end of the error message. */
    private static String rollBack(Deque<FileChange> done, Path model) {
        List<String> changed = new ArrayList<>();
        for (FileChange change : done) {
            try {
                prepare(change.reversed(), model);
                commit(change.reversed());
            } catch (IOException e) {
                changed.add(change.file().toString());
            }
        }
        return changed.isEmpty()
                ? "; no file was changed"
                : "; only these files were changed: " + String.join(", ", changed);
    }
}
