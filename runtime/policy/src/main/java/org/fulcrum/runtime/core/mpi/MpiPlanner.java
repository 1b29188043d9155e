package org.fulcrum.runtime.core.mpi;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.fulcrum.runtime.api.mpi.MpiJobStatus;
import org.fulcrum.runtime.api.mpi.RankOwnership;
import org.fulcrum.runtime.api.mpi.RankSample;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.Parameters;
import org.jspecify.annotations.Nullable;

/** Measures one MPI job, plans migrations that make it faster, and takes back those that have made it slower. */
public final class MpiPlanner {
    /** A rank that loses this part of its time in calls to its home node follows the rules for single processes. */
    public static final double MAX_CALLING_HOME = 0.1;

    /** Time for which such a rank is left alone, also after it has come home, in milliseconds. */
    private static final long CALLING_HOME_MILLIS = 600_000;

    /** A job in which some rank is not measured for this time follows the rules for single processes. */
    private static final long MAX_INCOMPLETE_MILLIS = 10_000;

    /** The same holds for a job without messages, because its progress cannot be measured. */
    private static final long MAX_SILENCE_MILLIS = 120_000;

    /** Until this age of a job, a reason to stay is probably that the rank still loads its files. */
    private static final double START_SECONDS = 8;

    private static final long MIN_INTERVAL_MILLIS = 500;
    private static final long INTERVAL_MILLIS_PER_RANK = 5;
    private static final double MIN_GAIN = 0.05;
    private static final int MAX_OUTCOMES = 8;

    private final int size;
    private final LinkSpeeds links;
    private final JobHistory history;
    private final PlanBackoff backoff = new PlanBackoff();
    private final Map<Integer, Long> callingHomeUntil = new HashMap<>();
    private final List<MpiJobStatus.Outcome> outcomes = new ArrayList<>();
    private final Map<String, Double> leavingCosts = new HashMap<>();
    private long startMillis;
    private long completeMillis;
    private long silentFromMillis = Long.MIN_VALUE;
    private long nextRoundMillis = Long.MIN_VALUE;
    private long settledMillis = Long.MIN_VALUE;
    private @Nullable JobModel beforeMigrations;
    private @Nullable PlanCheck check;
    private String decision = "Fulcrum is still measuring the job.";

    /**
     * What a planner must know about the cluster.
     *
     * @param nodes the nodes of the local site
     * @param hasRefused whether a node has recently refused a process
     */
    public record Cluster(List<KnownNode> nodes, Parameters parameters, BiPredicate<String, String> hasRefused) {}

    /** Creates the planner of a job with this many ranks. */
    public MpiPlanner(int size, LinkSpeeds links, long nowMillis) {
        this.size = size;
        this.links = links;
        history = new JobHistory(size);
        startMillis = nowMillis;
        completeMillis = nowMillis;
    }

    /** Stores the sample of a rank. */
    public void add(RankSample sample, long nowMillis) {
        if (sample.rank() >= size) {
            return;
        }
        history.add(sample, nowMillis);
        startMillis = Math.min(startMillis, nowMillis - (long) (1e3 * sample.ageSeconds()));
        if (sample.messages() > 0) {
            silentFromMillis = nowMillis + MAX_SILENCE_MILLIS;
        }
        if (sample.times().callingHome() >= MAX_CALLING_HOME) {
            callingHomeUntil.put(sample.rank(), nowMillis + CALLING_HOME_MILLIS);
        }
    }

    /** Returns whether this planner places the ranks of some samples, and which of them should leave a node first. */
    public RankOwnership ownershipOf(List<RankSample> samples, Parameters parameters, long nowMillis) {
        if (!parameters.automation().movesProcesses() || obstacle(nowMillis).isPresent()) {
            return RankOwnership.NONE;
        }
        Map<String, Double> costs = new HashMap<>();
        samples.forEach(sample -> costs.compute(sample.process(), (process, _) -> leavingCosts.get(process)));
        return new RankOwnership(true, costs);
    }

    /** A round of a large job comes only every few seconds, so the time counts from the next round. */
    private Optional<String> obstacle(long nowMillis) {
        if (beforeMigrations == null && nowMillis - Math.max(completeMillis, nextRoundMillis) > MAX_INCOMPLETE_MILLIS) {
            return Optional.of("Not all ranks are measured");
        }
        return nowMillis < silentFromMillis ? Optional.empty() : Optional.of("The ranks exchange no messages");
    }

    /** Returns the migrations to start now. The caller must report their end with {@link #planEnded}. */
    public Optional<MpiPlan> nextPlan(Supplier<Cluster> clusterSource, long nowMillis) {
        if (beforeMigrations != null || nowMillis < nextRoundMillis || history.missingRanks(nowMillis) > 0) {
            return Optional.empty();
        }
        Cluster cluster = clusterSource.get();
        completeMillis = nowMillis;
        nextRoundMillis = nowMillis + Math.max(MIN_INTERVAL_MILLIS, INTERVAL_MILLIS_PER_RANK * size);
        if (check != null) {
            return finishCheck(check, cluster.parameters, nowMillis);
        }
        Optional<JobProfile> steady = history.lastingProfile().filter(_ -> nowMillis >= settledMillis);
        steady.ifPresent(profile -> links.learnFrom(profile, nowMillis));
        return steady.flatMap(profile -> model(profile, cluster, nowMillis))
                .flatMap(job -> decide(job, cluster.parameters, nowMillis));
    }

    private double ageSeconds(long nowMillis) {
        return (nowMillis - startMillis) / 1e3;
    }

    private Optional<JobModel> model(JobProfile profile, Cluster cluster, long nowMillis) {
        BiPredicate<RankSample, String> mayMove =
                (rank, node) -> rank.stayReason().isEmpty()
                        && callingHomeUntil.getOrDefault(rank.rank(), nowMillis) <= nowMillis
                        && !cluster.hasRefused.test(rank.process(), node);
        ToDoubleFunction<String> linkSpeeds = links.expectedBy(profile, ageSeconds(nowMillis), nowMillis);
        return PlanNodes.of(profile, cluster.nodes, linkSpeeds, cluster.parameters)
                .map(nodes -> new JobModel(profile, nodes, mayMove));
    }

    /** The job is assumed to run as long again as it has run so far. */
    private Optional<MpiPlan> decide(JobModel job, Parameters parameters, long nowMillis) {
        double age = ageSeconds(nowMillis);
        List<RankSample> staying = job.profile.ranks().stream()
                .filter(rank -> !rank.stayReason().isEmpty())
                .toList();
        if (staying.size() == size || !staying.isEmpty() && age < START_SECONDS) {
            decision = MpiDiagnosis.staying(staying);
            return Optional.empty();
        }
        RankMapping current = new RankMapping(job, job.current);
        leavingCosts.clear();
        for (RankSample rank : job.profile.ranks()) {
            current.secondsAfterLeaving(rank.rank()).ifPresent(seconds -> leavingCosts.put(rank.process(), seconds));
        }
        MpiPlan plan = MpiPlan.best(current, age);
        String promise = MpiDiagnosis.promise(plan);
        if (plan.speedup() < 1 + Math.max(MIN_GAIN, parameters.margin())) {
            decision = "No other placement is clearly faster."
                    + (staying.isEmpty() ? "" : " " + MpiDiagnosis.staying(staying));
        } else if (plan.savedSeconds(age) <= parameters.payback() * plan.costSeconds()) {
            decision = promise + ", but the job has not run long enough to pay for that.";
        } else if (backoff.forbids(plan, job.profile.placement(), nowMillis)) {
            decision = promise + ", but a similar plan has not helped.";
        } else if (backoff.reversesRecentPlan(plan, nowMillis)) {
            decision = promise + ", but that is too little to reverse a recent plan.";
        } else if (!parameters.automation().movesProcesses()) {
            decision = promise + ", but that needs `fulcrum policy automation=full`.";
        } else {
            return start(plan, job, promise + ", so Fulcrum is migrating.");
        }
        return Optional.empty();
    }

    private Optional<MpiPlan> start(MpiPlan plan, JobModel before, String why) {
        beforeMigrations = before;
        decision = why;
        return Optional.of(plan);
    }

    /** Reports the end of a plan. {@code done} lists the migrations that have succeeded. */
    public void planEnded(MpiPlan plan, List<MpiPlan.Migration> done, Parameters parameters, long nowMillis) {
        JobModel before = Objects.requireNonNull(beforeMigrations, "no plan has started");
        beforeMigrations = null;
        completeMillis = nowMillis;
        settledMillis = nowMillis + parameters.residencyMillis();
        history.clear();
        decision = "Fulcrum is measuring the job again.";
        if (!plan.isUndo()) {
            backoff.migrated(done, nowMillis);
        }
        if (!plan.isUndo() && done.isEmpty()) {
            backoff.failed(plan, false, nowMillis);
        } else if (!done.isEmpty()) {
            check = new PlanCheck(plan, before, done, nowMillis);
        }
    }

    private Optional<MpiPlan> finishCheck(PlanCheck running, Parameters parameters, long nowMillis) {
        Optional<JobProfile> measured = running.after(history);
        if (measured.isPresent() || running.hasTimedOut(nowMillis)) {
            check = null;
        }
        // A drain or a person may have moved a rank meanwhile. The speed then says nothing about the plan.
        return measured.filter(after -> after.placement().equals(running.placement()))
                .flatMap(after -> judge(running, after, parameters, nowMillis));
    }

    private Optional<MpiPlan> judge(PlanCheck ended, JobProfile after, Parameters parameters, long nowMillis) {
        links.learnFrom(after, nowMillis);
        PlanCheck.Result result = ended.result(after);
        double speedup = result.speedup();
        if (ended.plan().isUndo()) {
            if (speedup < PlanCheck.FASTER) {
                backoff.wasNotTheCause(ended.before().profile.placement());
            }
            if (speedup < PlanCheck.HARMFUL_UNDO) {
                backoff.undoWasHarmful();
            }
            return Optional.empty();
        }
        MpiPlan undo = ended.undo(after);
        boolean undoes = result.isSlower()
                && parameters.automation().movesProcesses()
                && !undo.migrations().isEmpty();
        outcomes.add(new MpiJobStatus.Outcome(ended.done().size(), ended.plan().speedup(), speedup, undoes));
        if (outcomes.size() > MAX_OUTCOMES) {
            outcomes.removeFirst();
        }
        if (speedup < PlanCheck.FASTER) {
            backoff.failed(ended.plan(), result.ranAsPlanned(), nowMillis);
        } else {
            backoff.helped();
        }
        if (undoes && result.ranAsPlanned()) {
            backoff.undone(after.placement());
        }
        return undoes
                ? start(
                        undo,
                        ended.before().with(after, after),
                        "The job has become slower, so its ranks are going back.")
                : Optional.empty();
    }

    /** Returns the results of the latest plans, the oldest first. */
    public List<MpiJobStatus.Outcome> outcomes() {
        return List.copyOf(outcomes);
    }

    /** Returns the process of rank 0. Must not be called before the first plan. */
    public String firstProcess() {
        return history.firstProcess();
    }

    /** Returns whether one of these processes is a rank of the job. */
    public boolean hasRank(Set<String> processes) {
        return history.hasProcess(processes);
    }

    /** Returns what limits the job, and why the planner migrates or not. */
    public MpiJobStatus status(Cluster cluster, long nowMillis) {
        return status(cluster, Set.of(), "", nowMillis);
    }

    /**
     * Also predicts the speed of the job if some of its processes ran on the node {@code target}, which may be empty.
     */
    public MpiJobStatus status(Cluster cluster, Set<String> processes, String target, long nowMillis) {
        String text = obstacle(nowMillis)
                .map(cause -> cause + ", so Fulcrum balances them as single processes.")
                .orElse(decision);
        int samples = history.missingRanks(nowMillis) > 0 ? 0 : Math.min(history.length(), MpiDiagnosis.SAMPLES);
        if (samples == 0) {
            return new MpiJobStatus(size, text, outcomes());
        }
        JobProfile profile = history.profile(samples);
        // Of the unused nodes, a model has only the best ones.
        Set<String> names = new HashSet<>(profile.placement());
        names.add(target);
        List<KnownNode> nodes = cluster.nodes.stream()
                .filter(known -> names.contains(known.node().name()))
                .toList();
        return model(profile, new Cluster(nodes, cluster.parameters, cluster.hasRefused), nowMillis)
                .map(job -> new MpiDiagnosis(job).status(text, outcomes(), MpiPlan.speedupWith(job, processes, target)))
                .orElseGet(() -> new MpiJobStatus(size, text, outcomes()));
    }

    /** Returns why the plan in progress has started, as the rest of a sentence that begins with the name of a rank. */
    public String reasonOf(MpiPlan plan) {
        return plan.isUndo() || beforeMigrations == null
                ? plan.reason()
                : plan.reason() + ": " + new MpiDiagnosis(beforeMigrations).situation();
    }
}
