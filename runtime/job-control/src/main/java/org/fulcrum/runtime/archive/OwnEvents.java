package org.fulcrum.runtime.archive;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.PolicyRequest;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.Envelope;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.runtime.security.Action;

/** Describes what happens on this node as events. Not thread-safe. */
final class OwnEvents {

    /** A drain tries a refused move again every 3 s. The same failure is recorded only once in this time. */
    private static final long REPEAT_MILLIS = Duration.ofMinutes(10).toMillis();

    private record Failure(ProcessKey process, String to, ClusterEvent.Result result) {}

    private final String self;
    private final long incarnation;
    private final OwnRoster roster;
    private final Consumer<StoredEvent> sink;
    private final Map<Failure, Long> failedAtMillis = new HashMap<>();
    private final Map<ProcessKey, String> siteByGuest = new HashMap<>();
    private Set<Integer> lostPids = Set.of();
    private boolean drained;
    private long count;

    OwnEvents(String self, long incarnation, OwnRoster roster, Consumer<StoredEvent> sink) {
        this.roster = roster;
        this.self = self;
        this.incarnation = incarnation;
        this.sink = sink;
    }

    private StoredEvent event(
            long nowMillis, ClusterEvent.Kind kind, String node, ClusterEvent.Result result, String detail) {
        return StoredEvent.of(self + "/" + incarnation + "/" + ++count, nowMillis, kind, node, result, detail);
    }

    /** Records the start or the stop of this node. */
    void nodeChanged(String change, long nowMillis) {
        sink.accept(event(nowMillis, ClusterEvent.Kind.NODE, self, ClusterEvent.Result.DONE, self + " " + change));
    }

    void fenceEnded(String node, ClusterEvent.Result result, String detail, String reason, long nowMillis) {
        sink.accept(
                event(nowMillis, ClusterEvent.Kind.NODE, node, result, detail).orderedBy(self, true, reason));
    }

    void moveEnded(Engine.EndedMove move, StoredProgram program, long nowMillis) {
        Activity activity = move.activity();
        MoveResult outcome = activity.result().orElseThrow();
        ClusterEvent.Result result = switch (outcome) {
            case MoveResult.Moved moved -> ClusterEvent.Result.DONE;
            case MoveResult.Refused refused -> ClusterEvent.Result.REFUSED;
            case MoveResult.RolledBack rolledBack -> ClusterEvent.Result.FAILED;
            case MoveResult.Ended ended -> ClusterEvent.Result.FAILED;
            case MoveResult.Lost lost -> ClusterEvent.Result.LOST;
        };
        boolean byNode = move.homecoming() || move.order().motive().isPresent();
        failedAtMillis.values().removeIf(at -> nowMillis - at > REPEAT_MILLIS);
        if (byNode
                && !outcome.succeeded()
                && failedAtMillis.putIfAbsent(new Failure(activity.process(), activity.to(), result), nowMillis)
                        != null) {
            return;
        }
        String asker = Stream.of(activity.askedBy(), move.order().askedBy())
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElse(self);
        String reason = move.homecoming() ? homecomingReason(move.process()) : activity.reason();
        sink.accept(event(nowMillis, ClusterEvent.Kind.MOVE, activity.from(), result, outcome.describe())
                .about(program, activity.to())
                .orderedBy(asker, byNode && activity.askedBy().isEmpty(), reason));
    }

    void jobChanged(JobEvent change, long nowMillis) {
        Job job = change.job();
        StoredProgram first = job.firstPid() > 0
                ? new StoredProgram(self, job.firstPid(), job.uid(), job.user(), job.command())
                : null;
        sink.accept(event(nowMillis, change.kind(), self, change.result(), "job " + job.label() + " " + change.detail())
                .about(first, change.to())
                .ofJob(JobLabel.of(job), change.warnings())
                .orderedBy(change.askedBy(), change.automatic(), change.reason()));
    }

    /** The engine stores no cause if the home node stops, so the stored cause may be that of an earlier homecoming. */
    private static String homecomingReason(ProcessStatus process) {
        return "must come home"
                + process.lastHomecomingCause()
                        .map(cause -> "; latest cause: " + cause)
                        .orElse("");
    }

    /** Records orders for this node, for the policy and for sites. Ignores other requests. */
    void requestEnded(Envelope request, ControlMessage.Answer answer, long nowMillis) {
        Optional<String> refusal = answer instanceof ControlMessage.ErrorAnswer error
                ? Optional.of(": " + error.text())
                : Optional.empty();
        ClusterEvent.Result result = refusal.isPresent() ? ClusterEvent.Result.REFUSED : ClusterEvent.Result.DONE;
        String end = refusal.orElse("");
        String asker = request.caller().toString();
        if (!(request.question() instanceof ControlMessage.RequestQuestion question)) {
            return;
        }
        switch (question.request()) {
            case NodeRequest.ChangeAvailability q ->
                sink.accept(event(
                                nowMillis,
                                ClusterEvent.Kind.DRAIN,
                                self,
                                result,
                                Action.of(q.order()).word() + " " + self + end)
                        .orderedBy(asker, false, q.reason()));
            case JobRequest.Drain drain ->
                sink.accept(event(
                                nowMillis,
                                ClusterEvent.Kind.DRAIN,
                                self,
                                result,
                                "drain " + self + " --jobs" + (drain.options().hibernates() ? " --hibernate" : "")
                                        + end)
                        .orderedBy(asker, false, drain.reason()));
            case PolicyRequest.ChangePolicy q -> {
                String changes =
                        q.changes().entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
                sink.accept(event(nowMillis, ClusterEvent.Kind.POLICY, "", result, "set " + changes + end)
                        .orderedBy(asker, false, ""));
            }
            case PolicyRequest.Forbid q ->
                sink.accept(event(
                                nowMillis,
                                ClusterEvent.Kind.POLICY,
                                "",
                                result,
                                (q.forbidden() ? "forbid " : "allow ") + q.name() + end)
                        .orderedBy(asker, false, ""));
            case PolicyRequest.OrderSite q ->
                sink.accept(event(
                                nowMillis,
                                ClusterEvent.Kind.SITE,
                                "",
                                result,
                                q.order().name().toLowerCase(Locale.ROOT) + " " + q.site() + end)
                        .about(null, q.site())
                        .orderedBy(asker, false, ""));
            case NodeRequest.DismissLoss q -> {
                if (refusal.isEmpty()) {
                    sink.accept(event(
                                    nowMillis,
                                    ClusterEvent.Kind.NODE,
                                    q.node(),
                                    result,
                                    "dismiss the death of " + q.node())
                            .orderedBy(asker, false, ""));
                }
            }
            default -> {}
        }
    }

    /** Records the programs that this node has lost since its previous report, and the end of a drain. */
    void reportChanged(NodeReport own, long nowMillis) {
        List<HomeReport> lost = own.homes().stream()
                .filter(home -> home.residency() == Residency.LOST)
                .toList();
        for (HomeReport home : lost) {
            if (!lostPids.contains(home.pid())) {
                sink.accept(event(
                                nowMillis,
                                ClusterEvent.Kind.LOSS,
                                home.node(),
                                ClusterEvent.Result.LOST,
                                "lost with its host " + home.node())
                        .about(
                                new StoredProgram(
                                        self,
                                        home.pid(),
                                        home.uid(),
                                        home.user(),
                                        home.command(),
                                        roster.jobOf(home.pid(), home.uid())),
                                ""));
            }
        }
        lostPids = lost.stream().map(HomeReport::pid).collect(Collectors.toSet());

        NodeAvailability availability = own.availability();
        boolean wasDrained = drained;
        drained = availability.state() == NodeAvailability.State.DRAINED;
        // A node that stops drains itself; its order names no person.
        if (drained && !wasDrained && availability.orderedBy().contains("@")) {
            String id = "drained/" + self + "/" + availability.since().toEpochMilli();
            sink.accept(StoredEvent.of(
                            id,
                            nowMillis,
                            ClusterEvent.Kind.DRAIN,
                            self,
                            ClusterEvent.Result.DONE,
                            self + " is drained: no program runs there")
                    .orderedBy(availability.orderedBy(), false, availability.reason()));
        }
    }

    /**
     * Records the arrival and the departure of guests from other sites. Their moves are events only at their own site.
     */
    void guestsChanged(NodeReport own, Function<String, Optional<String>> siteOf, long nowMillis) {
        Set<ProcessKey> present = own.guests().stream().map(GuestReport::key).collect(Collectors.toSet());
        for (ProcessKey guest : present) {
            if (!siteByGuest.containsKey(guest)) {
                siteOf.apply(guest.home()).ifPresent(site -> {
                    siteByGuest.put(guest, site);
                    if (!site.equals(own.site())) {
                        guestEvent(
                                guest,
                                guest.home(),
                                self,
                                "a guest of site " + site + " has arrived on " + self,
                                nowMillis);
                    }
                });
            }
        }
        siteByGuest.forEach((guest, site) -> {
            if (!present.contains(guest) && !site.equals(own.site())) {
                guestEvent(
                        guest, self, "", "a guest of site " + site + " has left " + self + ", or has ended", nowMillis);
            }
        });
        siteByGuest.keySet().retainAll(present);
    }

    private void guestEvent(ProcessKey guest, String from, String to, String detail, long nowMillis) {
        sink.accept(event(nowMillis, ClusterEvent.Kind.MOVE, from, ClusterEvent.Result.DONE, detail)
                .about(new StoredProgram(guest.home(), guest.pid(), StoredProgram.FOREIGN_UID, "", ""), to));
    }
}
