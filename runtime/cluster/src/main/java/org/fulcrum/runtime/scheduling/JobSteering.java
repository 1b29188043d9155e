package org.fulcrum.runtime.scheduling;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.Balance;
import org.fulcrum.runtime.core.balance.Decision;
import org.fulcrum.runtime.core.balance.JobAutomation;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.balance.Situation;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.ProcStat;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives new homes to jobs that fork or make many calls, one job at a time. The balance sees such a job as one process.
 * If the policy does not allow such a move, the node recommends it. Thread-safe.
 */
public final class JobSteering {
    private static final Logger LOG = LoggerFactory.getLogger(JobSteering.class);
    private static final long MIN_INTERVAL_MILLIS = 800;

    /** Min time between two rounds per measured process, so that a full node measures less often. */
    private static final long MILLIS_PER_PROCESS = 5;

    /** If the node can only recommend moves, rounds are this many times as rare. */
    private static final long ADVICE_SLOWDOWN = 4;

    private final BalanceInputs inputs;
    private final Jobs jobs;
    private final BalanceReview review;
    private final LongSupplier clockMillis;
    private final AtomicBoolean running = new AtomicBoolean();
    private final Map<String, JobActivity> activities = new HashMap<>();
    private volatile long nextRoundMillis;
    private volatile Optional<Recommendation> recommendation = Optional.empty();

    /**
     * A job of this node, with its processes. {@code hasBestHome} means that it was started with {@code --home best}.
     */
    public record Candidate(String id, int firstPid, Set<Integer> members, boolean hasBestHome) {}

    private record Option(Candidate job, ProcessView view) {}

    private record Choice(Decision decision, Option option) {}

    /** The jobs of this node. */
    public interface Jobs {
        /** Returns the jobs that nodes may place, which are all but those of Slurm. */
        List<Candidate> candidates();

        /** Returns whether the release of a node can take the jobs of this node. */
        boolean canGoTo(String node);

        /** Moves a job, and waits for the result. A warning that the move may change the job's result is a refusal. */
        MoveResult move(String id, String node, String reason, MoveTiming timing) throws OperatorException;
    }

    /** Creates the steering of a node. */
    public JobSteering(BalanceInputs inputs, Jobs jobs, BalanceReview review, LongSupplier clockMillis) {
        this.review = review;
        this.inputs = inputs;
        this.jobs = jobs;
        this.clockMillis = clockMillis;
        nextRoundMillis = clockMillis.getAsLong();
    }

    /** Starts a round on another thread, if a round is due and a move could help. */
    public void update(NodeReport own) {
        Parameters parameters = inputs.parameters().get();
        if (own.homes().isEmpty()
                || !own.availability().isOpen()
                || Balance.canSkipDecision(NodeViews.nodeView(own), maxSpeed(), false, parameters)) {
            recommendation = Optional.empty();
        } else if (clockMillis.getAsLong() >= nextRoundMillis && running.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("job steering").start(() -> {
                try {
                    runRound(own, parameters);
                } finally {
                    running.set(false);
                }
            });
        }
    }

    /** Adds the move of a job that the policy does not allow to the recommendations for single processes. */
    public List<Recommendation> addTo(List<Recommendation> ofProcesses) {
        return recommendation
                .map(job -> Stream.concat(
                                Stream.of(job),
                                ofProcesses.stream()
                                        .filter(other -> !other.process().equals(job.process())))
                        .toList())
                .orElse(ofProcesses);
    }

    private double maxSpeed() {
        return otherNodes().stream()
                .mapToDouble(known -> known.node().speed())
                .max()
                .orElse(0);
    }

    private List<KnownNode> otherNodes() {
        return inputs.otherNodes(inputs.rows().get()).stream()
                .filter(known -> jobs.canGoTo(known.node().name()))
                .toList();
    }

    private void runRound(NodeReport own, Parameters parameters) {
        List<Candidate> candidates = jobs.candidates();
        long intervalMillis = Math.max(
                MIN_INTERVAL_MILLIS,
                MILLIS_PER_PROCESS
                        * candidates.stream()
                                .mapToLong(job -> job.members().size())
                                .sum());
        nextRoundMillis = clockMillis.getAsLong()
                + intervalMillis
                        * (candidates.stream().anyMatch(job -> isAllowed(job, parameters)) ? 1 : ADVICE_SLOWDOWN);
        activities.keySet().retainAll(candidates.stream().map(Candidate::id).collect(Collectors.toSet()));
        Map<Integer, HomeReport> reportsByPid = new HashMap<>();
        own.homes().forEach(home -> reportsByPid.put(home.pid(), home));
        Map<Boolean, List<MeasuredJob>> byPermission = candidates.stream()
                .map(job -> measure(job, reportsByPid))
                .filter(job -> job.isMovable()
                        && job.needsItsHome()
                        && inputs.estimates().stayReason(job.job().id()).isEmpty())
                .collect(Collectors.partitioningBy(job -> isAllowed(job.job(), parameters)));
        List<MeasuredJob> allowed = byPermission.getOrDefault(true, List.of());
        NodeView here = NodeViews.nodeView(own);
        allowed.forEach(job -> keepProcessesTogether(job, here));
        if (own.homes().stream()
                .anyMatch(home ->
                        home.residency() != Residency.AT_HOME && home.node().equals(inputs.self()))) {
            return; // the load still includes a process that leaves
        }
        Optional<Choice> move = choose(here, parameters, allowed);
        recommendation = move.isPresent()
                ? Optional.empty()
                : choose(here, parameters, byPermission.getOrDefault(false, List.of()))
                        .map(choice -> recommend(choice, parameters));
        move.ifPresent(choice -> carryOut(
                choice.decision,
                choice.option.view,
                Objects.requireNonNull(reportsByPid.get(choice.option.job.firstPid))));
    }

    /** A job that needs more than one node gains only if its processes spread. */
    private void keepProcessesTogether(MeasuredJob job, NodeView here) {
        if (job.activity().callsOften() && job.activity().runnable() <= Math.ceil(here.cores())) {
            job.managed()
                    .forEach(home -> inputs.estimates()
                            .addShortStayReason(
                                    inputs.self() + ":" + home.pid(),
                                    "its job reads and writes much, and moves as a whole",
                                    Steering.AVERAGE_MILLIS));
        }
    }

    private static boolean isAllowed(Candidate job, Parameters parameters) {
        return parameters.automation().movesProcesses() && parameters.jobMoves().allows(job.hasBestHome);
    }

    private Optional<Choice> choose(NodeView here, Parameters parameters, List<MeasuredJob> movable) {
        Map<String, Option> optionsById = new LinkedHashMap<>();
        movable.forEach(job -> optionsById.put(job.job().id(), new Option(job.job(), job.viewOn(here))));
        Situation situation = new Situation(
                here,
                optionsById.values().stream().map(Option::view).toList(),
                otherNodes(),
                0,
                inputs.partnerSites().rules(inputs.rows().get()),
                RandomGenerator.getDefault().nextDouble());
        return Balance.decide(situation, parameters).stream()
                .filter(decision -> JobAutomation.pays(decision, parameters))
                .findFirst()
                .map(decision -> new Choice(decision, Objects.requireNonNull(optionsById.get(decision.process()))));
    }

    private Recommendation recommend(Choice choice, Parameters parameters) {
        Decision decision = choice.decision;
        Candidate job = choice.option.job;
        String settings = (parameters.automation().movesProcesses() ? "" : " automation=full")
                + (parameters.jobMoves().allows(job.hasBestHome)
                        ? ""
                        : job.hasBestHome ? " jobMoves=best" : " jobMoves=all");
        return new Recommendation(
                new ProcessKey(inputs.self(), job.firstPid),
                decision.from(),
                decision.to(),
                Recommendation.WHOLE_JOB,
                decision.gainSeconds(),
                decision.bytes(),
                Stream.concat(
                                Stream.of("`fulcrum policy" + settings + "` lets nodes move such jobs automatically"),
                                decision.reasons().stream())
                        .toList());
    }

    private MeasuredJob measure(Candidate job, Map<Integer, HomeReport> reportsByPid) {
        Map<Integer, JobActivity.Sample> samples = new HashMap<>();
        job.members()
                .forEach(pid -> ProcStat.of(pid)
                        .ifPresent(stat -> samples.put(pid, new JobActivity.Sample(stat, ProcFs.readsAndWrites(pid)))));
        JobActivity activity = activities.computeIfAbsent(job.id(), _ -> new JobActivity());
        activity.update(samples, clockMillis.getAsLong());
        return new MeasuredJob(
                job,
                activity,
                job.members().stream()
                        .flatMap(pid -> Stream.ofNullable(reportsByPid.get(pid)))
                        .toList());
    }

    private void carryOut(Decision decision, ProcessView job, HomeReport first) {
        MoveOrder.Motive motive = inputs.motiveOf(decision, job.cpuDemand(), 0);
        String why = motive.reason();
        LOG.info(
                LogEvent.MOVE_DECIDED,
                "moving job {} to {}: it {}; {}",
                job.id(),
                decision.to(),
                why,
                decision.reasons());
        inputs.estimates().sending(decision.to(), job);
        boolean hasMoved = false;
        try {
            MoveResult result = jobs.move(job.id(), decision.to(), why, inputs.timingFor(job.bytes(), decision.to()));
            hasMoved = result.succeeded();
            if (result instanceof MoveResult.Refused) {
                LOG.info(LogEvent.MOVE_DECIDED, "job {} stays: {}", job.id(), result.describe());
            }
        } catch (OperatorException inDoubt) {
            LOG.debug("the move of job {} has not ended", job.id(), inDoubt);
        } finally {
            if (hasMoved) {
                inputs.estimates().sent(decision.to(), job);
                review.jobMoved(job.id(), first, decision.to(), motive);
            } else {
                inputs.estimates().notSent(job.id());
                inputs.estimates().addStayReason(job.id(), "its last move has failed");
            }
            // The load of this node includes the job's ended children for this time.
            nextRoundMillis = clockMillis.getAsLong() + Steering.AVERAGE_MILLIS;
        }
    }
}
