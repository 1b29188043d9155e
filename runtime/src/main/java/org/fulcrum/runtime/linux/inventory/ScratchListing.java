package org.fulcrum.runtime.linux.inventory;

import static org.fulcrum.runtime.abi.OpenFlags.W_OK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFIFO;
import static org.fulcrum.runtime.abi.StatLayout.S_IFLNK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.platform.job.ScratchEntry;

/** The entries of scratch directories that belong to a job. They are read with the rights of the job's user. */
public final class ScratchListing {
    /** Start of the names of the directories in which a node keeps the scratch files of moved jobs. */
    public static final String PRIVATE_PREFIX = "fulcrum-job-";

    private static final int MAX_ENTRIES = 200_000;
    private static final int MAX_DEPTH = 200;

    private final UserAgent agent;
    private final long sinceNanos;
    private final Set<String> usedKeys = new HashSet<>();
    private final Set<String> usedParents = new HashSet<>();
    private final List<ScratchEntry> entries = new ArrayList<>();
    private final Map<String, String> pathsByKey = new HashMap<>();
    private final List<String> leftBehind = new ArrayList<>();
    private final Set<String> skipped = new HashSet<>();
    private int visited;

    /**
     * Creates an empty listing.
     *
     * @param used files that are listed in any case; a directory with all the user's entries
     * @param sinceMillis other files are listed if they belong to the user, and have changed since this time
     */
    public ScratchListing(UserAgent agent, List<UsedFile> used, long sinceMillis) {
        this.agent = agent;
        sinceNanos = TimeUnit.MILLISECONDS.toNanos(sinceMillis);
        for (UsedFile file : used) {
            usedKeys.add(file.status().key());
            String parent = FileCalls.parent(file.path());
            while (usedParents.add(parent)) {
                parent = FileCalls.parent(parent);
            }
        }
    }

    /** Leaves a path out of the listing of its parent. */
    public void skip(String path) {
        skipped.add(path);
    }

    /** Adds the entries of the directory {@code place}, which the job knows as {@code directory}. */
    public void add(String directory, String place) {
        FileStatus.of(agent, place + "/.").ifPresent(status -> {
            pathsByKey.put(status.key(), directory);
            addEntries(directory, place + "/.", status.device(), usedKeys.contains(status.key()), 0);
        });
    }

    private void addEntries(String directory, String place, long device, boolean takesAll, int depth) {
        for (String child : agent.list(place)) {
            if (++visited > MAX_ENTRIES || depth > MAX_DEPTH) {
                throw new IllegalStateException("the scratch directories have more than " + MAX_ENTRIES + " entries or "
                        + MAX_DEPTH + " levels");
            }
            String name = child.substring(place.length());
            FileStatus.of(agent, child)
                    .filter(_ -> !skipped.contains(directory + name))
                    .filter(status -> status.type() != S_IFDIR
                            || status.device() == device && !name.startsWith("/" + PRIVATE_PREFIX))
                    .ifPresent(status -> addEntry(directory + name, child, status, takesAll, depth));
        }
    }

    private void addEntry(String path, String place, FileStatus status, boolean takesAll, int depth) {
        boolean isUsed = usedKeys.contains(status.key());
        boolean isOwn = status.uid() == agent.user().uid();
        boolean isTaken = isUsed || isOwn && (takesAll || status.changedNanos() >= sinceNanos);
        if (status.type() == S_IFDIR) {
            int before = entries.size();
            if (isOwn || isUsed || usedParents.contains(path) || agent.call(Nr.ACCESS, place, W_OK) == 0) {
                addEntries(path, place, status.device(), takesAll || isUsed, depth + 1);
            }
            if (isOwn || isUsed || entries.size() > before) {
                pathsByKey.put(status.key(), path);
                entries.add(before, new ScratchEntry(path, status.mode(), 0, status.modifiedNanos(), ""));
            }
        } else if (isTaken && List.of(S_IFREG, S_IFLNK, S_IFIFO).contains(status.type())) {
            String first = Objects.requireNonNullElse(pathsByKey.putIfAbsent(status.key(), path), "");
            String target = status.type() == S_IFLNK ? FileCalls.link(agent, place) : first;
            entries.add(new ScratchEntry(path, status.mode(), status.size(), status.modifiedNanos(), target));
        } else if (isOwn && status.type() == S_IFREG) {
            leftBehind.add(path);
        }
    }

    /** Returns the entries, parents first. */
    public List<ScratchEntry> entries() {
        return entries;
    }

    /** Returns the listed path of a file. The job may have opened the file under another name. */
    public Optional<String> pathOf(UsedFile file) {
        return Optional.ofNullable(pathsByKey.get(file.status().key()));
    }

    /** Returns the user's files that are older than the job. */
    public List<String> leftBehind() {
        return leftBehind;
    }
}
