package org.fulcrum.runtime.platform;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The mappings of a running body.
 *
 * @param mappings all mappings, with only their addresses, protection and path
 * @param unfinished ranges in which the body is about to map a file
 */
public record BodyLayout(List<Vma> mappings, List<Range> unfinished) {
    /** The addresses from {@code start} to just before {@code end}. */
    public record Range(long start, long end) {}

    /** Copies the lists. */
    public BodyLayout {
        mappings = List.copyOf(mappings);
        unfinished = List.copyOf(unfinished);
    }

    /** Returns the deputy's mappings of files that the body no longer has. */
    public List<Vma> unusedIn(List<Vma> deputy) {
        NavigableMap<Long, Vma> inBody = byAddress(mappings);
        NavigableMap<Long, Vma> inDeputy = byAddress(deputy);
        // After mremap(2), the file is at an address where the deputy does not have it.
        Set<String> moved = mappings.stream()
                .filter(v -> !v.path().isEmpty())
                .filter(v -> overlapping(inDeputy, v).noneMatch(other -> isSameFile(v, other)))
                .map(Vma::filePath)
                .collect(Collectors.toSet());
        return deputy.stream()
                .filter(v -> v.fileBacked() && !v.mailbox() && !moved.contains(v.filePath()))
                .filter(v -> unfinished.stream().noneMatch(range -> v.overlaps(range.start(), range.end())))
                .filter(v ->
                        overlapping(inBody, v).noneMatch(other -> isSameFile(v, other) || mayHoldBytesOf(other, v)))
                .toList();
    }

    private static boolean isSameFile(Vma a, Vma b) {
        return a.filePath().equals(b.filePath());
    }

    /** A host that lacks a file may have its bytes as anonymous memory. */
    private static boolean mayHoldBytesOf(Vma memory, Vma file) {
        return memory.path().isEmpty() && memory.protection() == file.protection();
    }

    private static NavigableMap<Long, Vma> byAddress(List<Vma> mappings) {
        NavigableMap<Long, Vma> sorted = new TreeMap<>();
        mappings.forEach(v -> sorted.put(v.start(), v));
        return sorted;
    }

    private static Stream<Vma> overlapping(NavigableMap<Long, Vma> sorted, Vma range) {
        return sorted.headMap(range.end(), false).descendingMap().entrySet().stream()
                .map(Map.Entry::getValue)
                .takeWhile(v -> v.end() > range.start());
    }
}
