package org.fulcrum.runtime.linux.inventory;

import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.platform.job.Container;
import org.fulcrum.runtime.platform.job.MountPlan;

/** A file or directory that a job has open or mapped. */
public final class UsedFile {
    private static final String DELETED = " (deleted)";

    private final int index;
    private final int pid;
    private final int fd;
    private final FileStatus status;
    private final String link;
    private final Optional<Containers.Place> place;
    private final Set<Use> uses = EnumSet.noneOf(Use.class);

    /** Facts that decide how a new home gets the file. */
    public enum Use {
        /** The job would see changes by others: through a descriptor, a shared mapping or as its directory. */
        OPEN,
        /** The job may write or has locked the file. */
        WRITTEN,
        /** The file is a standard stream. */
        STREAM,
        /** A process outside the job may write the file, or uses the same memory. */
        OUTSIDER
    }

    UsedFile(int index, int pid, int fd, Optional<Containers.Place> place) {
        this.index = index;
        this.pid = pid;
        this.fd = fd;
        this.place = place;
        status = FileStatus.of(fd);
        link = FileCalls.link(RUNTIME, "/proc/self/fd/" + fd);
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
        return link.endsWith(DELETED) ? link.substring(0, link.length() - DELETED.length()) : link;
    }

    /** Returns whether the file has lost its path. NFS renames an open file instead of deleting it. */
    public boolean isDeleted() {
        return link.endsWith(DELETED) || link.matches(".*/\\.nfs[0-9a-f]{24}");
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
