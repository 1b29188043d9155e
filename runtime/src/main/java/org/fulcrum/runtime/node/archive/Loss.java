package org.fulcrum.runtime.node.archive;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.node.membership.Visibility;

/**
 * The latest outage of a node, as nodes store and exchange it. The names of the components are the keys of the stored
 * format. A dismissed loss stays stored, so that an older copy cannot bring it back.
 *
 * @param incarnation incarnation of the node's last report
 * @param sequence sequence of that report
 * @param revision number that rises with each change of this loss
 * @param sinceMillis time of the last report, in milliseconds since 1970
 * @param back whether the node has run again since
 * @param presumed programs that are unreachable, or that are lost unless their home node reports them again
 * @param confirmed programs that are certainly lost
 * @param silent whether the node has only been silent, and does not count as dead; release 0.1 omits this key
 * @param unreachableUntil for each presumed program that may still run: the time at which a timeout has ended it, in
 *     milliseconds since 1970, or {@link #NEVER}. Release 0.1 omits this key.
 */
record Loss(
        String node,
        String site,
        long incarnation,
        long sequence,
        long revision,
        long sinceMillis,
        boolean back,
        boolean dismissed,
        List<StoredProgram> presumed,
        List<StoredProgram> confirmed,
        boolean silent,
        Map<String, Long> unreachableUntil) {
    /** No timeout ends a program that runs on its home node. */
    static final long NEVER = Long.MAX_VALUE;

    /** Max number of programs in each of the two lists. */
    static final int MAX_PROGRAMS = NodeLoss.MAX_PROGRAMS;

    /** Of two losses of the same node, the greater one applies. */
    static final Comparator<Loss> ORDER = Comparator.comparingLong(Loss::incarnation)
            .thenComparingLong(Loss::sequence)
            .thenComparing(Loss::dismissed)
            .thenComparing(Loss::back)
            .thenComparingLong(Loss::revision)
            .thenComparingLong(loss -> loss.programs().count())
            .thenComparingLong(Loss::sinceMillis);

    Loss {
        PackedJson.requireFields(node, site);
        presumed = List.copyOf(presumed.subList(0, Math.min(presumed.size(), MAX_PROGRAMS)));
        confirmed = List.copyOf(confirmed.subList(0, Math.min(confirmed.size(), MAX_PROGRAMS)));
        Map<String, Long> times = new HashMap<>(Objects.requireNonNullElse(unreachableUntil, Map.of()));
        times.keySet()
                .retainAll(presumed.stream()
                        .map(program -> program.key().toString())
                        .collect(Collectors.toSet()));
        unreachableUntil = Map.copyOf(times);
    }

    boolean isUnreachable(StoredProgram program) {
        return unreachableUntil.containsKey(program.key().toString());
    }

    Stream<StoredProgram> lostPrograms() {
        return programs().filter(program -> !isUnreachable(program));
    }

    private Loss withCertainty(boolean isSilent, Map<String, Long> nowUnreachable) {
        return new Loss(
                node,
                site,
                incarnation,
                sequence,
                revision,
                sinceMillis,
                back,
                dismissed,
                presumed,
                confirmed,
                isSilent,
                nowUnreachable);
    }

    /** Returns a text that all nodes use for this outage in the ids of events. */
    String id() {
        return node + "/" + incarnation + "/" + sequence;
    }

    Stream<StoredProgram> programs() {
        return Stream.concat(confirmed.stream(), presumed.stream());
    }

    /** Returns whether snapshots show this loss. */
    boolean isShown() {
        return !dismissed && !(back && presumed.isEmpty() && confirmed.isEmpty());
    }

    /** Returns the next revision, or this loss if nothing differs. */
    Loss revised(boolean isBack, List<StoredProgram> nowPresumed, List<StoredProgram> nowConfirmed) {
        Loss same = with(revision, isBack, nowPresumed, nowConfirmed);
        return same.equals(this) ? this : with(revision + 1, isBack, nowPresumed, nowConfirmed);
    }

    /** Returns the next revision with another certainty, or this loss if nothing differs. */
    Loss revised(boolean isSilent, Map<String, Long> nowUnreachable) {
        Loss same = withCertainty(isSilent, nowUnreachable);
        return same.equals(this) ? this : same.with(revision + 1, back, presumed, confirmed);
    }

    Loss asDismissed() {
        return new Loss(
                node,
                site,
                incarnation,
                sequence,
                revision + 1,
                sinceMillis,
                back,
                true,
                List.of(),
                List.of(),
                silent,
                Map.of());
    }

    /** Returns this loss with each program changed or left out. */
    Loss map(Function<StoredProgram, Optional<StoredProgram>> change) {
        return with(
                revision,
                back,
                presumed.stream()
                        .flatMap(program -> change.apply(program).stream())
                        .toList(),
                confirmed.stream()
                        .flatMap(program -> change.apply(program).stream())
                        .toList());
    }

    Loss visibleTo(Visibility view) {
        return map(program -> program.visibleTo(view));
    }

    private Loss with(long number, boolean isBack, List<StoredProgram> nowPresumed, List<StoredProgram> nowConfirmed) {
        return new Loss(
                node,
                site,
                incarnation,
                sequence,
                number,
                sinceMillis,
                isBack,
                dismissed,
                nowPresumed,
                nowConfirmed,
                silent,
                unreachableUntil);
    }

    NodeLoss toNodeLoss() {
        return new NodeLoss(
                node,
                site,
                Instant.ofEpochMilli(sinceMillis),
                back,
                sorted(lostPrograms()),
                silent,
                sorted(programs().filter(this::isUnreachable)));
    }

    private static List<NodeLoss.Program> sorted(Stream<StoredProgram> programs) {
        return programs.sorted(Comparator.comparing(StoredProgram::key))
                .map(program -> new NodeLoss.Program(program.key(), program.user(), program.command()))
                .toList();
    }

    /** Returns a snapshot with the part of these losses that a reader may see. */
    static ClusterSnapshot addTo(ClusterSnapshot s, List<Loss> losses, Visibility view) {
        List<NodeLoss> visible = losses.stream()
                .map(loss -> loss.visibleTo(view))
                .filter(Loss::isShown)
                .sorted(Comparator.comparingLong(Loss::sinceMillis).reversed())
                .map(Loss::toNodeLoss)
                .toList();
        return visible.isEmpty()
                ? s
                : new ClusterSnapshot(
                        s.takenAt(),
                        s.self(),
                        s.nodes(),
                        s.processes(),
                        s.activities(),
                        s.recommendations(),
                        s.policy(),
                        s.sites(),
                        visible);
    }
}
