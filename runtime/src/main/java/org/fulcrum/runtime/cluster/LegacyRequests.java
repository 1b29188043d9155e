package org.fulcrum.runtime.cluster;

import com.esotericsoftware.kryo.KryoException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.cluster.OpenQuestions.OpenQuestion;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.Reservation;
import org.fulcrum.runtime.security.Identity;
import org.jgroups.Address;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges requests with members of release 1b1cbce while a cluster is upgraded. That release sends requests through
 * the group, where no certificate names the caller. So only members with {@code security=off} use this class.
 * Thread-safe.
 *
 * @param dispatcher answers the requests to this node; empty on consoles, and while the node starts
 */
record LegacyRequests(
        Identity self,
        MemberDirectory directory,
        OpenQuestions openQuestions,
        CompletableFuture<Group> group,
        Supplier<Optional<RequestDispatcher>> dispatcher) {
    private static final Logger LOG = LoggerFactory.getLogger(LegacyRequests.class);
    private static final WireCodec CODEC = new WireCodec();
    private static final String OTHER_RELEASE = "other-release";

    /** Returns the address of a node of release 1b1cbce; empty for other nodes. */
    Optional<Address> addressOf(String node) {
        return directory.address(node).filter(NodeAddress::isLegacy).filter(directory::canReach);
    }

    void send(Address member, OpenQuestion open) {
        try {
            Optional<byte[]> bytes = LegacyQuestions.encode(open.request());
            if (bytes.isPresent()) {
                group.join().sendReliably(member, bytes.get());
            } else if (open.request().question() instanceof ControlMessage.ReserveQuestion) {
                open.receive(moveRefusal(open.id(), open.node()));
            } else {
                open.fail(OTHER_RELEASE, open.node() + " runs release 1b1cbce, which lacks this request; upgrade it");
            }
        } catch (WireException | KryoException notSent) {
            open.fail("not-sent", String.valueOf(notSent.getMessage()));
        }
    }

    void receiveQuestion(Address from, byte[] bytes) throws WireException {
        Identity sender = Identity.node(directory.otherSite(from).orElse(self.site()), nameOf(from));
        Request request = LegacyQuestions.decode(
                bytes, sender, node -> directory.identity(node).orElse(self).site());
        dispatcher
                .get()
                .ifPresentOrElse(
                        own -> own.dispatch(sender, "", request, answer -> reply(from, answer)),
                        () -> reply(
                                from,
                                new ControlMessage.ErrorAnswer(
                                        request.question().id(),
                                        "not-now",
                                        self.name() + " is starting, or runs no programs")));
    }

    /** Handles a message that has the same layout in both releases. */
    void receive(Address from, ControlMessage message) {
        if (message instanceof ControlMessage.Answer answer) {
            openQuestions.receive(nameOf(from), answer);
        } else if (message instanceof ControlMessage.ReserveQuestion question) {
            reply(from, moveRefusal(question.id(), nameOf(from)));
        }
    }

    private String nameOf(Address member) {
        return directory.nameOf(member).orElse("unknown");
    }

    /** Body and deputy share the handling of each system call, so both must have the same release. */
    private static ControlMessage.Answer moveRefusal(long id, String legacyNode) {
        Reason reason = Reason.blocker(
                OTHER_RELEASE,
                legacyNode + " runs release 1b1cbce, which exchanges no programs with later releases; upgrade it");
        return new ControlMessage.ReserveAnswer(id, new Reservation.Reply(List.of(reason), "", 0, ""));
    }

    private void reply(Address member, ControlMessage.Answer answer) {
        CompletableFuture<?> unusedEnd = group.thenAccept(joined -> {
            try {
                joined.sendReliably(member, CODEC.encode(answer));
            } catch (WireException notSent) {
                LOG.warn(LogEvent.NETWORK_ERROR, "cannot answer {}: {}", member, notSent.getMessage());
            }
        });
    }
}
