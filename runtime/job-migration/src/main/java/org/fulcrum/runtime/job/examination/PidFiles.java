package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.abi.OpenFlags.O_NOATIME;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFLNK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.holding.UsedFile;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.agent.UncachedFile;
import org.fulcrum.runtime.linux.agent.UserAgent;

/**
 * Finds files in which a job has stored one of its pids. After a move, other programs find no such process on the old
 * home. They may then take over the job's lock, or fail to signal the job. Used by one thread.
 */
public final class PidFiles {
    private static final int MAX_BYTES = 256;
    private static final int MAX_ENTRIES = 500;
    private static final Pattern TYPICAL_NAME = Pattern.compile("(?is).*(pid|lock|lck|owner)[^/]*");
    private static final Pattern NUMBER = Pattern.compile("(?<![A-Za-z0-9])[0-9]+(?![A-Za-z0-9])");

    private final UserAgent agent;
    private final JobInventory inventory;
    private final HostNames hostNames;
    private final long sinceNanos;
    private final Set<String> pids;

    /**
     * Prepares a search.
     *
     * @param sinceMillis start of the job; older files do not count
     * @param hasStub whether a stub keeps the pid of the first process valid
     */
    public PidFiles(UserAgent agent, JobInventory inventory, HostNames hostNames, long sinceMillis, boolean hasStub) {
        this.agent = agent;
        this.inventory = inventory;
        this.hostNames = hostNames;
        sinceNanos = TimeUnit.MILLISECONDS.toNanos(sinceMillis);
        pids = inventory.filesByPid().keySet().stream()
                .filter(pid -> !hasStub || pid != inventory.scope().firstPid())
                .map(pid -> Integer.toString(inventory.pidInJob(pid)))
                .collect(Collectors.toSet());
    }

    /**
     * Warns of the first such file. Checks at most 500 entries: in the working directories, in the directories of
     * written files, among the scratch files, and in subdirectories that have changed since the job's start. Does not
     * enter mount points, such as /proc.
     */
    public void check(List<ScratchEntry> scratch) {
        Set<String> directories = new LinkedHashSet<>();
        inventory.filesByPid().keySet().stream()
                .map(pid -> inventory.files().get(inventory.filesOf(pid).directory()))
                .forEach(directory -> directories.add(directory.path()));
        inventory.files().stream()
                .filter(file -> file.has(UsedFile.Use.WRITTEN) && !file.isDeleted())
                .forEach(file -> directories.add(FileCalls.parent(file.path())));
        Deque<String> open = new ArrayDeque<>();
        (pids.isEmpty() ? Set.<String>of() : directories).forEach(directory -> addEntries(directory, open));
        scratch.stream()
                .filter(entry -> !pids.isEmpty() && entry.size() <= MAX_BYTES)
                .limit(MAX_ENTRIES)
                .forEach(entry -> open.add(entry.path()));
        Set<String> seen = new HashSet<>();
        while (!open.isEmpty() && seen.size() < MAX_ENTRIES) {
            String path = open.remove();
            if (seen.add(path) && visit(path, open)) {
                inventory
                        .findings()
                        .warn(
                                Obstacle.PID_FILE,
                                0,
                                path + " has a pid of the job; after the move, other programs find no such process,"
                                        + " and may regard the job as ended");
                return;
            }
        }
    }

    private void addEntries(String directory, Deque<String> open) {
        if (open.size() < MAX_ENTRIES) {
            agent.list(directory, MAX_ENTRIES).stream()
                    .sorted(Comparator.comparing(
                            path -> !TYPICAL_NAME.matcher(path).matches()))
                    .forEach(open::add);
        }
    }

    /** Returns whether an entry has a pid of the job. Some programs store their lock in a symbolic link. */
    private boolean visit(String path, Deque<String> open) {
        FileStatus status = FileStatus.of(agent, path).orElse(null);
        if (status == null || !agent.owns(status) || status.modifiedNanos() < sinceNanos) {
            return false;
        }
        if (status.type() == S_IFDIR
                && FileStatus.of(agent, FileCalls.parent(path))
                        .filter(parent -> parent.device() == status.device())
                        .isPresent()) {
            addEntries(path, open);
        }
        String text = switch (status.type()) {
            case S_IFLNK -> FileCalls.link(agent, path);
            case S_IFREG -> status.size() > 0 && status.size() <= MAX_BYTES ? read(path) : "";
            default -> "";
        };
        return storesPid(path, text, pids, hostNames);
    }

    private String read(String path) {
        return SystemCalls.text(UncachedFile.readStart(agent, path, O_NOATIME, MAX_BYTES), 0);
    }

    /** A number among other text counts only with a typical name of the file, or beside the name of this node. */
    static boolean storesPid(String path, String text, Set<String> pids, HostNames hostNames) {
        return pids.contains(text.strip())
                || NUMBER.matcher(text).results().anyMatch(number -> pids.contains(number.group()))
                        && (TYPICAL_NAME.matcher(path).matches() || hostNames.occurIn(text));
    }
}
