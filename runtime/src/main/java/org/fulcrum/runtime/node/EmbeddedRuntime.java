package org.fulcrum.runtime.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.Connection;
import org.fulcrum.runtime.api.ConnectionSettings;
import org.fulcrum.runtime.api.Connector;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.cluster.GroupSettings;
import org.fulcrum.runtime.cluster.GroupTls;
import org.fulcrum.runtime.cluster.PeerRequestHandler;
import org.fulcrum.runtime.cluster.Seed;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.node.config.OwnAddress;
import org.fulcrum.runtime.node.membership.Membership;
import org.fulcrum.runtime.node.membership.ObserverReport;
import org.fulcrum.runtime.node.operator.ClusterOperator;
import org.fulcrum.runtime.node.operator.PolicyCommands;
import org.fulcrum.runtime.scheduling.PartnerSites;
import org.fulcrum.runtime.scheduling.PolicyKeeper;

/**
 * The runtime inside a console. The console is an observer: it has no engine and no local socket, and runs no
 * processes.
 */
public final class EmbeddedRuntime implements Connector {
    private static final long SEED_TIMEOUT_MILLIS = 10_000;
    private static final long POLL_MILLIS = 50;

    /** Creates the runtime. The service loader calls this constructor. */
    public EmbeddedRuntime() {}

    @Override
    public Connection connect(ConnectionSettings settings) throws OperatorException {
        List<Seed> seeds = seeds(settings);
        long deadline = System.nanoTime() + SEED_TIMEOUT_MILLIS * 1_000_000;
        try {
            String address =
                    settings.bindAddress().equals("auto") ? OwnAddress.localAddressTo(seeds) : settings.bindAddress();
            GroupSettings group = new GroupSettings(
                    settings.name(),
                    settings.cluster(),
                    address,
                    settings.port(),
                    seeds,
                    GroupTls.OFF,
                    Optional.empty(),
                    true);
            return join(group, deadline);
        } catch (IOException failed) {
            throw new OperatorException("cannot-bind", String.valueOf(failed.getMessage()));
        }
    }

    private static Connection join(GroupSettings group, long deadline) throws IOException, OperatorException {
        long incarnation = System.currentTimeMillis();
        PolicyKeeper policy = new PolicyKeeper(group.name(), Optional.empty(), Policy.NONE);
        PartnerSites partnerSites = new PartnerSites(group.cluster(), List.of(), false, policy::detached);
        PeerRequestHandler requests = PeerRequestHandler.forObserver(group.name());
        Membership membership = Membership.join(group, incarnation, () -> requests, policy, partnerSites);
        membership.startHeartbeat(new ObserverReport(group.name(), group.cluster(), incarnation), report -> {});
        if (!awaitOtherMember(membership, deadline)) {
            membership.close();
            throw new OperatorException(
                    "no-seed",
                    "none of the seeds answered within " + SEED_TIMEOUT_MILLIS / 1000 + " s: " + group.seeds()
                            + "; is `fulcrum node` running there?");
        }
        ClusterOperator.MemberParts member = new ClusterOperator.MemberParts(
                group.name(),
                membership.clusterState(),
                membership.controlPlane(),
                membership::refresh,
                new PolicyCommands(membership),
                Optional.empty());
        return new OpenConnection(new ClusterOperator(ownUid(), member), membership);
    }

    private static boolean awaitOtherMember(Membership membership, long deadline) {
        while (membership.clusterState().rows().size() < 2) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }

    private static List<Seed> seeds(ConnectionSettings settings) throws OperatorException {
        List<Seed> seeds = new ArrayList<>();
        for (String text : settings.seeds()) {
            seeds.add(Seed.parse(text, Seed.DEFAULT_PORT)
                    .orElseThrow(() -> new OperatorException(
                            "bad-seed", "seed '" + text + "' must be written as host or host[port]")));
        }
        return seeds;
    }

    private static int ownUid() throws IOException {
        return (Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
    }

    /** An open connection. */
    private record OpenConnection(ClusterOperator operator, Membership membership) implements Connection {
        @Override
        public ClusterSnapshot snapshot() {
            return operator.snapshot();
        }

        @Override
        public Subscription subscribe(Consumer<ClusterSnapshot> listener) {
            return operator.subscribe(listener);
        }

        @Override
        public CompletableFuture<Verdict> explain(ProcessKey process, Destination to) {
            return operator.explain(process, to);
        }

        @Override
        public CompletableFuture<MoveResult> move(ProcessKey process, Destination to, MoveOrder order) {
            return operator.move(process, to, order);
        }

        @Override
        public CompletableFuture<ProcessTerms> changeTerms(ProcessKey process, ProcessTerms.Change change) {
            return operator.changeTerms(process, change);
        }

        @Override
        public CompletableFuture<ProcessKey> adopt(int pid) {
            return operator.adopt(pid);
        }

        @Override
        public CompletableFuture<NodeAvailability> orderNode(
                String node, NodeAvailability.Order order, String reason, String by) {
            return operator.orderNode(node, order, reason, by);
        }

        @Override
        public CompletableFuture<DrainPlan> drainPlan(String node) {
            return operator.drainPlan(node);
        }

        @Override
        public CompletableFuture<PolicySnapshot> changePolicy(Map<String, String> changes, String by) {
            return operator.changePolicy(changes, by);
        }

        @Override
        public CompletableFuture<PolicySnapshot> orderSite(String site, SiteOrder order, String by) {
            return operator.orderSite(site, order, by);
        }

        @Override
        public void close() {
            membership.close();
        }
    }
}
