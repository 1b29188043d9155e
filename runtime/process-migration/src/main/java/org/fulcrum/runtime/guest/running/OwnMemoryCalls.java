package org.fulcrum.runtime.guest.running;

import java.lang.ref.Reference;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.linux.proc.ProcessMemoryFile;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.ProcSelfFiles;

/**
 * Executes pread(2) and pwrite(2) of /proc/self/mem on the body's own memory. Compilers such as Julia's write their
 * code in this way, so that no page is ever both writable and executable.
 */
final class OwnMemoryCalls {
    private static final int PART_BYTES = 64 << 10;

    private OwnMemoryCalls() {}

    /** Returns whether this class executes a call on a file that shows the deputy. */
    static boolean canExecute(PendingCall call, String path) {
        return (call.nr() == Nr.PREAD64 || call.nr() == Nr.PWRITE64)
                && ProcSelfFiles.isMemory(path)
                && call.arguments()[2] > 0
                && call.arguments()[3] >= 0;
    }

    /** Executes and answers the call. This happens on the tracer thread, so that no capture runs meanwhile. */
    static void execute(BodyContext context, PendingCall call) {
        context.answerOnTracer(
                call.hostTid(),
                call.notification(),
                () -> context.notifications()
                        .answer(call.notification(), copy(context.body().localPid(), call)));
    }

    private static long copy(int pid, PendingCall call) {
        boolean writes = call.nr() == Nr.PWRITE64;
        long buffer = call.arguments()[1];
        long length = call.arguments()[2];
        NativeMemory part = new NativeMemory((int) Math.min(length, PART_BYTES));
        RemoteMemory memory = new RemoteMemory();
        long done = 0;
        try (ProcessMemoryFile file = new ProcessMemoryFile(pid)) {
            while (done < length) {
                long bytes = Math.min(length - done, PART_BYTES);
                if (writes && memory.readTo(pid, buffer + done, part.address(), bytes) < 0) {
                    return -Errno.EFAULT;
                }
                long copied = file.copy(writes, call.arguments()[3] + done, part.address(), bytes);
                if (copied < 0) {
                    return done > 0 ? done : -Errno.EIO;
                }
                if (!writes && memory.writeFrom(pid, buffer + done, part.address(), copied) < 0) {
                    return -Errno.EFAULT;
                }
                done += copied;
            }
            return done;
        } finally {
            Reference.reachabilityFence(part);
        }
    }
}
