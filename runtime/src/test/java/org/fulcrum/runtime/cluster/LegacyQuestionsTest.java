package org.fulcrum.runtime.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.Role;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The codec of release 1b1cbce has written the bytes of this test. */
class LegacyQuestionsTest {
    private static final Identity SENDER = Identity.node("a", "n1");
    private static final Caller ROOT = new Caller("root", Role.ADMIN, "n1", 0);
    private static final Caller USER = new Caller("uid:1000", Role.OWNER, "n1", 1000);

    static Stream<Arguments> requests() {
        return Stream.of(
                Arguments.of(
                        new Request(USER, new ControlMessage.ExplainQuestion(1, 4711, Optional.of("n2"))),
                        "0c010100000000000000e8030000671200000102006e32"),
                Arguments.of(
                        new Request(
                                USER,
                                new ControlMessage.MoveQuestion(2, 4711, "n2", new MoveOrder(true, Optional.empty()))),
                        "0d030200000000000000e80300006712000002006e320100"),
                Arguments.of(
                        new Request(
                                ROOT, new ControlMessage.AvailabilityQuestion(3, NodeAvailability.Order.DRAIN, "disk")),
                        "15010300000000000000000000000104006469736b0700726f6f74406e31"),
                Arguments.of(new Request(ROOT, new ControlMessage.PlanQuestion(4)), "1601040000000000000000000000"),
                Arguments.of(
                        new Request(USER, new ControlMessage.TermsQuestion(5, 4711, ProcessTerms.Change.NOT_AUTOMATIC)),
                        "1a010500000000000000e80300006712000000010000"),
                Arguments.of(
                        new Request(
                                Caller.runtimeOf("n1"),
                                new ControlMessage.MailQuestion(
                                        6,
                                        new MailboxQuery(
                                                new Address("n1", 1, 2), new Address("n2", 3, 4), "a", 1000, SENDER))),
                        "1c02060000000000000002006e3101000000020000000000000002006e32030000000400000000000000e8030000"));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void requestHasTheBytesOfTheOldRelease(Request request, String hex) throws WireException {
        byte[] bytes = HexFormat.of().parseHex(hex);
        assertTrue(LegacyQuestions.isQuestion(bytes, 0, bytes.length));
        assertEquals(request, LegacyQuestions.decode(bytes, SENDER, node -> "a"));
        assertArrayEquals(bytes, LegacyQuestions.encode(request).orElseThrow());
        assertThrows(WireException.class, () -> LegacyQuestions.decode(Arrays.copyOf(bytes, 12), SENDER, node -> "a"));
    }
}
