package org.fulcrum.runtime.job.copy;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;

/**
 * The pages that a process and its forked descendants have in common. If they have several versions of one address, the
 * version that most of them share counts. That may be a page which the first process no longer has.
 *
 * @param users for each process, the addresses at which it has the common page
 * @param sources for each process, the addresses at which the common page is read from it
 */
record CommonPages(List<PageRuns> users, List<PageRuns> sources) {
    /** Number of pages that are compared at a time. The memory for the comparison does not grow with the job. */
    static final int WINDOW_PAGES = 2_048;

    private static final long WINDOW_BYTES = (long) WINDOW_PAGES * PAGE_BYTES;

    /** Reads the frame numbers of one process, as {@link PageFrames#read} does. */
    interface Frames {
        void read(long address, long[] frames);
    }

    /** Compares the processes at some addresses. The first process is the source wherever it can be. */
    static CommonPages of(List<Frames> processes, PageRuns addresses) {
        int count = processes.size();
        long[][] frames = new long[count][WINDOW_PAGES];
        PageRuns.Builder[] users =
                Stream.generate(PageRuns.Builder::new).limit(count).toArray(PageRuns.Builder[]::new);
        PageRuns.Builder[] sources =
                Stream.generate(PageRuns.Builder::new).limit(count).toArray(PageRuns.Builder[]::new);
        long window = -WINDOW_BYTES;
        for (PageRun run : addresses) {
            for (long address = run.start(); address < run.end(); address += PAGE_BYTES) {
                if (address >= window + WINDOW_BYTES) {
                    window = address;
                    for (int process = 0; process < count; process++) {
                        processes.get(process).read(window, frames[process]);
                    }
                }
                add(address, frames, (int) ((address - window) / PAGE_BYTES), users, sources);
            }
        }
        return new CommonPages(
                Stream.of(users).map(PageRuns.Builder::build).toList(),
                Stream.of(sources).map(PageRuns.Builder::build).toList());
    }

    private static void add(
            long address, long[][] frames, int page, PageRuns.Builder[] users, PageRuns.Builder[] sources) {
        long common = majority(frames, page);
        boolean hasSource = false;
        for (int process = 0; common != 0 && process < frames.length; process++) {
            if (frames[process][page] == common) {
                users[process].add(address, address + PAGE_BYTES);
                if (!hasSource) {
                    sources[process].add(address, address + PAGE_BYTES);
                    hasSource = true;
                }
            }
        }
    }

    /** Uses the vote of Boyer and Moore. Without a majority, the result is any of the shared frames. */
    private static long majority(long[][] frames, int page) {
        long candidate = 0;
        int lead = 0;
        for (long[] process : frames) {
            if (process[page] != 0) {
                candidate = lead == 0 ? process[page] : candidate;
                lead += process[page] == candidate ? 1 : -1;
            }
        }
        return candidate;
    }
}
