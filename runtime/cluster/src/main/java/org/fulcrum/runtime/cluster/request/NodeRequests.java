package org.fulcrum.runtime.cluster.request;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.PolicyRequest;
import org.fulcrum.runtime.api.request.Request;
import org.fulcrum.runtime.api.request.RequestSender;
import org.fulcrum.runtime.cluster.codec.WireCodec;
import org.fulcrum.runtime.cluster.group.MemberDirectory;
import org.fulcrum.runtime.cluster.group.NodeAddress;
import org.fulcrum.runtime.cluster.json.RequestJson;
import org.fulcrum.runtime.cluster.message.ArchiveRequests;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.ControlMessage.VersionedPolicy;
import org.fulcrum.runtime.cluster.message.Envelope;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.message.ProcessCommand;
import org.fulcrum.runtime.cluster.message.ProtocolOffer;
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
            JobRequestHandler jobs,
            int clusterPort) {
        RequestDispatcher own = new RequestDispatcher(
                credentials, handler, policy, archive, jobs, access, this, directory, clusterPort);
        dispatcher = own;
        return new RequestServer(credentials, directory, own);
    }

    /** Sends a request to a node. {@link #changePolicy} and {@link #dismissLoss} send those with other answers. */
    public <R> CompletableFuture<R> send(String node, NodeRequest<R> request, Caller caller) {
        return ask(
                node,
                caller,
                questionFor(node, request),
                ControlMessage.ResultAnswer.class,
                answer -> request.cast(answer.value()));
    }

    /** Returns a sender for those requests of a caller that name their node. */
    public RequestSender senderOf(Caller caller) {
        return new RequestSender() {
            @Override
            public <R> CompletableFuture<R> send(Optional<String> node, Request<R> request) {
                return NodeRequests.this.send(node.orElseThrow(), (NodeRequest<R>) request, caller);
            }
        };
    }

    /** Carries out a local step of an order that this node leads. Only the order gets an entry in the audit log. */
    public <R> CompletableFuture<R> carryOutStep(NodeRequest<R> step, Caller caller) {
        Envelope envelope = new Envelope(caller, questionFor(self, step));
        return read(
                self,
                Objects.requireNonNull(dispatcher).dispatchStep(envelope),
                ControlMessage.ResultAnswer.class,
                answer -> step.cast(answer.value()));
    }

    /** Orders a node to change the policy of its site. */
    public CompletableFuture<VersionedPolicy> changePolicy(String node, PolicyRequest request, Caller caller) {
        return ask(
                node,
                caller,
                questionFor(node, request),
                ControlMessage.PolicyAnswer.class,
                ControlMessage.PolicyAnswer::policy);
    }

    /** Orders a node to dismiss a loss. The result is that loss, as packed JSON. */
    public CompletableFuture<String> dismissLoss(String node, NodeRequest.DismissLoss request, Caller caller) {
        return ask(
                node,
                caller,
                questionFor(node, request),
                ControlMessage.ArchiveAnswer.class,
                ControlMessage.ArchiveAnswer::page);
    }

    private ControlMessage.Question questionFor(String node, NodeRequest<?> request) {
        return new ControlMessage.RequestQuestion(
                nextId(),
                request,
                releaseOf(node)
                        .filter(release -> !NodeRelease.V0_4.isBefore(release))
                        .isPresent());
    }

    private Optional<NodeRelease> releaseOf(String node) {
        return directory.address(node).flatMap(NodeAddress::releaseOf);
    }

    /** An older node would close the connection, with all other questions on it. */
    private void requireReadable(String node, ControlMessage.Question question) throws OperatorException {
        Optional<NodeRelease> release = releaseOf(node);
        if (question instanceof ControlMessage.RequestQuestion q
                && q.isOfRelease04()
                && release.isPresent()
                && !(release.get().isSupported() && WireCodec.isKnownToRelease04(q.request()))) {
            throw new OperatorException(
                    "other-release",
                    "node " + node + " runs release " + release.get().number()
                            + ", which is too old for this request; upgrade it");
        }
    }

    /** Gives a result its type. The audit log needs that type, too. */
    private static ControlMessage.Answer withResult(ControlMessage.Question question, ControlMessage.Answer answer) {
        try {
            return switch (answer) {
                case ControlMessage.JsonAnswer(long id, String json)
                when question instanceof ControlMessage.RequestQuestion q ->
                    new ControlMessage.ResultAnswer(id, RequestJson.readResult(q.request(), json));
                case ControlMessage.ResultAnswer(long _, Object value)
                when question instanceof ControlMessage.RequestQuestion q
                        && !RequestJson.isResultOf(q.request(), value) ->
                    throw new OperatorException("wrong-answer", "a node sent a result of the wrong type");
                default -> answer;
            };
        } catch (OperatorException unreadable) {
            return ControlMessage.ErrorAnswer.of(answer.id(), unreadable);
        }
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
        Envelope request = new Envelope(caller, question);
        RequestDispatcher own = dispatcher;
        var pending = own != null && node.equals(self)
                ? own.dispatchLocal(request)
                : sendQuestion(node, request)
                        .thenApplyAsync(
                                received -> {
                                    ControlMessage.Answer answer = withResult(question, received);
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

    private CompletableFuture<ControlMessage.Answer> sendQuestion(String node, Envelope request) {
        try {
            requireReadable(node, request.question());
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
