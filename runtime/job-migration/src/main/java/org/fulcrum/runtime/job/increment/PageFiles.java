package org.fulcrum.runtime.job.increment;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.image.Entries;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.platform.PageRuns;
import org.jspecify.annotations.Nullable;

/**
 * Knows which page file of a job has the valid version of each page and of each copied file. Does no I/O. Not
 * thread-safe.
 */
final class PageFiles {
    /** Max number of files of one checkpoint. */
    static final int MAX_COUNT = 32;

    /** All files together may be this much larger than twice their valid contents. */
    private static final long SPARE_BYTES = 16 << 20;

    /** A file is given up if less than one of this many bytes is valid. */
    private static final int MIN_VALID_SHARE = 10;

    private final List<Inventory> finished = new ArrayList<>();
    private Inventory open = new Inventory();

    /** The contents of one file. */
    private static final class Inventory {
        final List<String> entries = new ArrayList<>();
        final Map<Integer, PageRuns> pagesByPid = new TreeMap<>();
        final Map<String, Long> bytesByCopy = new HashMap<>();
        StoredJob.@Nullable PageFile file;

        long validBytes() {
            return bytesOf(pagesByPid)
                    + bytesByCopy.values().stream().mapToLong(Long::longValue).sum();
        }

        long fileBytes() {
            return Objects.requireNonNull(file).seal().fileBytes();
        }

        double validShare() {
            return (double) validBytes() / fileBytes();
        }
    }

    static long bytesOf(Map<Integer, PageRuns> pagesByPid) {
        return pagesByPid.values().stream().mapToLong(PageRuns::bytes).sum();
    }

    /** Notes that the open file has got pages. Their older versions are no longer valid. */
    void addPages(int pid, PageRuns pages) {
        finished.forEach(file -> file.pagesByPid.computeIfPresent(pid, (_, valid) -> valid.minus(pages)));
        open.entries.add(Entries.pages(pid));
        open.pagesByPid.merge(pid, pages, PageRuns::plus);
    }

    /** Notes that the open file has got a copied file. */
    void addCopy(String entry, long bytes) {
        open.entries.add(entry);
        open.bytesByCopy.put(entry, bytes);
    }

    boolean hasCopy(String entry) {
        return all().anyMatch(file -> file.bytesByCopy.containsKey(entry));
    }

    private Stream<Inventory> all() {
        return Stream.concat(finished.stream(), Stream.of(open));
    }

    /** Returns the size of the valid contents of all files. */
    long validBytes() {
        return all().mapToLong(Inventory::validBytes).sum();
    }

    /** Lets only these pages stay valid. Fails if the files lack one of them. */
    void retainPages(Map<Integer, PageRuns> wanted) {
        all().forEach(file -> {
            file.pagesByPid.replaceAll((pid, valid) -> valid.intersect(wanted.getOrDefault(pid, PageRuns.NONE)));
            file.pagesByPid.values().removeIf(valid -> valid.count() == 0);
        });
        if (all().mapToLong(file -> bytesOf(file.pagesByPid)).sum() != bytesOf(wanted)) {
            throw new IllegalStateException("the page files lack pages of the job");
        }
    }

    /** Lets only these copied files stay valid. */
    void retainCopies(Set<String> entries) {
        all().forEach(file -> file.bytesByCopy.keySet().retainAll(entries));
    }

    /** Gives up the files that waste most room. {@code lost} receives their valid pages, which must be stored again. */
    void compact(BiConsumer<Integer, PageRuns> lost) {
        long maxBytes = 2 * validBytes() + SPARE_BYTES;
        while (!finished.isEmpty()) {
            Inventory worst = Collections.min(finished, Comparator.comparingDouble(Inventory::validShare));
            if (worst.validShare() * MIN_VALID_SHARE >= 1
                    && finished.stream().mapToLong(Inventory::fileBytes).sum() <= maxBytes) {
                if (finished.size() < MAX_COUNT) {
                    return;
                }
                worst = Collections.min(finished, Comparator.comparingLong(Inventory::validBytes));
            }
            finished.remove(worst);
            worst.pagesByPid.forEach(lost);
        }
    }

    /**
     * Drops the files without valid contents, and describes the others. The open file is the last one, if it is needed.
     */
    List<PageIndex.Contents> describe() {
        finished.removeIf(file -> file.pagesByPid.isEmpty() && file.bytesByCopy.isEmpty());
        return all().filter(file -> !file.entries.isEmpty())
                .map(file -> new PageIndex.Contents(
                        List.copyOf(file.entries),
                        file.pagesByPid.entrySet().stream()
                                .map(valid -> new PageIndex.Pages(
                                        valid.getKey(), valid.getValue().encoded()))
                                .toList()))
                .toList();
    }

    /** Ends the open file, if it has entries. Returns all files in the order of {@link #describe}. */
    List<StoredJob.PageFile> finish(Supplier<StoredJob.PageFile> completion) {
        if (!open.entries.isEmpty()) {
            open.file = completion.get();
            finished.add(open);
            open = new Inventory();
        }
        return finished.stream().map(file -> Objects.requireNonNull(file.file)).toList();
    }
}
