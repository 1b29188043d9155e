package org.fulcrum.runtime.precopy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.core.precopy.RoundPlanner;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.pages.PageSelection;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.IdleProcessors;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.platform.KernelFeature;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rounds of one move, at its source. The tracking of writes lasts until {@link #close}, because the pause needs a
 * last scan. Used by one thread at a time.
 */
public final class Precopy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Precopy.class);

    /** A process of a job with less memory is not worth its stop. */
    private static final long MIN_PROCESS_BYTES = 2 << 20;

    private static final long SHARED_REPORT_BYTES = 1 << 20;

    private final List<TrackedMemory> tracked = new ArrayList<>();
    private final Supplier<Set<Integer>> members;
    private PrecopyStatus status = PrecopyStatus.NONE;

    /** Opens connections to the target's {@link PrecopyReceiver}. */
    public interface Connector {
        FrameStream connect() throws IOException;
    }

    /** Follows the rounds. */
    public interface Observer {
        /**
         * Receives the progress, up to 50 times per second.
         *
         * @return false if the program must be frozen now
         * @throws IOException if the move must fail
         */
        boolean continues(PrecopyStatus status) throws IOException;
    }

    /** Creates a copy without rounds. */
    public Precopy() {
        this(Set::of);
    }

    /** Creates the copy of a job. {@code members} returns all its processes, including those that are not copied. */
    public Precopy(Supplier<Set<Integer>> members) {
        this.members = members;
    }

    /** Returns those processes whose memory is worth rounds; none if all of them fit into the pause. */
    public static List<Integer> candidates(Collection<Integer> pids, MoveTiming timing) {
        Map<Integer, Long> sizes = new TreeMap<>();
        pids.forEach(pid -> sizes.put(pid, ProcFs.privateBytes(pid)));
        sizes.values().removeIf(bytes -> bytes < MIN_PROCESS_BYTES);
        long bytes = sizes.values().stream().mapToLong(Long::longValue).sum();
        return isWorthTracking(bytes, timing) ? List.copyOf(sizes.keySet()) : List.of();
    }

    /** Returns whether a process that moves without its job needs rounds. */
    public static boolean needsRounds(int pid, long maxBytesWithoutRounds, MoveTiming timing) {
        long bytes = ProcFs.privateBytes(pid);
        return bytes > maxBytesWithoutRounds && bytes >= MIN_PROCESS_BYTES && isWorthTracking(bytes, timing);
    }

    private static boolean isWorthTracking(long bytes, MoveTiming timing) {
        return KernelFeatures.has(KernelFeature.WRITE_TRACKING)
                && plannerOf(timing)
                        .beginRound(bytes, PrecopyStatus.NONE.bytesPerSecond(), timing.withinMillis() / 1e3);
    }

    /** Returns whether files of this size are worth rounds. */
    public static boolean isWorthRounds(long fileBytes, MoveTiming timing) {
        return SharedMemory.isSupported()
                && plannerOf(timing)
                        .beginRound(fileBytes, PrecopyStatus.NONE.bytesPerSecond(), timing.withinMillis() / 1e3);
    }

    private static RoundPlanner plannerOf(MoveTiming timing) {
        return new RoundPlanner(timing.pauseMillis() / 1e3);
    }

    /**
     * Copies memory until the rest fits into the pause. After a failure, no page counts as copied.
     *
     * @param processes the processes by the numbers that they have at the target, parents first
     * @param shared the files in memory that they share
     * @return the last status
     */
    public PrecopyStatus run(
            Map<Integer, RunningProcess> processes,
            List<SharedMemory> shared,
            Connector connector,
            MoveTiming timing,
            Observer observer)
            throws IOException {
        long startNanos = System.nanoTime();
        DoubleSupplier secondsLeft = () -> timing.withinMillis() / 1e3 - (System.nanoTime() - startNanos) / 1e9;
        Throttle throttle = new Throttle(timing.pauseMillis());
        try (PrecopySender sender = new PrecopySender(connector, IdleProcessors::now)) {
            for (Map.Entry<Integer, RunningProcess> process : processes.entrySet()) {
                TrackedMemory.start(process.getKey(), process.getValue()).ifPresent(tracked::add);
            }
            RoundPlanner planner = plannerOf(timing);
            while (observer.continues(status)
                    && planner.beginRound(scan(shared), status.bytesPerSecond(), secondsLeft.getAsDouble())) {
                throttle.limit(writers(shared), planner.runShare());
                sendRound(sender, shared, planner, progress -> {
                    throttle.check();
                    return observer.continues(progress);
                });
            }
            return status;
        } catch (IOException | RuntimeException | Error e) {
            tracked.forEach(TrackedMemory::giveUp);
            throw e;
        } finally {
            throttle.close(); // its failure comes first, because a process may still be stopped
        }
    }

    /** Returns the bytes that the target lacks. */
    private long scan(List<SharedMemory> shared) throws IOException {
        long startNanos = System.nanoTime();
        long bytes = shared.stream().mapToLong(SharedMemory::scan).sum();
        for (TrackedMemory memory : tracked) {
            memory.scan();
            bytes += memory.unsent().bytes();
        }
        status = new PrecopyStatus(
                status.round(),
                status.sentBytes(),
                bytes,
                status.sendMillis(),
                millisSince(startNanos),
                status.runPercent());
        return bytes;
    }

    /** Any process may be the writer of shared memory. */
    private List<RunningProcess> writers(List<SharedMemory> shared) {
        long sharedBytes = unsentBytes(shared);
        return tracked.stream()
                .filter(memory -> sharedBytes + memory.unsent().bytes() >= MIN_PROCESS_BYTES)
                .map(TrackedMemory::process)
                .toList();
    }

    private static long unsentBytes(List<SharedMemory> shared) {
        return shared.stream().mapToLong(SharedMemory::unsentBytes).sum();
    }

    private void sendRound(PrecopySender sender, List<SharedMemory> shared, RoundPlanner planner, Observer observer)
            throws IOException {
        for (TrackedMemory memory : tracked) {
            if (!sender.announce(memory)) {
                memory.giveUp();
            }
        }
        boolean isReliable = TrackedMemory.awaitOlderWrites(tracked, members.get());
        RoundPages pages = new RoundPages(tracked);
        PrecopyStatus before = status;
        long startNanos = System.nanoTime();
        AtomicLong sharedDone = new AtomicLong();
        Supplier<PrecopyStatus> now = () -> new PrecopyStatus(
                planner.rounds(),
                before.sentBytes() + pages.takenBytes() + sharedDone.get(),
                before.remainingBytes() - pages.takenBytes() - sharedDone.get() + planner.laterBytes(),
                before.sendMillis() + millisSince(startNanos),
                before.scanMillis(),
                (int) Math.round(100 * planner.runShare()));
        sender.send(pages, () -> {
            if (!observer.continues(now.get())) {
                pages.cutShort();
            }
        });
        if (isReliable) {
            pages.markSent();
        }
        for (SharedMemory memory : shared) {
            memory.send(
                    bytes -> sharedDone.getAndAdd(bytes) % SHARED_REPORT_BYTES != 0 || observer.continues(now.get()));
        }
        status = now.get();
        LOG.debug("round of {} processes: {}", tracked.size(), status);
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    /**
     * Returns the search for the pages of a frozen process. Selectors of different processes may run at the same time.
     */
    public PageSelection.Selector selectorOf(int id) {
        return tracked.stream()
                .filter(memory -> memory.id() == id)
                .<PageSelection.Selector>map(memory -> memory)
                .findFirst()
                .orElse(PageSelection.Selector.ALL);
    }

    /** Ends the tracking, and removes the write protection. */
    @Override
    public void close() {
        tracked.forEach(TrackedMemory::close);
        tracked.clear();
        status = PrecopyStatus.NONE;
    }
}
