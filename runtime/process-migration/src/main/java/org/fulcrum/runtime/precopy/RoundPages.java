package org.fulcrum.runtime.precopy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.fulcrum.runtime.linux.memory.RemainingPages;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;

/** The pages of one round, of all processes. The connections take them in parts. Thread-safe. */
final class RoundPages {
    private final List<OfProcess> processes;
    private int index;
    private long takenBytes;
    private boolean isCutShort;

    /** Ranges of one process that fit into one frame. */
    record Part(TrackedMemory process, List<PageRun> ranges, Consumer<PageRun> unread) {}

    private record OfProcess(
            TrackedMemory memory, long bytes, RemainingPages left, PageRuns.Builder taken, PageRuns.Builder unread) {}

    RoundPages(List<TrackedMemory> memories) {
        processes = memories.stream()
                .map(memory -> {
                    PageRuns pages = memory.unsent();
                    return new OfProcess(
                            memory,
                            pages.bytes(),
                            new RemainingPages(pages),
                            new PageRuns.Builder(),
                            new PageRuns.Builder());
                })
                .toList();
    }

    long bytes() {
        return processes.stream().mapToLong(OfProcess::bytes).sum();
    }

    synchronized long takenBytes() {
        return takenBytes;
    }

    /** Leaves the pages that have not been taken for the pause. */
    synchronized void cutShort() {
        isCutShort = true;
    }

    /** Returns the next part; empty at the end of the round. */
    synchronized Optional<Part> take() {
        while (index < processes.size() && processes.get(index).left().isEmpty()) {
            index++;
        }
        if (isCutShort || index == processes.size()) {
            return Optional.empty();
        }
        OfProcess process = processes.get(index);
        List<PageRun> ranges = new ArrayList<>();
        for (long room = PrecopyStream.MAX_CONTENT_BYTES;
                room > 0 && !process.left().isEmpty(); ) {
            PageRun range = process.left().take(room);
            ranges.add(range);
            process.taken().add(range.start(), range.end());
            room -= range.length();
            takenBytes += range.length();
        }
        return Optional.of(new Part(process.memory(), ranges, range -> addUnread(process, range)));
    }

    private synchronized void addUnread(OfProcess process, PageRun range) {
        process.unread().add(range.start(), range.end());
    }

    /** Marks the pages that were read as sent. All of them must have arrived. */
    synchronized void markSent() {
        for (OfProcess process : processes) {
            PageRuns sortedUnread = process.unread().build().union(PageRuns.NONE);
            process.memory().markSent(process.taken().build().minus(sortedUnread));
        }
    }
}
