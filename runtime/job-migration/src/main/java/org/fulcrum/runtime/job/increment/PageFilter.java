package org.fulcrum.runtime.job.increment;

import java.io.IOException;
import java.util.Iterator;
import org.fulcrum.runtime.job.image.Content;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;

/** Passes on only the bytes at some addresses. The addresses of the writes must ascend. */
final class PageFilter implements Content.Sink {
    private static final PageRun END = new PageRun(Long.MAX_VALUE, Long.MAX_VALUE);

    private final Iterator<PageRun> wanted;
    private final Content.Sink sink;
    private PageRun next = new PageRun(0, 0);

    PageFilter(PageRuns wanted, Content.Sink sink) {
        this.wanted = wanted.iterator();
        this.sink = sink;
    }

    @Override
    public void write(long offset, long address, int length) throws IOException {
        long end = offset + length;
        while (next.start() < end) {
            long from = Math.max(offset, next.start());
            long to = Math.min(end, next.end());
            if (from < to) {
                sink.write(from, address + from - offset, (int) (to - from));
            }
            if (next.end() > end) {
                return;
            }
            next = wanted.hasNext() ? wanted.next() : END;
        }
    }
}
