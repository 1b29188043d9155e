package org.fulcrum.runtime.job.holding;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.platform.Numbered;
import org.fulcrum.runtime.platform.Vma;

/**
 * The files that one process uses.
 *
 * @param directory working directory, as an index of {@code JobImage.files}
 * @param executable program, as such an index
 */
public record MemberFiles(
        @Numbered(1) int directory,
        @Numbered(2) int executable,
        @Numbered(3) List<Descriptor> descriptors,
        @Numbered(4) List<Mapped> mapped,
        @Numbered(5) List<Watch> watches,
        @Numbered(6) List<FileLock> locks) {
    /**
     * An entry of the descriptor table.
     *
     * @param openFile index of {@code JobImage.openFiles}
     */
    public record Descriptor(
            @Numbered(1) int number,
            @Numbered(2) int openFile,
            @Numbered(3) boolean closesOnExec) {}

    /**
     * The file behind the mappings with a device and an inode.
     *
     * @param file index of {@code JobImage.files}
     * @param writable whether a shared mapping may write the file
     */
    public record Mapped(
            @Numbered(1) String device,
            @Numbered(2) long inode,
            @Numbered(3) int file,
            @Numbered(4) boolean writable) {
        /** Returns the name that stands for this file in {@link #withFileNumbers}. */
        public String name(boolean shared) {
            return "/" + file + (shared && writable ? "w" : "");
        }
    }

    /** A descriptor that an epoll instance watches. */
    public record Watch(
            @Numbered(1) int epoll,
            @Numbered(2) int descriptor,
            @Numbered(3) int events,
            @Numbered(4) long data) {}

    /** Returns these files with another table of descriptors. */
    public MemberFiles with(List<Descriptor> table) {
        return new MemberFiles(directory, executable, table, mapped, watches, locks);
    }

    /**
     * Replaces the paths of mappings by numbers. Shared memory then counts as a file, whose content travels once for
     * the whole job and not with each process. Leaves out the mappings of {@code Segment}s and {@link IdleRing}s.
     */
    public List<Vma> withFileNumbers(List<Vma> mappings) {
        Map<String, Mapped> byInode = new HashMap<>();
        mapped.forEach(file -> byInode.put(file.device() + " " + file.inode(), file));
        return mappings.stream()
                .filter(v -> !v.systemV() && !v.ioUring())
                .map(v -> {
                    Mapped file = byInode.get(v.device() + " " + v.inode());
                    if (file == null) {
                        return v.inode() == 0 ? v : v.asMemory(); // a private mapping of /dev/zero
                    }
                    return v.withPath(file.name(v.shared()));
                })
                .toList();
    }
}
