package org.fulcrum.runtime.move.rules;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.core.precopy.MemoryUse;
import org.fulcrum.runtime.linux.files.ReadLeases;
import org.fulcrum.runtime.linux.proc.DescriptorTable;
import org.fulcrum.runtime.linux.proc.PinnedPages;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.platform.Vma;

/** Checks whether a process at home can move, without changing the process. Thread-safe. */
public final class Preflight {

    private static final int MANY_MAPPINGS = 20_000;
    private static final Pattern TIMER_OF_PROCESSOR_TIME = Pattern.compile("ClockID: (2|3|-\\d+)\\b");

    /** Start of the paths of semaphores that sem_open(3) creates. */
    private static final String SEMAPHORES = "/dev/shm/sem.";

    private static final Pattern KILOBYTES = Pattern.compile("(\\d+) kB");

    private Preflight() {}

    /**
     * Findings about a process.
     *
     * @param reasons blockers, warnings and notes about a move
     * @param bytes memory that a move would transfer, in bytes
     */
    public record Findings(List<Reason> reasons, long bytes) {}

    /** Examines a process that is at home. Returns empty if the process no longer exists. */
    public static Optional<Findings> examine(int pid) {
        Optional<Reason> noProgram = noProgramBlocker(pid);
        if (noProgram.isPresent()) {
            return Optional.of(new Findings(List.of(noProgram.get()), 0));
        }
        List<Reason> reasons = new ArrayList<>();
        try {
            checkState(pid, reasons);
            checkTraceable(pid, reasons);
            checkArchitecture(pid, reasons);
            List<Vma> mappings = ProcFs.mappings(pid);
            checkMappings(pid, mappings, false, reasons);
            ReadLeases.writtenFiles(pid, mappings).forEach(path -> reasons.add(writtenFileBlocker(path)));
            reasons.addAll(descriptorBlockers(DescriptorTable.read(pid)));
            checkTimers(pid, reasons);
            reasons.addAll(Limits.ofProcess(pid, mappings, anonymousBytes(pid)));
        } catch (IOException gone) {
            if (!Files.exists(Path.of("/proc/" + pid))) {
                return Optional.empty();
            }
            reasons.add(Finding.UNREADABLE.blocker("process " + pid + " cannot be examined: " + gone.getMessage()));
        }
        return Optional.of(new Findings(reasons.stream().distinct().toList(), anonymousBytes(pid)));
    }

    /** Makes those checks of a running process that also apply if its whole job moves. An ended process passes. */
    public static Findings examineMember(int pid) {
        List<Reason> reasons = new ArrayList<>();
        try {
            checkArchitecture(pid, reasons);
        } catch (IOException ended) {
            return new Findings(List.of(), 0);
        }
        checkState(pid, reasons);
        if (!reasons.isEmpty()
                && (GuardedProcesses.hasOnlyFilterOfKeeper(pid)
                        || ProcFs.startTime(pid).isEmpty())) {
            reasons.removeIf(reason -> Finding.OWN_FILTER.causes(reason)
                    || Finding.TRACED.causes(reason) && GuardedProcesses.isTracedByGuard(pid));
        }
        checkTimers(pid, reasons);
        return new Findings(reasons, anonymousBytes(pid));
    }

    /** Returns a note if the memory of a process at home cannot be copied while the process runs. */
    public static Optional<Reason> frozenCopyNote(int pid, MemoryUse use) {
        return use.liveBytes() > 0
                ? Optional.empty()
                : PinnedPages.cause(pid)
                        .map(cause -> Reason.note(
                                "frozen-copy",
                                "process " + pid + " is frozen while its whole memory is copied, because " + cause));
    }

    /** Returns why the runtime must not stop a running process now. */
    public static Optional<Reason> stopBlocker(int pid) {
        // The tracer of the previous stop may still be ending. A debugger makes the stop itself fail.
        return examineMember(pid).reasons().stream()
                .filter(reason -> !Finding.TRACED.causes(reason))
                .findFirst();
    }

    /**
     * Returns a blocker if the process has no program, because it has ended or is a kernel thread. Nothing else can be
     * examined then.
     */
    private static Optional<Reason> noProgramBlocker(int pid) {
        if (ProcFs.isKernelThread(pid)) {
            return Optional.of(Finding.KERNEL_THREAD.blocker("process " + pid + " is a kernel thread"));
        }
        char state = ProcFs.state(pid).orElse('X');
        // A process that is ending loses its memory before its state changes.
        return state == 'Z' || state == 'X' || ProcFs.status(pid, "VmSize").isEmpty()
                ? Optional.of(Finding.ENDED.blocker("process " + pid + " has ended"))
                : Optional.empty();
    }

    private static void checkState(int pid, List<Reason> reasons) {
        char state = ProcFs.state(pid).orElse('X');
        if (state == 'T') {
            reasons.add(Finding.STOPPED.blocker(
                    "process " + pid + " is stopped by a signal; resume it with `kill -CONT` or `fg`"));
        }
        String tracer = ProcFs.status(pid, "TracerPid").orElse("0");
        if (!tracer.equals("0")) {
            reasons.add(
                    Finding.TRACED.blocker("process " + pid + " is traced by process " + tracer + "; end the tracing"));
        }
        if (ProcFs.status(pid, "Seccomp").orElse("0").equals("2")) {
            reasons.add(Finding.OWN_FILTER.blocker("process " + pid
                    + (GuardedProcesses.hasOnlyFilterOfKeeper(pid)
                            ? " belongs to a protected job, which moves only as a whole; use `fulcrum migrate --job`"
                            : " has its own seccomp filter")));
        }
    }

    /** Reading the personality needs the same permission as tracing (proc(5)), but does not disturb the process. */
    private static void checkTraceable(int pid, List<Reason> reasons) {
        try {
            ProcFs.bytes(pid, "personality");
        } catch (IOException denied) {
            if (DefaultPaths.uid() != 0) {
                reasons.add(Finding.UNREADABLE.blocker("a node without root may not trace process " + pid
                        + "; start the program itself with `fulcrum run`, and see `fulcrum doctor`"));
            }
        }
    }

    /**
     * Checks the auxiliary vector, because opening the program's file would cause inotify events. The vector begins
     * with a small type number. In a 32-bit program, the second half of the first 8 bytes is already a value.
     */
    private static void checkArchitecture(int pid, List<Reason> reasons) throws IOException {
        ByteBuffer vector = ByteBuffer.wrap(ProcFs.bytes(pid, "auxv"));
        if (vector.limit() >= Long.BYTES && vector.getInt(Integer.BYTES) != 0) {
            reasons.add(Finding.THIRTY_TWO_BIT.blocker("process " + pid + " is a 32-bit program"));
        }
    }

    private static void checkMappings(int pid, List<Vma> mappings, boolean frozen, List<Reason> reasons) {
        if (mappings.size() > MANY_MAPPINGS) {
            reasons.add(Finding.MANY_MAPPINGS.warning(
                    "process " + pid + " has " + mappings.size() + " mappings, so its pause will be longer"));
        }
        for (Vma v : mappings) {
            mappingBlocker(v).ifPresent(reasons::add);
        }
        SharedMemory.findBlocker(pid, mappings, frozen).ifPresent(reasons::add);
    }

    /** Returns the blocker for a mapped file that is open for writing. */
    public static Reason writtenFileBlocker(ReadLeases.FileOpenForWriting e) {
        return writtenFileBlocker(String.valueOf(e.getMessage()));
    }

    private static Reason writtenFileBlocker(String path) {
        return Finding.WRITTEN_FILE.blocker(path + " is mapped and open for writing; on another node, the process would"
                + " not see changes; move it after the file is closed");
    }

    /**
     * Returns the first reason why the mappings of a frozen process forbid a move, or empty. Does not check for files
     * that are open for writing; {@link ReadLeases#acquire} does this.
     */
    public static Optional<Reason> firstMappingBlocker(int pid, List<Vma> mappings) {
        List<Reason> reasons = new ArrayList<>();
        checkMappings(pid, mappings, true, reasons);
        return reasons.stream()
                .filter(r -> r.severity() == Reason.Severity.BLOCKER)
                .findFirst();
    }

    /** The text names no address, so that all mappings with one cause have equal blockers. */
    private static Optional<Reason> mappingBlocker(Vma v) {
        if (v.ioUring()) {
            return Optional.of(ioUringBlocker());
        }
        if (v.path().startsWith("/anon_hugepage")) {
            return Optional.of(
                    Finding.HUGE_PAGES.blocker("explicit huge pages are mapped; use transparent huge pages"));
        }
        if (v.path().startsWith("/dev/") && !v.sharedMemory() && !v.path().startsWith("/dev/shm/")) {
            return Optional.of(Finding.DEVICE.blocker("the device " + v.path() + " is mapped"));
        }
        if (!v.shared() || v.kernelOwned() || v.sharedMemory() || v.mailbox() || !v.writable()) {
            return Optional.empty();
        }
        if (v.systemV()) {
            return Optional.of(SharedMemory.blocker("System V shared memory cannot move"));
        }
        if (v.path().contains("/osc_sm.")) {
            return Optional.of(
                    SharedMemory.blocker("the rank shares a window of MPI_Win_allocate_shared with other ranks"));
        }
        if (v.path().startsWith(SEMAPHORES)) {
            return Optional.of(SharedMemory.semaphoreBlocker());
        }
        return Optional.of(
                SharedMemory.blocker(
                        "a writable shared mapping of " + v.path()
                                + " cannot move, because changes would not reach the file; let the program read and write the file instead"));
    }

    private static Reason ioUringBlocker() {
        return Finding.IO_URING.blocker(
                "the process uses io_uring; if only libuv does, as in Node.js, move its whole job"
                        + " with `fulcrum migrate --job`");
    }

    /** Returns one blocker for each descriptor that forbids a move. */
    public static List<Reason> descriptorBlockers(DescriptorTable descriptors) {
        List<Reason> reasons = new ArrayList<>();
        descriptors.special().forEach((fd, kind) -> {
            switch (kind) {
                case IO_URING -> reasons.add(ioUringBlocker());
                case USERFAULTFD ->
                    reasons.add(
                            Finding.USERFAULTFD.blocker("the process handles its own page faults with a userfaultfd"));
                case SIGNALFD, INOTIFY -> {}
            }
        });
        return reasons;
    }

    private static void checkTimers(int pid, List<Reason> reasons) {
        String timers = ProcFs.text(pid, "timers").orElse("");
        if (TIMER_OF_PROCESSOR_TIME.matcher(timers).find()) {
            reasons.add(
                    Finding.PROCESSOR_TIMER.blocker(
                            "a POSIX timer counts CPU time, which the timer cannot do for a process on another node; use a timer that counts real time"));
        }
    }

    /**
     * Returns the size of the anonymous memory in bytes. Every move must transfer this memory, including its
     * swapped-out part, which must be read first.
     */
    private static long anonymousBytes(int pid) {
        return kilobytes(pid, "RssAnon") + kilobytes(pid, "VmSwap");
    }

    private static long kilobytes(int pid, String field) {
        return ProcFs.status(pid, field)
                .map(KILOBYTES::matcher)
                .filter(Matcher::find)
                .map(m -> Long.parseLong(m.group(1)) * 1024)
                .orElse(0L);
    }
}
