package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECT;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.abi.Nr;

/**
 * Knows about writes that do not pass through the page tables. The kernel pins the pages for them, and marks the pages
 * as written only once, at the start. Thread-safe.
 */
public final class PinnedPages {
    /** process_vm_writev(2) pins at most 4 MiB at a time. A thread copies this amount in less processor time. */
    private static final long COPY_NANOS = 10_000_000;

    private static final long TIMEOUT_NANOS = 2_000_000_000;
    private static final long POLL_NANOS = 2_000_000;

    private PinnedPages() {}

    /** Returns why a device may write into the memory of a process at any time; empty if none can. */
    public static Optional<String> cause(int pid) {
        if (!ProcFs.status(pid, "VmPin").orElse("0 ").startsWith("0 ")) {
            return Optional.of("it has pinned memory for a device");
        }
        // Of io_urings, only those of libuv can migrate, which write no memory.
        if (ProcFs.text(pid, "maps").orElse("").contains("/[aio]")) {
            return Optional.of("it uses asynchronous I/O");
        }
        try {
            boolean isDirect = ProcFs.numbersIn(ProcFs.path(pid, "fdinfo")).stream()
                    .flatMap(fd ->
                            ProcFs.text(pid, "fdinfo/" + fd).flatMap(info -> KernelText.value(info, "flags:")).stream())
                    .anyMatch(flags -> (Long.parseLong(flags.strip(), 8) & O_DIRECT) != 0);
            return isDirect ? Optional.of("it has a file open with O_DIRECT") : Optional.empty();
        } catch (IOException ended) {
            return Optional.empty();
        }
    }

    /**
     * Waits until these processes no longer write to pages that they have pinned with process_vm_writev(2). Ranks of
     * MPI write into each other in this way. Returns false if this is still uncertain after 2 s.
     */
    public static boolean awaitWriters(List<Integer> pids) {
        Map<Integer, Long> startNanos = new HashMap<>();
        pids.forEach(pid -> ProcFs.threads(pid).stream()
                .filter(PinnedPages::mayWrite)
                .forEach(tid -> startNanos.put(tid, processorNanos(tid))));
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (!startNanos.isEmpty() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL_NANOS);
            startNanos
                    .entrySet()
                    .removeIf(e -> !mayWrite(e.getKey()) || processorNanos(e.getKey()) - e.getValue() > COPY_NANOS);
        }
        return startNanos.isEmpty();
    }

    /** The kernel names the call only of a thread that is not runnable. */
    private static boolean mayWrite(int tid) {
        String call = ProcFs.text(tid, "syscall").orElse("");
        return call.startsWith("running") || call.startsWith(Nr.PROCESS_VM_WRITEV + " ");
    }

    private static long processorNanos(int tid) {
        return ProcFs.text(tid, "schedstat")
                .flatMap(KernelText::schedstat)
                .map(ThreadTimes.Times::ranNanos)
                .orElse(0L);
    }
}
