package org.fulcrum.runtime.job.container;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.platform.Numbered;

/**
 * Processes of a job with their own user and mount namespaces, as bubblewrap and Apptainer create them.
 *
 * @param members parents first. If the first one has the inner pid 1, the container has a PID namespace
 * @param uid the job's user, as the container sees it
 * @param mounts parents first
 * @param entries the contents of the container's own file systems in memory
 * @param files the files that the job has opened through these mounts
 * @param image one element for a container of Apptainer
 * @param userNamespaceOf the first member of the container whose user namespace some members join, perhaps of this one;
 *     else 0
 * @param hasOwnIpc whether it has an IPC namespace, which is empty
 */
public record Container(
        @Numbered(1) List<Member> members,
        @Numbered(2) int uid,
        @Numbered(3) int gid,
        @Numbered(4) List<Mount> mounts,
        @Numbered(5) List<ScratchEntry> entries,
        @Numbered(6) List<File> files,
        @Numbered(7) List<ContainerImage> image,
        @Numbered(8) int userNamespaceOf,
        @Numbered(9) boolean hasOwnIpc) {
    /** A process, with its pids in the job and in the container. */
    public record Member(@Numbered(1) int pid, @Numbered(2) int innerPid) {}

    /** A file with an index in {@code JobImage.files}, and its path in the container. */
    public record File(@Numbered(1) int index, @Numbered(2) String path) {}

    /**
     * A mount. The path of a root directory is empty.
     *
     * @param source a path for a bind mount; else the options of the new file system
     * @param flags MS_RDONLY, MS_NOSUID, MS_NODEV and MS_NOEXEC; mount_setattr(2) has the same values
     * @param recursiveFlags the flags that also apply to the mounts below the source
     */
    public record Mount(
            @Numbered(1) Kind kind,
            @Numbered(2) String point,
            @Numbered(3) String source,
            @Numbered(4) int flags,
            @Numbered(5) int recursiveFlags) {}

    /** The kinds of mounts. New file systems are named as in /proc/filesystems. */
    public enum Kind {
        /** A path of the job, with the mounts below it. */
        BIND,
        /** A path in the container's own /proc. */
        INNER_BIND,
        TMPFS,
        PROC,
        DEVPTS,
        MQUEUE,
        /** A path in the session directory of a {@link ContainerImage}. */
        SESSION
    }

    /** Returns the pid that the first member has in the job. */
    public int firstPid() {
        return members.getFirst().pid();
    }

    /** Returns whether the container has a PID namespace. */
    public boolean hasOwnPids() {
        return members.getFirst().innerPid() == 1;
    }

    /** Returns the pid that a process of the job has in this container; empty if the process is outside. */
    public Optional<Integer> innerPid(int pid) {
        return members.stream()
                .filter(member -> member.pid() == pid)
                .map(Member::innerPid)
                .findFirst();
    }
}
