package org.fulcrum.runtime.archive;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.platform.OutageTimeouts;

/**
 * Finds the programs that depend on a silent or dead node, and corrects losses by the reports of home nodes. Only the
 * home node knows for certain whether a program is lost. Does no I/O. Not thread-safe.
 */
final class LossReview {

    /** Max delay between two reports about the same thing, milliseconds. */
    private static final long TOLERANCE_MILLIS = 3_000;

    /** A node that is back is blamed for further lost programs only this long after its death, milliseconds. */
    private static final long BLAME_MILLIS = 60_000;

    private enum Fate {
        UNKNOWN,
        LOST,
        NOT_LOST
    }

    /** A program that its home node reports as lost with a host, and the time of the first such report. */
    private record ReportedLoss(StoredProgram program, String host, long seenAtMillis) {}

    private final BiPredicate<String, Long> hasLeft;
    private final Consumer<StoredEvent> events;
    private final LossVerdict verdict;
    private final Rosters rosters;
    private Map<ProcessKey, ReportedLoss> reportedLosses = Map.of();
    private Map<String, NodeReport> present = Map.of();
    private Map<String, Loss> losses = new HashMap<>();
    private long nowMillis;

    LossReview(
            BiPredicate<String, Long> hasLeft,
            BiPredicate<String, Long> isRefused,
            OutageTimeouts timeouts,
            Rosters rosters,
            Consumer<StoredEvent> events) {
        this.rosters = rosters;
        this.verdict = new LossVerdict(isRefused, timeouts, events);
        this.hasLeft = hasLeft;
        this.events = events;
    }

    /** Returns the losses that are new or have changed. The time is in milliseconds since 1970. */
    List<Loss> update(SiteView site, List<DeathWatch.Death> deaths, Map<String, Loss> known, long timeMillis) {
        nowMillis = timeMillis;
        losses = new HashMap<>(known);
        present = site.presentNodes().collect(Collectors.toMap(MemberTable.Row::name, MemberTable.Row::report));
        collectReportedLosses();
        deaths.forEach(death -> losses.put(death.last().name(), newLoss(death, site)));
        for (Loss before : List.copyOf(losses.values())) {
            Loss loss = revised(before);
            boolean isNew = !before.equals(known.get(loss.node()));
            losses.put(
                    loss.node(),
                    loss.dismissed() ? loss : verdict.apply(loss, isNew, before.back(), present, nowMillis));
        }
        return losses.values().stream()
                .filter(loss -> !loss.equals(known.get(loss.node())))
                .toList();
    }

    private void collectReportedLosses() {
        Map<ProcessKey, ReportedLoss> next = new TreeMap<>();
        present.values()
                .forEach(report -> report.homes().stream()
                        .filter(home -> home.residency() == Residency.LOST)
                        .forEach(home -> {
                            StoredProgram program = rosters.program(report, home);
                            next.put(
                                    program.key(),
                                    reportedLosses.getOrDefault(
                                            program.key(), new ReportedLoss(program, home.node(), nowMillis)));
                        }));
        reportedLosses = next;
    }

    private Loss newLoss(DeathWatch.Death death, SiteView site) {
        NodeReport last = death.last();
        Map<ProcessKey, StoredProgram> programs = new TreeMap<>();
        Set<String> localNodes = site.nodes().map(MemberTable.Row::name).collect(Collectors.toSet());
        if (!death.restarted()) {
            // A runtime that restarts at once takes its own programs over, and its new guests are not those of its
            // death.
            Stream.concat(
                            Stream.of(last),
                            site.nodes()
                                    .map(MemberTable.Row::report)
                                    .filter(report -> !report.name().equals(last.name())))
                    .forEach(report -> report.homes().stream()
                            .filter(home -> home.residency() != Residency.LOST)
                            .filter(home -> report.name().equals(last.name())
                                    || home.node().equals(last.name()))
                            .map(home -> rosters.program(report, home))
                            .forEach(program -> programs.put(program.key(), program)));
        }
        last.guests().stream()
                .map(GuestReport::key)
                .filter(key -> !localNodes.contains(key.home()))
                .forEach(key ->
                        programs.put(key, new StoredProgram(key.home(), key.pid(), StoredProgram.FOREIGN_UID, "", "")));
        losses.values().stream()
                .flatMap(loss -> loss.node().equals(last.name()) ? loss.lostPrograms() : loss.programs())
                .forEach(program -> programs.remove(program.key()));
        Optional<Loss> before = Optional.ofNullable(losses.get(last.name()));
        long sinceMillis = nowMillis - death.silentMillis();
        if (isPlanned(death, programs.keySet())) {
            Loss absence = Loss.ofAbsence(
                    last,
                    last.sequence(),
                    new Loss.Absence(
                            sinceMillis,
                            last.availability().orderedBy(),
                            last.availability().reason()),
                    before);
            events.accept(absence.absenceEvent());
            return absence;
        }
        List<StoredProgram> earlier =
                before.stream().flatMap(Loss::lostPrograms).toList();
        Set<ProcessKey> atHome = last.homes().stream()
                .filter(home -> home.node().equals(last.name()))
                .map(home -> new ProcessKey(last.name(), home.pid()))
                .collect(Collectors.toSet());
        Map<String, Long> endMillis = new HashMap<>();
        programs.keySet()
                .forEach(key -> endMillis.put(key.toString(), verdict.endMillis(sinceMillis, atHome.contains(key))));
        return new Loss(
                last.name(),
                last.site(),
                last.incarnation(),
                last.sequence(),
                1,
                sinceMillis,
                false,
                false,
                List.copyOf(programs.values()),
                earlier,
                true,
                endMillis,
                null);
    }

    /** Returns whether a node was out of service by an order, and nothing depended on it. */
    private static boolean isPlanned(DeathWatch.Death death, Set<ProcessKey> dependents) {
        NodeReport last = death.last();
        if (last.availability().state() == NodeAvailability.State.DRAINED) {
            // Nothing runs on a drained node, even if older lists still have programs there. But deputies stay.
            return last.availability().isClosedByOrder()
                    && last.homes().stream()
                            .allMatch(home -> home.residency() == Residency.LOST
                                    || home.node().equals(last.name()));
        }
        return last.availability().isClosedByOrder() && last.isEmpty() && dependents.isEmpty();
    }

    private Loss revised(Loss loss) {
        NodeReport latest = present.get(loss.node());
        boolean runs =
                latest != null && (latest.incarnation() > loss.incarnation() || latest.sequence() > loss.sequence());
        if (runs && loss.off() != null) {
            return loss.withoutAbsence();
        }
        if (!loss.back() && runs && latest != null && latest.incarnation() == loss.incarnation()) {
            events.accept(StoredEvent.of(
                    "back/" + loss.id(),
                    nowMillis,
                    ClusterEvent.Kind.NODE,
                    loss.node(),
                    ClusterEvent.Result.DONE,
                    loss.node() + " is back: it was only cut off"));
        }
        if (loss.dismissed()) {
            return loss.revised(loss.back() || runs, List.of(), List.of());
        }
        if (!loss.back() && !runs && loss.confirmed().isEmpty() && hasLeft.test(loss.node(), loss.incarnation())) {
            verdict.withdraw(loss);
            return loss.asDismissed();
        }
        List<StoredProgram> presumed = new ArrayList<>();
        List<StoredProgram> confirmed = new ArrayList<>(loss.confirmed());
        for (StoredProgram program : loss.presumed()) {
            Fate fate = fate(loss, program, runs);
            if (fate == Fate.UNKNOWN) {
                presumed.add(program);
                continue;
            }
            // The home node records its own event for a program that is really lost.
            verdict.withdraw(loss, program);
            if (fate == Fate.LOST) {
                confirmed.add(program);
            }
        }
        confirmed.addAll(furtherLostPrograms(loss));
        return loss.revised(loss.back() || runs, presumed, confirmed);
    }

    /** Returns the programs that home nodes have lost with this death, and that no loss lists yet. */
    private List<StoredProgram> furtherLostPrograms(Loss loss) {
        if (loss.back() && nowMillis - loss.sinceMillis() > BLAME_MILLIS) {
            return List.of();
        }
        return reportedLosses.values().stream()
                .filter(lost ->
                        lost.host.equals(loss.node()) && lost.seenAtMillis >= loss.sinceMillis() - TOLERANCE_MILLIS)
                .map(ReportedLoss::program)
                .filter(lost -> losses.values().stream()
                        .flatMap(Loss::programs)
                        .noneMatch(listed -> listed.key().equals(lost.key())))
                .toList();
    }

    /**
     * Returns whether a protected job has restarted. A process without the id of its job goes with the job's other
     * processes.
     */
    private boolean needsNoHome(StoredProgram program) {
        String id = Objects.requireNonNull(program.job()).id();
        return id.isEmpty()
                || present.values().stream()
                        .anyMatch(report -> !report.name().equals(program.home()) && rosters.isHome(report, id));
    }

    private Fate fate(Loss loss, StoredProgram program, boolean nodeRuns) {
        boolean homeDied = program.home().equals(loss.node());
        if (program.uid() == StoredProgram.FOREIGN_UID) {
            NodeReport host = present.get(loss.node());
            return nodeRuns
                            && host != null
                            && host.guests().stream()
                                    .anyMatch(guest -> guest.key().equals(program.key()))
                    ? Fate.NOT_LOST
                    : Fate.UNKNOWN;
        }
        if (homeDied && program.isProtected() && (nodeRuns || needsNoHome(program))) {
            return Fate.NOT_LOST; // if the job had no usable checkpoint, its home reports the loss
        }
        NodeReport home = present.get(program.home());
        if (home == null || (homeDied && !nodeRuns)) {
            return Fate.UNKNOWN;
        }
        Optional<HomeReport> listed = home.homes().stream()
                .filter(report -> report.pid() == program.pid())
                .findFirst();
        if (listed.isEmpty()) {
            // A home node that has run all the time would list a lost program. So the program has ended normally.
            boolean ranAllTheTime =
                    homeDied ? home.incarnation() == loss.incarnation() : home.incarnation() < loss.sinceMillis();
            return ranAllTheTime && home.unlistedProcesses() == 0 ? Fate.NOT_LOST : Fate.UNKNOWN;
        }
        HomeReport report = listed.get();
        if (report.residency() == Residency.LOST) {
            return Fate.LOST;
        }
        // After a reboot, another program may have the same pid.
        boolean isSameProgram = report.aliveMillis() + TOLERANCE_MILLIS >= nowMillis - loss.sinceMillis();
        return isSameProgram && (nodeRuns || !report.node().equals(loss.node())) ? Fate.NOT_LOST : Fate.UNKNOWN;
    }
}
