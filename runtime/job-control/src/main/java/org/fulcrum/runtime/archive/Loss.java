package org.fulcrum.runtime.archive;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.OffNode;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.member.membership.Visibility;
import org.jspecify.annotations.Nullable;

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
 * @param off null unless the node is off for maintenance. Such a loss counts as back, so that release 0.2 reports no
 *     death. Its programs are those of an earlier outage that nobody has dismissed.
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
        Map<String, Long> unreachableUntil,
        @Nullable Absence off) {
    /** The start of a maintenance, and its order. */
    record Absence(long sinceMillis, String orderedBy, String reason) {
        Absence {
            PackedJson.requireFields(orderedBy, reason);
        }
    }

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
            .thenComparing(loss -> loss.off != null)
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

    /**
     * Returns the record of a node that is off for maintenance.
     *
     * @param sequence the node counts as off until a later report arrives
     * @param earlier the node's previous loss
     */
    static Loss ofAbsence(NodeReport last, long sequence, Absence absence, Optional<Loss> earlier) {
        List<StoredProgram> lost = earlier.stream().flatMap(Loss::lostPrograms).toList();
        long sinceMillis = lost.isEmpty() ? absence.sinceMillis : earlier.orElseThrow().sinceMillis;
        return new Loss(
                last.name(),
                last.site(),
                last.incarnation(),
                sequence,
                1,
                sinceMillis,
                true,
                false,
                List.of(),
                lost,
                false,
                Map.of(),
                absence);
    }

    /** Returns the event of a node that has gone off. The node and all archivists give it the same id. */
    StoredEvent absenceEvent() {
        Absence absence = Objects.requireNonNull(off);
        return StoredEvent.of(
                        "off/" + node + "/" + incarnation,
                        absence.sinceMillis,
                        ClusterEvent.Kind.NODE,
                        node,
                        ClusterEvent.Result.DONE,
                        node + " is off for maintenance")
                .orderedBy(absence.orderedBy, false, absence.reason);
    }

    /** Returns whether snapshots show this loss, or its node as off. */
    boolean isListed() {
        return isShown() || off != null;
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
                nowUnreachable,
                off);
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

    /** The first dismissal of a node that is off ends only the report of its earlier losses. */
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
                Map.of(),
                isShown() ? off : null);
    }

    /** Returns the next revision, after a node that was off has come back. */
    Loss withoutAbsence() {
        return new Loss(
                node,
                site,
                incarnation,
                sequence,
                revision + 1,
                sinceMillis,
                back,
                dismissed,
                presumed,
                confirmed,
                silent,
                unreachableUntil,
                null);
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
                unreachableUntil,
                off);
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
                .map(program -> new NodeLoss.Program(
                        program.key(),
                        program.user(),
                        program.command(),
                        Optional.ofNullable(program.job()).map(JobLabel::toName)))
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
        // A node announces its absence shortly before it leaves, and is back shortly before the archivists notice that.
        Set<String> present = s.nodes().stream()
                .filter(node -> node.ageMillis() < SiteView.RECENT_MILLIS)
                .map(NodeSnapshot::name)
                .collect(Collectors.toSet());
        Map<String, OffNode> off = new TreeMap<>();
        for (Loss loss : losses) {
            if (loss.off != null && !present.contains(loss.node)) {
                off.put(
                        loss.node,
                        new OffNode(
                                loss.node,
                                loss.site,
                                Instant.ofEpochMilli(loss.off.sinceMillis),
                                loss.off.orderedBy,
                                loss.off.reason));
            }
        }
        return visible.isEmpty() && off.isEmpty()
                ? s
                : new ClusterSnapshot(
                        s.takenAt(),
                        s.self(),
                        s.nodes().stream()
                                .filter(node -> !off.containsKey(node.name()))
                                .toList(),
                        s.processes().stream()
                                .filter(process ->
                                        !off.containsKey(process.key().home()))
                                .toList(),
                        s.activities(),
                        s.recommendations(),
                        s.policy(),
                        s.sites(),
                        visible,
                        List.copyOf(off.values()));
    }
}
