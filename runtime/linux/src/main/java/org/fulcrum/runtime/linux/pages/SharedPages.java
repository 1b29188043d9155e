package org.fulcrum.runtime.linux.pages;

import static org.fulcrum.runtime.abi.FileControl.SEEK_DATA;
import static org.fulcrum.runtime.abi.FileControl.SEEK_HOLE;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.MappingFile;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.Vma;

/**
 * Finds the existing pages of shared memory. The page tables may lack a page that is swapped out, or that was written
 * by write(2) or by a child process. The file behind the memory has all pages (lseek(2), SEEK_DATA).
 */
public final class SharedPages {

    /** Max size of shared memory that is sent whole. Reading its holes allocates them. */
    private static final long MAX_WHOLE_BYTES = 256L << 20;

    private SharedPages() {}

    /**
     * Adds the existing pages of one part of a shared memory mapping. A runtime without root adds all pages.
     *
     * @param mapping the whole mapping
     * @param v the part
     * @return false if the file cannot be opened
     */
    static boolean addExisting(int pid, Vma mapping, Vma v, PageRuns.Builder runs) {
        long fd = MappingFile.open(pid, mapping);
        if (fd == -Errno.EPERM && mapping.sharedMemory()) {
            if (v.length() > MAX_WHOLE_BYTES) {
                Kernel.check(fd, "finding the pages of more than 256 MiB of shared memory without root");
            }
            runs.add(v.start(), v.end());
            return true;
        }
        if (Kernel.failed(fd)) {
            return false;
        }
        try {
            long toAddress = v.start() - v.offset();
            contentRuns(fd, v.offset(), v.offset() + v.length())
                    .forEach(r -> runs.add(r.start() + toAddress, r.end() + toAddress));
            return true;
        } finally {
            Descriptors.close((int) fd);
        }
    }

    /** Returns the parts of a file between two offsets that have content, as whole pages. */
    public static List<PageRun> contentRuns(long fd, long from, long end) {
        List<PageRun> parts = new ArrayList<>();
        long data = seek(fd, from, SEEK_DATA, end);
        while (data < end) {
            long hole = Math.min(end, seek(fd, data, SEEK_HOLE, end));
            parts.add(new PageRun(data, data + wholePages(hole - data)));
            data = seek(fd, hole, SEEK_DATA, end);
        }
        return parts;
    }

    /** Rounds up to whole pages, because a file may end in the middle of a page. */
    public static long wholePages(long bytes) {
        return (bytes + 4095) & -4096L;
    }

    private static long seek(long fd, long from, int whence, long end) {
        if (from >= end) {
            return end;
        }
        long found = Kernel.call(Nr.LSEEK, fd, from, whence);
        if (found == -Errno.ENXIO) {
            return end;
        }
        return Kernel.check(found, "finding the pages of shared memory");
    }
}
