package org.fulcrum.runtime.job.image;

import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.platform.PageRun;

/** The bytes of an entry, which a writer reads into its own buffer. All bytes outside the ranges are holes. */
public interface Content {
    /** Stands for a file that no longer exists. */
    Content MISSING = of(-1, List.of(), (_, _, _) -> 0);

    /** Returns the size, including holes. */
    long size();

    /** Returns the ranges with bytes. Each begins at a multiple of 1,024. */
    Iterable<PageRun> ranges();

    /** Copies bytes to an address of the runtime. Returns fewer than {@code length} only if a file has shrunk. */
    int read(long offset, long address, int length) throws IOException;

    /** Returns a content of a size, with the bytes of a source in some ranges. */
    static Content of(long size, Iterable<PageRun> ranges, Source source) {
        return new Content() {
            @Override
            public long size() {
                return size;
            }

            @Override
            public Iterable<PageRun> ranges() {
                return ranges;
            }

            @Override
            public int read(long offset, long address, int length) throws IOException {
                return source.read(offset, address, length);
            }
        };
    }

    /** Provides the bytes of an entry. */
    interface Source {
        /** See {@link Content#read}. */
        int read(long offset, long address, int length) throws IOException;
    }

    /** Receives the bytes of an entry. */
    interface Sink {
        /** Takes bytes from an address of the runtime. */
        void write(long offset, long address, int length) throws IOException;
    }
}
