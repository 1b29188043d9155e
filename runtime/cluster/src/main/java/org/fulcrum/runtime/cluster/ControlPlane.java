package org.fulcrum.runtime.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.cluster.codec.ReportBudget;
import org.fulcrum.runtime.cluster.codec.WireCodec;
import org.fulcrum.runtime.cluster.codec.WireException;
import org.fulcrum.runtime.cluster.group.ConsoleAddress;
import org.fulcrum.runtime.cluster.group.Group;
import org.fulcrum.runtime.cluster.group.GroupSettings;
import org.fulcrum.runtime.cluster.group.Inbox;
import org.fulcrum.runtime.cluster.group.MemberDirectory;
import org.fulcrum.runtime.cluster.group.NodeAddress;
import org.fulcrum.runtime.cluster.message.AddressedEntry;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.message.ProcessCommand;
import org.fulcrum.runtime.cluster.message.RateLimit;
import org.fulcrum.runtime.cluster.message.RequestStream;
import org.fulcrum.runtime.cluster.request.AccessControl;
import org.fulcrum.runtime.cluster.request.NodeRequests;
import org.fulcrum.runtime.core.gossip.GossipEntry;
import org.fulcrum.runtime.log.LogEvent;
import org.jgroups.Address;
import org.jgroups.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's connection to the cluster. Sends this member's reports and receives those of others. The group carries
 * only such news; questions and orders go through {@link #requests}. Thread-safe.
 */
public final class ControlPlane implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControlPlane.class);

    /** Max number of members that receive a full report or a farewell at the same time. */
    public static final int FAN_OUT = 8;

    private static final int MAX_REPORT_REQUESTS_PER_SECOND = 64;

    private final String self;

    private final GossipListener listener;
    private final RateLimit duplicateNameLogLimit = new RateLimit(1, 60_000);
    private final RateLimit reportRequestLimit = new RateLimit(MAX_REPORT_REQUESTS_PER_SECOND, 1_000);
    private final WireCodec codec = new WireCodec();
    private final NodeRequests requests;
    private final MemberDirectory directory;
    private final NewsFilter newsFilter;
    private final CompletableFuture<Group> group = new CompletableFuture<>();

    private ControlPlane(
            GroupSettings settings,
            AccessControl access,
            RequestStream.Opener opener,
            GossipListener listener,
            Predicate<String> attached) {
        this.self = settings.name();

        this.listener = listener;

        this.directory =
                new MemberDirectory(settings.cluster(), settings.relay().isPresent());
        this.newsFilter = new NewsFilter(settings.cluster(), directory, attached);
        this.requests = new NodeRequests(self, settings.credentials(), directory, access, opener);
    }

    /**
     * Joins the cluster.
     *
     * @param access checks and audits requests
     * @param opener opens the connections for requests
     * @param listener receives the reports of other members and provides those of this member
     * @param attached test whether the site with a given name is attached; reports from sites that are not attached are
     *     ignored
     * @throws IOException if this member cannot join, for example because its address or port is not available
     */
    public static ControlPlane join(
            GroupSettings settings,
            AccessControl access,
            RequestStream.Opener opener,
            GossipListener listener,
            Predicate<String> attached)
            throws IOException {
        ControlPlane plane = new ControlPlane(settings, access, opener, listener, attached);
        plane.group.complete(Group.join(settings, plane.inbox()));
        return plane;
    }

    private Inbox inbox() {
        return new Inbox() {
            @Override
            public void messageReceived(Address from, ControlMessage message) {
                handle(from, message);
            }

            @Override
            public void gossipReceived(Address from, List<AddressedEntry> window) {
                handleGossip(from, window);
            }

            @Override
            public void viewChanged(Set<Address> view) {
                directory.setView(view);
                listener.membersChanged(directory.missingFrom(view));
            }
        };
    }

    private void handle(Address from, ControlMessage message) {
        switch (message) {
            case NodeReport report -> {
                if (report.name().equals(self)) {
                    warnOfDuplicateName(from);
                    return;
                }
                if (!newsFilter.accepts(from, report)) {
                    return;
                }
                directory.storeSender(report, from);
                listener.statusReceived(report);
            }
            case ControlMessage.Farewell farewell -> {
                if (newsFilter.acceptsFarewell(from, farewell.name())) {
                    directory.remove(farewell.name(), farewell.incarnation());
                    listener.statusReceived(farewell);
                    requests.endQuestions(farewell.name());
                }
            }
            case ControlMessage.ReportRequest request -> sendReportTo(from);
            case ControlMessage.VersionedPolicy policy -> {
                if (directory.isLocalNode(from)) {
                    listener.policyReceived(policy).ifPresent(newer -> send(List.of(from), newer));
                }
            }
            case ControlMessage.AutomationNews news -> {
                if (directory.isLocalNode(from)
                        || (!ConsoleAddress.matches(from)
                                && directory.address(news.name()).equals(Optional.of(from)))) {
                    listener.automationReceived(news);
                }
            }
            case ControlMessage.ArchiveNews news -> {
                if (directory.isLocalNode(from)) {
                    listener.archiveNewsReceived(news);
                }
            }
            default -> {} // the group carries only news
        }
    }

    /**
     * Sends this member's current report to a member that asked for it. Runs on a new thread, because the report may
     * have to wait for a measurement.
     */
    private void sendReportTo(Address requester) {
        if (newsFilter.acceptsReportRequest(requester) && reportRequestLimit.allows(System.nanoTime() / 1_000_000)) {
            Thread.ofVirtual()
                    .name("reporting")
                    .start(() ->
                            listener.ownReport().ifPresent(report -> sendWithAutomation(List.of(requester), report)));
        }
    }

    /**
     * Handles a gossip window. The first entry always describes the sender. If that entry has this member's name, two
     * members have the same name.
     */
    private void handleGossip(Address from, List<AddressedEntry> window) {
        if (!window.isEmpty() && window.getFirst().gossipEntry().name().equals(self)) {
            warnOfDuplicateName(from);
            return;
        }
        List<AddressedEntry> admitted = newsFilter.acceptedEntries(from, window);
        admitted.forEach(this::storeAddress);
        listener.gossipReceived(
                admitted.stream().map(AddressedEntry::gossipEntry).toList());
    }

    private void storeAddress(AddressedEntry entry) {
        GossipEntry<NodeReport> gossipEntry = entry.gossipEntry();
        if (gossipEntry.isFarewell()) {
            directory.remove(gossipEntry.name(), gossipEntry.incarnation());
        } else if (!gossipEntry.name().equals(self)) {
            directory.storeReported(gossipEntry.report().orElseThrow(), newsFilter.address(entry));
        }
    }

    private void warnOfDuplicateName(Address from) {
        if (duplicateNameLogLimit.allows(System.nanoTime() / 1_000_000)) {
            LOG.warn(
                    LogEvent.MEMBER_DUPLICATE,
                    "ignoring member {}: the name {} is already in use; set node.name to another name",
                    from,
                    self);
        }
    }

    /**
     * Sends this member's own report, including its lists, to at most {@link #FAN_OUT} members. If the group has at
     * most {@link #FAN_OUT} other members, all of them receive the report. In a larger group, the members in
     * {@code preferred} receive it. If the report is urgent, randomly chosen members fill the remaining places.
     */
    public void sendReport(ControlMessage.StatusMessage report, Collection<String> preferred, boolean urgent) {
        List<Address> others = group.join().others(Integer.MAX_VALUE);
        Set<Address> addresses = directory.addresses(preferred);
        LinkedHashSet<Address> receivers = new LinkedHashSet<>(others);
        receivers.retainAll(addresses);
        addresses.stream().filter(a -> directory.otherSite(a).isPresent()).forEach(receivers::add);
        if (urgent || others.size() <= FAN_OUT) {
            receivers.addAll(others);
        }
        sendWithAutomation(receivers.stream().limit(FAN_OUT).toList(), report);
    }

    /** Sends a report to all members of a {@linkplain #isSmallSite small site}, without the level of automation. */
    public void sendOnlyReport(NodeReport report) {
        send(group.join().others(FAN_OUT), report);
    }

    /** Returns whether each report reaches all members, and there is no other site. */
    public boolean isSmallSite() {
        return !directory.hasRelay() && groupSize() <= FAN_OUT + 1;
    }

    private void sendWithAutomation(List<Address> members, ControlMessage.StatusMessage status) {
        send(members, status);
        if (status instanceof NodeReport report && !report.observer()) {
            send(members, new ControlMessage.AutomationNews(self, report.incarnation(), listener.ownAutomation()));
        }
    }

    /** Sends news. Viewers and other sites receive reports, too, so reports lose the arguments of programs. */
    private void send(List<Address> members, ControlMessage message) {
        if (members.isEmpty()) {
            return;
        }
        try {
            group.join()
                    .sendTo(
                            members,
                            message instanceof NodeReport report
                                    ? ReportBudget.fit(report).withCommands(ProcessCommand::withoutArguments)
                                    : message);
        } catch (WireException notSent) {
            LOG.warn(
                    LogEvent.NETWORK_ERROR,
                    "{} could not send a message to other members: {}",
                    self,
                    notSent.getMessage());
        }
    }

    /** Sends part of the member table to one randomly chosen member. */
    public void gossip(List<GossipEntry<NodeReport>> window) {
        try {
            List<AddressedEntry> entries = withAddresses(window);
            for (Address other : group.join().others(1)) {
                group.join().gossip(other, entries);
            }
        } catch (WireException notSent) {
            LOG.warn(LogEvent.NETWORK_ERROR, "{} could not send gossip: {}", self, notSent.getMessage());
        }
    }

    /**
     * Returns the other sites that can be reached now. Only the gateway knows them; on other members the list is empty.
     */
    public List<String> reachableSites() {
        return group.join().reachableSites();
    }

    /** Returns whether this member is the gateway of its site: the member that connects the site to other sites. */
    public boolean isGateway() {
        return group.join().isGateway();
    }

    /**
     * Sends entries about members of the local site to the gateways of other sites. Only the gateway of the local site
     * may call this.
     */
    public void gossipToSites(Collection<String> sites, List<GossipEntry<NodeReport>> window) {
        try {
            List<AddressedEntry> entries = withAddresses(window);
            for (String site : sites) {
                group.join().gossipToSite(site, entries);
            }
        } catch (WireException notSent) {
            LOG.warn(LogEvent.NETWORK_ERROR, "{} could not send gossip to other sites: {}", self, notSent.getMessage());
        }
    }

    /**
     * Adds the group address of each member to its entry. A member that has left has no address, so its entry gets a
     * zero address. Entries of members with an unknown address are omitted.
     */
    private List<AddressedEntry> withAddresses(List<GossipEntry<NodeReport>> window) throws WireException {
        UUID own = group.join().uuid();
        List<AddressedEntry> entries = new ArrayList<>(window.size());
        for (GossipEntry<NodeReport> entry : window) {
            Optional<Address> address = directory.address(entry.name());
            if (entry.name().equals(self)) {
                entries.add(new AddressedEntry(entry, own));
            } else if (entry.isFarewell()) {
                entries.add(new AddressedEntry(entry, new UUID(0, 0)));
            } else if (address.isPresent() && address.get() instanceof UUID uuid) {
                entries.add(new AddressedEntry(entry, uuid));
            }
        }
        return entries;
    }

    /** Sends the policy to all other members, or to one randomly chosen member. */
    public void sendPolicy(ControlMessage.VersionedPolicy policy, boolean toAll) {
        send(group.join().others(toAll ? Integer.MAX_VALUE : 1), policy);
    }

    /** Asks members for their current reports. The reports arrive at {@link GossipListener#statusReceived}. */
    public void requestReports(Collection<String> nodes) {
        List<Address> receivers =
                directory.addresses(nodes).stream().filter(directory::canReach).toList();
        send(receivers, new ControlMessage.ReportRequest());
    }

    /** Sends events and losses reliably to nodes of the local site. Consoles never receive them. */
    public void sendArchiveNews(Collection<String> nodes, ControlMessage.ArchiveNews news) {
        try {
            byte[] bytes = codec.encode(news);
            for (Address node : directory.addresses(nodes)) {
                if (directory.isLocalNode(node)) {
                    group.join().sendReliably(node, bytes);
                }
            }
        } catch (WireException notSent) {
            LOG.warn(LogEvent.NETWORK_ERROR, "{} could not send events to other nodes: {}", self, notSent.getMessage());
        }
    }

    /** Returns whether a member is in the group's view. This member always is. */
    public boolean isInView(String member) {
        return member.equals(self) || directory.isInView(member);
    }

    /** Returns whether a member has given a sign of life in the group within a time. */
    public boolean isInContact(String member, Duration time) {
        return directory
                .address(member)
                .filter(address -> group.join().isInContact(address, time))
                .isPresent();
    }

    /** Returns the release of a member; empty for other consoles and for unknown members. */
    public Optional<NodeRelease> releaseOf(String member) {
        return member.equals(self)
                ? Optional.of(NodeRelease.CURRENT)
                : directory.address(member).flatMap(NodeAddress::releaseOf);
    }

    /** Returns the sender of requests to nodes. */
    public NodeRequests requests() {
        return requests;
    }

    /**
     * Returns the number of members in the group's view, including this member. The view can be wrong: a member that is
     * missing from it may still be running.
     */
    public int groupSize() {
        return group.join().size();
    }

    /** Returns this member's group address as {@code host:port}; empty if the address is unknown. */
    public String groupAddress() {
        return group.join().groupAddress();
    }

    @Override
    public void close() {
        requests.close();
        group.join().close();
    }
}
