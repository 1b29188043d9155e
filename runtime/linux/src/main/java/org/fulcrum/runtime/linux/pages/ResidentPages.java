package org.fulcrum.runtime.linux.pages;

import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.Vma;

/** Finds the pages of a running process that have a content of their own. A read of other pages would create them. */
public final class ResidentPages implements AutoCloseable {
    private final int fd;
    private final PagemapFile pagemap;

    /** Opens the page map. If the process has ended, {@link #of} throws. */
    public ResidentPages(int pid) {
        fd = Descriptors.openForReading("/proc/" + pid + "/pagemap");
        pagemap = new PagemapFile(fd);
    }

    /** Returns the pages of a mapping. */
    public PageRuns of(Vma mapping) {
        PageRuns.Builder runs = new PageRuns.Builder();
        pagemap.scan(mapping, runs);
        return runs.build();
    }

    @Override
    public void close() {
        pagemap.close();
        if (fd >= 0) {
            Descriptors.close(fd);
        }
    }
}
