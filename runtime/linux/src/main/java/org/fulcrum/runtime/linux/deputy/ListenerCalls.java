package org.fulcrum.runtime.linux.deputy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.ProcessMemoryFile;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.trace.DeputyGuard;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.Vma;

/**
 * Makes the signal listener of a deputy execute calls for the runtime. No mirror can do this, because all of them may
 * wait in calls of the program. Thread-safe.
 */
public final class ListenerCalls {
    private static final long POLL_NANOS = 50_000;
    private static final long TIMEOUT_NANOS = 15_000_000_000L;

    /** The listener takes no signal during a call. So it frees memory in parts that take a few milliseconds. */
    private static final long PART_BYTES = 32L << 20;

    private static final long QUICK_NANOS = 1_000_000;

    private final int pid;
    private final int tid;
    private final long control;
    private final DeputyGuard guard;
    private final RemoteMemory memory;

    ListenerCalls(int pid, int tid, long control, DeputyGuard guard) {
        this.pid = pid;
        this.tid = tid;
        this.control = control;
        this.guard = guard;
        memory = guard.newAccess();
    }

    /** Removes a mapping. Waits for a deputy that is stopped by a signal. */
    public void unmap(Vma mapping) {
        long unusedResult = execute(Long.MAX_VALUE, Nr.MUNMAP, mapping.start(), mapping.length());
    }

    /**
     * Returns the result of a call, or a negative errno.
     *
     * @throws KernelException if the deputy has ended, or does not answer within 15 s
     */
    public long call(int nr, long... arguments) {
        return execute(TIMEOUT_NANOS, nr, arguments);
    }

    /** Frees the pages of private memory. */
    public void free(PageRun range) {
        long partBytes = PART_BYTES;
        for (long at = range.start(); at < range.end(); ) {
            long bytes = Math.min(partBytes, range.end() - at);
            long startNanos = System.nanoTime();
            call(Nr.MADVISE, at, bytes, DeputyMemory.freeAdvice());
            partBytes = System.nanoTime() - startNanos < QUICK_NANOS ? 2 * partBytes : PART_BYTES; // skips empty ranges
            at += bytes;
        }
    }

    /** Opens the memory of the deputy. The caller must close the file. */
    public ProcessMemoryFile openMemory() throws IOException {
        ProcessMemoryFile file = new ProcessMemoryFile(pid);
        if (!guard.isIntact()) {
            file.close();
            throw new IOException("the deputy has ended");
        }
        return file;
    }

    private synchronized long execute(long timeoutNanos, int nr, long... arguments) {
        ByteBuffer request = ByteBuffer.allocate(7 * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        request.asLongBuffer().put(nr).put(arguments);
        long flag = control + ControlBlocks.CONTROL_REQUESTED;
        memory.write(pid, control + ControlBlocks.CONTROL_REQUEST, request.array());
        memory.write(pid, flag, new byte[] {1});
        long startNanos = System.nanoTime();
        while (memory.read(pid, flag, 1)[0] != 0) {
            if (System.nanoTime() - startNanos > timeoutNanos) {
                memory.write(pid, flag, new byte[1]);
                throw new KernelException("waiting for the deputy of process " + pid, Errno.ETIMEDOUT);
            }
            if ((ProcFs.statusMask(tid, "SigPnd") & Signals.bit(Signals.CANCEL)) == 0) {
                Signals.cancel(pid, tid); // again and again, because the listener may be about to sleep
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return ByteBuffer.wrap(memory.read(pid, control + ControlBlocks.CONTROL_RESULT, Long.BYTES))
                .order(ByteOrder.LITTLE_ENDIAN)
                .getLong();
    }
}
