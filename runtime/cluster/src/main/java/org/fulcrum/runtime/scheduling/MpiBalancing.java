package org.fulcrum.runtime.scheduling;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.balancing.PromisedGain;
import org.fulcrum.runtime.api.mpi.MpiJobId;
import org.fulcrum.runtime.api.mpi.MpiJobStatus;
import org.fulcrum.runtime.api.mpi.RankOwnership;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.RequestSender;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.core.mpi.LinkSpeeds;
import org.fulcrum.runtime.core.mpi.MpiPlan;
import org.fulcrum.runtime.core.mpi.MpiPlanner;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.security.Caller;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Balances MPI jobs as a whole (docs/engineers/mpi-planner.md). Each node reports its ranks, and runs the planners of
 * the jobs whose rank 0 has its home here. A planner runs when samples arrive, so it needs no thread. Thread-safe.
 */
public final class MpiBalancing {
    /** Max number of planners on a node. Further jobs follow the rules for single processes. */
    private static final int MAX_JOBS = 1024;

    /** A job without samples for this time has ended, in milliseconds. */
    private static final long ENDED_MILLIS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(MpiBalancing.class);

    private final BalanceInputs inputs;
    private final RankReporter reporter;
    private final PlanExecution execution;
    private final BalanceReview review;
    private final Function<Caller, RequestSender> requestsOf;
    private final LongSupplier clockMillis;
    private final LinkSpeeds links = new LinkSpeeds();
    private final Map<MpiJobId, MpiPlanner> planners = new ConcurrentHashMap<>();
    private final Map<MpiJobId, Long> lastSampleMillis = new ConcurrentHashMap<>();

    /** Creates the balancing of a node. {@code requestsOf} returns the sender for the requests of a caller. */
    public MpiBalancing(
            BalanceInputs inputs,
            Engine engine,
            MoveOrders moves,
            BalanceReview review,
            Function<Caller, RequestSender> requestsOf,
            LongSupplier clockMillis) {
        this.review = review;
        this.inputs = inputs;
        this.requestsOf = requestsOf;
        this.clockMillis = clockMillis;
        reporter = new RankReporter(inputs, engine, requestsOf.apply(Caller.runtimeOf(inputs.self())), clockMillis);
        execution = new PlanExecution(inputs, moves);
    }

    /** Reports the ranks on this node, and forgets the jobs that have ended. */
    public void update(NodeReport own) {
        reporter.update(own);
        long now = clockMillis.getAsLong();
        lastSampleMillis.values().removeIf(millis -> now - millis > ENDED_MILLIS);
        planners.keySet().removeIf(job -> !lastSampleMillis.containsKey(job));
    }

    /** Gives samples to the planner of their job, and starts its next plan. */
    public RankOwnership receive(NodeRequest.ReportRanks report) {
        MpiJobId job = report.job();
        if (planners.size() >= MAX_JOBS && !planners.containsKey(job)) {
            return RankOwnership.NONE;
        }
        long now = clockMillis.getAsLong();
        lastSampleMillis.put(job, now);
        MpiPlanner planner = planners.computeIfAbsent(job, _ -> new MpiPlanner(job.size(), links, now));
        Optional<MpiPlan> plan;
        RankOwnership answer;
        synchronized (planner) {
            report.samples().forEach(sample -> planner.add(sample, now));
            plan = nextPlan(job, planner, now);
            answer = planner.ownershipOf(report.samples(), inputs.parameters().get(), now);
        }
        plan.ifPresent(next -> carryOut(job, planner, next));
        return answer;
    }

    private Optional<MpiPlan> nextPlan(MpiJobId job, MpiPlanner planner, long now) {
        List<MpiJobStatus.Outcome> before = planner.outcomes();
        Optional<MpiPlan> plan = planner.nextPlan(this::cluster, now);
        List<MpiJobStatus.Outcome> after = planner.outcomes();
        if (!after.equals(before)) {
            LOG.info(
                    LogEvent.MPI_PLAN_CHECKED,
                    "MPI job of {}: {}",
                    job.firstRank(),
                    after.getLast().describe());
            review.planChecked(job, after.getLast().measuredSpeedup());
        }
        return plan;
    }

    private void carryOut(MpiJobId job, MpiPlanner planner, MpiPlan plan) {
        String reason;
        MpiJobStatus before;
        synchronized (planner) {
            reason = planner.reasonOf(plan);
            before = planner.status(cluster(), clockMillis.getAsLong());
        }
        List<String> nodes = plan.migrations().stream()
                .flatMap(migration -> Stream.of(migration.rank().node(), migration.to()))
                .distinct()
                .limit(PromisedGain.MAX_ITEMS)
                .toList();
        PromisedGain promise = new PromisedGain(plan.speedup(), 0, inputs.loadsOf(nodes), before.limits());
        CompletableFuture<?> unusedEnd = execution.start(plan, reason).thenAccept(done -> {
            synchronized (planner) {
                planner.planEnded(plan, done, inputs.parameters().get(), clockMillis.getAsLong());
                if (!done.isEmpty()) {
                    review.planEnded(
                            job,
                            NodeViews.processKey(planner.firstProcess()),
                            plan,
                            done,
                            new MoveOrder.Motive(MoveCause.LOAD, reason, 0, 0, Optional.of(promise)));
                }
            }
        });
    }

    private MpiPlanner.Cluster cluster() {
        List<MemberTable.Row<NodeReport>> site = inputs.rows().get().stream()
                .filter(row -> row.report().site().equals(inputs.site()))
                .toList();
        List<KnownNode> nodes = new ArrayList<>(inputs.otherNodes(site));
        site.stream()
                .filter(row -> row.name().equals(inputs.self()))
                .forEach(own -> nodes.add(NodeViews.knownNode(own)));
        return new MpiPlanner.Cluster(nodes, inputs.parameters().get(), inputs.estimates()::forbidsSpeedMove);
    }

    /** Returns the MPI jobs that have one of these processes as a rank. Asks the node of their planner. */
    public List<MpiJobStatus> explain(NodeRequest.ExplainMpiJobs request, Caller caller) throws OperatorException {
        List<ProcessKey> processes = request.processes();
        Set<String> names = processes.stream().map(ProcessKey::toString).collect(Collectors.toSet());
        List<MpiJobStatus> jobs = new ArrayList<>();
        for (Map.Entry<MpiJobId, MpiPlanner> entry : planners.entrySet()) {
            MpiJobId job = entry.getKey();
            MpiPlanner planner = entry.getValue();
            synchronized (planner) {
                if (planner.hasRank(names)) {
                    caller.requireControlOf("the MPI job of " + job.firstRank(), job.uid());
                    jobs.add(planner.status(cluster(), names, request.target(), clockMillis.getAsLong()));
                }
            }
        }
        Optional<String> other = processes.stream()
                .flatMap(process -> reporter.plannerOf(process).stream())
                .filter(node -> !node.equals(inputs.self()))
                .findFirst();
        if (!jobs.isEmpty() || other.isEmpty()) {
            return jobs;
        }
        List<ProcessKey> ranks = processes.stream()
                .filter(process -> reporter.plannerOf(process).equals(other))
                .toList();
        return Answers.await(
                requestsOf.apply(caller).send(other, new NodeRequest.ExplainMpiJobs(ranks, request.target())));
    }

    /** Returns the speed that the job of a rank would have if the rank ran on a node, for people. */
    public Optional<String> predict(ProcessKey process, String node, Caller caller) {
        try {
            return explain(new NodeRequest.ExplainMpiJobs(List.of(process), node), caller).stream()
                    .map(MpiJobStatus::predictedSpeedup)
                    .filter(speedup -> speedup > 0)
                    .findFirst()
                    .map(speedup -> String.format(
                            Locale.ROOT, "the MPI job is predicted to run at %.2f times its present speed", speedup));
        } catch (OperatorException failed) {
            LOG.debug("the planner of {} has not answered", process, failed);
            return Optional.empty();
        }
    }
}
