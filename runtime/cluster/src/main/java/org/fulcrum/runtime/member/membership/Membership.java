package org.fulcrum.runtime.member.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.runtime.cluster.ControlPlane;
import org.fulcrum.runtime.cluster.GossipListener;
import org.fulcrum.runtime.cluster.group.GroupSettings;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.request.AccessControl;
import org.fulcrum.runtime.core.gossip.GossipEntry;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.scheduling.PartnerSites;
import org.fulcrum.runtime.scheduling.PolicyKeeper;

/**
 * The membership of this node or console in the cluster. It consists of the knowledge about the cluster, the control
 * plane for messages to other members, and the heartbeat. The heartbeat starts later, with {@link #startHeartbeat}. The
 * reason is that the heartbeat needs the engine, and the engine needs the control plane.
 */
public final class Membership implements AutoCloseable {
    private final String name;
    private final long incarnation;
    private final ClusterState clusterState;
    private final ControlPlane controlPlane;
    private final RemoteCommandLines commandLines;
    private final CompleteLists completeLists;
    private final PolicyKeeper policy;
    private final PartnerSites partnerSites;
    private final CompletableFuture<Heartbeat> heartbeat = new CompletableFuture<>();

    private volatile Consumer<ControlMessage.ArchiveNews> archiveListener = news -> {};

    private Membership(
            GroupSettings settings,
            long incarnation,
            Function<ClusterState, AccessControl> access,
            PolicyKeeper policy,
            PartnerSites partnerSites)
            throws IOException {
        this.policy = policy;
        this.partnerSites = partnerSites;
        this.name = settings.name();
        this.incarnation = incarnation;
        CompletableFuture<ControlPlane> joined = new CompletableFuture<>();
        Function<String, Optional<NodeRelease>> releases =
                member -> joined.isDone() ? joined.join().releaseOf(member) : Optional.empty();
        this.clusterState = new ClusterState(name, settings.cluster(), policy::snapshot, releases, member -> {
            CompletableFuture<Void> unusedNext =
                    joined.thenAccept(p -> p.requests().endQuestions(member));
        });
        this.controlPlane = ControlPlane.join(
                settings,
                access.apply(clusterState),
                FramedRequests.opener(settings.credentials()),
                gossipListener(),
                partnerSites::attached);
        this.commandLines = new RemoteCommandLines(controlPlane.requests()::commands);
        this.completeLists = new CompleteLists(clusterState, controlPlane.requests()::completeReport);
        joined.complete(controlPlane);
    }

    private GossipListener gossipListener() {
        return new GossipListener() {
            @Override
            public void statusReceived(ControlMessage.StatusMessage news) {
                boolean couldHelp = news instanceof NodeReport report
                        && FreedCpu.couldHelp(readingOf(name), readingOf(report.name()), report.reading());
                clusterState.receiveNews(news);
                if (couldHelp && heartbeat.isDone()) {
                    heartbeat.join().decideEarly();
                }
            }

            @Override
            public void gossipReceived(List<GossipEntry<NodeReport>> window) {
                clusterState.receiveGossip(window);
            }

            @Override
            public void membersChanged(Set<String> lost) {
                clusterState.removeMembers(lost);
                if (heartbeat.isDone()) {
                    heartbeat.join().viewChanged();
                }
            }

            @Override
            public Optional<ControlMessage.VersionedPolicy> policyReceived(ControlMessage.VersionedPolicy news) {
                Optional<ControlMessage.VersionedPolicy> newerPolicy = policy.receive(news);
                clusterState.markChanged();
                return newerPolicy;
            }

            @Override
            public void automationReceived(ControlMessage.AutomationNews news) {
                clusterState.receiveAutomation(news);
            }

            @Override
            public void archiveNewsReceived(ControlMessage.ArchiveNews news) {
                archiveListener.accept(news);
            }

            @Override
            public String ownAutomation() {
                return policy.parameters().automation().word();
            }

            @Override
            public Optional<NodeReport> ownReport() {
                return heartbeat.isDone() && !clusterState.hasDeparted()
                        ? Optional.of(heartbeat.join().refreshOwnReport())
                        : Optional.empty();
            }
        };
    }

    public static Membership join(
            GroupSettings settings,
            long incarnation,
            Function<ClusterState, AccessControl> access,
            PolicyKeeper policy,
            PartnerSites partnerSites)
            throws IOException {
        return new Membership(settings, incarnation, access, policy, partnerSites);
    }

    /**
     * Starts the heartbeat.
     *
     * @param reportListener receives the report of this member after each measurement, each urgent change, and each
     *     {@link FreedCpu}
     */
    public void startHeartbeat(SelfReport self, Consumer<NodeReport> reportListener) {
        Heartbeat started = new Heartbeat(self, clusterState, controlPlane, policy, partnerSites, report -> {
            CompletableFuture<Void> unusedEnd =
                    completeLists.update(CompleteLists.Need.BACKGROUND, Heartbeat.recipients(report)::contains);
            reportListener.accept(report);
        });
        heartbeat.complete(started);
        started.start();
    }

    /** Sends a report early, after a change that other members must know soon. */
    public void reportUrgently() {
        if (heartbeat.isDone()) {
            heartbeat.join().reportUrgently();
        }
    }

    /** Sends a report before it returns, after a change that others must know even if this machine then fails. */
    public void reportNow() {
        if (heartbeat.isDone()) {
            heartbeat.join().reportNow();
        }
    }

    /** Updates what this member knows about itself, without waiting for the next heartbeat. */
    public void refreshOwnReport() {
        if (heartbeat.isDone()) {
            heartbeat.join().refreshOwnReport();
        }
    }

    /**
     * Updates the data for snapshots: the report of this member itself, and the lists of members that have not sent
     * theirs recently.
     */
    public void refresh() {
        if (heartbeat.isDone()) {
            heartbeat.join().refreshOwnReport();
            heartbeat.join().fetchLists();
            completeLists.update(CompleteLists.Need.COMMAND, node -> true).join();
        }
    }

    /**
     * Returns a current snapshot with command lines. May wait 4.5 s for other nodes. {@code view} hides parts of
     * reports.
     */
    public ClusterSnapshot snapshot(UnaryOperator<NodeReport> view) {
        refresh();
        commandLines.update(otherNodesOfSite()).join();
        return knownSnapshot(view);
    }

    /** Calls a listener with every new snapshot. {@code view} hides parts of reports. */
    public Operator.Subscription subscribe(UnaryOperator<NodeReport> view, Consumer<ClusterSnapshot> listener) {
        return clusterState.subscribe(() -> {
            CompletableFuture<Void> unusedLists = completeLists.update(CompleteLists.Need.CONSOLE, node -> true);
            CompletableFuture<Void> update = commandLines.update(otherNodesOfSite());
            if (!update.isDone()) {
                CompletableFuture<Void> unusedNext = update.thenRun(clusterState::markChanged);
            }
            listener.accept(knownSnapshot(view));
        });
    }

    /** Returns a snapshot of what is known now, without asking other nodes. */
    public ClusterSnapshot knownSnapshot(UnaryOperator<NodeReport> view) {
        return clusterState.snapshot(report -> view.apply(commandLines.complete(report)));
    }

    /** Sets the receiver of events and losses from other nodes. The receiver must not block. */
    public void onArchiveNews(Consumer<ControlMessage.ArchiveNews> listener) {
        archiveListener = listener;
    }

    /** Requests lists and command lines for the archive. Does not wait for the answers. */
    public void requestForArchive(Duration maxAge, boolean withArguments) {
        List<String> stale = clusterState.membersWithListsOlderThan(maxAge.toMillis());
        List<MemberTable.Row<NodeReport>> nodes = otherNodesOfSite();
        controlPlane.requestReports(stale.stream()
                .filter(controlPlane::isInView)
                .limit(ListFetcher.batchSize(nodes.size()))
                .toList());
        CompletableFuture<Void> unusedLists =
                completeLists.update(CompleteLists.Need.BACKGROUND, controlPlane::isInView);
        if (withArguments) {
            CompletableFuture<Void> unusedEnd = commandLines.update(nodes);
        }
    }

    /** Returns the latest reports of all members, with the arguments that are known. */
    public List<MemberTable.Row<NodeReport>> rowsWithArguments() {
        return clusterState.rows().stream()
                .map(row -> new MemberTable.Row<>(row.name(), commandLines.complete(row.report()), row.ageMillis()))
                .toList();
    }

    /** Returns the name of this member. */
    public String name() {
        return name;
    }

    /** Returns the nodes of the local site, without this member and without observers. */
    public List<MemberTable.Row<NodeReport>> otherNodesOfSite() {
        return clusterState.rows().stream()
                .filter(row -> !row.name().equals(name)
                        && !row.report().observer()
                        && row.report().site().equals(partnerSites.site()))
                .toList();
    }

    /** Returns the relations of this member to other sites. */
    public PartnerSites partnerSites() {
        return partnerSites;
    }

    /** Returns the latest measurements of a member, or {@link NodeReading#NONE} if it is unknown. */
    public NodeReading readingOf(String member) {
        return clusterState.readingOf(member).orElse(NodeReading.NONE);
    }

    public PolicyKeeper policy() {
        return policy;
    }

    public ClusterState clusterState() {
        return clusterState;
    }

    public ControlPlane controlPlane() {
        return controlPlane;
    }

    /**
     * Makes this node leave the cluster for all others, although it keeps running, or makes it return. A machine that
     * then loses its power does not count as dead.
     */
    public void setAbsent(boolean leaves) {
        if (leaves) {
            sendFarewell();
        } else {
            clusterState.exceedIncarnation(lastIncarnation());
            clusterState.setDeparted(false);
            reportUrgently();
        }
    }

    private long lastIncarnation() {
        return Math.max(incarnation, clusterState.minIncarnation());
    }

    private void sendFarewell() {
        clusterState.setDeparted(true);
        controlPlane.sendReport(new ControlMessage.Farewell(name, lastIncarnation()), Set.of(), true);
    }

    @Override
    public void close() {
        if (heartbeat.isDone()) {
            heartbeat.join().close();
        }
        sendFarewell();
        controlPlane.close();
    }
}
