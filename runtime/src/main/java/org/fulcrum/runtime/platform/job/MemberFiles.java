package org.fulcrum.runtime.platform.job;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.platform.Vma;

/**
 * The files that one process uses.
 *
 * @param directory working directory, as an index of {@link JobImage#files}
 * @param executable program, as such an index
 */
public record MemberFiles(
        int directory,
        int executable,
        List<Descriptor> descriptors,
        List<Mapped> mapped,
        List<Watch> watches,
        List<FileLock> locks) {
    /**
     * An entry of the descriptor table.
     *
     * @param openFile index of {@link JobImage#openFiles}
     */
    public record Descriptor(int number, int openFile, boolean closesOnExec) {}

    /**
     * The file behind the mappings with a device and an inode.
     *
     * @param file index of {@link JobImage#files}
     * @param writable whether a shared mapping may write the file
     */
    public record Mapped(String device, long inode, int file, boolean writable) {
        /** Returns the name that stands for this file in {@link #withFileNumbers}. */
        public String name(boolean shared) {
            return "/" + file + (shared && writable ? "w" : "");
        }
    }

    /** A descriptor that an epoll instance watches. */
    public record Watch(int epoll, int descriptor, int events, long data) {}

    /**
     * Replaces the paths of mappings by numbers. Shared memory then counts as a file, whose content travels once for
     * the whole job and not with each process. Leaves out the mappings of {@link Segment}s.
     */
    public List<Vma> withFileNumbers(List<Vma> mappings) {
        Map<String, Mapped> byInode = new HashMap<>();
        mapped.forEach(file -> byInode.put(file.device() + " " + file.inode(), file));
        return mappings.stream()
                .filter(v -> !v.systemV())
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
