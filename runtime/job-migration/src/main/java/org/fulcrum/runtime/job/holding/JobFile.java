package org.fulcrum.runtime.job.holding;

import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.Numbered;

/** A file or directory that a job has open or mapped, and how the new home gets it. */
public sealed interface JobFile {
    /** A scratch file, a device or a file of the kernel, which the new home opens by its path. */
    @Numbered(1)
    record Local(@Numbered(1) String path) implements JobFile {}

    /** A file that both nodes see. The new home must drop what it has cached of the file. */
    @Numbered(2)
    record Shared(@Numbered(1) String path) implements JobFile {}

    /** A file that the job only reads, and of which the new home has an equal one. */
    @Numbered(3)
    record Equal(@Numbered(1) FileIdentity identity) implements JobFile {}

    /** A deleted file, or a file that the new home lacks. The copy gets no name. */
    @Numbered(4)
    record Copy(@Numbered(1) String path) implements JobFile {}

    /** A file from O_TMPFILE. The job may still give it a name, which is possible only in the same file system. */
    @Numbered(5)
    record Unnamed(
            @Numbered(1) String directory, @Numbered(2) int mode) implements JobFile {}

    /** A copy in memory, with the seals of memfd_create(2). */
    @Numbered(6)
    record Memory(@Numbered(1) String name, @Numbered(2) int seals) implements JobFile {}

    /** A file that only a container sees. {@code Container.files} has its path. */
    @Numbered(7)
    record InContainer() implements JobFile {}

    /**
     * A file that may be replaced while the job is stored. The job gets the copy only if the path has other bytes. An
     * open shared file has its inode number and its time of creation, and the job also keeps that file if it has
     * changed.
     */
    @Numbered(8)
    record Preserved(
            @Numbered(1) String path,
            @Numbered(value = 2, optional = true) long inode,
            @Numbered(value = 3, optional = true) long bornNanos)
            implements JobFile {}

    /** A file that the job no longer has, because a relay or {@code --nohup} has replaced it. */
    @Numbered(9)
    record Unused() implements JobFile {}

    /** The mailbox of the process with this pid in the job. */
    @Numbered(10)
    record Mailbox(@Numbered(1) String path, @Numbered(2) int owner) implements JobFile {}

    /** Returns whether the job has a file open that other nodes see too. */
    default boolean isShared() {
        return this instanceof Shared || this instanceof Preserved preserved && preserved.inode != 0;
    }

    /** Returns whether the content of the file follows the image. */
    default boolean isCopied() {
        return this instanceof Copy
                || this instanceof Unnamed
                || this instanceof Memory
                || this instanceof Preserved
                || this instanceof Mailbox;
    }
}
