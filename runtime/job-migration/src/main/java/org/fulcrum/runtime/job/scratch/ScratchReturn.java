package org.fulcrum.runtime.job.scratch;

import static org.fulcrum.runtime.abi.FileControl.F_RDLCK;
import static org.fulcrum.runtime.abi.FileControl.F_SETLEASE;
import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.RENAME_NOREPLACE;
import static org.fulcrum.runtime.abi.StatLayout.S_IALLUGO;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFLNK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.abi.StatLayout.S_IFSOCK;
import static org.fulcrum.runtime.abi.StatLayout.S_IRWXU;
import static org.fulcrum.runtime.abi.StatLayout.S_IWUSR;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileAttributes;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileDigest;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.log.Failures;

/**
 * Repeats at the first home what a job has done to its scratch files elsewhere. It replaces or deletes only entries
 * that have moved with the job and have not changed here since, except in a {@link LostRun}. Otherwise the job's
 * version gets the job's id as a suffix. A repetition after a failure changes nothing more. Used once, by one thread.
 */
public final class ScratchReturn {
    private static final int MAX_NAME_CHARS = 255;
    private static final String BEFORE_RESTART = ".before-restart";

    private final UserAgent agent;
    private final ScratchWriter.Contents source;
    private final String jobId;
    private final ScratchWriter writer;
    private final FileDigest.Reader digests = new FileDigest.Reader();
    private final SequencedMap<String, ScratchEntry> sent = new LinkedHashMap<>();

    private final NavigableMap<String, ScratchEntry> deleted = new TreeMap<>();
    private final Set<String> keptFiles = new HashSet<>();
    private final Set<String> untouchedDirectories = new HashSet<>();

    /** The local entries whose last change belongs to a lost run of the job, as they were before this return. */
    private final Map<String, FileStatus> ofLostRun = new HashMap<>();

    /** The local paths of the job's directories that are ready for changes. */
    private final Map<String, String> directories = new HashMap<>();

    private final Set<String> createdDirectories = new HashSet<>();
    private final SequencedMap<String, Integer> modesToRestore = new LinkedHashMap<>();
    private final List<String> conflicts = new ArrayList<>();
    private final List<String> displaced = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final List<String> undeleted = new ArrayList<>();

    /**
     * The result of a return.
     *
     * @param conflicts the local paths of the entries that have got a suffix
     * @param displaced the paths of local versions that have got a suffix, so that the job's versions have the names
     * @param failures one cause per entry that has not returned
     * @param undeleted the paths that the job has removed, and that its user may not remove here
     */
    public record Outcome(
            List<String> conflicts, List<String> displaced, List<String> failures, List<String> undeleted) {
        /** Returns the result of a return that has not begun. */
        public static Outcome failed(String cause) {
            return new Outcome(List.of(), List.of(), List.of(cause), List.of());
        }
    }

    /**
     * The time in which a job has used the scratch directories of this node before it restarted from a checkpoint. The
     * kernel does not record who has changed a file. So if the restarted job changes a path of its user, a change in
     * this time counts as the same work.
     *
     * @param crashMillis 0 if the job has not died here
     */
    public record LostRun(long startMillis, long crashMillis) {
        private boolean contains(long nanos) {
            long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
            return startMillis <= millis && millis <= crashMillis;
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    /** Prepares the return of a job's files. */
    public ScratchReturn(UserAgent agent, ScratchWriter.Contents source, String jobId) {
        this.agent = agent;
        this.source = source;
        this.jobId = jobId;
        writer = new ScratchWriter(agent);
    }

    /**
     * Applies the differences between two listings. After a failure, the other entries still return, but none is
     * deleted: the job may have renamed it.
     *
     * @param before the entries that have moved with the job
     * @param roots the scratch directories of the later listing. Others were lost with a machine, not emptied by the
     *     job
     */
    public Outcome apply(List<ScratchEntry> before, List<ScratchEntry> after, List<String> roots, LostRun lostRun)
            throws IOException {
        before.forEach(entry -> sent.put(entry.path(), entry));
        Set<String> lastPaths = after.stream().map(ScratchEntry::path).collect(Collectors.toSet());
        roots.forEach(root -> directories.put(root, root));
        for (ScratchEntry entry : after) {
            if ((entry.path() + "/").contains("/../") || !isIn(roots, entry.path())) {
                throw new IllegalArgumentException(entry.path() + " is no scratch file");
            }
        }
        if (lostRun.crashMillis() != 0) {
            Stream.concat(before.stream(), after.stream())
                    .map(ScratchEntry::path)
                    .distinct()
                    .forEach(path -> FileStatus.of(agent, path)
                            .filter(status -> agent.owns(status) && lostRun.contains(status.changedNanos()))
                            .ifPresent(status -> ofLostRun.put(path, status)));
        }
        for (ScratchEntry old : before) {
            if (!lastPaths.contains(old.path()) && isIn(roots, old.path())) {
                deleted.put(old.path(), old);
            }
            if (old.type() == S_IFDIR
                    && FileStatus.of(agent, old.path())
                            .filter(status -> status.type() == S_IFDIR
                                    && (status.modifiedNanos() == old.modifiedNanos()
                                            || ofLostRun.containsKey(old.path())))
                            .isPresent()) {
                untouchedDirectories.add(old.path());
            }
        }
        try {
            createAll(after);
            while (failures.isEmpty() && !deleted.isEmpty()) {
                ScratchEntry old = deleted.pollLastEntry().getValue();
                attempt(() -> delete(old));
            }
        } catch (IOException interrupted) { // the next attempt must not take these changes for those of somebody else
            before.stream()
                    .filter(old -> untouchedDirectories.contains(old.path()))
                    .forEach(old -> writer.setTime(old, old.path()));
            throw interrupted;
        } finally {
            modesToRestore.reversed().forEach((path, mode) -> agent.call(Nr.CHMOD, path, mode));
        }
        for (ScratchEntry entry : after.reversed()) {
            attempt(() -> finish(entry));
        }
        return new Outcome(conflicts, displaced, failures, undeleted);
    }

    private static boolean isIn(List<String> roots, String path) {
        return roots.stream().anyMatch(root -> path.startsWith(root + "/"));
    }

    private void attempt(Step step) throws IOException {
        try {
            step.run();
        } catch (KernelException e) {
            failures.add(Failures.describe(e));
        }
    }

    private void createAll(List<ScratchEntry> entries) throws IOException {
        Map<String, List<ScratchEntry>> namesByFile = new LinkedHashMap<>();
        for (ScratchEntry entry : entries) {
            ScratchEntry old = sent.get(entry.path());
            if (entry.type() == S_IFDIR && (old == null || old.type() != S_IFDIR)) {
                attempt(() -> directory(entry.path()));
            } else if (entry.type() != S_IFDIR && entry.type() != S_IFSOCK) { // a socket ends with its job
                namesByFile
                        .computeIfAbsent(entry.firstPath(), _ -> new ArrayList<>())
                        .add(entry);
            }
        }
        for (List<ScratchEntry> names : namesByFile.values()) {
            attempt(() -> createFile(names));
        }
    }

    /**
     * Returns the names of a file that the job has neither written nor linked again. They had one inode at the move,
     * and no other file has got that inode since. Two files can have the same bytes and times, so versions do not show
     * this.
     */
    private List<ScratchEntry> keptNames(List<ScratchEntry> names) {
        Map<String, List<ScratchEntry>> namesByOldFile = new LinkedHashMap<>();
        for (ScratchEntry entry : names) {
            ScratchEntry old = sent.get(entry.path());
            if (old != null && old.isSameVersion(entry)) {
                namesByOldFile
                        .computeIfAbsent(old.firstPath(), _ -> new ArrayList<>())
                        .add(entry);
            }
        }
        for (Map.Entry<String, List<ScratchEntry>> file : namesByOldFile.entrySet()) {
            if (keptFiles.add(file.getKey())) {
                return file.getValue();
            }
        }
        return List.of();
    }

    /** Creates the changed names of one file. They become links to a local file that has the job's version. */
    private void createFile(List<ScratchEntry> names) throws IOException {
        List<ScratchEntry> kept = keptNames(names);
        if (kept.size() == names.size()) {
            return;
        }
        String original = kept.stream()
                .filter(entry -> isAt(entry, entry.path()) && agent.owns(entry.path()))
                .map(ScratchEntry::path)
                .findFirst()
                .orElse("");
        Set<ScratchEntry> skipped = Set.copyOf(kept);
        for (ScratchEntry entry : names) {
            if (!skipped.contains(entry)) {
                original = create(entry.type() == S_IFLNK ? entry : entry.withTarget(original));
            }
        }
    }

    /** Returns whether a local path has the version of an entry. */
    private boolean isAt(ScratchEntry entry, String path) {
        return FileStatus.of(agent, path)
                .filter(status -> status.type() == entry.type())
                .map(status -> ScratchListing.entryOf(agent, path, path, status))
                .filter(entry::isSameVersion) // without a digest, only the size and the time count
                .filter(_ -> entry.type() != S_IFREG
                        || entry.digest().isEmpty()
                        || digests.of(agent, path).equals(Optional.of(entry.digest())))
                .isPresent();
    }

    /** Returns the local path that has the job's version afterwards; empty if the file no longer exists. */
    private String create(ScratchEntry entry) throws IOException {
        String directory = directory(FileCalls.parent(entry.path()));
        String path = directory + "/" + FileCalls.name(entry.path());
        ScratchEntry old = sent.get(entry.path());
        boolean isOnlyLinkedAgain = old != null && old.isSameVersion(entry);
        if (!isOnlyLinkedAgain && !entry.isHardLink() && isAt(entry, path)) {
            return path; // an earlier attempt has created it
        }
        String draft = directory + "/.fulcrum-" + jobId;
        agent.call(Nr.UNLINK, draft);
        try {
            if (!writer.create(entry, draft, source)) {
                return "";
            }
            if (!entry.isHardLink()) {
                writer.finish(entry, draft);
            }
            if (replace(entry, draft, path)) {
                return path;
            }
            agent.require("renaming it", Nr.RENAME, draft, withSuffix(path));
            conflicts.add(withSuffix(path));
            return withSuffix(path);
        } catch (KernelException e) {
            failures.add(path + ": " + Failures.describe(e));
            return "";
        } finally {
            agent.call(Nr.UNLINK, draft);
        }
    }

    /** Gives a draft its name, unless that would lose bytes of somebody else. */
    private boolean replace(ScratchEntry entry, String draft, String path) {
        ScratchEntry old = sent.get(entry.path());
        if (old != null && old.type() == S_IFDIR) {
            deleteTree(old);
        }
        Optional<FileStatus> present = FileStatus.of(agent, path);
        if (present.isEmpty()) {
            long result = agent.call(Nr.RENAMEAT2, AT_FDCWD, draft, AT_FDCWD, path, RENAME_NOREPLACE);
            return (result == -Errno.EINVAL ? agent.call(Nr.LINK, draft, path) : result) == 0;
        }
        boolean isKnown = old != null && isAt(old, path) || isAt(entry, path);
        boolean isReplaceable = (isKnown || isOfLostRun(path))
                && !(present.get().type() == S_IFREG && hasWriter(path))
                && FileStatus.of(agent, path)
                        .map(FileStatus::changedNanos)
                        .equals(present.map(FileStatus::changedNanos));
        boolean areEqualFlags = entry.type() == S_IFREG
                && entry.size() == 0
                && present.get().type() == S_IFREG
                && present.get().size() == 0;
        if (isReplaceable && !isKnown && hasOtherEnd(old == null ? 0 : old.size(), path, draft)) {
            String kept = withSuffix(path + BEFORE_RESTART);
            agent.require("renaming " + path, Nr.RENAME, path, kept);
            displaced.add(kept);
        }
        return isReplaceable && agent.call(Nr.RENAME, draft, path) == 0 || areEqualFlags;
    }

    /** Compares no change time, because this return changes that of a file with several names. */
    private boolean isOfLostRun(String path) {
        FileStatus then = ofLostRun.get(path);
        return then != null
                && FileStatus.of(agent, path)
                        .filter(now -> now.type() != S_IFDIR
                                && now.key().equals(then.key())
                                && now.size() == then.size()
                                && now.modifiedNanos() == then.modifiedNanos())
                        .isPresent();
    }

    /**
     * Returns whether different bytes were appended to a local file and to the job's version. Another program may have
     * written the local bytes, and they would have stayed in a run without a crash.
     */
    private boolean hasOtherEnd(long oldBytes, String path, String draft) {
        try (DescriptorPool pool = new DescriptorPool()) {
            int local = pool.add(agent.tryOpen(path, O_NONBLOCK | O_NOFOLLOW));
            int latest = pool.add(agent.tryOpen(draft, O_NONBLOCK | O_NOFOLLOW));
            return local >= 0
                    && FileCalls.haveSameStart(local, latest, oldBytes)
                    && !FileCalls.haveSameStart(
                            local, latest, FileStatus.of(local).size());
        }
    }

    /** A process that has the file open would continue to write into the replaced one. A lease finds such a process. */
    private boolean hasWriter(String path) {
        long fd = agent.call(Nr.OPEN, path, O_NONBLOCK | O_NOFOLLOW);
        long result = agent.call(Nr.FCNTL, fd, F_SETLEASE, F_RDLCK);
        agent.call(Nr.CLOSE, fd);
        return result == -Errno.EAGAIN;
    }

    private String withSuffix(String path) {
        String name = FileCalls.name(path);
        String suffix = "." + jobId;
        if (name.length() + suffix.length() <= MAX_NAME_CHARS) {
            return path + suffix;
        }
        suffix = "." + Integer.toHexString(name.hashCode()) + suffix;
        return FileCalls.parent(path) + "/" + name.substring(0, MAX_NAME_CHARS - suffix.length()) + suffix;
    }

    /** Returns the local path of one of the job's directories. Creates that directory, or makes it writable. */
    private String directory(String jobPath) {
        String known = directories.get(jobPath);
        if (known != null) {
            return known;
        }
        String parent = directory(FileCalls.parent(jobPath));
        String path = parent + "/" + FileCalls.name(jobPath);
        ScratchEntry old = sent.get(jobPath);
        if (old != null && old.type() != S_IFDIR) {
            delete(old);
        }
        if (FileStatus.of(agent, path)
                .filter(status -> status.type() != S_IFDIR)
                .isPresent()) {
            path = withSuffix(path);
            conflicts.add(path);
        }
        long result = agent.call(Nr.MKDIR, path, S_IRWXU);
        if (result == -Errno.EEXIST) {
            makeWritable(path);
            if (old == null && ofLostRun.containsKey(path)) {
                createdDirectories.add(jobPath);
            }
        } else {
            Kernel.check(result, "creating " + path);
            createdDirectories.add(jobPath);
        }
        directories.put(jobPath, path);
        return path;
    }

    private void makeWritable(String directory) {
        FileStatus.of(agent, directory)
                .filter(status -> status.type() == S_IFDIR && (status.mode() & S_IRWXU) != S_IRWXU)
                .filter(status -> agent.call(Nr.CHMOD, directory, status.mode() & S_IALLUGO | S_IRWXU) == 0)
                .ifPresent(status -> modesToRestore.put(directory, status.mode() & S_IALLUGO));
    }

    private void deleteTree(ScratchEntry old) {
        NavigableMap<String, ScratchEntry> inside =
                deleted.subMap(old.path() + "/", true, old.path() + (char) ('/' + 1), false);
        while (!inside.isEmpty()) {
            delete(inside.pollLastEntry().getValue());
        }
        delete(old);
    }

    /** A directory stays if somebody has used it here, or if it has files that did not move. */
    private void delete(ScratchEntry old) {
        boolean isDirectory = old.type() == S_IFDIR;
        if (isDirectory
                ? untouchedDirectories.contains(old.path())
                : isAt(old, old.path()) || isOfLostRun(old.path()) && !hasWriter(old.path())) {
            makeWritable(FileCalls.parent(old.path()));
            long result = agent.call(isDirectory ? Nr.RMDIR : Nr.UNLINK, old.path());
            if (result == 0) {
                modesToRestore.remove(old.path());
            } else if (result != -Errno.ENOTEMPTY && result != -Errno.ENOENT) {
                undeleted.add(old.path());
            }
        }
    }

    /** Sets the times of directories, and the rights that only the job has changed, without a write. */
    private void finish(ScratchEntry entry) {
        ScratchEntry old = sent.get(entry.path());
        String path = directories.getOrDefault(entry.path(), entry.path());
        if (createdDirectories.contains(entry.path())) {
            writer.finish(entry, path);
            return;
        }
        boolean isDirectory = entry.type() == S_IFDIR;
        if (old != null
                && !old.hasSameRights(entry)
                && (isDirectory ? old.type() == S_IFDIR : entry.type() != S_IFLNK && old.isSameVersion(entry))
                && FileStatus.of(agent, path)
                        .filter(status -> status.type() == entry.type())
                        .filter(status -> old.hasSameRights(ScratchListing.entryOf(agent, path, path, status)))
                        .isPresent()
                && agent.call(Nr.CHMOD, path, entry.mode() & S_IALLUGO | S_IWUSR) == 0) {
            FileAttributes.clear(agent, path);
            writer.setRights(entry, path, false);
        }
        if (isDirectory && directories.containsKey(entry.path()) && untouchedDirectories.contains(entry.path())) {
            writer.setTime(entry, path);
        }
    }
}
