package org.fulcrum.runtime.cluster.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.ProcessRequest;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.codec.Samples;
import org.fulcrum.runtime.cluster.codec.WireCodec;
import org.fulcrum.runtime.cluster.group.MemberDirectory;
import org.fulcrum.runtime.cluster.group.NodeAddress;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.Envelope;
import org.fulcrum.runtime.cluster.message.ProtocolOffer;
import org.fulcrum.runtime.cluster.message.RequestStream;
import org.fulcrum.runtime.member.membership.FramedRequests;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.ClusterKey;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.wire.StreamServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Questions to a node whose runtime ends and returns. The node is a real stream port, and the test answers. */
@Timeout(60)
class NodeRequestsTest {
    private static final ClusterKey KEY = ClusterKey.create();
    private static final Caller ANN = new Caller("ann", Role.OPERATOR, "n1", 1000);

    private final WireCodec codec = new WireCodec();
    private final MemberDirectory directory = new MemberDirectory("a", false);
    private final Credentials credentials = Credentials.of(KEY, Identity.node("a", "n1"));
    private final BlockingQueue<RequestStream> connections = new LinkedBlockingQueue<>();

    @AutoClose
    private final NodeRequests requests =
            new NodeRequests("n1", credentials, directory, AccessControl.CONSOLE, FramedRequests.opener(credentials));

    private StreamServer port(String certificateName) throws IOException {
        StreamServer port = new StreamServer(
                InetAddress.getLoopbackAddress(), 0, Credentials.of(KEY, Identity.node("a", certificateName)));
        FramedRequests.serve(port, connections::add);
        return port;
    }

    private void announce(StreamServer port) {
        announce(port, NodeRelease.CURRENT);
    }

    private void announce(StreamServer port, NodeRelease release) {
        directory.storeSender(
                Reports.node("n2").address("127.0.0.1:" + port.port()).build(), NodeAddress.create(release));
    }

    private static OperatorException failure(CompletableFuture<?> answer) {
        return assertInstanceOf(
                OperatorException.class,
                assertThrows(ExecutionException.class, answer::get).getCause());
    }

    @Test
    void openQuestionIsRepeatedToRestartedNode() throws Exception {
        try (StreamServer stopped = port("n2");
                StreamServer restarted = port("n2")) {
            announce(stopped);
            CompletableFuture<DrainPlan> plan = requests.send("n2", new NodeRequest.PlanDrain(), ANN);
            Envelope original;
            try (RequestStream first = connections.take()) {
                original = codec.decodeRequest(first.receive());
                announce(restarted);
            }
            try (RequestStream second = connections.take()) {
                assertEquals(new Envelope(ANN, original.question()), codec.decodeRequest(second.receive()));
                second.send(codec.encode(
                        new ControlMessage.ErrorAnswer(original.question().id(), "test", "restarted n2 answers")));
                assertEquals("restarted n2 answers", failure(plan).getMessage());
            }
        }
    }

    @Test
    void acceptedQuestionIsNotRepeated() throws Exception {
        try (StreamServer port = port("n2")) {
            announce(port);
            CompletableFuture<MoveResult> move = requests.send(
                    "n2", new ProcessRequest.MigrateProcess(100, new Destination.Node("n3"), MoveOrder.PLAIN), ANN);
            try (RequestStream stream = connections.take()) {
                stream.send(codec.encode(new ControlMessage.MoveAccepted(
                        codec.decodeRequest(stream.receive()).question().id())));
            }
            assertEquals("node-silent", failure(move).code());
            assertTrue(connections.isEmpty());
        }
    }

    @Test
    void questionIsNotSentToAnotherNodeAtTheSameAddress() throws Exception {
        try (StreamServer port = port("n9")) {
            announce(port);
            String message = String.valueOf(failure(requests.send("n2", new NodeRequest.PlanDrain(), ANN))
                    .getMessage());
            assertTrue(message.endsWith("is spiffe://a/node/n9, which is not the expected node"), message);
            assertTrue(connections.isEmpty());
        }
    }

    /** A busy node may be slow to reserve a place. Only a person who has ordered the move waits for it. */
    @Test
    void reservationForOrderedMoveHasMoreTimeThanOtherQuestions() {
        assertEquals(20_000, reserveTimeoutMillis(5, Optional.empty()));
        assertEquals(5_000, reserveTimeoutMillis(0, Optional.empty()));
        assertEquals(5_000, reserveTimeoutMillis(5, Samples.request(5).motive()));
        assertEquals(
                5_000,
                OpenQuestions.timeoutMillis(new ControlMessage.RequestQuestion(3, new NodeRequest.PlanDrain(), false)));
    }

    private static long reserveTimeoutMillis(long moveId, Optional<MoveOrder.Motive> motive) {
        Reservation.Request r = Samples.request(moveId);
        return OpenQuestions.timeoutMillis(new ControlMessage.ReserveQuestion(
                1,
                new Reservation.Request(r.process(), moveId, r.bytes(), r.uid(), r.cpu(), motive, r.site()),
                ProtocolOffer.CURRENT));
    }

    @Test
    void moveToNodeWithoutCommonProtocolIsRefusedWithoutAQuestion() throws Exception {
        try (StreamServer port = port("n2")) {
            announce(port, new NodeRelease(0, 1, 2, 2));
            assertFalse(requests.exchangesProgramsWith("n2"));
            assertEquals(
                    List.of(
                            Reason.blocker(
                                    "other-release",
                                    "n1 runs release " + NodeRelease.CURRENT.describe()
                                            + " and n2 runs release 0.1 (protocol 2), so they exchange no programs; upgrade n2")),
                    requests.reserve("n2", Samples.request(5)).reasons());
            assertTrue(connections.isEmpty());

            announce(port);
            assertTrue(requests.exchangesProgramsWith("n2"));
        }
    }

    @Test
    void nodeThatLacksAFeatureIsNoTargetUntilItRestarts() throws Exception {
        try (StreamServer port = port("n2")) {
            announce(port);
            assertTrue(requests.exchangesProgramsWith("n2"));
            FutureTask<Reservation.Reply> reply = new FutureTask<>(() -> requests.reserve("n2", Samples.request(5)));
            Thread.startVirtualThread(reply);
            try (RequestStream stream = connections.take()) {
                var question = assertInstanceOf(
                        ControlMessage.ReserveQuestion.class,
                        codec.decodeRequest(stream.receive()).question());
                assertEquals(ProtocolOffer.CURRENT, question.offer());
                stream.send(codec.encode(new ControlMessage.ReserveAnswer(
                        question.id(),
                        Reservation.Reply.otherRelease("n2 lacks features"),
                        new ProtocolOffer(NodeRelease.CURRENT, List.of(), List.of()))));
                assertFalse(reply.get().accepted());
            }
            assertFalse(requests.exchangesProgramsWith("n2"));

            announce(port);
            assertTrue(requests.exchangesProgramsWith("n2"));
        }
    }

    @Test
    void nodeOfRelease04GetsItsOwnLayouts() throws Exception {
        try (StreamServer port = port("n2")) {
            announce(port, NodeRelease.V0_4);
            CompletableFuture<String> target = requests.send("n2", new ProcessRequest.CancelMove(7), ANN);

            try (RequestStream stream = connections.take()) {
                var question = assertInstanceOf(
                        ControlMessage.RequestQuestion.class,
                        codec.decodeRequest(stream.receive()).question());
                assertTrue(question.isOfRelease04());
                stream.send(codec.encodeAnswer(question, new ControlMessage.ResultAnswer(question.id(), "n3")));
                assertEquals("n3", target.get());
            }
        }
    }

    @Test
    void resultOfAnotherRequestIsAWrongAnswer() throws Exception {
        try (StreamServer port = port("n2")) {
            announce(port, NodeRelease.V0_4);
            CompletableFuture<DrainPlan> plan = requests.send("n2", new NodeRequest.PlanDrain(), ANN);

            try (RequestStream stream = connections.take()) {
                long id = codec.decodeRequest(stream.receive()).question().id();
                stream.send(codec.encodeAnswer(
                        new ControlMessage.RequestQuestion(id, new NodeRequest.ShowKeys(), true),
                        new ControlMessage.ResultAnswer(id, "00ff")));
                assertEquals("wrong-answer", failure(plan).code());
            }
        }
    }

    @Test
    void nodeBeforeRelease04GetsNoRequest() throws Exception {
        try (StreamServer port = port("n2")) {
            announce(port, new NodeRelease(0, 3, 3, 3));

            assertEquals(
                    "node n2 runs release 0.3, which is too old for this request; upgrade it",
                    failure(requests.send("n2", new NodeRequest.ShowKeys(), ANN))
                            .getMessage());
            assertTrue(connections.isEmpty());
        }
    }
}
