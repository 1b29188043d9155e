package org.fulcrum.runtime.job.container;

import java.util.List;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.platform.Numbered;

/**
 * The image of an Apptainer container, and its session directory. That tmpfs has the mount points that the image lacks,
 * generated files such as {@code passwd}, and the private directories of {@code --contain}.
 *
 * @param file the image file or the sandbox directory, as an index of {@code JobImage.files}
 * @param server one element for an image file
 * @param session the entries of the session directory; their paths begin with {@code ./}
 * @param versions the files of a sandbox directory or of further layers that the job has open or mapped
 * @param overlay one element if the image has further layers
 */
public record ContainerImage(
        @Numbered(1) int file,
        @Numbered(2) List<Server> server,
        @Numbered(3) String sessionOptions,
        @Numbered(4) List<ScratchEntry> session,
        @Numbered(5) List<Version> versions,
        @Numbered(6) List<Overlay> overlay) {
    /** The place of the mounted image in the session directory. */
    public static final String CONTENT = "/rootfs";

    /** The place of the overlay that is the container's root directory. */
    public static final String ROOT = "/final";

    /** The place of the overlay's other layer. */
    static final String POINTS = "/overlay-lowerdir";

    /**
     * The FUSE server that reads an image file.
     *
     * @param options those for the owner of the files, each after a comma
     * @param offset the start of the SquashFS in the file, in bytes
     * @param fingerprint see {@link ImageFingerprint}
     * @param libraryPath its LD_LIBRARY_PATH
     */
    public record Server(
            @Numbered(1) String program,
            @Numbered(2) String options,
            @Numbered(3) long offset,
            @Numbered(4) String fingerprint,
            @Numbered(5) String libraryPath) {}

    /** A regular file, with its path in the container. */
    public record Version(
            @Numbered(1) String path,
            @Numbered(2) long size,
            @Numbered(3) long modifiedNanos) {
        /** Describes a file. */
        public static Version of(String path, FileStatus status) {
            return new Version(path, status.size(), status.modifiedNanos());
        }
    }
}
