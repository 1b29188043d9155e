package org.fulcrum.runtime.linux.pages;

import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.Vma;

/** Finds the pages of private memory that a running process has not written. Closing ends the tracking. */
public interface WriteTracker extends AutoCloseable {
    /**
     * The result of a scan.
     *
     * @param existing pages that have content
     * @param unwritten those of them that certainly have not changed since the previous {@link #restart}
     */
    record Scan(PageRuns existing, PageRuns unwritten) {}

    /** Keeps all threads of the process from running. */
    interface Stop {
        /** Runs work while the process is stopped. Returns false, without the work, if it does not stop in time. */
        boolean during(Runnable work) throws IOException;
    }

    /** Scans mappings of the running process, and begins a new period. May leave out mappings that it cannot track. */
    Scan restart(List<Vma> mappings, Stop stop) throws IOException;

    /**
     * Returns whether the process was stopped while the current period began. Then no call is older than the period.
     */
    boolean beganInStop();

    /** Scans mappings of the frozen process. */
    Scan read(List<Vma> mappings);

    @Override
    void close();
}
