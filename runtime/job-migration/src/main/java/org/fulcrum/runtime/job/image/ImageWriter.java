package org.fulcrum.runtime.job.image;

import java.io.IOException;
import java.util.function.LongConsumer;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.platform.PageRuns;

/** Takes the entries of one image, one after the other. Used by one thread at a time. */
public interface ImageWriter {
    /** A stopped process whose pages are written. */
    interface Member {
        /** Returns the pid on this node. */
        int pid();

        /** Makes the process send its pages itself. */
        void send(StreamSocket socket, PageRuns pages, LongConsumer progress) throws IOException;
    }

    /** Writes an entry that is read as a whole. */
    void writeRecord(String name, byte[] bytes) throws IOException;

    /** Writes an entry of any size. */
    void writeContent(String name, Content content) throws IOException;

    /** Writes pages of a process. {@code progress} receives the number of bytes so far. */
    default void writePages(String name, Member process, PageRuns pages, LongConsumer progress) throws IOException {
        try (ProcessMemory memory = new ProcessMemory(process.pid())) {
            writeContent(name, memory.pages(pages, progress));
        }
    }
}
