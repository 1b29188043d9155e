package org.fulcrum.runtime.job.store;

import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_PATH;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.container.ImageFingerprint;
import org.fulcrum.runtime.job.examination.SqliteFiles;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.platform.Numbered;

/**
 * The shared files and directories that a stored job has open, as they were when it was frozen. An entry before its
 * description.
 */
public record FileVersions(
        @Numbered(1) List<Version> files,
        @Numbered(value = 2, optional = true) List<Directory> directories) {
    /** The name of the entry. */
    public static final String ENTRY = "versions";

    /**
     * One regular file. An image of release 0.3 has only the first four fields.
     *
     * @param isOfPeers whether the other parts of the job may write the file while this part is stored
     * @param hasCopy whether the image has the content, so that the job does not need the path
     * @param isDatabase whether it is a database of SQLite with a rollback journal
     * @param fingerprint for the image of a container, its {@link ImageFingerprint}; else empty
     */
    public record Version(
            @Numbered(1) String path,
            @Numbered(2) long size,
            @Numbered(3) long modifiedNanos,
            @Numbered(value = 4, optional = true) boolean isOfPeers,
            @Numbered(value = 5, optional = true) long inode,
            @Numbered(value = 6, optional = true) long bornNanos,
            @Numbered(value = 7, optional = true) boolean hasCopy,
            @Numbered(value = 8, optional = true) boolean isDatabase,
            @Numbered(value = 9, optional = true) boolean isLocked,
            @Numbered(value = 10, optional = true) String fingerprint) {}

    /** A working directory, or an open directory. */
    public record Directory(
            @Numbered(1) String path,
            @Numbered(2) long inode,
            @Numbered(3) long bornNanos) {}

    /** The job's use of a path. {@link Version} describes the fields. */
    public record Use(String path, boolean isOfPeers, boolean isLocked, boolean hasCopy, boolean isImage) {}

    /** The changes of a file, with the text for them. Those with a remedy keep the job stored. */
    private enum Change {
        OTHER_IMAGE(
                "the job uses images of Apptainer that have changed or are missing: ",
                "put the old ones back with their times, as `mv` and `cp -p` do"),
        MISSING("the job has files open that this node does not find: ", "create them again, and resume with --force"),
        OTHER_DIRECTORY(
                "the job uses directories that were replaced while it was stored: ",
                "give the old ones their names back, or use `fulcrum resume --force` to continue in the new ones"),
        OTHER_DATABASE(
                "the job has databases open that are now copies, to which SQLite refuses to write: ",
                "use `fulcrum resume --force` if the job only reads them"),
        CONTENT(
                "the job has files open that have changed while it was stored: ",
                "use `fulcrum resume --force` to accept that"),
        EXPECTED("the job has files open that have changed while it was stored: ", ""),
        REPLACED("the job keeps the old contents of open files that were replaced or removed: ", "");

        private final String text;
        private final String remedy;

        Change(String text, String remedy) {
            this.text = text;
            this.remedy = remedy;
        }
    }

    /** Asks the file servers about some paths. */
    public static FileVersions of(UserAgent agent, List<Use> uses) {
        List<Version> files = new ArrayList<>();
        List<Directory> directories = new ArrayList<>();
        for (Use use : uses) {
            FileStatus file = FileStatus.lookUp(agent, use.path).orElse(null);
            if (file != null && file.type() == S_IFREG) {
                boolean isDatabase =
                        !use.hasCopy && hasCommonInodes(agent, use.path) && SqliteFiles.hasJournal(agent, use.path);
                files.add(new Version(
                        use.path,
                        file.size(),
                        file.modifiedNanos(),
                        use.isOfPeers,
                        file.inode(),
                        file.bornNanos(),
                        use.hasCopy,
                        isDatabase,
                        use.isLocked,
                        use.isImage ? fingerprintOf(agent, use.path) : ""));
            } else if (file != null && file.type() == S_IFDIR && hasCommonInodes(agent, use.path)) {
                directories.add(new Directory(use.path, file.inode(), file.bornNanos()));
            }
        }
        return new FileVersions(files, directories);
    }

    private static String fingerprintOf(UserAgent agent, String path) {
        try (DescriptorPool pool = new DescriptorPool()) {
            return ImageFingerprint.of(pool.add(agent.tryOpen(path, O_NONBLOCK)));
        }
    }

    /** On FUSE, each node may invent its own inode numbers. */
    private static boolean hasCommonInodes(UserAgent agent, String path) {
        try (DescriptorPool pool = new DescriptorPool()) {
            return !FileCalls.isOnFuse(pool.add(agent.tryOpen(path, O_PATH)));
        }
    }

    /**
     * Refuses a job whose files have changed, unless {@code accepts}. Returns warnings about the accepted changes.
     *
     * @param isRecreated tests whether a rollback has created the directory with an inode number
     */
    public List<Reason> check(UserAgent agent, boolean accepts, LongPredicate isRecreated) throws JobRefused {
        Map<Change, Set<String>> paths = new EnumMap<>(Change.class);
        BiConsumer<Change, String> note = (change, path) ->
                paths.computeIfAbsent(change, _ -> new TreeSet<>()).add(path);
        for (Version file : files) {
            Optional<Change> change =
                    changeOf(file, FileStatus.lookUp(agent, file.path).filter(now -> now.type() == S_IFREG));
            // The fingerprint covers only both ends of an image. A write in between shows in the time.
            if (!file.fingerprint.isEmpty()
                    && !file.hasCopy
                    && (change.isPresent() || !file.fingerprint.equals(fingerprintOf(agent, file.path)))) {
                note.accept(
                        Change.OTHER_IMAGE, file.path + " (of " + Instant.EPOCH.plusNanos(file.modifiedNanos) + ")");
            }
            change.ifPresent(found -> note.accept(found, file.path));
        }
        for (Directory directory : directories) {
            FileStatus now = FileStatus.lookUp(agent, directory.path + "/").orElse(null);
            if (now == null || !now.is(directory.inode, directory.bornNanos) && !isRecreated.test(now.inode())) {
                note.accept(now == null ? Change.MISSING : Change.OTHER_DIRECTORY, directory.path);
            }
        }
        List<Reason> warnings = new ArrayList<>();
        for (Map.Entry<Change, Set<String>> found : paths.entrySet()) {
            Change change = found.getKey();
            String text = change.text + PlainText.ofBytes(JobFindings.some(List.copyOf(found.getValue())));
            if (change == Change.OTHER_IMAGE || change == Change.MISSING || !accepts && !change.remedy.isEmpty()) {
                throw new JobRefused(Obstacle.CHANGED_FILE, text + "; " + change.remedy);
            }
            warnings.add(Obstacle.CHANGED_FILE.warning(text));
        }
        return warnings;
    }

    private static Optional<Change> changeOf(Version then, Optional<FileStatus> found) {
        FileStatus now = found.orElse(null);
        if (now == null) {
            return Optional.of(then.hasCopy ? Change.REPLACED : Change.MISSING);
        }
        boolean isSameFile = now.is(then.inode, then.bornNanos);
        if (then.isDatabase && now.inode() != then.inode) {
            return Optional.of(Change.OTHER_DATABASE);
        }
        // Each user of an empty lock file may truncate it.
        if (now.size() == then.size && (now.modifiedNanos() == then.modifiedNanos || isSameFile && then.size == 0)) {
            return Optional.empty();
        }
        if (then.hasCopy && !isSameFile) {
            return Optional.of(Change.REPLACED);
        }
        // Between two transactions, SQLite expects commits of others.
        return Optional.of(
                then.isOfPeers || then.isDatabase && isSameFile && !then.isLocked ? Change.EXPECTED : Change.CONTENT);
    }
}
