package org.fulcrum.runtime.job.scratch;

import static org.fulcrum.runtime.abi.OpenFlags.R_OK;
import static org.fulcrum.runtime.abi.OpenFlags.W_OK;
import static org.fulcrum.runtime.abi.OpenFlags.X_OK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFCHR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFIFO;
import static org.fulcrum.runtime.abi.StatLayout.S_IFLNK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.abi.StatLayout.S_IFSOCK;
import static org.fulcrum.runtime.abi.StatLayout.S_ISGID;
import static org.fulcrum.runtime.abi.StatLayout.S_ISUID;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileAttributes;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;

/** The entries of scratch directories that move with a job. They are read with the rights of the job's user. */
public final class ScratchListing {
    /** Start of the names of the directories in which a node keeps the scratch files of moved jobs. */
    public static final String PRIVATE_PREFIX = "fulcrum-job-";

    private static final int MAX_ENTRIES = 200_000;
    private static final int MAX_DEPTH = 200;

    /** Max total size of the older files that move only because the job names their directory or a pattern. */
    private static final long MAX_LIKELY_BYTES = 1L << 30;

    /** The clients of these servers do not need the socket files. */
    private static final String WITH_ABSTRACT_SOCKETS = "/tmp/\\.(X11|ICE)-unix";

    private final UserAgent agent;
    private final long sinceNanos;
    private final Supplier<ScratchClaims> claims;
    private final Set<String> usedKeys = new HashSet<>();
    private final Set<String> usedParents = new HashSet<>();
    private final List<ScratchEntry> entries = new ArrayList<>();
    private final Map<String, String> pathsByKey = new HashMap<>();
    private final List<String> leftBehind = new ArrayList<>();
    private final List<String> unreadable = new ArrayList<>();
    private final List<String> services = new ArrayList<>();
    private final Set<String> skipped = new HashSet<>();
    private boolean includesWhiteouts;
    private int visited;
    private long likelyBytes;

    /** How much of a directory the job needs, besides the user's files that have changed since the job's start. */
    private enum Need {
        NONE,
        LIKELY,
        ALL
    }

    /** Creates an empty listing for directories that only the job sees. */
    public ScratchListing(UserAgent agent) {
        this(agent, Map.of(), 0, ScratchClaims::none);
    }

    /**
     * Creates an empty listing.
     *
     * @param used files that are listed in any case, with their paths; a directory with all entries that no other job
     *     claims
     * @param sinceMillis files that no job names are listed if they belong to the user, and have changed since this
     *     time
     * @param claims is asked only if the directories have entries
     */
    public ScratchListing(
            UserAgent agent, Map<FileStatus, String> used, long sinceMillis, Supplier<ScratchClaims> claims) {
        this.agent = agent;
        this.claims = claims;
        sinceNanos = TimeUnit.MILLISECONDS.toNanos(sinceMillis);
        for (Map.Entry<FileStatus, String> file : used.entrySet()) {
            usedKeys.add(file.getKey().key());
            String parent = FileCalls.parent(file.getValue());
            while (usedParents.add(parent)) {
                parent = FileCalls.parent(parent);
            }
        }
    }

    /** Returns the entry for a path, without a digest of its bytes. */
    public static ScratchEntry entryOf(UserAgent agent, String path, String place, FileStatus status) {
        boolean hasAttributes = status.type() == S_IFREG || status.type() == S_IFDIR;
        return new ScratchEntry(
                path,
                agent.owns(status) ? status.mode() : modeOfCopy(status),
                status.type() == S_IFDIR ? 0 : status.size(),
                status.modifiedNanos(),
                status.type() == S_IFLNK ? FileCalls.link(agent, place) : "",
                status.type() == S_IFSOCK ? status.socketKey() : "",
                status.usedBytes(),
                status.gid(),
                hasAttributes ? FileAttributes.of(agent, place) : List.of());
    }

    /** The copy of another user's file belongs to the job's user, so it must not pass that user's rights on. */
    private static int modeOfCopy(FileStatus status) {
        return status.type() == S_IFDIR ? status.mode() : status.mode() & ~(S_ISUID | S_ISGID);
    }

    /** Leaves a path out of the listing of its parent. */
    public void skip(String path) {
        skipped.add(path);
    }

    /** Also lists the devices with the number 0, which mark the removed files of an overlay. */
    public void includeWhiteouts() {
        includesWhiteouts = true;
    }

    /** Adds the entries of the directory {@code place}, which the job knows as {@code directory}. */
    public void add(String directory, String place) {
        FileStatus.of(agent, place + "/.").ifPresent(status -> {
            pathsByKey.put(status.key(), directory);
            Need need = usedKeys.contains(status.key()) ? Need.ALL : Need.NONE;
            addEntries(directory, place + "/.", status.device(), need, 0);
        });
    }

    private void addEntries(String directory, String place, long device, Need need, int depth) {
        for (String child : agent.list(place)) {
            if (++visited > MAX_ENTRIES || depth > MAX_DEPTH) {
                throw new IllegalStateException("the scratch directories have more than " + MAX_ENTRIES + " entries or "
                        + MAX_DEPTH + " levels");
            }
            String name = child.substring(place.length());
            if (skipped.contains(directory + name)) {
                continue;
            }
            Optional<FileStatus> found = FileStatus.of(agent, child);
            if (found.isEmpty() && agent.call(Nr.ACCESS, place, X_OK) == -Errno.EACCES) {
                unreadable.add(directory);
                return;
            }
            found.filter(status -> status.type() != S_IFDIR
                            || status.device() == device && !name.startsWith("/" + PRIVATE_PREFIX))
                    // Everybody's files are in /tmp, so a job that works there needs only those of its user.
                    .ifPresent(status -> addEntry(
                            directory + name,
                            child,
                            status,
                            depth == 0 && !agent.owns(status) ? Need.NONE : need,
                            depth));
        }
    }

    private void addEntry(String path, String place, FileStatus status, Need inherited, int depth) {
        boolean isUsed = usedKeys.contains(status.key());
        if (!isUsed && !usedParents.contains(path) && claims.get().isOfNeighbour(path)) {
            return;
        }
        PathNames names = claims.get().job().names();
        boolean isDirectory = status.type() == S_IFDIR;
        Need need = isUsed || inherited == Need.ALL || !isDirectory && names.names(path)
                ? Need.ALL
                : names.names(path) || names.fitsPattern(path) ? Need.LIKELY : inherited;
        if (isDirectory) {
            addDirectory(path, place, status, need, depth);
        } else if (List.of(S_IFREG, S_IFLNK, S_IFIFO, S_IFSOCK).contains(status.type())
                || includesWhiteouts && status.type() == S_IFCHR && status.major() == 0 && status.minor() == 0) {
            addFile(path, place, status, need);
        }
    }

    private void addDirectory(String path, String place, FileStatus status, Need need, int depth) {
        int before = entries.size();
        boolean isNeeded = agent.owns(status) || need != Need.NONE && agent.call(Nr.ACCESS, place, X_OK) == 0;
        if (isNeeded
                || usedParents.contains(path)
                || claims.get().job().names().reaches(path) && agent.call(Nr.ACCESS, place, X_OK) == 0
                || agent.call(Nr.ACCESS, place, W_OK | X_OK) == 0) {
            addEntries(path, place, status.device(), need, depth + 1);
        }
        if (isNeeded || usedKeys.contains(status.key()) || entries.size() > before) {
            pathsByKey.put(status.key(), path);
            entries.add(before, entryOf(agent, path, place, status));
        }
    }

    private void addFile(String path, String place, FileStatus status, Need need) {
        boolean isNew = agent.owns(status) && status.changedNanos() >= sinceNanos;
        boolean isWanted = isNew
                || need == Need.ALL
                || need == Need.LIKELY && likelyBytes + status.usedBytes() <= MAX_LIKELY_BYTES;
        // A copy of another user's pipe or socket would lead nowhere.
        boolean canCopy = agent.owns(status) || status.type() == S_IFLNK || isWanted && isReadable(place, status);
        if (isWanted && canCopy) {
            likelyBytes += isNew || need == Need.ALL ? 0 : status.usedBytes();
            ScratchEntry entry = entryOf(agent, path, place, status);
            String first = pathsByKey.putIfAbsent(status.key(), path);
            entries.add(first == null || status.type() == S_IFLNK ? entry : entry.withTarget(first));
        } else if (status.type() == S_IFSOCK && !agent.owns(status)) {
            if (!FileCalls.parent(path).matches(WITH_ABSTRACT_SOCKETS) && agent.call(Nr.ACCESS, place, W_OK) == 0) {
                services.add(path);
            }
        } else if (need != Need.NONE || agent.owns(status) && (status.type() == S_IFREG || status.type() == S_IFLNK)) {
            leftBehind.add(path);
        }
    }

    private boolean isReadable(String place, FileStatus status) {
        return status.type() == S_IFREG && agent.call(Nr.ACCESS, place, R_OK) == 0;
    }

    /** Returns the entries, parents first. */
    public List<ScratchEntry> entries() {
        return entries;
    }

    /** Returns whether a file or directory is a part of this listing. */
    public boolean lists(FileStatus status) {
        return pathsByKey.containsKey(status.key());
    }

    /** Returns the listed path of a file. The job may have opened the file under another name. */
    public Optional<String> pathOf(FileStatus file) {
        return Optional.ofNullable(pathsByKey.get(file.key()));
    }

    /** Returns the files that stay behind, although no other job claims them and the job might use them. */
    public List<String> leftBehind() {
        return leftBehind;
    }

    /** Returns the sockets of other users to which the job may connect. */
    public List<String> services() {
        return services;
    }

    /** Returns the listed directories whose entries are missing, because the user may not search them. */
    public List<String> unreadable() {
        return unreadable;
    }
}
