package org.fulcrum.app.gallery;

import java.time.Clock;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.Archive;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.readiness.NodeReadiness;
import org.fulcrum.runtime.api.readiness.SurveyOperator;
import org.fulcrum.runtime.api.reboot.Reboots;

/** Operator that provides sample snapshots. Refuses every order, because the gallery moves nothing. */
final class SampleOperator implements SurveyOperator {
    private static final long ESTIMATED_BYTES = 96L << 20;
    private static final Reason SAMPLE_REFUSAL =
            Reason.blocker("sample", "this is the gallery: it shows sample data and moves nothing");

    private final List<Consumer<ClusterSnapshot>> listeners = new CopyOnWriteArrayList<>();
    private final Archive archive;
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

    @Override
    public Archive archive() {
        return archive;
    }

    @Override
    public CompletableFuture<NodeLoss> dismissLoss(String node) {
        return refuse();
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

    @Override
    public CompletableFuture<Verdict> explain(ProcessKey process, Destination to) {
        List<Reason> reasons = to.word().equals("n10")
                ? List.of(Reason.blocker("no-memory", "n10 has 3.6 GiB free; the process holds 4.1 GiB"))
                : List.of(Reason.note("sample", "sample result of the gallery"));
        return CompletableFuture.completedFuture(Verdict.of(reasons, ESTIMATED_BYTES, 38.5));
    }

    @Override
    public CompletableFuture<MoveResult> move(ProcessKey process, Destination to, MoveOrder order) {
        return CompletableFuture.completedFuture(new MoveResult.Refused(List.of(SAMPLE_REFUSAL)));
    }

    @Override
    public CompletableFuture<String> cancel(ProcessKey process) {
        return CompletableFuture.failedFuture(new OperatorException("not-moving", "no move is in progress"));
    }

    @Override
    public CompletableFuture<ProcessTerms> changeTerms(ProcessKey process, ProcessTerms.Change change) {
        return refuse();
    }

    @Override
    public CompletableFuture<ProcessKey> adopt(int pid) {
        return refuse();
    }

    @Override
    public CompletableFuture<NodeAvailability> orderNode(String node, NodeAvailability.Order order, String reason) {
        return refuse();
    }

    @Override
    public CompletableFuture<DrainPlan> drainPlan(String node) {
        return node.equals("n2")
                ? CompletableFuture.completedFuture(SampleCluster.plan())
                : CompletableFuture.completedFuture(new DrainPlan(node, List.of(), List.of(), 0, 0));
    }

    @Override
    public CompletableFuture<PolicySnapshot> changePolicy(Map<String, String> changes) {
        return refuse();
    }

    @Override
    public CompletableFuture<PolicySnapshot> orderSite(String site, SiteOrder order) {
        return refuse();
    }

    @Override
    public CompletableFuture<Access> access() {
        return CompletableFuture.completedFuture(new Access("grace", "admin"));
    }

    /** Each node accepts all other sites in the order of the snapshot, except that the last node accepts none. */
    @Override
    public CompletableFuture<List<NodePartners>> partners() {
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
    public CompletableFuture<NodeReadiness> survey(String node) {
        return jobs.survey(node);
    }

    @Override
    public Jobs jobs() {
        return jobs;
    }

    @Override
    public Reboots reboots() {
        return new SampleReboots();
    }

    static <T> CompletableFuture<T> refuse() {
        return CompletableFuture.failedFuture(new OperatorException("sample", SAMPLE_REFUSAL.text()));
    }
}
