package org.fulcrum.runtime.node.operator;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.request.NodeRequests;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.security.Caller;

/** Asks nodes whose guests they accept. Leaves out nodes that give no answer in time. Blocks. */
final class PartnerSurvey {
    private static final int MAX_ASKED_AT_ONCE = 64;

    /** The nodes of other sites must answer before the question for them times out. */
    private static final long FOREIGN_TIMEOUT_MILLIS = 2_000;

    private static final long LOCAL_TIMEOUT_MILLIS = 3_000;

    private PartnerSurvey() {}

    /** Asks all nodes of the local site. {@code gate} is the node that asks the other sites. */
    static List<NodePartners> ofAllSites(Membership membership, String gate, Caller caller) {
        NodeRequests requests = membership.controlPlane().requests();
        CompletableFuture<List<NodePartners>> foreign =
                requests.send(gate, new NodeRequest.ListPartners(true), caller).exceptionally(_ -> List.of());
        List<NodePartners> all = new ArrayList<>();
        for (List<MemberTable.Row<NodeReport>> batch : nodes(membership, true)
                .gather(Gatherers.windowFixed(MAX_ASKED_AT_ONCE))
                .toList()) {
            all.addAll(ask(requests, batch, caller, LOCAL_TIMEOUT_MILLIS));
        }
        all.addAll(foreign.join());
        return all;
    }

    /** Asks at most 64 nodes of attached sites. */
    static List<NodePartners> ofOtherSites(Membership membership) {
        return ask(
                membership.controlPlane().requests(),
                nodes(membership, false)
                        .filter(row ->
                                membership.partnerSites().attached(row.report().site()))
                        .limit(MAX_ASKED_AT_ONCE)
                        .toList(),
                Caller.runtimeOf(membership.name()),
                FOREIGN_TIMEOUT_MILLIS);
    }

    private static Stream<MemberTable.Row<NodeReport>> nodes(Membership membership, boolean local) {
        return membership.clusterState().rows().stream()
                .filter(row -> !row.report().observer()
                        && row.report().site().equals(membership.partnerSites().site()) == local);
    }

    private static List<NodePartners> ask(
            NodeRequests requests, List<MemberTable.Row<NodeReport>> nodes, Caller caller, long timeoutMillis) {
        List<CompletableFuture<List<NodePartners>>> answers = nodes.stream()
                .map(row -> requests.send(row.name(), new NodeRequest.ListPartners(false), caller)
                        .thenApply(answer -> answer.stream()
                                .filter(own -> own.node().equals(row.name())
                                        && own.site().equals(row.report().site()))
                                .limit(1)
                                .toList())
                        .exceptionally(_ -> List.of())
                        .completeOnTimeout(List.of(), timeoutMillis, TimeUnit.MILLISECONDS))
                .toList();
        return answers.stream().flatMap(answer -> answer.join().stream()).toList();
    }
}
