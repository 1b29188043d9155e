package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.job.container.Container;
import org.fulcrum.runtime.job.container.Containers;
import org.fulcrum.runtime.job.container.MountPlan;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;

/** A file or directory that a job has open or mapped. */
public final class UsedFile {
    private static final String DELETED = " (deleted)";
    private static final int MAX_SEARCHED_ENTRIES = 10_000;

    private final int index;
    private final int pid;
    private final int fd;
    private final FileStatus status;
    private String link;
    private boolean isDeleted;
    private final Optional<Containers.Place> place;
    private final Set<Use> uses = EnumSet.noneOf(Use.class);

    /** Facts that decide how a new home gets the file. */
    public enum Use {
        /** The job would see changes by others: through a descriptor, a shared mapping or as its directory. */
        OPEN,
        /** The job may write or has locked the file. */
        WRITTEN,
        /** The job has a shared mapping of the file. */
        MAPPED,
        /** The file is a standard stream. */
        STREAM,
        /** A process outside the job may write the file, or uses the same memory. */
        OUTSIDER,
        /** The job has locked the file. */
        LOCKED,
        /** The file is open for reading under a number that shells use for their scripts. */
        SCRIPT,
        /** The job watches the file with inotify. */
        WATCHED,
        /** The file or directory is the image of a container. */
        IMAGE,
        /** The file is the mailbox of {@link UsedFile#pid}. */
        MAILBOX
    }

    UsedFile(int index, int pid, int fd, Optional<Containers.Place> place) {
        this.index = index;
        this.pid = pid;
        this.fd = fd;
        this.place = place;
        status = FileStatus.of(fd);
        link = FileCalls.link(RUNTIME, "/proc/self/fd/" + fd);
        isDeleted = link.endsWith(DELETED) || isRenamedByNfs(link);
    }

    public int index() {
        return index;
    }

    /** Returns one of the processes that use the file. */
    public int pid() {
        return pid;
    }

    /** Returns a descriptor of the runtime, perhaps with O_PATH. */
    public int fd() {
        return fd;
    }

    public FileStatus status() {
        return status;
    }

    /** Returns the place of a file that has a name in a container. */
    public Optional<Containers.Place> place() {
        return place.filter(_ -> !isDeleted());
    }

    /** Returns the path of the file outside all containers, if it has one. */
    public String path() {
        return place().filter(found -> found.mount().kind() == Container.Kind.BIND)
                .map(found -> MountPlan.sourceOf(found.mount(), innerPath()))
                .orElse(innerPath());
    }

    /** Returns the path under which the file was opened. */
    public String innerPath() {
        return isDeleted && link.endsWith(DELETED) ? link.substring(0, link.length() - DELETED.length()) : link;
    }

    /** Returns whether the file has lost the path under which it was opened, and no other name is known. */
    public boolean isDeleted() {
        return isDeleted;
    }

    /** NFS renames an open file instead of deleting it. */
    private static boolean isRenamedByNfs(String path) {
        return path.matches(".*/\\.nfs[0-9a-f]{24}");
    }

    /** Returns whether the file counts as deleted, but still has a name. Other processes can then see its bytes. */
    public boolean hasUnknownName() {
        return isDeleted && status.type() == S_IFREG && status.links() > (isRenamedByNfs(link) ? 1 : 0);
    }

    /** Searches some directories for a name of a file for which {@link #hasUnknownName} is true. */
    public void findName(UserAgent agent, List<String> directories) {
        directories.stream()
                .distinct()
                .flatMap(directory -> agent.list(directory, MAX_SEARCHED_ENTRIES).stream())
                .filter(path -> !isRenamedByNfs(path))
                .filter(path -> FileStatus.of(agent, path).map(FileStatus::key).equals(Optional.of(status.key())))
                .findFirst()
                .ifPresent(path -> {
                    link = path;
                    isDeleted = false;
                });
    }

    public boolean has(Use use) {
        return uses.contains(use);
    }

    void note(Use use, boolean applies) {
        if (applies) {
            uses.add(use);
        }
    }
}
