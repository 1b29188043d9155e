package org.fulcrum.runtime.precopy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.fulcrum.runtime.linux.pages.PageSelection;
import org.fulcrum.runtime.platform.AreaPages;
import org.fulcrum.runtime.platform.PageRuns;

/**
 * Knows which pages of a job's processes a store has, from one checkpoint to the next. Processes are named by their
 * pids in the job. After any failure, this object must be closed. Used by one thread at a time, except for the
 * selectors.
 */
public final class IncrementalCopy implements AutoCloseable {
    private final Map<Integer, TrackedMemory> tracked = new TreeMap<>();
    private final Map<Integer, FrozenPages> frozen = new ConcurrentHashMap<>();

    /** Takes the pages of a round. */
    public interface Store {
        void write(int id, PageRuns pages, Source source) throws IOException;
    }

    /** The memory of a running process. */
    public interface Source {
        /** Copies pages to an address of the runtime. Returns fewer bytes if the process has unmapped some. */
        int read(long address, long to, int length);
    }

    /**
     * The tracked pages of a frozen process.
     *
     * @param unstored those of them that the store must get before the process continues
     */
    public record FrozenPages(int localPid, AreaPages all, PageRuns unstored) {}

    /** Begins a checkpoint. From now on, only these processes are tracked. */
    public void track(Map<Integer, RunningProcess> processes) throws IOException {
        untrack(memory -> !processes.containsKey(memory.id()) || !memory.continueWith(processes.get(memory.id())));
        for (Map.Entry<Integer, RunningProcess> process : processes.entrySet()) {
            if (!tracked.containsKey(process.getKey())) {
                TrackedMemory.start(process.getKey(), process.getValue())
                        .ifPresent(memory -> tracked.put(memory.id(), memory));
            }
        }
    }

    private void untrack(Predicate<TrackedMemory> isMeant) {
        for (TrackedMemory memory : tracked.values().stream().filter(isMeant).toList()) {
            tracked.remove(memory.id());
            memory.close();
        }
    }

    /** Returns the tracked processes. */
    public Set<Integer> ids() {
        return Set.copyOf(tracked.keySet());
    }

    /** Returns the pages that the store has, and that had not changed at the last scan. */
    public Map<Integer, PageRuns> current() {
        return tracked.values().stream().collect(Collectors.toMap(TrackedMemory::id, TrackedMemory::current));
    }

    /** Notes that the store has lost pages. */
    public void forget(int id, PageRuns pages) {
        Optional.ofNullable(tracked.get(id)).ifPresent(memory -> memory.forget(pages));
    }

    /** Finds the changes of the running processes. */
    public void scan() throws IOException {
        for (TrackedMemory memory : tracked.values()) {
            memory.scanForStore();
            AreaPages unusedPages = memory.announce();
        }
    }

    /** Returns the size of the pages of the last scan that the store lacks. */
    public long unstoredBytes() {
        return tracked.values().stream()
                .mapToLong(memory -> memory.unsent().bytes())
                .sum();
    }

    /** Stores these pages while the processes run. {@code members} are the local pids of all processes of the job. */
    public void storeRound(Store store, Set<Integer> members) throws IOException {
        boolean isReliable = TrackedMemory.awaitOlderWrites(tracked.values(), members);
        for (TrackedMemory memory : tracked.values()) {
            PageRuns.Builder read = new PageRuns.Builder();
            store.write(memory.id(), memory.unsent(), (address, to, length) -> {
                long bytes = memory.read(address, to, length);
                read.add(address, address + bytes);
                return (int) bytes;
            });
            if (isReliable) {
                memory.markSent(read.build());
            }
        }
    }

    /**
     * Returns the search for the pages of a frozen process. It counts all tracked pages as stored, and begins the
     * period until the next checkpoint. Selectors of different processes may run at the same time.
     */
    public PageSelection.Selector selectorOf(int id) {
        TrackedMemory memory = tracked.get(id);
        return (pid, image, whole) -> {
            if (memory == null || memory.process().localPid() != pid) {
                return PageSelection.Selector.ALL.select(pid, image, whole);
            }
            try {
                memory.scanFrozen(image.mappings());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            PageRuns stored = memory.current();
            memory.markSentInStop(memory.announce().pages());
            PageSelection selection = memory.select(pid, image, whole);
            PageRuns kept = selection.kept().pages();
            memory.forget(memory.current().minus(kept.intersect(stored)));
            frozen.put(id, new FrozenPages(pid, selection.kept(), kept.minus(stored)));
            return selection;
        };
    }

    /** Returns the results of the selectors. The caller must store their unstored pages. */
    public SortedMap<Integer, FrozenPages> takeFrozen() {
        SortedMap<Integer, FrozenPages> taken = new TreeMap<>(frozen);
        frozen.clear();
        taken.values().removeIf(pages -> pages.all().pages().count() == 0);
        untrack(memory -> !taken.containsKey(memory.id()));
        taken.forEach((id, pages) -> Objects.requireNonNull(tracked.get(id)).markSentInStop(pages.unstored()));
        return taken;
    }

    /** Ends the tracking, and gives the processes their huge pages back. */
    public void stopTracking() {
        List<Runnable> repairs =
                tracked.values().stream().map(TrackedMemory::hugePageRepair).toList();
        close();
        repairs.forEach(Runnable::run);
    }

    @Override
    public void close() {
        untrack(_ -> true);
        frozen.clear();
    }
}
