package org.fulcrum.runtime.slurm.room;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.ObjDoubleConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.balancing.Gain;
import org.fulcrum.runtime.api.job.RoomDecision;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.core.room.QueueState;
import org.fulcrum.runtime.core.room.RoomPlanner;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.lifecycle.Observations;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.member.config.SlurmRules;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.slurm.SiteReservations;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.SlurmPorts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out one plan at a time, on the first node of the site. A reservation closes the room during the migrations.
 * Afterwards Slurm decides who gets the room. Thread-safe.
 */
public final class RoomMaker {
    private static final Logger LOG = LoggerFactory.getLogger(RoomMaker.class);
    private static final String RESERVATION_PREFIX = "fulcrum-defrag-";

    /** The reservation of a planner that has died ends after this time. No migration begins later. */
    private static final Duration RESERVATION = Duration.ofMinutes(15);

    /** The room counts as unused after this time, in which Slurm's backfill scheduler has run three times. */
    private static final long START_TIMEOUT_SECONDS = 100;

    private static final Duration IDLE_POLL = Duration.ofSeconds(5);
    private static final int MAX_DECISIONS = 50;

    /** A plan whose room is free. */
    private record Awaited(RoomOffer offer, long freedSeconds) {}

    private final JobPorts ports;
    private final SlurmPorts slurmPorts;
    private final SlurmController slurm;
    private final Predicate<String> awaitsReboot;
    private final RoomOffers offers;
    private final ObjDoubleConsumer<Gain> gains;

    /** Guards the fields up to {@link #awaited}. It is held during a whole plan. */
    private final ReentrantLock lock = new ReentrantLock();

    private RoomPlanner planner = new RoomPlanner(RoomPlanner.DEFAULT_WAIT);
    private Duration plannerWait = RoomPlanner.DEFAULT_WAIT;
    private boolean mayHaveReservation;
    private Optional<Awaited> awaited = Optional.empty();
    private volatile Optional<RoomDecision> current = Optional.empty();
    private volatile List<RoomDecision> past = List.of();

    /** {@code awaitsReboot} tests whether a rolling reboot will empty a node. */
    public RoomMaker(
            JobPorts ports, SlurmPorts slurmPorts, Predicate<String> awaitsReboot, ObjDoubleConsumer<Gain> gains) {
        this.gains = gains;
        this.ports = ports;
        this.slurmPorts = slurmPorts;
        this.awaitsReboot = awaitsReboot;
        slurm = slurmPorts.slurm();
        offers = new RoomOffers(ports, slurm);
    }

    /** Begins to watch the queue whenever this node is the first one. */
    public void start() {
        if (slurmPorts.local().isInstalled() && ports.store().isPresent()) {
            ports.observations().start(Observations.Kind.QUEUE, this::observe);
        }
    }

    private SlurmRules.Defragmentation rules() {
        return slurmPorts.rules().get().defragmentation();
    }

    private boolean plans() {
        return rules().mode() != SlurmRules.Mode.OFF && ports.site().isFirstStoringNode();
    }

    private long now() {
        return ports.clock().epochMillis() / 1000;
    }

    private Optional<Duration> observe() {
        lock.lock();
        try {
            if (awaited.isPresent()) {
                judge(awaited.get());
            } else if (plans() || mayHaveReservation) {
                Optional<RoomOffer> offer = findOffer();
                current = offer.map(found -> found.describe(RoomDecision.State.RECOMMENDED, "", Optional.empty()));
                if (offer.isPresent() && rules().mode() == SlurmRules.Mode.ON) {
                    carryOut(offer.get());
                }
            } else {
                current = Optional.empty();
            }
        } catch (IOException e) {
            LOG.debug("cannot plan room for waiting jobs", e);
        } finally {
            lock.unlock();
        }
        Duration interval = Duration.ofSeconds(new RoomPlanner(rules().minWait()).intervalSeconds());
        return Optional.of(
                plans()
                                && current.filter(plan -> plan.state() == RoomDecision.State.WAITING)
                                        .isEmpty()
                        ? interval
                        : IDLE_POLL);
    }

    /** Also removes the reservation of a plan that has ended, or whose planner has died. */
    private Optional<RoomOffer> findOffer() throws IOException {
        SiteReservations reservations = SiteReservations.read(slurm);
        for (SiteReservations.Entry entry : reservations.entries()) {
            if (entry.name().startsWith(RESERVATION_PREFIX)) {
                slurm.removeReservation(entry.name());
            }
        }
        mayHaveReservation = false;
        if (!plannerWait.equals(rules().minWait())) {
            plannerWait = rules().minWait();
            planner = new RoomPlanner(plannerWait);
        }
        if (!plans() || hasReboot()) {
            return Optional.empty();
        }
        List<SlurmJob> jobs = slurm.jobs("--states=PENDING,RUNNING");
        return jobs.stream().noneMatch(SlurmJob::isPending)
                ? Optional.empty()
                : offers.find(planner, jobs, reservations);
    }

    private boolean hasReboot() {
        return ports.site().storingNodes().stream().anyMatch(awaitsReboot);
    }

    private void carryOut(RoomOffer offer) {
        current = Optional.of(offer.describe(RoomDecision.State.MOVING, "", Optional.empty()));
        LOG.info(LogEvent.SLURM_ROOM, "{}", offer.promise());
        String name = RESERVATION_PREFIX + offer.waitingId();
        Optional<String> failure;
        mayHaveReservation = true;
        try {
            slurm.reserveLater(name, String.join(",", offer.nodes()), 0, RESERVATION.toMinutes());
            failure = moveAll(offer);
        } catch (IOException e) {
            failure = Optional.of(Failures.describe(e));
        }
        try {
            slurm.removeReservation(name);
            mayHaveReservation = false;
        } catch (IOException e) {
            failure =
                    failure.or(() -> Optional.of("its reservation stays until Slurm answers: " + Failures.describe(e)));
        }
        if (failure.isPresent()) {
            giveUp(offer, RoomDecision.State.FAILED, failure.get());
        } else {
            awaited = Optional.of(new Awaited(offer, now()));
            current = Optional.of(offer.describe(RoomDecision.State.WAITING, "", Optional.empty()));
        }
    }

    /** Returns the first failure. Leaves out the further migrations if the job no longer waits. */
    private Optional<String> moveAll(RoomOffer offer) throws IOException {
        long start = now();
        for (RoomOffer.Step step : offer.steps()) {
            if (slurm.job(offer.waitingId())
                    .filter(job -> job.isPending() && !job.isHeld())
                    .isEmpty()) {
                return Optional.of("job " + offer.plan().job().id() + " no longer waits");
            }
            if (now() - start > RESERVATION.toSeconds() || hasReboot()) {
                return Optional.of(hasReboot() ? "a rolling reboot has begun" : "the migrations took over 15 min");
            }
            MoveResult result = offers.send(offer, step, false);
            if (!result.succeeded() && !(result instanceof MoveResult.Ended)) {
                return Optional.of("job " + step.handle() + " has not moved: " + result.describe());
            }
        }
        return Optional.empty();
    }

    /** The task of an array that starts gets an id of its own, so the array counts as a whole. */
    private void judge(Awaited room) throws IOException {
        RoomOffer offer = room.offer;
        String handle = offer.plan().job().id();
        Optional<Long> start = slurm.jobs("--states=all", "--jobs=" + handle.replaceFirst("_\\[.*", "")).stream()
                .filter(job -> !job.isPending() && !job.nodeList().isEmpty())
                .filter(job -> job.times().startSeconds() >= offer.plannedSeconds())
                .map(job -> job.times().startSeconds())
                .min(Long::compare);
        if (start.isPresent()) {
            planner.noteStart();
            if (offer.plan().job().expectedStart() != QueueState.NEVER) {
                gains.accept(Gain.WAIT_SAVED, (double) (offer.plan().job().expectedStart() - start.get()));
            }
            end(offer.describe(
                    RoomDecision.State.STARTED,
                    RoomTexts.start(offer.plan(), offer.plannedSeconds(), start.get()),
                    start));
        } else if (now() - room.freedSeconds > START_TIMEOUT_SECONDS) {
            giveUp(offer, RoomDecision.State.UNUSED, "Slurm has not given the room to job " + handle);
        }
    }

    private void giveUp(RoomOffer offer, RoomDecision.State state, String cause) {
        Duration pause = planner.noteUnusedRoom(offer.plan().job().id(), now());
        end(offer.describe(
                state,
                cause + "; no further plan for " + Math.ceilDiv(pause.toSeconds(), 60) + " min",
                Optional.empty()));
    }

    private void end(RoomDecision decision) {
        LOG.info(LogEvent.SLURM_ROOM, "{}", decision.outcome());
        awaited = Optional.empty();
        past = Stream.concat(Stream.of(decision), past.stream())
                .limit(MAX_DECISIONS)
                .toList();
        current = Optional.empty();
    }

    /** Returns this node's settings for time limits and defragmentation, by their keys. */
    public Map<String, String> settings() {
        return slurmPorts.rules().get().scheduleSettings();
    }

    /** Returns the present plan and the past ones, the latest first. Any node can be asked. */
    public List<RoomDecision> decisions(JobRequest.ListRooms request, Caller caller) throws OperatorException {
        Optional<String> first = otherPlanner(request.asksPlanner());
        return first.isPresent()
                ? Answers.await(ports.site().order(first.get(), new JobRequest.ListRooms(false), caller))
                : Stream.concat(current.stream(), past.stream()).toList();
    }

    /** Plans again, and carries the plan out if it is still for the same job. Returns when the room is free. */
    public RoomDecision apply(JobRequest.MakeRoom request, Caller caller) throws OperatorException {
        Optional<String> first = otherPlanner(request.asksPlanner());
        if (first.isPresent()) {
            return Answers.await(
                    ports.site().order(first.get(), new JobRequest.MakeRoom(request.job(), false), caller));
        }
        lock.lock();
        try {
            carryOut((awaited.isPresent() ? Optional.<RoomOffer>empty() : findOffer())
                    .filter(offer -> offer.plan().job().id().equals(request.job()))
                    .orElseThrow(() -> new OperatorException(
                            "not-now",
                            "there is no longer a plan for job " + request.job() + "; see `fulcrum decisions`")));
            return current.orElseGet(() -> past.getFirst());
        } catch (IOException e) {
            throw new OperatorException(Obstacle.SLURM.code(), Failures.describe(e));
        } finally {
            lock.unlock();
            ports.observations().request(Observations.Kind.QUEUE);
        }
    }

    private Optional<String> otherPlanner(boolean isWanted) {
        return ports.site().storingNodes().stream()
                .sorted()
                .findFirst()
                .filter(node -> isWanted && slurmPorts.local().isInstalled() && !node.equals(ports.self()));
    }
}
