package org.fulcrum.runtime.platform.job;

import org.fulcrum.runtime.platform.FileIdentity;

/** A file or directory that a job has open or mapped, and how the new home gets it. */
public sealed interface JobFile {
    /** A scratch file, a device or a file of the kernel, which the new home opens by its path. */
    record Local(String path) implements JobFile {}

    /** A file that both nodes see. The new home must drop what it has cached of the file. */
    record Shared(String path) implements JobFile {}

    /** A file that the job only reads, and of which the new home has an equal one. */
    record Equal(FileIdentity identity) implements JobFile {}

    /** A deleted file, or a file that the new home lacks. The copy gets no name. */
    record Copy(String path) implements JobFile {}

    /** A file from O_TMPFILE. The job may still give it a name, which is possible only in the same file system. */
    record Unnamed(String directory, int mode) implements JobFile {}

    /** A copy in memory, with the seals of memfd_create(2). */
    record Memory(String name, int seals) implements JobFile {}

    /** A file that only a container sees. {@link Container#files} has its path. */
    record InContainer() implements JobFile {}

    /** Returns whether the content of the file follows the image. */
    default boolean isCopied() {
        return this instanceof Copy || this instanceof Unnamed || this instanceof Memory;
    }
}
