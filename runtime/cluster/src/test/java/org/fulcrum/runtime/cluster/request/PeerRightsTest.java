package org.fulcrum.runtime.cluster.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.ProcessRequest;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.codec.Samples;
import org.fulcrum.runtime.cluster.group.MemberDirectory;
import org.fulcrum.runtime.cluster.json.RequestSamples;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.move.ScriptedEngine;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.Role;
import org.jgroups.protocols.relay.SiteUUID;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node n1 of site a is asked. Its process 1 runs on m1 of site b, and its process 2 at home. */
class PeerRightsTest {
    private static final Identity M1 = Identity.node("b", "m1");

    private final Credentials credentials = Credentials.off(Identity.node("a", "n1"));
    private final MemberDirectory directory = new MemberDirectory("a", true);

    /** Knows the two processes, and grants other sites nothing. */
    private final PeerRequestHandler handler = (PeerRequestHandler) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {PeerRequestHandler.class},
            (proxy, method, arguments) -> arguments[0] instanceof Integer pid
                    ? Optional.of(ScriptedEngine.process("n1", pid, 1000, pid == 1 ? "m1" : "n1", Optional.empty()))
                    : false);

    PeerRightsTest() {
        Map.of("n2", "a", "m1", "b", "m2", "b", "k1", "c")
                .forEach((node, site) ->
                        directory.storeSender(Reports.node(node).build(), new SiteUUID(UUID.randomUUID(), node, site)));
    }

    private String result(Identity peer, ControlMessage.Question question) {
        try {
            new PeerRights(credentials, directory, handler).check(peer, question);
            return "ok";
        } catch (OperatorException refused) {
            return refused.code();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "b,m1,1,home,ok",
        "b,m1,1,n2,ok",
        "b,m1,1,m2,ok",
        "b,m1,1,k1,other-site",
        "b,m1,1,unknown,other-site",
        "b,m1,2,m1,other-site",
        "c,k1,1,k1,other-site",
        "b,n2,1,home,other-site"
    })
    void siteMovesOnlyItsGuestsAndNotToAThirdSite(String site, String node, int pid, String to, String expected) {
        assertEquals(
                expected,
                result(
                        Identity.node(site, node),
                        new ControlMessage.RequestQuestion(
                                1,
                                new ProcessRequest.MigrateProcess(pid, Destination.parse(to), MoveOrder.PLAIN),
                                false)));
    }

    @Test
    void everyKindOfQuestionIsRefusedWithoutAGrant() {
        for (ControlMessage sample : Samples.all().values()) {
            if (sample instanceof ControlMessage.Question question) {
                assertNotEquals("ok", result(M1, question), question::toString);
                assertEquals(
                        question instanceof ControlMessage.NodeQuestion ? "not-a-node" : "ok",
                        result(Identity.person("a", "ann", Role.ADMIN), question));
            }
        }
    }

    @Test
    void everyKindOfRequestIsRefusedToAnotherSiteWithoutAGrant() {
        for (NodeRequest<?> request : RequestSamples.ofRelease04()) {
            assertEquals(
                    "other-site", result(M1, new ControlMessage.RequestQuestion(1, request, false)), request::toString);
        }
    }

    @Test
    void forbiddenNodeIsRefusedOnItsOpenConnection() {
        credentials.forbid(holder -> holder.name().equals("n2"));
        assertEquals(
                "forbidden",
                result(
                        Identity.node("a", "n2"),
                        new ControlMessage.RequestQuestion(1, new NodeRequest.PlanDrain(), false)));
    }
}
