package org.fulcrum.runtime.cluster.request;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.PolicyRequest;
import org.fulcrum.runtime.api.request.ProcessRequest;
import org.fulcrum.runtime.api.request.SlowRequest;
import org.fulcrum.runtime.cluster.group.MemberDirectory;
import org.fulcrum.runtime.cluster.message.ArchiveRequests;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.Envelope;
import org.fulcrum.runtime.cluster.message.ProcessCommand;
import org.fulcrum.runtime.cluster.message.ProtocolOffer;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.move.rules.Peers;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks requests, passes them to the {@link PeerRequestHandler}, and audits them. Each request has its own virtual
 * thread.
 */
final class RequestDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(RequestDispatcher.class);

    private final Credentials credentials;
    private final PeerRequestHandler handler;
    private final PolicyOrders policy;
    private final ArchiveRequests archive;
    private final JobRequestHandler jobs;
    private final AccessControl access;
    private final Peers peers;
    private final MemberDirectory directory;
    private final PeerRights rights;
    private final int clusterPort;
    private final Semaphore permits = new Semaphore(OpenQuestions.MAX_QUESTIONS);

    RequestDispatcher(
            Credentials credentials,
            PeerRequestHandler handler,
            PolicyOrders policy,
            ArchiveRequests archive,
            JobRequestHandler jobs,
            AccessControl access,
            Peers peers,
            MemberDirectory directory,
            int clusterPort) {
        this.credentials = credentials;
        this.handler = handler;
        this.policy = policy;
        this.archive = archive;
        this.jobs = jobs;
        this.access = access;
        this.peers = peers;
        this.directory = directory;
        this.clusterPort = clusterPort;
        this.rights = new PeerRights(credentials, directory, handler);
    }

    /** Answers the request of another member. At most 256 such requests run at a time, not counting accepted moves. */
    void dispatch(Identity peer, String address, Envelope claimed, Consumer<ControlMessage.Answer> reply) {
        if (!permits.tryAcquire()) {
            String text = "this node already answers " + OpenQuestions.MAX_QUESTIONS + " questions; try again later";
            reply.accept(new ControlMessage.ErrorAnswer(claimed.question().id(), "busy", text));
            return;
        }
        Thread.ofVirtual().name("answering").start(() -> {
            try {
                Envelope request = new Envelope(access.verify(peer, claimed.caller()), claimed.question());
                answer(peer, address, request, audited(peer, request, reply));
            } finally {
                permits.release();
            }
        });
    }

    /** Answers the request of a local user, and returns the final answer. */
    CompletableFuture<ControlMessage.Answer> dispatchLocal(Envelope request) {
        return answerLocally(request, reply -> audited(credentials.self(), request, reply));
    }

    /** Like {@link #dispatchLocal}, for a step of an order that this node leads. Only the order is audited. */
    CompletableFuture<ControlMessage.Answer> dispatchStep(Envelope request) {
        return answerLocally(request, reply -> reply);
    }

    private CompletableFuture<ControlMessage.Answer> answerLocally(
            Envelope request, UnaryOperator<Consumer<ControlMessage.Answer>> auditing) {
        CompletableFuture<ControlMessage.Answer> result = new CompletableFuture<>();
        Consumer<ControlMessage.Answer> reply = auditing.apply(answer -> {
            if (!(answer instanceof ControlMessage.MoveAccepted)) {
                result.complete(answer);
            }
        });
        Thread.ofVirtual().name("answering").start(() -> answer(credentials.self(), "localhost", request, reply));
        return result;
    }

    /** Audits the final answer to a request, before {@code reply} gets it. */
    private Consumer<ControlMessage.Answer> audited(
            Identity peer, Envelope request, Consumer<ControlMessage.Answer> reply) {
        return answer -> {
            if (!(answer instanceof ControlMessage.MoveAccepted)) {
                access.audit(peer, credentials.self().name(), request, answer);
            }
            reply.accept(answer);
        };
    }

    private void answer(Identity peer, String address, Envelope request, Consumer<ControlMessage.Answer> reply) {
        String self = credentials.self().name();
        long id = request.question().id();
        try {
            rights.check(peer, request.question());
            access.check(self, request);
            if (request.question() instanceof ControlMessage.RequestQuestion q
                    && q.request() instanceof ProcessRequest.MigrateProcess r) {
                var ended = handler.move(r.pid(), r.to(), r.order(), request.caller());
                reply.accept(new ControlMessage.MoveAccepted(id));
                CompletableFuture<?> unusedReply = ended.whenComplete((result, failed) -> reply.accept(
                        failed == null
                                ? new ControlMessage.ResultAnswer(id, result)
                                : new ControlMessage.ErrorAnswer(id, "internal", failed.toString())));
            } else {
                if (request.question() instanceof ControlMessage.RequestQuestion q
                        && q.request() instanceof SlowRequest) {
                    reply.accept(new ControlMessage.MoveAccepted(id));
                }
                reply.accept(carryOutAndRecord(peer, address, request));
            }
        } catch (OperatorException refused) {
            reply.accept(ControlMessage.ErrorAnswer.of(id, refused));
        } catch (RuntimeException failed) {
            LOG.error(LogEvent.INTERNAL_ERROR, "could not answer {}", request, failed);
            reply.accept(new ControlMessage.ErrorAnswer(id, "internal", failed.toString()));
        }
    }

    private ControlMessage.Answer carryOutAndRecord(Identity peer, String address, Envelope request) {
        ControlMessage.Answer answer;
        try {
            answer = carryOut(peer, address, request.question(), request.caller());
        } catch (OperatorException refused) {
            answer = ControlMessage.ErrorAnswer.of(request.question().id(), refused);
        }
        archive.requestEnded(request, answer);
        return answer;
    }

    private ControlMessage.Answer carryOut(
            Identity peer, String address, ControlMessage.Question question, Caller caller) throws OperatorException {
        long id = question.id();
        return switch (question) {
            case ControlMessage.RequestQuestion q -> carryOutRequest(peer, id, q.request(), caller);
            case ControlMessage.UnreadableQuestion q ->
                throw new OperatorException(
                        "other-release", "node " + credentials.self().name() + " " + q.cause());
            case ControlMessage.CommandsQuestion q -> new ControlMessage.CommandsAnswer(id, handler.commands(caller));
            case ControlMessage.ListsQuestion q ->
                new ControlMessage.ListsAnswer(id, handler.ownReport().withCommands(ProcessCommand::withoutArguments));
            case ControlMessage.CheckupQuestion q ->
                new ControlMessage.CheckupAnswer(
                        id, Checkups.answer(q, address, credentials.fingerprint(), clusterPort));
            case ControlMessage.ReserveQuestion q -> reserve(peer, q);
            case ControlMessage.JobQuestion q -> new ControlMessage.JobAnswer(id, handler.admitJob(q.owner(), peer));
            case ControlMessage.FilesQuestion q ->
                new ControlMessage.FilesAnswer(id, handler.compareFiles(q.user(), q.files()));
            case ControlMessage.MailQuestion q -> new ControlMessage.MailAnswer(id, findMailbox(peer, q.query()));
            case ControlMessage.ArchiveQuestion q -> archive.read(q, caller);
        };
    }

    private ControlMessage.Answer carryOutRequest(Identity peer, long id, NodeRequest<?> request, Caller caller)
            throws OperatorException {
        Object result = switch (request) {
            case JobRequest<?> r -> jobs.answer(r, caller);
            case ProcessRequest.ExplainProcess r -> handler.explain(r.pid(), r.to(), caller);
            case ProcessRequest.MigrateProcess _ -> throw new IllegalArgumentException("a move has two answers");
            case ProcessRequest.CancelMove r -> handler.cancelMove(r.pid(), caller);
            case ProcessRequest.ChangeTerms r -> handler.changeTerms(r.pid(), r.change(), caller);
            case NodeRequest.ChangeAvailability r -> handler.changeAvailability(r.order(), r.reason(), caller);
            case NodeRequest.PlanDrain _ -> handler.planDrain(caller);
            case NodeRequest.PlanForbid r -> handler.programsEndedWith(r.name());
            case NodeRequest.ReportRanks r -> handler.receiveRanks(r);
            case NodeRequest.ExplainMpiJobs r -> handler.explainMpiJobs(r, caller);
            case NodeRequest.ExplainLoad _ -> handler.explainLoad(caller);
            case NodeRequest.ReadBalancing _ -> archive.balancing(caller);
            case NodeRequest.ShowKeys _ -> credentials.fingerprint();
            case NodeRequest.ShowAccess _ ->
                new Access(caller.name(), caller.role().word());
            case NodeRequest.ListPartners r -> policy.partners(peer.site(), r.ofOtherSites());
            case NodeRequest.DismissLoss r -> archive.dismiss(id, r.node());
            case PolicyRequest.ChangePolicy r ->
                new ControlMessage.PolicyAnswer(id, policy.change(r.changes(), caller));
            case PolicyRequest.OrderSite r ->
                new ControlMessage.PolicyAnswer(id, policy.orderSite(r.site(), r.order(), caller));
            case PolicyRequest.Forbid r ->
                new ControlMessage.PolicyAnswer(id, policy.forbid(r.name(), r.forbidden(), caller));
        };
        return result instanceof ControlMessage.Answer answer ? answer : new ControlMessage.ResultAnswer(id, result);
    }

    /** Reserves a place only for a home node that fits this node. */
    private ControlMessage.Answer reserve(Identity home, ControlMessage.ReserveQuestion question)
            throws OperatorException {

        Optional<String> mismatch =
                question.offer().mismatch(home.name(), credentials.self().name(), ProtocolOffer.CURRENT);
        Reservation.Reply reply = mismatch.isPresent()
                ? Reservation.Reply.otherRelease(mismatch.get())
                : handler.reserve(question.request());
        return new ControlMessage.ReserveAnswer(question.id(), reply, ProtocolOffer.CURRENT);
    }

    /** Returns the site of a node if that is another site; empty for a node of the local site. */
    private Optional<String> siteOf(String node) {
        return directory.address(node).flatMap(directory::otherSite);
    }

    /**
     * Returns where a mailbox is. A node answers questions about its guest from the guest's home node, but not from a
     * third site. If the asking member and the mailbox's node belong to two different other sites, this node therefore
     * asks the mailbox's node on behalf of the asking member.
     */
    private MailboxLocation findMailbox(Identity peer, MailboxQuery query) throws OperatorException {
        Optional<String> askingSite = Optional.of(peer.site())
                .filter(site -> !site.equals(credentials.self().site()));
        MailboxLocation location = handler.findMailbox(query);
        Optional<String> mailboxSite = siteOf(location.node());
        return askingSite.isPresent() && mailboxSite.isPresent() && !mailboxSite.equals(askingSite)
                ? peers.locateMailbox(location.node(), query)
                : location;
    }
}
