package org.fulcrum.runtime.cluster.request;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.cluster.group.MemberDirectory;
import org.fulcrum.runtime.cluster.message.ArchiveRequests;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.ControlMessage.VersionedPolicy;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.message.ProcessCommand;
import org.fulcrum.runtime.cluster.message.ProtocolOffer;
import org.fulcrum.runtime.cluster.message.Request;
import org.fulcrum.runtime.cluster.message.RequestStream;
import org.fulcrum.runtime.cluster.request.OpenQuestions.OpenQuestion;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.move.rules.Peers;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.SiteUser;
import org.fulcrum.runtime.remotestart.JobOwner;
import org.fulcrum.runtime.remotestart.JobTicket;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Credentials;
import org.jgroups.Address;
import org.jspecify.annotations.Nullable;

/**
 * Asks nodes, including this one. A node becomes known by its first report or by gossip; before that, questions to it
 * fail. All futures fail with {@link OperatorException}. Thread-safe.
 */
public final class NodeRequests implements Peers, AutoCloseable {
    private final String self;
    private final Credentials credentials;
    private final MemberDirectory directory;
    private final AccessControl access;
    private final RequestLinks links;
    private final PeerOffers offers;
    private final OpenQuestions openQuestions = new OpenQuestions();
    private final AtomicLong lastId = new AtomicLong();
    private volatile @Nullable RequestDispatcher dispatcher;

    public NodeRequests(
            String self,
            Credentials credentials,
            MemberDirectory directory,
            AccessControl access,
            RequestStream.Opener opener) {
        this.self = self;
        this.credentials = credentials;
        this.directory = directory;
        this.access = access;
        this.links = new RequestLinks(directory, opener);
        this.offers = new PeerOffers(self, directory);
    }

    /** Returns false if a node is known to lack a protocol version or a feature that moves need. */
    public boolean exchangesProgramsWith(String node) {
        return offers.mismatch(node).isEmpty();
    }

    /** Lets this node answer its own requests from now on. Returns the server for the requests of other members. */
    public RequestServer answerWith(
            PeerRequestHandler handler,
            PolicyOrders policy,
            ArchiveRequests archive,
            JobRequest.Handler jobs,
            int clusterPort) {
        RequestDispatcher own = new RequestDispatcher(
                credentials, handler, policy, archive, jobs, access, this, directory, clusterPort);
        dispatcher = own;
        return new RequestServer(credentials, directory, own);
    }

    /** Asks the home node of a process for a preflight. */
    public CompletableFuture<Verdict> explain(String node, int pid, Optional<String> destination, Caller caller) {
        return ask(
                node,
                caller,
                new ControlMessage.ExplainQuestion(nextId(), pid, destination),
                ControlMessage.ExplainAnswer.class,
                ControlMessage.ExplainAnswer::verdict);
    }

    /** Orders a move at the home node of a process. */
    public CompletableFuture<MoveResult> move(
            String node, int pid, String destination, MoveOrder order, Caller caller) {
        return ask(
                node,
                caller,
                new ControlMessage.MoveQuestion(nextId(), pid, destination, order),
                ControlMessage.MoveEnded.class,
                ControlMessage.MoveEnded::result);
    }

    /** Cancels a move at the home node of a process. The result is the target of that move. */
    public CompletableFuture<String> cancelMove(String node, int pid, Caller caller) {
        return ask(
                node,
                caller,
                new ControlMessage.CancelQuestion(nextId(), pid),
                ControlMessage.CancelAnswer.class,
                ControlMessage.CancelAnswer::target);
    }

    /** Changes the terms of a process at its home node. */
    public CompletableFuture<ProcessTerms> changeTerms(
            String node, int pid, ProcessTerms.Change change, Caller caller) {
        return ask(
                node,
                caller,
                new ControlMessage.TermsQuestion(nextId(), pid, change),
                ControlMessage.TermsAnswer.class,
                ControlMessage.TermsAnswer::terms);
    }

    /** Orders a node to change its availability: cordon, drain or open. */
    public CompletableFuture<NodeAvailability> changeAvailability(
            String node, NodeAvailability.Order order, String reason, Caller caller) {
        return ask(
                node,
                caller,
                new ControlMessage.AvailabilityQuestion(nextId(), order, reason),
                ControlMessage.AvailabilityAnswer.class,
                ControlMessage.AvailabilityAnswer::availability);
    }

    /** Asks a node which processes would leave it if it was drained. */
    public CompletableFuture<DrainPlan> planDrain(String node, Caller caller) {
        return ask(
                node,
                caller,
                new ControlMessage.PlanQuestion(nextId()),
                ControlMessage.PlanAnswer.class,
                ControlMessage.PlanAnswer::plan);
    }

    /** Orders a node to change the policy of its site. */
    public CompletableFuture<VersionedPolicy> changePolicy(String node, Map<String, String> changes, Caller caller) {
        return ask(
                node,
                caller,
                new ControlMessage.PolicyQuestion(nextId(), changes),
                ControlMessage.PolicyAnswer.class,
                ControlMessage.PolicyAnswer::policy);
    }

    /** Orders a node to detach or attach another site. */
    public CompletableFuture<VersionedPolicy> orderSite(String node, String site, SiteOrder order, Caller caller) {
        return ask(
                node,
                caller,
                new ControlMessage.SiteQuestion(nextId(), site, order),
                ControlMessage.PolicyAnswer.class,
                ControlMessage.PolicyAnswer::policy);
    }

    /** Orders a node to forbid a node or person in the whole site, or to allow it again. */
    public CompletableFuture<VersionedPolicy> forbid(String node, String name, boolean forbidden, Caller caller) {
        return ask(
                node,
                caller,
                new ControlMessage.ForbidQuestion(nextId(), name, forbidden),
                ControlMessage.PolicyAnswer.class,
                ControlMessage.PolicyAnswer::policy);
    }

    /** Asks a node which programs it has ended when a name was forbidden, or would end. */
    public CompletableFuture<List<ProcessKey>> planForbid(String node, String name, Caller caller) {
        return ask(
                node,
                caller,
                new ControlMessage.ForbidPlanQuestion(nextId(), name),
                ControlMessage.ForbidPlanAnswer.class,
                ControlMessage.ForbidPlanAnswer::programs);
    }

    /** Asks a node for its report with all its processes. */
    public CompletableFuture<NodeReport> completeReport(String node) {
        return ask(
                node,
                Caller.runtimeOf(self),
                new ControlMessage.ListsQuestion(nextId()),
                ControlMessage.ListsAnswer.class,
                ControlMessage.ListsAnswer::report);
    }

    /** Asks a node for the fingerprint of its keys. */
    public CompletableFuture<String> keyFingerprint(String node, Caller caller) {
        return ask(
                node,
                caller,
                new ControlMessage.KeysQuestion(nextId()),
                ControlMessage.KeysAnswer.class,
                ControlMessage.KeysAnswer::fingerprint);
    }

    /** Asks a node for the command lines of its processes, as far as this member's certificate may see them. */
    public CompletableFuture<List<ProcessCommand>> commands(String node) {
        return ask(
                node,
                Caller.runtimeOf(self),
                new ControlMessage.CommandsQuestion(nextId()),
                ControlMessage.CommandsAnswer.class,
                ControlMessage.CommandsAnswer::commands);
    }

    /** Asks a node for one page of its archive. {@code question} receives the number of the question. */
    public CompletableFuture<ControlMessage.ArchiveAnswer> askArchive(
            String node, LongFunction<ControlMessage.Question> question, Caller caller) {
        return ask(node, caller, question.apply(nextId()), ControlMessage.ArchiveAnswer.class, answer -> answer);
    }

    /** Returns the stream port of another node; empty if the node is unknown. */
    public Optional<InetSocketAddress> streamPort(String node) {
        try {
            RequestStream.Endpoint endpoint = directory.endpoint(node);
            return Optional.of(new InetSocketAddress(endpoint.host(), endpoint.port()));
        } catch (OperatorException unknown) {
            return Optional.empty();
        }
    }

    /** Sends a request about jobs whose answer is JSON. */
    public CompletableFuture<String> askAboutJobs(String node, JobRequest request, Caller caller) {
        var question = new ControlMessage.JobControlQuestion(nextId(), request);
        return ask(
                node, caller, question, ControlMessage.JobControlAnswer.class, ControlMessage.JobControlAnswer::json);
    }

    /** Asks which name and role a node gives a caller. */
    public CompletableFuture<Access> access(String node, Caller caller) {
        return ask(
                node,
                caller,
                new ControlMessage.AccessQuestion(nextId()),
                ControlMessage.AccessAnswer.class,
                ControlMessage.AccessAnswer::access);
    }

    /** Asks whose guests a node accepts, or lets the node ask the nodes of other sites. */
    public CompletableFuture<List<NodePartners>> partners(String node, boolean ofOtherSites, Caller caller) {
        return ask(
                node,
                caller,
                new ControlMessage.PartnersQuestion(nextId(), ofOtherSites),
                ControlMessage.PartnersAnswer.class,
                ControlMessage.PartnersAnswer::nodes);
    }

    /** Orders the move of a whole job at its home node. */
    public CompletableFuture<MoveResult> moveJob(String node, JobRequest request, Caller caller) {
        var question = new ControlMessage.JobControlQuestion(nextId(), request);
        return ask(node, caller, question, ControlMessage.MoveEnded.class, ControlMessage.MoveEnded::result);
    }

    /** Carries out a local step of an order that this node leads. Only the order gets an entry in the audit log. */
    public <A extends ControlMessage.Answer> CompletableFuture<A> carryOutStep(
            JobRequest step, Caller caller, Class<A> answerType) {
        Request request = new Request(caller, new ControlMessage.JobControlQuestion(nextId(), step));
        return read(self, Objects.requireNonNull(dispatcher).dispatchStep(request), answerType, answer -> answer);
    }

    /** Orders a node to send its guests away, and to give its jobs new homes. */
    public CompletableFuture<NodeAvailability> drainJobs(String node, JobRequest request, Caller caller) {
        var question = new ControlMessage.JobControlQuestion(nextId(), request);
        return ask(
                node,
                caller,
                question,
                ControlMessage.AvailabilityAnswer.class,
                ControlMessage.AvailabilityAnswer::availability);
    }

    /** Asks a node to become the home node of a new job. */
    public CompletableFuture<JobTicket> requestJob(String node, JobOwner owner, Caller caller) {
        return ask(
                node,
                caller,
                new ControlMessage.JobQuestion(nextId(), owner),
                ControlMessage.JobAnswer.class,
                ControlMessage.JobAnswer::ticket);
    }

    @Override
    public CompletableFuture<List<FileIdentity.Match>> compareFiles(
            String node, SiteUser user, List<FileIdentity> files) {
        return ask(
                node,
                Caller.runtimeOf(self),
                new ControlMessage.FilesQuestion(nextId(), user, files),
                ControlMessage.FilesAnswer.class,
                ControlMessage.FilesAnswer::matches);
    }

    @Override
    public Reservation.Reply reserve(String node, Reservation.Request request) throws OperatorException {
        Optional<Address> address = directory.address(node);
        // A node without a common version may be unable to read the question.
        Optional<String> mismatch = offers.mismatch(node);
        if (mismatch.isPresent()) {
            return Reservation.Reply.otherRelease(mismatch.get());
        }
        var question = new ControlMessage.ReserveQuestion(nextId(), request, ProtocolOffer.CURRENT);
        ControlMessage.ReserveAnswer answer = OpenQuestions.await(
                node, ask(node, Caller.runtimeOf(self), question, ControlMessage.ReserveAnswer.class, whole -> whole));
        address.ifPresent(asked -> offers.store(node, asked, answer.offer()));
        return answer.reply();
    }

    @Override
    public MailboxLocation locateMailbox(String node, MailboxQuery query) throws OperatorException {
        var question = new ControlMessage.MailQuestion(nextId(), query);
        return OpenQuestions.await(
                node,
                ask(
                        node,
                        Caller.runtimeOf(self),
                        question,
                        ControlMessage.MailAnswer.class,
                        ControlMessage.MailAnswer::location));
    }

    @Override
    public List<String> siteNodes() {
        return directory.localNodes();
    }

    @Override
    public boolean isInLocalSite(String node) {
        return directory
                .identity(node)
                .filter(known -> known.site().equals(credentials.self().site()))
                .isPresent();
    }

    private long nextId() {
        return lastId.incrementAndGet();
    }

    private <A extends ControlMessage.Answer, T> CompletableFuture<T> ask(
            String node, Caller caller, ControlMessage.Question question, Class<A> answerType, Function<A, T> reader) {
        Request request = new Request(caller, question);
        RequestDispatcher own = dispatcher;
        var pending = own != null && node.equals(self)
                ? own.dispatchLocal(request)
                : send(node, request)
                        .thenApplyAsync(
                                answer -> {
                                    access.audit(credentials.self(), node, request, answer);
                                    return answer;
                                },
                                Thread::startVirtualThread);
        return read(node, pending, answerType, reader);
    }

    private static <A extends ControlMessage.Answer, T> CompletableFuture<T> read(
            String node, CompletableFuture<ControlMessage.Answer> pending, Class<A> answerType, Function<A, T> reader) {
        return pending.thenCompose(answer -> answerType.isInstance(answer)
                ? CompletableFuture.completedFuture(reader.apply(answerType.cast(answer)))
                : CompletableFuture.failedFuture(
                        answer instanceof ControlMessage.ErrorAnswer error
                                ? new OperatorException(error.code(), error.text())
                                : new OperatorException(
                                        "wrong-answer", "node " + node + " sent an answer of the wrong type")));
    }

    private CompletableFuture<ControlMessage.Answer> send(String node, Request request) {
        try {
            access.check(node, request);
            OpenQuestion open = openQuestions.create(node, request);
            links.send(open);
            return open.finalAnswer();
        } catch (OperatorException refused) {
            return CompletableFuture.completedFuture(
                    ControlMessage.ErrorAnswer.of(request.question().id(), refused));
        }
    }

    /** Ends all open questions to a member with an error, because the member has left or has sent no news for 60 s. */
    public void endQuestions(String node) {
        openQuestions.endAll(
                node::equals, "node-silent", "the node has left the cluster or has been silent for too long");
    }

    @Override
    public void close() {
        openQuestions.endAll(node -> true, "stopping", "this member is leaving the cluster");
        links.close();
    }
}
