package org.fulcrum.runtime.platform;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Computes how to turn one set of mappings into another. Has no I/O. Both sets are split at all start and end
 * addresses. Each piece is then kept, mapped or unmapped. Adjacent pieces with the same treatment are joined again.
 */
public final class MappingDiff {
    private MappingDiff() {}

    /** Treatment of an address range. */
    public enum Action {
        /** Unmaps the range, because no mapping is wanted there. */
        UNMAP,
        /** Maps something new and replaces the current mapping, if any. */
        MAP,
        /** Keeps the current mapping, perhaps with another protection. */
        KEEP
    }

    /**
     * A step that changes one address range.
     *
     * @param action treatment of the range
     * @param range the wanted mapping; for UNMAP, the mapping to remove
     * @param currentProtection for KEEP, the current protection
     * @param currentFlags for KEEP, the current {@link Vma#flags}
     */
    public record Step(Action action, Vma range, int currentProtection, int currentFlags) {}

    /**
     * Returns the steps from {@code current} to {@code wanted}, sorted by address. Neither list may contain mappings
     * that the kernel created, such as the vdso.
     */
    public static List<Step> plan(List<Vma> current, List<Vma> wanted) {
        SequencedSet<Long> bounds = new TreeSet<>(bounds(current, wanted));
        List<Step> steps = new ArrayList<>();
        long from = 0;
        boolean first = true;
        Set<Vma> renewed = inPieces(current, wanted);
        Cursor currentCursor = new Cursor(current);
        Cursor wantedCursor = new Cursor(wanted);
        for (long to : bounds) {
            if (!first) {
                Vma next = wantedCursor.at(from);
                addPiece(renewed.contains(next) ? null : currentCursor.at(from), next, from, to, steps);
            }
            from = to;
            first = false;
        }
        return steps;
    }

    /**
     * Returns the wanted private memory that would consist of several mappings. The kernel does not always merge them,
     * and mremap(2) fails for a range with more than one mapping.
     */
    private static Set<Vma> inPieces(List<Vma> current, List<Vma> wanted) {
        Cursor cursor = new Cursor(current);
        List<Vma> sealed = current.stream().filter(v -> v.has(VmaFlag.SEALED)).toList();
        Set<Vma> found = new HashSet<>();
        for (Vma v :
                wanted.stream().sorted(Comparator.comparingLong(Vma::start)).toList()) {
            Vma first = cursor.at(v.start());
            if (!v.shared()
                    && v.inode() == 0
                    && !v.stack()
                    && (first == null || first.end() < v.end())
                    && sealed.stream().noneMatch(s -> s.overlaps(v.start(), v.end()))) {
                found.add(v);
            }
        }
        return found;
    }

    private static Set<Long> bounds(List<Vma> a, List<Vma> b) {
        Set<Long> bounds = new HashSet<>();
        for (List<Vma> list : List.of(a, b)) {
            for (Vma v : list) {
                bounds.add(v.start());
                bounds.add(v.end());
            }
        }
        return bounds;
    }

    private static void addPiece(@Nullable Vma current, @Nullable Vma wanted, long from, long to, List<Step> steps) {
        if (wanted == null) {
            if (current != null) {
                append(steps, new Step(Action.UNMAP, current.slice(from, to), 0, 0));
            }
        } else if (current != null && (current.sameBacking(wanted) || current.has(VmaFlag.SEALED))) {
            // A sealed mapping cannot have been replaced, even if its host had only the bytes of its file.
            append(steps, new Step(Action.KEEP, wanted.slice(from, to), current.protection(), current.flags()));
        } else {
            append(steps, new Step(Action.MAP, wanted.slice(from, to), 0, 0));
        }
    }

    private static void append(List<Step> steps, Step step) {
        Step last = steps.isEmpty() ? null : steps.getLast();
        if (last != null && canJoin(last, step)) {
            Vma a = last.range();
            Vma joined = new Vma(
                    a.start(),
                    step.range().end(),
                    a.protection(),
                    a.shared(),
                    a.offset(),
                    a.device(),
                    a.inode(),
                    a.path(),
                    a.flags());
            steps.set(steps.size() - 1, new Step(last.action(), joined, last.currentProtection(), last.currentFlags()));
        } else {
            steps.add(step);
        }
    }

    private static boolean canJoin(Step a, Step b) {
        if (a.action() != b.action() || a.range().end() != b.range().start()) {
            return false;
        }
        return a.action() == Action.UNMAP
                || a.currentProtection() == b.currentProtection()
                        && a.currentFlags() == b.currentFlags()
                        && a.range().flags() == b.range().flags()
                        && a.range().protection() == b.range().protection()
                        && a.range().path().equals(b.range().path())
                        && a.range().sameBacking(b.range());
    }

    /** Finds the mapping at an address. The addresses must increase from call to call. */
    private static final class Cursor {
        private final List<Vma> sorted;
        private int next;

        Cursor(List<Vma> mappings) {
            sorted = mappings.stream()
                    .sorted(Comparator.comparingLong(Vma::start))
                    .toList();
        }

        @Nullable
        Vma at(long address) {
            while (next < sorted.size() && sorted.get(next).end() <= address) {
                next++;
            }
            return next < sorted.size() && sorted.get(next).start() <= address ? sorted.get(next) : null;
        }
    }
}
