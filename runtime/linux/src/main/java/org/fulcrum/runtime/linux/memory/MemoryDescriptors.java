package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.FileControl.F_GET_SEALS;
import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.pages.SharedPages;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.OpenMemory;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.SharedObject;
import org.fulcrum.runtime.platform.Vma;

/** Finds the descriptors of shared memory that is also mapped. */
public final class MemoryDescriptors {

    /** F_SEAL_SHRINK, F_SEAL_GROW, F_SEAL_WRITE and F_SEAL_FUTURE_WRITE. */
    private static final long CONTENT_SEALS = 0x1e;

    private MemoryDescriptors() {}

    /**
     * Returns the shared memory that appears in the mappings and that a process also has open.
     *
     * @param pid the process with the descriptors; the mappings may belong to another process
     */
    public static List<OpenMemory> of(int pid, List<Vma> mappings) {
        Map<Long, Vma> wanted = new LinkedHashMap<>();
        mappings.stream().filter(v -> v.shared() && v.memfd()).forEach(v -> wanted.putIfAbsent(v.inode(), v));
        if (wanted.isEmpty()) {
            return List.of();
        }
        Map<Long, TreeSet<Integer>> descriptorsByInode = new LinkedHashMap<>();
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(directory(pid))) {
            for (Path fd : descriptors) {
                long inode = wantedInode(fd, wanted);
                if (inode != 0) {
                    int number = Integer.parseInt(String.valueOf(fd.getFileName()));
                    descriptorsByInode
                            .computeIfAbsent(inode, i -> new TreeSet<>())
                            .add(number);
                }
            }
        } catch (IOException gone) {
            return List.of();
        }
        List<OpenMemory> open = new ArrayList<>();
        descriptorsByInode.forEach((inode, numbers) -> open.add(new OpenMemory(
                inode, size(directory(pid).resolve(numbers.first().toString())), List.copyOf(numbers), List.of())));
        return open;
    }

    private static Path directory(int pid) {
        return Path.of("/proc/" + pid + "/fd");
    }

    /** Returns the inode of a descriptor's memory if this inode is among the wanted ones; else 0. */
    private static long wantedInode(Path fd, Map<Long, Vma> wanted) {
        try {
            String path = Files.readSymbolicLink(fd).toString();
            if (path.startsWith("/memfd:") && Files.getAttribute(fd, "unix:ino") instanceof Number inode) {
                Vma v = wanted.get(inode.longValue());
                return v != null && v.path().equals(path) ? v.inode() : 0;
            }
        } catch (IOException closedMeanwhile) {
            // the descriptor no longer refers to any memory
        }
        return 0;
    }

    private static long size(Path fd) {
        try {
            return Files.size(fd);
        } catch (IOException closedMeanwhile) {
            return 0;
        }
    }

    /**
     * Returns the parts of open shared memory that contain data but are not mapped. The parts are ranges of file
     * offsets and consist of whole pages.
     *
     * @param pid the process that has the memory open
     * @param mappings all mappings of this process
     */
    public static List<PageRun> unmapped(int pid, OpenMemory memory, List<Vma> mappings) {
        List<Vma> mapped = mappings.stream()
                .filter(v -> v.sharedMemory() && v.inode() == memory.inode())
                .toList();
        SharedObject.SeenParts seen = new SharedObject.SeenParts();
        mapped.forEach(seen::add);
        Vma first = mapped.getFirst();
        long end = SharedPages.wholePages(memory.bytes());
        Vma all = new Vma(0, end, Vma.READ, true, 0, first.device(), first.inode(), first.path());
        List<Vma> unmapped = seen.add(all);
        if (unmapped.isEmpty()) {
            return List.of();
        }
        int fd = (int) Kernel.check(open(pid, memory), "opening shared memory of process " + pid);
        try {
            return unmapped.stream()
                    .flatMap(v -> SharedPages.contentRuns(fd, v.offset(), v.offset() + v.length()).stream())
                    .toList();
        } finally {
            Descriptors.close(fd);
        }
    }

    /**
     * Returns whether seals forbid changes to the memory's contents or size. Such memory could not be filled again at
     * home.
     */
    public static boolean isSealed(int pid, OpenMemory memory) {
        int fd = open(pid, memory);
        if (Kernel.failed(fd)) {
            return false; // the descriptor was closed in the meantime
        }
        try {
            long seals = Kernel.check(Kernel.call(Nr.FCNTL, fd, F_GET_SEALS), "reading the seals of shared memory");
            return (seals & CONTENT_SEALS) != 0;
        } finally {
            Descriptors.close(fd);
        }
    }

    /**
     * Opens the memory again and returns a new descriptor, or a negative errno. A copy of the program's descriptor
     * cannot be used. Both descriptors would share one file position, and a search for data changes this position.
     */
    private static int open(int pid, OpenMemory memory) {
        NativeMemory path = NativeMemory.ofString(
                directory(pid) + "/" + memory.descriptors().getFirst());
        return (int) Kernel.call(Nr.OPENAT, -100, path.address(), O_CLOEXEC);
    }
}
