package org.fulcrum.runtime.linux.memory;

import java.util.Iterator;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;

/** The pages of a transfer that have not been taken yet. Not thread-safe. */
public final class RemainingPages {
    private final Iterator<PageRun> runs;
    private PageRun rest = new PageRun(0, 0);

    public RemainingPages(PageRuns runs) {
        this.runs = runs.iterator();
    }

    public boolean isEmpty() {
        return rest.length() == 0 && !runs.hasNext();
    }

    /** Removes the next range, or its first {@code maxBytes} bytes. */
    public PageRun take(long maxBytes) {
        PageRun run = rest.length() == 0 ? runs.next() : rest;
        rest = new PageRun(run.start() + Math.min(run.length(), maxBytes), run.end());
        return new PageRun(run.start(), rest.start());
    }
}
