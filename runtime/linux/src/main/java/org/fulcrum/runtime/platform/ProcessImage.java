package org.fulcrum.runtime.platform;

import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * State of a stopped process, without the content of its memory.
 *
 * @param pid process id at home
 * @param scratchBase first address of the scratch region, which is memory that the runtime maps into the process; this
 *     range must be free in the source and in the target process
 * @param scratchSlots number of slots in the scratch region; each thread of a deputy uses one slot
 * @param threads the threads, the leader first
 * @param mappings the mappings without the scratch region, sorted by address
 * @param signalActions 64 kernel sigactions of 32 bytes each, beginning with signal 1
 * @param memoryMap bounds of code, data, heap, stack, arguments and environment, as in prctl(PR_SET_MM_MAP)
 * @param auxiliaryVector the auxiliary vector that the kernel has given to the program
 * @param pending siginfos of the signals that are pending for the whole process
 * @param name short name of the process (comm)
 * @param clockNanos CLOCK_MONOTONIC of the process when the image was read, in nanoseconds; 0 if unknown
 * @param timers timers that signal one specific thread
 * @param openMemory shared memory that is mapped and also has descriptors
 * @param settings further settings of the whole process
 */
public record ProcessImage(
        int pid,
        long scratchBase,
        int scratchSlots,
        List<ThreadImage> threads,
        List<Vma> mappings,
        byte[] signalActions,
        List<Long> memoryMap,
        byte[] auxiliaryVector,
        List<byte[]> pending,
        String name,
        long clockNanos,
        List<ThreadTimer> timers,
        List<OpenMemory> openMemory,
        ProcessSettings settings) {
    /** Size of a kernel sigaction, in bytes. */
    public static final int SIGACTION_BYTES = 32;

    /** Number of signals. */
    public static final int SIGNALS = 64;

    /** The image without threads and memory. */
    public static final ProcessImage EMPTY =
            new ProcessImage(0, 0, 0, List.of(), List.of(), new byte[0], List.of(), new byte[0], List.of(), "");

    /** Copies the lists. */
    public ProcessImage {
        threads = List.copyOf(threads);
        mappings = List.copyOf(mappings);
        memoryMap = List.copyOf(memoryMap);
        pending = List.copyOf(pending);
        timers = List.copyOf(timers);
        openMemory = List.copyOf(openMemory);
    }

    /** Creates an image without timers, open memory and settings. The time at which it was read is unknown. */
    public ProcessImage(
            int pid,
            long scratchBase,
            int scratchSlots,
            List<ThreadImage> threads,
            List<Vma> mappings,
            byte[] signalActions,
            List<Long> memoryMap,
            byte[] auxiliaryVector,
            List<byte[]> pending,
            String name) {
        this(
                pid,
                scratchBase,
                scratchSlots,
                threads,
                mappings,
                signalActions,
                memoryMap,
                auxiliaryVector,
                pending,
                name,
                0,
                List.of(),
                List.of(),
                ProcessSettings.NONE);
    }

    /**
     * Returns what is still needed after memory and signal actions were restored: the threads and the pending signals.
     */
    public ProcessImage threadsAndSignals() {
        List<ThreadImage> remaining = threads.stream()
                .map(t -> t.withKernelState(t.clearTid(), 0, 0, 0, t.pending()))
                .toList();
        return new ProcessImage(
                pid, scratchBase, scratchSlots, remaining, List.of(), new byte[0], List.of(), new byte[0], pending, "");
    }

    /** Returns the siginfos of all pending signals: those of the process, and those of its threads. */
    public Stream<byte[]> allPending() {
        return Stream.concat(pending.stream(), threads.stream().flatMap(t -> t.pending().stream()));
    }

    /** Returns only the threads and the place of the scratch region, without pending signals. */
    public ProcessImage threadsOnly() {
        return threadsAndSignals()
                .withSignalsAndThreads(
                        List.of(),
                        threads.stream().map(t -> t.withPending(List.of())).toList());
    }

    /** Returns only the place of the scratch region, without any thread. */
    public ProcessImage scratchOnly() {
        return threadsOnly().withSignalsAndThreads(List.of(), List.of());
    }

    /** Returns a copy with other signals that are pending for the process, and with other threads. */
    public ProcessImage withSignalsAndThreads(List<byte[]> signals, List<ThreadImage> newThreads) {
        return with(newThreads, mappings, signals, timers, openMemory, settings);
    }

    /** Returns a copy in which a function has changed each thread. */
    public ProcessImage mapThreads(UnaryOperator<ThreadImage> change) {
        return withSignalsAndThreads(pending, threads.stream().map(change).toList());
    }

    /** Returns a copy with other mappings. */
    public ProcessImage with(List<Vma> others) {
        return with(threads, others, pending, timers, openMemory, settings);
    }

    /** Returns a copy with other timers. */
    public ProcessImage withTimers(List<ThreadTimer> others) {
        return with(threads, mappings, pending, others, openMemory, settings);
    }

    /** Returns a copy with other open memory. */
    public ProcessImage withOpenMemory(List<OpenMemory> others) {
        return with(threads, mappings, pending, timers, others, settings);
    }

    /** Returns a copy with other settings. */
    public ProcessImage withSettings(ProcessSettings others) {
        return with(threads, mappings, pending, timers, openMemory, others);
    }

    private ProcessImage with(
            List<ThreadImage> newThreads,
            List<Vma> newMappings,
            List<byte[]> newPending,
            List<ThreadTimer> newTimers,
            List<OpenMemory> newOpenMemory,
            ProcessSettings newSettings) {
        return new ProcessImage(
                pid,
                scratchBase,
                scratchSlots,
                newThreads,
                newMappings,
                signalActions,
                memoryMap,
                auxiliaryVector,
                newPending,
                name,
                clockNanos,
                newTimers,
                newOpenMemory,
                newSettings);
    }

    /** Returns the thread ids at home. */
    public Set<Integer> tids() {
        return threads.stream().map(ThreadImage::tid).collect(Collectors.toUnmodifiableSet());
    }
}
