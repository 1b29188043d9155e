package org.fulcrum.runtime.job.image;

import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileDigest;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.pages.SharedPages;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.PageRun;

/** The bytes of a file that the runtime has open. Computes their digest while they are read. */
public final class FileContent implements Content {
    private final int fd;
    private final long size;
    private final List<PageRun> ranges = new ArrayList<>();
    private final Optional<FileDigest> digest;

    private FileContent(int fd, boolean findsHoles, Optional<FileDigest> digest) {
        this.fd = fd;
        this.digest = digest;
        size = FileStatus.of(fd).size();
        if (findsHoles) {
            SharedPages.contentRuns(fd, 0, size)
                    .forEach(run -> ranges.add(new PageRun(run.start(), Math.min(size, run.end()))));
        } else {
            ranges.add(new PageRun(0, size));
        }
    }

    /** Writes an open file without its holes, and closes it. */
    public static void writeAndClose(ImageWriter writer, String name, int fd) throws IOException {
        try (DescriptorPool pool = new DescriptorPool()) {
            writer.writeContent(name, new FileContent(pool.add(fd), true, Optional.empty()));
        }
    }

    /** Writes a file, and leaves its descriptor as it is. A search for holes would change the offset. */
    public static void writeWithHoles(ImageWriter writer, String name, int fd) throws IOException {
        writer.writeContent(name, new FileContent(fd, false, Optional.empty()));
    }

    /** Writes a scratch file, and returns its digest. Another job of the user may have removed the file meanwhile. */
    public static Optional<String> writeScratch(ImageWriter writer, String name, UserAgent agent, String path)
            throws IOException {
        try (DescriptorPool pool = new DescriptorPool()) {
            int fd = pool.add(agent.tryRead(path, O_NONBLOCK));
            if (fd == -Errno.ENOENT) {
                writer.writeContent(name, MISSING);
                return Optional.empty();
            }
            FileContent content = new FileContent(
                    (int) Kernel.check(fd, "reading " + path + " as the job's user"),
                    true,
                    Optional.of(new FileDigest()));
            writer.writeContent(name, content);
            return content.digest.map(digest -> digest.value(content.size));
        }
    }

    /** Returns a sink that writes to a descriptor of the runtime. */
    public static Sink sinkOf(int fd) {
        return (offset, address, length) -> {
            for (long done = 0; done < length; ) {
                done += Kernel.check(
                        Kernel.call(Nr.PWRITE64, fd, address + done, length - done, offset + done),
                        "writing a copy of a file of the job");
            }
        };
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public Iterable<PageRun> ranges() {
        return ranges;
    }

    @Override
    public int read(long offset, long address, int length) {
        int done = 0;
        for (long got = 1; got > 0 && done < length; done += (int) got) {
            got = Kernel.check(
                    Kernel.call(Nr.PREAD64, fd, address + done, length - done, offset + done),
                    "reading a file of the job");
        }
        if (digest.isPresent()) {
            digest.get().add(offset, NativeMemory.bufferAt(address, done));
        }
        return done;
    }
}
