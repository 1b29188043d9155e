package org.fulcrum.runtime.job.image;

import java.io.IOException;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;

/** The pages of a small process, one after the other in the memory of the runtime. Used by one thread at a time. */
public final class PackedPages {
    /** Max size of such pages. For more, the additional copy takes longer than the other steps for a process. */
    private static final long MAX_BYTES = 8 << 20;

    private final PageRuns runs;
    private final NativeMemory bytes;
    private long filledBytes;

    /** Makes room for pages that {@link #fits} accepts. */
    public PackedPages(PageRuns runs) {
        this.runs = runs;
        bytes = new NativeMemory(runs.bytes());
    }

    /** Returns whether pages are few enough. */
    public static boolean fits(PageRuns runs) {
        return runs.bytes() <= MAX_BYTES;
    }

    public PageRuns runs() {
        return runs;
    }

    public NativeMemory bytes() {
        return bytes;
    }

    /** Takes the pages from a stopped process. */
    public void readFrom(int pid) throws IOException {
        try (ProcessMemory memory = new ProcessMemory(pid)) {
            Content pages = memory.pages(runs, _ -> {});
            for (PageRun run : runs) {
                filledBytes += pages.read(run.start(), bytes.at(filledBytes), (int) run.length());
            }
        }
    }

    /** Takes the pages from an entry. */
    void readFrom(ImageReader reader, String name) throws IOException {
        long unusedSize = reader.readContent(name, (_, address, length) -> {
            bytes.copyFrom(filledBytes, address, length);
            filledBytes += length;
        });
        if (filledBytes != runs.bytes()) {
            throw new IOException("the image lacks a part of " + name);
        }
    }

    /** Gives the pages to a stopped process that has their mappings, and frees them. */
    public void moveInto(int pid) {
        try (ProcessMemory memory = new ProcessMemory(pid)) {
            long doneBytes = 0;
            for (PageRun run : runs) {
                memory.write(run.start(), bytes.at(doneBytes), (int) run.length());
                doneBytes += run.length();
            }
        } finally {
            bytes.discard();
        }
    }
}
