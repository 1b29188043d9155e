package org.fulcrum.runtime.job.image;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.fulcrum.runtime.linux.proc.ProcessMemoryFile;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.PageRuns;

/** The memory of a stopped process, as the content of an entry or as its sink. The offsets are addresses. */
public final class ProcessMemory implements Content.Sink, AutoCloseable {
    private final int pid;
    private final RemoteMemory direct = new RemoteMemory();

    /** Reaches pages that the process itself may not access, but is slower. */
    private final RemoteMemory forced = new RemoteMemory();

    private final ProcessMemoryFile file;

    /** Opens the memory of a process of this node. */
    public ProcessMemory(int pid) {
        this.pid = pid;
        file = new ProcessMemoryFile(pid);
        forced.pinTo(file);
    }

    /** Returns some of the pages. {@code progress} receives the number of bytes that were read so far. */
    public Content pages(PageRuns pages, LongConsumer progress) {
        AtomicLong done = new AtomicLong();
        return Content.of(pages.bytes(), pages, (offset, address, length) -> {
            if (direct.readTo(pid, offset, address, length) != 0) {
                Kernel.check(forced.readTo(pid, offset, address, length), "reading the memory of process " + pid);
            }
            progress.accept(done.addAndGet(length));
            return length;
        });
    }

    @Override
    public void write(long offset, long address, int length) {
        if (direct.writeFrom(pid, offset, address, length) != 0) {
            Kernel.check(forced.writeFrom(pid, offset, address, length), "filling the memory of a process");
        }
    }

    @Override
    public void close() {
        file.close();
    }
}
