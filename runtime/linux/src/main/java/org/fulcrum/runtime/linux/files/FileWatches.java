package org.fulcrum.runtime.linux.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.proc.DescriptorTable;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.platform.Vma;

/**
 * Files and directories for which a program has asked inotify(7) to report readers. The program would notice if a node
 * opened such a file to hash it or to map it.
 *
 * @param files device and inode of each file, as in /proc/PID/maps
 */
public record FileWatches(Set<String> files) {
    private static final Pattern WATCH = Pattern.compile("inotify wd:\\w+ ino:(\\w+) sdev:(\\w+) mask:(\\w+) .*");

    /** IN_ACCESS, IN_CLOSE_NOWRITE and IN_OPEN. */
    private static final long READER_EVENTS = 0x1 | 0x10 | 0x20;

    /** Number of bits of the minor number in the kernel's own device numbers. */
    private static final int MINOR_BITS = 20;

    /** Returns the watches of a process. */
    public static FileWatches of(int pid) throws IOException {
        return parse(DescriptorTable.read(pid).special().entrySet().stream()
                .filter(descriptor -> descriptor.getValue() == DescriptorTable.Kind.INOTIFY)
                .flatMap(descriptor -> ProcFs.text(pid, "fdinfo/" + descriptor.getKey())
                        .orElse("")
                        .lines()));
    }

    /** Returns the watches in lines of /proc/PID/fdinfo. */
    static FileWatches parse(Stream<String> lines) {
        return new FileWatches(lines.map(WATCH::matcher)
                .filter(watch -> watch.matches() && (hex(watch, 3) & READER_EVENTS) != 0)
                .map(watch -> String.format(
                        Locale.ROOT,
                        "%02x:%02x %d",
                        hex(watch, 2) >> MINOR_BITS,
                        hex(watch, 2) & (1 << MINOR_BITS) - 1,
                        hex(watch, 1)))
                .collect(Collectors.toUnmodifiableSet()));
    }

    /**
     * Returns the mappings whose files nodes may compare. The contents of the others must travel as memory. Shared
     * mappings are always compared, because the home node opens their files anyway. So are mappings above 64 MiB,
     * because no node hashes their files.
     */
    public List<Vma> comparable(List<Vma> mappings) {
        return mappings.stream()
                .filter(v -> v.shared() || v.length() > FileHashes.MAX_READ_BYTES || !isWatched(v))
                .toList();
    }

    private boolean isWatched(Vma v) {
        if (files.isEmpty() || !v.fileBacked()) {
            return false;
        }
        return files.contains(v.device() + " " + v.inode()) || files.contains(v.device() + " " + directoryInode(v));
    }

    private static long directoryInode(Vma v) {
        try {
            Path directory = ProcFs.file(v.filePath()).getParent();
            return directory == null ? 0 : (long) Files.getAttribute(directory, "unix:ino");
        } catch (IOException gone) {
            return 0;
        }
    }

    private static long hex(Matcher watch, int group) {
        return Long.parseUnsignedLong(watch.group(group), 16);
    }
}
