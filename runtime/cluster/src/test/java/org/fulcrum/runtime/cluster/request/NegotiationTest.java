package org.fulcrum.runtime.cluster.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.cluster.codec.Samples;
import org.fulcrum.runtime.cluster.group.MemberDirectory;
import org.fulcrum.runtime.cluster.message.ArchiveRequests;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.ControlMessage.ReserveAnswer;
import org.fulcrum.runtime.cluster.message.Envelope;
import org.fulcrum.runtime.cluster.message.ProtocolOffer;
import org.fulcrum.runtime.move.rules.Peers;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The home node n1 asks n2 for a place. n2 runs this release, and has room for each program. */
@Timeout(60)
class NegotiationTest {
    private static final String TARGET = "n2 runs release " + NodeRelease.CURRENT.describe();
    private static final int PROTOCOL = NodeRelease.CURRENT.maxProtocol();
    private static final NodeRelease LATER = new NodeRelease(9, 1, PROTOCOL, PROTOCOL + 1);
    private static final List<String> FEATURES = ProtocolOffer.CURRENT.features();
    private static final List<String> MORE_FEATURES =
            Stream.concat(FEATURES.stream(), Stream.of("future")).toList();

    private final AtomicInteger reservations = new AtomicInteger();
    private final RequestDispatcher target = new RequestDispatcher(
            Credentials.off(Identity.node("a", "n2")),
            collaborator(PeerRequestHandler.class),
            collaborator(PolicyOrders.class),
            collaborator(ArchiveRequests.class),
            collaborator(JobRequestHandler.class),
            collaborator(AccessControl.class),
            collaborator(Peers.class),
            new MemberDirectory("a", false),
            0);

    /** Returns an object that trusts each caller, counts reservations, and does nothing else. */
    private <T> T collaborator(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "verify" -> arguments[1];
                    case "reserve" ->
                        new Reservation.Reply(List.of(), "10.0.0.2", 7801, "token " + reservations.incrementAndGet());
                    case "planDrain" -> new DrainPlan("n2", List.of(), List.of(), 0, 0);
                    default -> true;
                }));
    }

    private ReserveAnswer ask(ProtocolOffer offer) {
        CompletableFuture<ControlMessage.Answer> answer = new CompletableFuture<>();
        var question = new ControlMessage.ReserveQuestion(1, Samples.request(5), offer);
        target.dispatch(Identity.node("a", "n1"), "", new Envelope(Caller.runtimeOf("n1"), question), answer::complete);
        return assertInstanceOf(ReserveAnswer.class, answer.join());
    }

    private void assertRefused(ReserveAnswer answer, String text) {
        assertEquals(
                List.of(Reason.blocker("other-release", text)), answer.reply().reasons());
        assertEquals(0, reservations.get());
    }

    @Test
    void laterReleaseWithCommonProtocolAndUnknownOptionalFlagGetsAPlace() {
        ReserveAnswer answer = ask(new ProtocolOffer(LATER, MORE_FEATURES, FEATURES));
        assertTrue(answer.reply().accepted());
        assertEquals(1, reservations.get());
        assertEquals(ProtocolOffer.CURRENT, answer.offer());
    }

    @Test
    void laterReleaseWithoutCommonProtocolIsRefused() {
        assertRefused(
                ask(new ProtocolOffer(new NodeRelease(9, 1, 200, 201), FEATURES, FEATURES)),
                "n1 runs release 9.1 (protocols 200 to 201) and " + TARGET
                        + ", so they exchange no programs; upgrade n2");
    }

    @Test
    void moveIsRefusedIfTheTargetLacksARequiredFeature() {
        assertRefused(
                ask(new ProtocolOffer(LATER, MORE_FEATURES, MORE_FEATURES)),
                "n1 runs release " + LATER.describe() + " and " + TARGET
                        + ", but n2 lacks future; install the same release on both nodes");
    }

    @Test
    void moveIsRefusedIfTheHomeNodeLacksARequiredFeature() {
        List<String> features =
                FEATURES.stream().filter(flag -> !flag.equals("mailboxes")).toList();
        assertRefused(
                ask(new ProtocolOffer(LATER, features, features)),
                TARGET + " and n1 runs release " + LATER.describe()
                        + ", but n1 lacks mailboxes; install the same release on both nodes");
    }

    @Test
    void planOfADrainIsAcknowledgedBeforeItsWorkBegins() {
        CompletableFuture<ControlMessage.Answer> first = new CompletableFuture<>();
        Envelope request = new Envelope(
                Caller.runtimeOf("n1"), new ControlMessage.RequestQuestion(1, new NodeRequest.PlanDrain(), false));
        target.dispatch(Identity.node("a", "n1"), "", request, first::complete);
        assertInstanceOf(ControlMessage.MoveAccepted.class, first.join());
    }
}
