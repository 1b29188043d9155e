package org.fulcrum.runtime.job.image;

import java.io.IOException;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.linux.sys.Kernel;

/**
 * Gives the entries of one image in the order of their writing. Each method fails if the next entry has another name.
 */
public interface ImageReader {
    /** A stopped process that has the mappings for its pages. */
    interface Member {
        /** Returns the pid on this node. */
        int localPid();

        /** Makes the process receive its pages itself. */
        void receive(StreamSocket socket) throws IOException;

        /**
         * Lets the process create its pages in the background, so that a writer finds them without page faults. Changes
         * no byte.
         */
        void createPagesAhead();
    }

    /** Returns an entry of {@link ImageWriter#writeRecord}. */
    byte[] readRecord(String name) throws IOException;

    /** Passes an entry to a sink, and returns its size. The size is negative for {@link Content#MISSING}. */
    long readContent(String name, Content.Sink sink) throws IOException;

    /** Writes an entry to a descriptor of the runtime. Returns false if the file no longer existed. */
    default boolean readFile(String name, int fd) throws IOException {
        long size = readContent(name, FileContent.sinkOf(fd));
        return size >= 0
                && Kernel.check(Kernel.call(Nr.FTRUNCATE, fd, size), "writing a copy of a file of the job") == 0;
    }

    /** Gives a process the pages of {@link ImageWriter#writePages}. */
    default void readPages(String name, Member process) throws IOException {
        process.createPagesAhead();
        try (ProcessMemory memory = new ProcessMemory(process.localPid())) {
            long unusedSize = readContent(name, memory);
        }
    }

    /** Like {@link #readPages(String, Member)}, for a process that need not be ready for its pages. */
    default void readPages(String name, PackedPages pages) throws IOException {
        pages.readFrom(this, name);
    }
}
