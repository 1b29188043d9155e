package org.fulcrum.app.gallery;

import java.time.Clock;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.balancing.LoadOutlook;
import org.fulcrum.runtime.api.job.SwitchOffState;
import org.fulcrum.runtime.api.mpi.MpiJobStatus;
import org.fulcrum.runtime.api.mpi.RankTimes;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.ProcessRequest;
import org.fulcrum.runtime.api.request.Query;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.api.request.Request;

/** Operator that provides sample snapshots. Refuses every order, because the gallery moves nothing. */
final class SampleOperator implements Operator {
    private static final long ESTIMATED_BYTES = 96L << 20;
    private static final Reason SAMPLE_REFUSAL =
            Reason.blocker("sample", "this is the gallery: it shows sample data and moves nothing");

    private final List<Consumer<ClusterSnapshot>> listeners = new CopyOnWriteArrayList<>();
    private final SampleArchive archive;
    private final SampleJobs jobs;
    private volatile ClusterSnapshot snapshot;

    /** Creates an operator with the default sample snapshot. */
    SampleOperator() {
        this(SampleCluster.snapshot(GeneratedCluster.START));
    }

    /** Creates an operator with the given snapshot. */
    SampleOperator(ClusterSnapshot snapshot) {
        this(new GeneratedCluster(8, 24), snapshot);
    }

    /** Creates an operator with the first snapshot of a generated cluster. */
    SampleOperator(GeneratedCluster cluster) {
        this(cluster, cluster.snapshot(0));
    }

    private SampleOperator(GeneratedCluster past, ClusterSnapshot snapshot) {
        this.snapshot = snapshot;
        this.archive = new SampleArchive(past, snapshot);
        jobs = new SampleJobs(snapshot, past.hasSlurm());
    }

    /** Passes a snapshot to the listeners, on the caller's thread. */
    void publish(ClusterSnapshot next) {
        snapshot = next;
        listeners.forEach(listener -> listener.accept(next));
    }

    /**
     * Returns a clock that is stopped at the time of the snapshot, so that the ages in the sample data do not change.
     */
    Clock clock() {
        return Clock.fixed(snapshot.takenAt(), ZoneOffset.UTC);
    }

    @Override
    public ClusterSnapshot snapshot() {
        return snapshot;
    }

    @Override
    public Subscription subscribe(Consumer<ClusterSnapshot> listener) {
        listener.accept(snapshot);
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Each node accepts all other sites in the order of the snapshot, except that the last node accepts none. */
    private CompletableFuture<List<NodePartners>> samplePartners() {
        ClusterSnapshot now = snapshot;
        return CompletableFuture.completedFuture(now.nodes().stream()
                .map(node -> new NodePartners(
                        node.name(),
                        node.site(),
                        now.sites().stream()
                                .map(SiteSnapshot::name)
                                .filter(site -> !site.equals(node.site())
                                        && !node.equals(now.nodes().getLast()))
                                .toList(),
                        false,
                        false))
                .toList());
    }

    @Override
    public <R> CompletableFuture<R> send(Optional<String> asked, Request<R> request) {
        String node = asked.orElse("");
        return request.castPending(
                switch (request) {
                    case ProcessRequest.ExplainProcess r -> done(verdict(r.to()));
                    case ProcessRequest.MigrateProcess _ -> done(new MoveResult.Refused(List.of(SAMPLE_REFUSAL)));
                    case ProcessRequest.CancelMove _ ->
                        CompletableFuture.failedFuture(new OperatorException("not-moving", "no move is in progress"));
                    case NodeRequest.PlanDrain _ ->
                        done(
                                node.equals("n2")
                                        ? SampleCluster.plan()
                                        : new DrainPlan(node, List.of(), List.of(), 0, 0));
                    case NodeRequest.ShowAccess _ -> done(new Access("grace", "admin"));
                    case JobOrder<R> r when r.action() instanceof JobAction.Explain -> done(jobs.verdict(r.job()));
                    case JobRequest.Overview _ -> jobs.ofNode(node);
                    case JobRequest.SurveySlurm _ -> done(jobs.slurm());
                    case JobRequest.ListRooms _ -> done(List.of());
                    case JobRequest.Readiness _ -> jobs.survey(node);
                    case Query.PlanSwitchOff _ -> jobs.planDrain(node);
                    case Query.ShowSwitchOff _ -> done(new SwitchOffState(false, List.of(), List.of()));
                    case RebootRequest.PreviewReboot _ -> done(List.of());
                    case Query.ProgressAfter(RebootRequest.ShowReboot _) -> done(RebootProgress.NONE);
                    case Query.AllPartners _ -> samplePartners();
                    case Query.Events q -> archive.events(q.since());
                    case Query.NodeSamples q -> archive.nodeSamples(q.node());
                    case Query.ClusterSamples _ -> archive.clusterSamples();
                    case Query.Balancing _ -> done(archive.balancing());
                    case NodeRequest.ExplainMpiJobs _ -> done(List.of(mpiJob()));
                    case NodeRequest.ExplainLoad _ -> done(new LoadOutlook("", "", "no other node has idle CPUs"));
                    case Query.PastAt q -> done(archive.pastAt(q.time()));
                    default -> CompletableFuture.failedFuture(new OperatorException("sample", SAMPLE_REFUSAL.text()));
                });
    }

    private static CompletableFuture<?> done(Object result) {
        return CompletableFuture.completedFuture(result);
    }

    private static MpiJobStatus mpiJob() {
        List<MpiJobStatus.Rank> ranks = IntStream.range(0, 4)
                .mapToObj(rank -> new MpiJobStatus.Rank(
                        rank,
                        "",
                        rank == 0 ? "node1" : "node2",
                        new RankTimes(0.9 - 0.15 * rank, 0.1 + 0.1 * rank, 0, 0)))
                .toList();
        return new MpiJobStatus(
                4,
                List.of(),
                "No other placement is clearly faster.",
                ranks,
                List.of(),
                List.of(),
                List.of(new MpiJobStatus.Link("node1", "node2", 4e7)),
                0);
    }

    private static Verdict verdict(Optional<Destination> to) {
        Reason reason = to.equals(Optional.of(new Destination.Node("n10")))
                ? Reason.blocker("no-memory", "n10 has 3.6 GiB free; the process holds 4.1 GiB")
                : Reason.note("sample", "sample result of the gallery");
        return Verdict.of(List.of(reason), ESTIMATED_BYTES, 38.5);
    }
}
