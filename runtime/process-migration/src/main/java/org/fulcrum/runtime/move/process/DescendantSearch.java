package org.fulcrum.runtime.move.process;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.linux.proc.ProcFs;

/**
 * Finds the descendants of managed processes, because these become managed too. Not thread-safe.
 *
 * <p>Children are found through their parents. If a parent ends, as with daemons, its children become orphans. The
 * kernel makes them children of pid 1 or of an ancestor that is a reaper (prctl(2), PR_SET_CHILD_SUBREAPER). Orphans of
 * managed processes are recognized by the variables of {@link ManagedMarker} in their environment.
 *
 * <p>A descendant counts only if two consecutive polls find it. Processes with a shorter life are not worth a move.
 */
final class DescendantSearch {
    private static final int INIT = 1;

    private final Predicate<Integer> isMarked;
    private final Function<Integer, ProcessTerms> inheritedTerms;
    private Map<Integer, ProcessTerms> foundOnce = Map.of();
    private Set<Integer> unmanagedOrphans = Set.of();
    private Set<Integer> ancestors = Set.of(INIT);
    private Set<Integer> previousPids = Set.of();

    /**
     * Creates the search; no descendants are known yet.
     *
     * @param marked returns true if a process, or an ancestor of the process, was started as a managed process of this
     *     node
     * @param inherited returns the terms that a process inherits; called at the first poll, because the ancestors may
     *     have ended before the second poll
     */
    DescendantSearch(Predicate<Integer> marked, Function<Integer, ProcessTerms> inherited) {
        this.isMarked = marked;
        this.inheritedTerms = inherited;
    }

    /**
     * Polls once. Returns the descendants that the previous poll also found and that are not managed yet, with the
     * terms that they inherit.
     */
    Map<Integer, ProcessTerms> poll(Collection<ManagedProcess> managed) {
        Set<Integer> managedPids = managed.stream().map(ManagedProcess::pid).collect(Collectors.toSet());
        updateAncestors(managedPids);
        Set<Integer> found = Stream.concat(children(managedPids).stream(), orphans(managedPids).stream())
                .filter(pid -> !managedPids.contains(pid))
                .collect(Collectors.toSet());
        Map<Integer, ProcessTerms> foundTwice = new HashMap<>(foundOnce);
        foundTwice.keySet().retainAll(found);
        Map<Integer, ProcessTerms> foundNow = new HashMap<>(foundTwice);
        found.forEach(pid -> foundNow.computeIfAbsent(pid, inheritedTerms));
        foundOnce = foundNow;
        return foundTwice;
    }

    /** Returns whether the latest poll has found a process that is not managed yet. */
    boolean hasCandidates() {
        return !foundOnce.isEmpty();
    }

    private static Set<Integer> children(Set<Integer> parents) {
        return parents.stream().flatMap(pid -> ProcFs.children(pid).stream()).collect(Collectors.toSet());
    }

    /**
     * Returns the orphans of managed processes. Reads the environment of each process only once, because most children
     * of a reaper have nothing to do with Fulcrum.
     */
    private Set<Integer> orphans(Set<Integer> managedPids) {
        Set<Integer> reaped = ancestors.stream()
                .flatMap(pid -> ProcFs.possibleOrphansOf(pid).stream())
                .collect(Collectors.toSet());
        Set<Integer> unmanaged = reaped.stream()
                .filter(pid -> !managedPids.contains(pid) && (unmanagedOrphans.contains(pid) || !isMarked.test(pid)))
                .collect(Collectors.toSet());
        unmanagedOrphans = unmanaged;
        reaped.removeAll(unmanaged);
        return reaped;
    }

    /**
     * Updates the set of possible reapers. These are the living ancestors of all processes that are managed now or were
     * managed earlier.
     */
    private void updateAncestors(Set<Integer> managedPids) {
        Set<Integer> living = new HashSet<>(ancestors);
        living.removeIf(pid -> pid != INIT && ProcFs.startTime(pid).isEmpty());
        managedPids.stream().filter(pid -> !previousPids.contains(pid)).forEach(pid -> {
            Optional<Integer> parent = ProcFs.parent(pid);
            while (parent.isPresent() && parent.get() > INIT && living.add(parent.get())) {
                parent = ProcFs.parent(parent.get());
            }
        });
        ancestors = living;
        previousPids = managedPids;
    }
}
