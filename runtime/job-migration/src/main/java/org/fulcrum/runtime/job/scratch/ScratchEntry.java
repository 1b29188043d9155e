package org.fulcrum.runtime.job.scratch;

import static org.fulcrum.runtime.abi.StatLayout.S_IFIFO;
import static org.fulcrum.runtime.abi.StatLayout.S_IFLNK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFMT;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.agent.FileAttributes;
import org.fulcrum.runtime.platform.Numbered;

/**
 * An entry of a scratch directory, such as /tmp. Records of moves store these fields in this order. Entries of release
 * 0.2 end with {@code target}.
 *
 * @param mode type and permissions, as in stat(2)
 * @param target content of a symbolic link; for a further hard link, the path of the first; else empty
 * @param digest stands for the bytes of a regular file, or for the inode of a socket; empty if unknown
 * @param usedBytes the room that a copy needs, which is less than the size if the file has holes
 * @param attributes the extended attributes of the user, and the ACLs
 */
public record ScratchEntry(
        @Numbered(1) String path,
        @Numbered(2) int mode,
        @Numbered(3) long size,
        @Numbered(4) long modifiedNanos,
        @Numbered(5) String target,
        @Numbered(6) String digest,
        @Numbered(7) long usedBytes,
        @Numbered(8) int group,
        @Numbered(9) List<FileAttributes.Attribute> attributes) {

    /** Returns the type bits of the mode. */
    public int type() {
        return mode & S_IFMT;
    }

    /** Returns whether a copy of this entry needs the bytes of a file. */
    public boolean hasContent() {
        return type() == S_IFREG && target.isEmpty();
    }

    /** Returns whether this entry is a further name of a file that is listed earlier. */
    public boolean isHardLink() {
        return type() != S_IFLNK && !target.isEmpty();
    }

    /** Returns the path under which the listing has this file first. */
    public String firstPath() {
        return isHardLink() ? target : path;
    }

    /** Returns this entry as a further name of another path. With an empty path, the result is a file of its own. */
    public ScratchEntry withTarget(String first) {
        return new ScratchEntry(path, mode, size, modifiedNanos, first, digest, usedBytes, group, attributes);
    }

    /** Another process may write a file between its listing and its copy. So only a digest describes the copy. */
    private boolean hasSameContent(ScratchEntry other) {
        return type() == other.type()
                && switch (type()) {
                    case S_IFREG ->
                        digest.isEmpty() || other.digest.isEmpty()
                                ? size == other.size && modifiedNanos == other.modifiedNanos
                                : digest.equals(other.digest);
                    case S_IFLNK -> target.equals(other.target);
                    default -> true;
                };
    }

    /** Returns whether nobody has written or replaced an entry between two listings. */
    public boolean isSameVersion(ScratchEntry other) {
        return hasSameContent(other) && (modifiedNanos == other.modifiedNanos || type() == S_IFIFO);
    }

    /** Returns whether two entries have the same permissions, group and attributes. The group 0 may mean unknown. */
    public boolean hasSameRights(ScratchEntry other) {
        return mode == other.mode
                && (group == other.group || group == 0 || other.group == 0)
                && attributes.equals(other.attributes);
    }

    /**
     * Gives the regular files of a listing their digests. A file without a digest no longer exists, and is left out.
     */
    public static List<ScratchEntry> withDigests(
            List<ScratchEntry> entries, Function<String, Optional<String>> digestOf) {
        Map<String, Optional<String>> digests = new HashMap<>();
        return entries.stream()
                .flatMap(entry -> entry.type() == S_IFREG
                        ? digests.computeIfAbsent(entry.firstPath(), digestOf).map(entry::withDigest).stream()
                        : Stream.of(entry))
                .toList();
    }

    private ScratchEntry withDigest(String value) {
        return new ScratchEntry(path, mode, size, modifiedNanos, target, value, usedBytes, group, attributes);
    }
}
