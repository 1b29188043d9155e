package org.fulcrum.runtime.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.core.gossip.GossipEntry;
import org.fulcrum.runtime.job.JobOwner;
import org.fulcrum.runtime.job.JobTicket;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.move.Peers;
import org.fulcrum.runtime.move.Reservation;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.SiteUser;
import org.fulcrum.runtime.security.Identity;
import org.jgroups.Address;
import org.jgroups.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's connection to the cluster. Sends this member's reports and receives those of others. Asks other members
 * questions and answers theirs. A member becomes known by its first report or by gossip; before that, questions to it
 * fail. Thread-safe.
 */
public final class ControlPlane implements Peers, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControlPlane.class);

    /** Max number of members that receive a full report or a farewell at the same time. */
    public static final int FAN_OUT = 8;

    private static final int MAX_REPORT_REQUESTS_PER_SECOND = 64;

    private final String self;
    private final String site;
    private final GossipListener listener;
    private final RateLimit duplicateNameLogLimit = new RateLimit(1, 60_000);
    private final RateLimit reportRequestLimit = new RateLimit(MAX_REPORT_REQUESTS_PER_SECOND, 1_000);
    private final OpenQuestions openQuestions = new OpenQuestions();
    private final RequestDispatcher dispatcher;
    private final MemberDirectory directory;
    private final SiteNewsFilter siteFilter;
    private final CompletableFuture<Group> group = new CompletableFuture<>();

    private ControlPlane(
            GroupSettings settings,
            Supplier<PeerRequestHandler> handler,
            GossipListener listener,
            Predicate<String> attached) {
        this.self = settings.name();
        this.site = settings.cluster();
        this.listener = listener;
        this.directory =
                new MemberDirectory(settings.cluster(), settings.relay().isPresent());
        this.siteFilter = new SiteNewsFilter(settings.cluster(), directory, attached);
        this.dispatcher = new RequestDispatcher(handler, this, directory, this::reply);
    }

    /**
     * Joins the cluster.
     *
     * @param handler returns the current handler, which answers the questions of other members
     * @param listener receives the reports of other members and provides those of this member
     * @param attached test whether the site with a given name is attached; reports from sites that are not attached are
     *     ignored
     * @throws IOException if this member cannot join, for example because its address or port is not available
     */
    public static ControlPlane join(
            GroupSettings settings,
            Supplier<PeerRequestHandler> handler,
            GossipListener listener,
            Predicate<String> attached)
            throws IOException {
        ControlPlane plane = new ControlPlane(settings, handler, listener, attached);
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
                if (!siteFilter.accepts(from, report)) {
                    return;
                }
                if (directory.storeSender(report.name(), report.incarnation(), from)) {
                    resendQuestions(report.name(), from);
                }
                listener.statusReceived(report);
            }
            case ControlMessage.Farewell farewell -> {
                directory.remove(farewell.name(), farewell.incarnation());
                listener.statusReceived(farewell);
                endQuestions(farewell.name());
            }
            case ControlMessage.ReportRequest request -> sendReportTo(from);
            case ControlMessage.VersionedPolicy policy ->
                listener.policyReceived(policy).ifPresent(newer -> send(List.of(from), newer));
            case ControlMessage.Question question -> dispatcher.dispatch(from, question);
            case ControlMessage.Answer answer -> openQuestions.complete(answer);
        }
    }

    /**
     * Sends this member's current report to a member that asked for it. Runs on a new thread, because the report may
     * have to wait for a measurement.
     */
    private void sendReportTo(Address requester) {
        if (reportRequestLimit.allows(System.nanoTime() / 1_000_000)) {
            Thread.ofVirtual()
                    .name("reporting")
                    .start(() -> listener.ownReport().ifPresent(report -> send(List.of(requester), report)));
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
        List<AddressedEntry> admitted = siteFilter.acceptedEntries(from, window);
        admitted.forEach(this::storeAddress);
        listener.gossipReceived(
                admitted.stream().map(AddressedEntry::gossipEntry).toList());
    }

    private void storeAddress(AddressedEntry entry) {
        GossipEntry<NodeReport> gossipEntry = entry.gossipEntry();
        if (gossipEntry.isFarewell()) {
            directory.remove(gossipEntry.name(), gossipEntry.incarnation());
        } else if (!gossipEntry.name().equals(self)) {
            Address address = siteFilter.address(entry);
            if (directory.storeReported(gossipEntry.name(), gossipEntry.incarnation(), address)) {
                resendQuestions(gossipEntry.name(), address);
            }
        }
    }

    /**
     * Sends unanswered questions to a node again. Called when the node's address has changed: its runtime was
     * restarted, and the new runtime never received these questions.
     */
    private void resendQuestions(String node, Address address) {
        for (ControlMessage.Question question : openQuestions.unanswered(node)) {
            try {
                group.join().sendTo(address, question);
            } catch (WireException notSent) {
                LOG.warn("{} could not send a question to {} again: {}", self, node, notSent.getMessage());
            }
        }
    }

    private void warnOfDuplicateName(Address from) {
        if (duplicateNameLogLimit.allows(System.nanoTime() / 1_000_000)) {
            LOG.warn("ignoring member {}: the name {} is already in use; set node.name to another name", from, self);
        }
    }

    private void reply(Address to, ControlMessage.Answer answer) {
        try {
            group.join().sendTo(to, answer);
        } catch (WireException notSent) {
            LOG.warn("{} could not answer {}: {}", self, to, notSent.getMessage());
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
        send(receivers.stream().limit(FAN_OUT).toList(), report);
    }

    private void send(List<Address> members, ControlMessage message) {
        try {
            group.join().sendTo(members, message);
        } catch (WireException notSent) {
            LOG.warn("{} could not send a message to other members: {}", self, notSent.getMessage());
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
            LOG.warn("{} could not send gossip: {}", self, notSent.getMessage());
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
            LOG.warn("{} could not send gossip to other sites: {}", self, notSent.getMessage());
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

    /**
     * Ends all open questions to a member with an error, because the member has left, was restarted, or has sent no
     * news for at least 60 s.
     */
    public void endQuestions(String node) {
        openQuestions.endAll(
                node::equals, "node-silent", "the node has left the cluster or has been silent for too long");
    }

    /** Asks the home node of a process for a preflight. The future fails with {@link OperatorException}. */
    public CompletableFuture<Verdict> explain(String home, int pid, Optional<String> destination, int uid) {
        return ask(
                home,
                id -> new ControlMessage.ExplainQuestion(id, uid, pid, destination),
                ControlMessage.ExplainAnswer.class,
                ControlMessage.ExplainAnswer::verdict);
    }

    /** Orders a move at the home node of a process. The future fails with {@link OperatorException}. */
    public CompletableFuture<MoveResult> move(String home, int pid, String destination, MoveOrder order, int uid) {
        return ask(
                home,
                id -> new ControlMessage.MoveQuestion(id, uid, pid, destination, order),
                ControlMessage.MoveEnded.class,
                ControlMessage.MoveEnded::result);
    }

    /** Changes the terms of a process at its home node. The future fails with {@link OperatorException}. */
    public CompletableFuture<ProcessTerms> changeTerms(String home, int pid, ProcessTerms.Change change, int uid) {
        return ask(
                home,
                id -> new ControlMessage.TermsQuestion(id, uid, pid, change),
                ControlMessage.TermsAnswer.class,
                ControlMessage.TermsAnswer::terms);
    }

    /**
     * Orders a node to change its availability: cordon, drain or open. The future fails with {@link OperatorException}.
     */
    public CompletableFuture<NodeAvailability> changeAvailability(
            String node, NodeAvailability.Order order, String reason, String by, int uid) {
        return ask(
                node,
                id -> new ControlMessage.AvailabilityQuestion(id, uid, order, reason, by),
                ControlMessage.AvailabilityAnswer.class,
                ControlMessage.AvailabilityAnswer::availability);
    }

    /**
     * Asks a node which processes would leave it if it was drained. The future fails with {@link OperatorException}.
     */
    public CompletableFuture<DrainPlan> planDrain(String node, int uid) {
        return ask(
                node,
                id -> new ControlMessage.PlanQuestion(id, uid),
                ControlMessage.PlanAnswer.class,
                ControlMessage.PlanAnswer::plan);
    }

    /** Asks a node to become the home node of a new job. The future fails with {@link OperatorException}. */
    public CompletableFuture<JobTicket> requestJob(String node, JobOwner owner) {
        return ask(
                node,
                id -> new ControlMessage.JobQuestion(id, owner),
                ControlMessage.JobAnswer.class,
                ControlMessage.JobAnswer::ticket);
    }

    @Override
    public Optional<Identity> identityOf(String node) {
        return node.equals(self) ? Optional.of(Identity.node(site, self)) : directory.identity(node);
    }

    @Override
    public Reservation.Reply reserve(String node, Reservation.Request request) throws OperatorException {
        CompletableFuture<Reservation.Reply> reply = ask(
                node,
                id -> new ControlMessage.ReserveQuestion(id, request),
                ControlMessage.ReserveAnswer.class,
                ControlMessage.ReserveAnswer::reply);
        return OpenQuestions.await(node, reply);
    }

    @Override
    public boolean isInLocalSite(String node) {
        return directory
                .address(node)
                .filter(address -> directory.otherSite(address).isEmpty())
                .isPresent();
    }

    @Override
    public MailboxLocation locateMailbox(String node, MailboxQuery query) throws OperatorException {
        return OpenQuestions.await(
                node,
                ask(
                        node,
                        id -> new ControlMessage.MailQuestion(id, query),
                        ControlMessage.MailAnswer.class,
                        ControlMessage.MailAnswer::location));
    }

    @Override
    public CompletableFuture<List<FileIdentity.Match>> compareFiles(
            String node, SiteUser user, List<FileIdentity> files) {
        return ask(
                node,
                id -> new ControlMessage.FilesQuestion(id, user, files),
                ControlMessage.FilesAnswer.class,
                ControlMessage.FilesAnswer::matches);
    }

    private <A extends ControlMessage.Answer, T> CompletableFuture<T> ask(
            String node, LongFunction<ControlMessage.Question> question, Class<A> answerType, Function<A, T> reader) {
        try {
            Address address = directory
                    .address(node)
                    .orElseThrow(() -> new OperatorException(
                            "unknown-node",
                            "no node named " + node + " is known; `fulcrum nodes` lists the known nodes"));
            if (!directory.canReach(address)) {
                throw new OperatorException(
                        "other-site",
                        "node " + node + " belongs to site "
                                + directory.otherSite(address).orElse("")
                                + "; a console can ask only nodes of its own site");
            }
            OpenQuestions.OpenQuestion pending = openQuestions.create(node, question);
            group.join().sendTo(address, pending.question());
            return pending.finalAnswer()
                    .thenCompose(answer -> answerType.isInstance(answer)
                            ? CompletableFuture.completedFuture(reader.apply(answerType.cast(answer)))
                            : CompletableFuture.failedFuture(new OperatorException(
                                    "wrong-answer", "node " + node + " sent an answer of the wrong type")));
        } catch (OperatorException refused) {
            return CompletableFuture.failedFuture(refused);
        } catch (WireException notSent) {
            return CompletableFuture.failedFuture(
                    new OperatorException("not-sent", String.valueOf(notSent.getMessage())));
        }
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
        openQuestions.endAll(node -> true, "stopping", "this member is leaving the cluster");
        group.join().close();
    }
}
