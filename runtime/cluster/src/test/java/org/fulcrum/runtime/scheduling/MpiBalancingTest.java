package org.fulcrum.runtime.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.postal.mailbox.RankCounters;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.mpi.MpiJobStatus;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.Request;
import org.fulcrum.runtime.api.request.RequestSender;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.Aggressiveness;
import org.fulcrum.runtime.core.balance.Automation;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.mailbox.RankReading;
import org.fulcrum.runtime.move.AllWelcome;
import org.fulcrum.runtime.move.ScriptedEngine;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.junit.jupiter.api.Test;

/** Tests the way from the counters of two ranks on n1 to the orders of their planner. Node n2 is idle. */
class MpiBalancingTest {
    private static final int UID = 1000;
    private static final List<ProcessKey> RANKS = List.of(new ProcessKey("n1", 100), new ProcessKey("n1", 101));

    private final ScriptedEngine engine = new ScriptedEngine("n1", UID, new AllWelcome());
    private final List<String> orders = new ArrayList<>();
    private long nowMillis;
    private List<MemberTable.Row<NodeReport>> rows = List.of();
    private int mailboxUid = UID;
    private Parameters parameters = Parameters.DEFAULT;
    private boolean plannerIsTooOld;
    private ProcessTerms terms = ProcessTerms.DEFAULT;
    private final PeerEstimates estimates = new PeerEstimates(() -> nowMillis);
    private final BalanceInputs inputs = new BalanceInputs(
            "n1",
            () -> rows,
            () -> parameters,
            new PartnerSites("a", List.of(), false, () -> PartnerSites.Orders.NONE),
            estimates);
    private final MpiBalancing balancing = new MpiBalancing(
            inputs,
            engine,
            new EndlessMoves(),
            new BalanceReview(inputs, new RecordedLedger(), () -> nowMillis),
            _ -> new LocalRequests(),
            () -> nowMillis);

    private final class EndlessMoves implements MoveOrders {
        @Override
        public CompletableFuture<MoveResult> move(ProcessKey process, String node, MoveOrder order) {
            orders.add(node);
            return new CompletableFuture<>();
        }

        @Override
        public CompletableFuture<Verdict> explain(ProcessKey process, String node) {
            throw new AssertionError("a planner orders moves without a preflight");
        }
    }

    private final class LocalRequests implements RequestSender {
        @Override
        public <R> CompletableFuture<R> send(Optional<String> node, Request<R> request) {
            return plannerIsTooOld
                    ? CompletableFuture.failedFuture(new OperatorException("other-release", "too old"))
                    : CompletableFuture.completedFuture(
                            request.cast(balancing.receive((NodeRequest.ReportRanks) request)));
        }
    }

    private static MemberTable.Row<NodeReport> row(String name, List<HomeReport> homes) {
        NodeReading reading = new NodeReading(1, 2000, 1, homes.size(), homes.size(), 8L << 30, 7L << 30, 0, 0, 0, 0);
        return new MemberTable.Row<>(
                name, Reports.node(name).site("a").reading(reading).homes(homes).build(), 100);
    }

    /** Each rank uses half of the CPU, and polls for a tenth of each second. */
    private void run(int seconds) {
        for (int second = 0; second < seconds; second++) {
            nowMillis += 1_000;
            List<HomeReport> homes = new ArrayList<>();
            for (int rank = 0; rank < RANKS.size(); rank++) {
                var sent = Map.of(1 - rank, new RankCounters.Traffic(nowMillis, nowMillis));
                long polling = nowMillis * 100_000;
                var counters = new RankCounters(new Address("n1", 100, 9), rank, 2, polling, polling, 0, sent);
                engine.setRank(new RankReading(RANKS.get(rank), mailboxUid, counters));
                homes.add(Reports.home("n1", RANKS.get(rank).pid())
                        .uid(UID)
                        .demand(1)
                        .cpuPercent(50)
                        .aliveMillis(nowMillis)
                        .terms(terms)
                        .build());
            }
            rows = List.of(row("n1", homes), row("n2", List.of()));
            balancing.update(rows.getFirst().report());
        }
    }

    private boolean isPlanned() {
        return estimates.isHeldOrPlanned(RANKS.getFirst().toString());
    }

    @Test
    void plannerOwnsTheRanksAndOrdersOneMigration() {
        run(20);
        assertEquals(List.of("n2"), orders);
        assertTrue(isPlanned());
    }

    @Test
    void plannerOwnsTheRanksAsSoonAsLoadBalancingIsSwitchedOn() {
        parameters = Parameters.of(Automation.MANUAL, Aggressiveness.BALANCED);
        run(5);
        assertFalse(isPlanned());

        parameters = Parameters.DEFAULT;
        balancing.update(rows.getFirst().report());

        assertTrue(isPlanned());
    }

    @Test
    void ranksWithoutLoadBalancingStayAndOnlyTheirUserSeesWhy() throws OperatorException {
        terms = new ProcessTerms(ProcessTerms.Kind.NORMAL, false);
        run(20);
        assertEquals(List.of(), orders);

        MpiJobStatus job = balancing
                .explain(new NodeRequest.ExplainMpiJobs(RANKS, ""), new Caller("ada", Role.OWNER, "n1", UID))
                .getFirst();
        assertEquals(0.4, job.ranks().getFirst().times().computing(), 1e-9);
        assertTrue(job.decision().contains("--no-auto"), job::decision);
        Caller other = new Caller("bob", Role.OWNER, "n1", UID + 1);
        assertEquals(
                "not-yours",
                assertThrows(
                                OperatorException.class,
                                () -> balancing.explain(new NodeRequest.ExplainMpiJobs(RANKS, ""), other))
                        .code());
    }

    @Test
    void mailboxThatNamesTheProcessOfAnotherUserIsIgnored() {
        mailboxUid = UID + 1;
        run(20);
        assertEquals(List.of(), orders);
        assertFalse(isPlanned());
    }

    @Test
    void ranksReturnToTheRulesForSingleProcessesIfTheirPlannerFails() {
        run(2);
        assertTrue(isPlanned());
        plannerIsTooOld = true;
        run(1);
        assertFalse(isPlanned());
    }

    @Test
    void ranksThatMayLeaveTheSiteKeepTheRulesForSingleProcesses() {
        terms = new ProcessTerms(ProcessTerms.Kind.NORMAL, true, true);
        run(20);
        assertEquals(List.of(), orders);
        assertFalse(isPlanned());
    }
}
