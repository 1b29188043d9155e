package org.fulcrum.runtime.cluster;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.move.Peers;
import org.jgroups.Address;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes questions of other members to {@link PeerRequestHandler} and sends the answers. Each question runs on its own
 * virtual thread, at most 256 at a time.
 */
final class RequestDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(RequestDispatcher.class);

    private final Supplier<PeerRequestHandler> handler;
    private final Peers peers;
    private final MemberDirectory directory;
    private final BiConsumer<Address, ControlMessage.Answer> reply;
    private final Semaphore permits = new Semaphore(OpenQuestions.MAX_QUESTIONS);

    /**
     * Creates a dispatcher.
     *
     * @param handler returns the current handler, which answers the questions
     * @param peers asks other nodes where a mailbox is
     * @param directory knows the site of each node
     * @param reply sends an answer to the member that asked
     */
    RequestDispatcher(
            Supplier<PeerRequestHandler> handler,
            Peers peers,
            MemberDirectory directory,
            BiConsumer<Address, ControlMessage.Answer> reply) {
        this.handler = handler;
        this.peers = peers;
        this.directory = directory;
        this.reply = reply;
    }

    void dispatch(Address from, ControlMessage.Question question) {
        if (!permits.tryAcquire()) {
            String text = "this node already answers " + OpenQuestions.MAX_QUESTIONS + " questions; try again later";
            reply.accept(from, new ControlMessage.ErrorAnswer(question.id(), "busy", text));
            return;
        }
        Thread.ofVirtual().name("answer-" + question.id()).start(() -> {
            try {
                answer(from, question);
            } finally {
                permits.release();
            }
        });
    }

    private void answer(Address from, ControlMessage.Question question) {
        long id = question.id();
        try {
            Optional<String> otherSite = directory.otherSite(from);
            if (otherSite.isPresent()) {
                checkAllowed(otherSite.get(), question);
            }
            switch (question) {
                case ControlMessage.ExplainQuestion q -> {
                    Optional<Destination> to = q.destination().map(Destination::parse);
                    reply.accept(
                            from,
                            new ControlMessage.ExplainAnswer(id, handler.get().explain(q.pid(), to, q.uid())));
                }
                case ControlMessage.ReserveQuestion q ->
                    reply.accept(
                            from,
                            new ControlMessage.ReserveAnswer(id, handler.get().reserve(q.request())));
                case ControlMessage.MoveQuestion q -> move(from, q);
                case ControlMessage.JobQuestion q ->
                    reply.accept(
                            from, new ControlMessage.JobAnswer(id, handler.get().admitJob(q.owner())));
                case ControlMessage.FilesQuestion q ->
                    reply.accept(
                            from,
                            new ControlMessage.FilesAnswer(id, handler.get().compareFiles(q.user(), q.files())));
                case ControlMessage.AvailabilityQuestion q ->
                    reply.accept(
                            from,
                            new ControlMessage.AvailabilityAnswer(
                                    id, handler.get().changeAvailability(q.order(), q.reason(), q.by(), q.uid())));
                case ControlMessage.TermsQuestion q ->
                    reply.accept(
                            from,
                            new ControlMessage.TermsAnswer(
                                    id, handler.get().changeTerms(q.pid(), q.change(), q.uid())));
                case ControlMessage.MailQuestion q ->
                    reply.accept(from, new ControlMessage.MailAnswer(id, findMailbox(otherSite, q.query())));
                case ControlMessage.PlanQuestion q ->
                    reply.accept(
                            from,
                            new ControlMessage.PlanAnswer(id, handler.get().planDrain(q.uid())));
            }
        } catch (OperatorException refused) {
            reply.accept(from, ControlMessage.ErrorAnswer.of(id, refused));
        } catch (RuntimeException failed) {
            LOG.error("could not answer {}", question, failed);
            reply.accept(from, new ControlMessage.ErrorAnswer(id, "internal", failed.toString()));
        }
    }

    /**
     * Refuses questions that members of another site may not ask. They may ask whether this node accepts a process of
     * their site. They may examine and move processes of this node that run at their site. They may ask for a mailbox
     * if {@link PeerRequestHandler#mayAskForMailbox} allows this. They may compare files if this node accepts their
     * guests. Everything else is refused.
     */
    private void checkAllowed(String site, ControlMessage.Question question) throws OperatorException {
        boolean allowed = switch (question) {
            case ControlMessage.ReserveQuestion q -> q.request().site().equals(site);
            case ControlMessage.ExplainQuestion q -> runsAt(site, q.pid());
            case ControlMessage.MoveQuestion q -> runsAt(site, q.pid());
            case ControlMessage.AvailabilityQuestion q -> false;
            case ControlMessage.PlanQuestion q -> false;
            case ControlMessage.JobQuestion q -> false;
            case ControlMessage.FilesQuestion q ->
                q.user().site().equals(site) && handler.get().acceptsGuestsOf(site);
            case ControlMessage.MailQuestion q -> handler.get().mayAskForMailbox(site, q.query());
            case ControlMessage.TermsQuestion q -> false;
        };
        if (!allowed) {
            throw new OperatorException(
                    "other-site",
                    "site " + site + " may ask this node only about processes that run at that site or belong to it");
        }
    }

    private boolean runsAt(String site, int pid) {
        return handler.get()
                .hostOf(pid)
                .flatMap(this::siteOf)
                .filter(site::equals)
                .isPresent();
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
    private MailboxLocation findMailbox(Optional<String> askingSite, MailboxQuery query) throws OperatorException {
        MailboxLocation location = handler.get().findMailbox(query);
        Optional<String> mailboxSite = siteOf(location.node());
        return askingSite.isPresent() && mailboxSite.isPresent() && !mailboxSite.equals(askingSite)
                ? peers.locateMailbox(location.node(), query)
                : location;
    }

    private void move(Address from, ControlMessage.MoveQuestion q) throws OperatorException {
        var ended = handler.get().move(q.pid(), Destination.parse(q.destination()), q.order(), q.uid());
        reply.accept(from, new ControlMessage.MoveAccepted(q.id()));
        CompletableFuture<?> unusedReply = ended.whenComplete((MoveResult result, Throwable failed) -> reply.accept(
                from,
                failed == null
                        ? new ControlMessage.MoveEnded(q.id(), result)
                        : new ControlMessage.ErrorAnswer(q.id(), "internal", failed.toString())));
    }
}
