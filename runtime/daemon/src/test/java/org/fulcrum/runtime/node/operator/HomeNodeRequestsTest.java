package org.fulcrum.runtime.node.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Policies;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.request.Request;
import org.fulcrum.runtime.api.request.RequestSender;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.member.membership.ClusterState;
import org.fulcrum.runtime.move.AllWelcome;
import org.fulcrum.runtime.move.ScriptedEngine;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.remotestart.JobConnections;
import org.fulcrum.runtime.remotestart.JobRules;
import org.fulcrum.runtime.remotestart.JobTicket;
import org.fulcrum.runtime.scheduling.AvailabilityFile;
import org.fulcrum.runtime.scheduling.BalanceInputs;
import org.fulcrum.runtime.scheduling.BalanceReview;
import org.fulcrum.runtime.scheduling.DrainPreview;
import org.fulcrum.runtime.scheduling.MoveOrders;
import org.fulcrum.runtime.scheduling.MpiBalancing;
import org.fulcrum.runtime.scheduling.NodeDrain;
import org.fulcrum.runtime.scheduling.PartnerSites;
import org.fulcrum.runtime.scheduling.PeerEstimates;
import org.fulcrum.runtime.scheduling.ProcessSender;
import org.fulcrum.runtime.scheduling.RecordedLedger;
import org.fulcrum.runtime.scheduling.Steering;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.slurm.node.SlurmAdmission;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which users may send requests for a process, and which node is chosen as {@code best}. */
class HomeNodeRequestsTest {
    private static final Caller OWNER = new Caller("ada", Role.OWNER, "n1", 1000);
    private static final Caller OTHER_USER = new Caller("bob", Role.OWNER, "n1", 1001);
    private static final Caller ROOT = new Caller("root", Role.ADMIN, "n1", 0);

    private final ClusterState clusterState =
            new ClusterState("n1", "a", Policies::defaultPolicy, member -> Optional.empty(), removed -> {});
    private final ScriptedEngine engine = new ScriptedEngine("n1", OWNER.uid(), new AllWelcome());
    private final List<NodeAvailability.State> reportedStates = new ArrayList<>();
    private final HomeNodeRequests requests;

    HomeNodeRequestsTest(@TempDir Path directory) {
        MoveOrders unusedMoves = new MoveOrders() {
            @Override
            public CompletableFuture<MoveResult> move(ProcessKey process, String node, MoveOrder order) {
                throw new AssertionError("this test drains no node");
            }

            @Override
            public CompletableFuture<Verdict> explain(ProcessKey process, String node) {
                throw new AssertionError("this test plans no drain");
            }
        };
        RequestSender unusedRequests = new RequestSender() {
            @Override
            public <R> CompletableFuture<R> send(Optional<String> node, Request<R> request) {
                throw new AssertionError("this test has no MPI job");
            }
        };
        BalanceInputs inputs = new BalanceInputs(
                "n1",
                clusterState::rows,
                () -> Parameters.DEFAULT,
                new PartnerSites("a", List.of(), false, () -> PartnerSites.Orders.NONE),
                new PeerEstimates(() -> 0));
        NodeDrain nodeDrain = new NodeDrain(
                inputs,
                engine,
                new ProcessSender(unusedMoves, inputs.estimates()),
                new AvailabilityFile(directory),
                () -> {});
        requests = new HomeNodeRequests(
                inputs,
                engine,
                clusterState,
                nodeDrain,
                new DrainPreview(inputs, engine, unusedMoves),
                new JobAdmission("n1", () -> JobRules.DEFAULT, (_, _, _) -> new JobTicket("127.0.0.1", 7801, "")),
                new ForbiddenNodes(
                        engine,
                        new JobConnections("n1", directory),
                        Credentials.off(Identity.node("a", "n1")).watches()),
                new SlurmAdmission() {
                    @Override
                    public Optional<String> guestRefusal(Reservation.Request request) {
                        return Optional.empty();
                    }

                    @Override
                    public Optional<String> homeRefusal() {
                        return Optional.empty();
                    }
                },
                new MpiBalancing(
                        inputs,
                        engine,
                        unusedMoves,
                        new BalanceReview(inputs, new RecordedLedger(), () -> 0),
                        _ -> unusedRequests,
                        () -> 0),
                new Steering(inputs, new ProcessSender(unusedMoves, inputs.estimates()), () -> 0, Optional.empty()),
                () -> reportedStates.add(nodeDrain.availability().state()));
        engine.homes.add(ScriptedEngine.process("n1", 100, OWNER.uid(), "n1", Optional.empty()));
        engine.movesMayEnd.complete(null);
    }

    private void receiveReport(String name, double load, boolean observer) {
        receiveReport(name, load, observer, CpuFeatures.of(List.of("avx2")));
    }

    private void receiveReport(String name, double load, boolean observer, CpuFeatures cpu) {
        NodeReading reading = new NodeReading(2, 2000, 1, 0, load, 1L << 33, 1L << 32, -1, -1, -1, -1);
        NodeReport report =
                Reports.node(name).observer(observer).reading(reading).cpu(cpu).build();
        if (name.equals("n1")) {
            clusterState.updateOwnReport(report);
        } else {
            clusterState.receiveNews(report);
        }
    }

    @Test
    void ownReportShowsACordonBeforeTheOrderIsAnswered() throws Exception {
        requests.changeAvailability(NodeAvailability.Order.CORDON, "", ROOT);
        assertEquals(List.of(NodeAvailability.State.CORDONED), reportedStates);
    }

    @Test
    void onlyOwnerAndRootMayRequestMoves() throws Exception {
        assertTrue(requests.explain(100, Optional.empty(), OWNER).possible());
        assertTrue(requests.explain(100, Optional.empty(), ROOT).possible());
        OperatorException refused =
                assertThrows(OperatorException.class, () -> requests.explain(100, Optional.empty(), OTHER_USER));
        assertEquals("not-yours", refused.code());
        assertThrows(
                OperatorException.class, () -> requests.move(100, new Destination.Home(), MoveOrder.PLAIN, OTHER_USER));
    }

    @Test
    void bestIsTheIdleNodeAndTheReasonIsReported() throws Exception {
        receiveReport("n1", 4, false);
        receiveReport("n2", 0, false);
        receiveReport("console", 0, true);
        Verdict verdict = requests.explain(100, Optional.of(new Destination.Best()), OWNER);
        assertTrue(verdict.reasons().getFirst().text().startsWith("n2 is best. n2: demand 0.00 on"));
        MoveResult result = requests.move(100, new Destination.Best(), MoveOrder.PLAIN, OWNER)
                .join();
        assertEquals(
                "n2", assertInstanceOf(MoveResult.Moved.class, result).cost().to());
    }

    @Test
    void processStaysIfItsCurrentNodeIsBest() throws Exception {
        receiveReport("n1", 1, false);
        receiveReport("n2", 3, false);
        MoveResult result = requests.move(100, new Destination.Best(), MoveOrder.PLAIN, OWNER)
                .join();
        Reason reason =
                assertInstanceOf(MoveResult.Refused.class, result).reasons().getFirst();
        assertEquals("no-better-node", reason.code());
        assertTrue(reason.text().startsWith("no node is better than n1"), reason::text);
    }

    @Test
    void bestSkipsNodesWithoutNeededCpuFeatures() throws Exception {
        receiveReport("n1", 4, false);
        receiveReport("n2", 0, false, CpuFeatures.NONE);
        receiveReport("n3", 1, false);
        MoveResult result = requests.move(100, new Destination.Best(), MoveOrder.PLAIN, OWNER)
                .join();
        assertEquals(
                "n3", assertInstanceOf(MoveResult.Moved.class, result).cost().to());
    }

    @Test
    void bestMayLackCpuFeaturesIfMismatchIsAllowed() throws Exception {
        receiveReport("n1", 4, false);
        receiveReport("n2", 0, false, CpuFeatures.NONE);
        receiveReport("n3", 1, false);
        MoveResult allowed = requests.move(100, new Destination.Best(), MoveOrder.PLAIN.withCpuMismatchAllowed(), OWNER)
                .join();
        assertEquals(
                "n2", assertInstanceOf(MoveResult.Moved.class, allowed).cost().to());
    }

    @Test
    void onlyRootMayCordonDrainOrOpenNode() throws Exception {
        OperatorException refused = assertThrows(
                OperatorException.class, () -> requests.changeAvailability(NodeAvailability.Order.CORDON, "", OWNER));
        assertEquals("not-root", refused.code());
        assertThrows(OperatorException.class, () -> requests.planDrain(OWNER));
        requests.changeAvailability(NodeAvailability.Order.CORDON, "why", ROOT);
        assertTrue(engine.guestRefusal.orElseThrow().contains("by root@n1: why"));
        requests.changeAvailability(NodeAvailability.Order.OPEN, "", ROOT);
        assertTrue(engine.guestRefusal.isEmpty());
    }

    @Test
    void ownerMayLowerTheClassButNotRaiseIt() throws Exception {
        ProcessTerms.Change overdue = new ProcessTerms.Change(Optional.of(ProcessTerms.Kind.OVERDUE), Optional.empty());
        ProcessTerms.Change urgent = new ProcessTerms.Change(Optional.of(ProcessTerms.Kind.URGENT), Optional.empty());
        ProcessTerms.Change normal = new ProcessTerms.Change(Optional.of(ProcessTerms.Kind.NORMAL), Optional.empty());
        assertEquals(refusal(urgent, OWNER), "not-root");
        assertEquals(
                ProcessTerms.Kind.OVERDUE,
                requests.changeTerms(100, overdue, OWNER).kind());
        assertEquals(refusal(normal, OWNER), "not-root");
        assertEquals(refusal(ProcessTerms.Change.NOT_AUTOMATIC, OWNER), "not-root");
        assertEquals(refusal(overdue, OTHER_USER), "not-yours");
        assertEquals(
                ProcessTerms.Kind.URGENT,
                requests.changeTerms(100, urgent, ROOT).kind());
        assertEquals(ProcessTerms.DEFAULT, requests.changeTerms(100, normal, OWNER));
        assertFalse(requests.changeTerms(100, ProcessTerms.Change.NOT_AUTOMATIC, OWNER)
                .automatic());
    }

    private String refusal(ProcessTerms.Change change, Caller caller) {
        return assertThrows(OperatorException.class, () -> requests.changeTerms(100, change, caller))
                .code();
    }

    @Test
    void drainedNodeIsNeverBestEvenIfIdle() throws Exception {
        receiveReport("n1", 4, false);
        receiveReport("n3", 2, false);
        NodeReading idle = new NodeReading(2, 2000, 1, 0, 0, 1L << 33, 1L << 32, -1, -1, -1, -1);
        NodeAvailability drained = NodeAvailability.OPEN.withState(NodeAvailability.State.DRAINED, 0, List.of());
        clusterState.receiveNews(
                Reports.node("n2").reading(idle).availability(drained).build());
        Verdict verdict = requests.explain(100, Optional.of(new Destination.Best()), OWNER);
        assertTrue(verdict.reasons().stream().anyMatch(r -> r.text().startsWith("n3 is best")), verdict::toString);
    }

    /** Automatic moves for other reasons are still allowed, for example if a node is short of memory. */
    @Test
    void manualMoveBlocksLaterAutomaticMovesForSpeed() throws Exception {
        receiveReport("n1", 0, false);
        receiveReport("n2", 0, false);
        receiveReport("n3", 0, false);
        MoveOrder faster = MoveOrder.automatic(new MoveOrder.Motive(MoveCause.SPEED, "goes to a faster node", 2, 1));
        MoveOrder relief = MoveOrder.automatic(
                new MoveOrder.Motive(MoveCause.MEMORY, "leaves a node that is short of memory", 0, 1));
        Destination n2 = new Destination.Node("n2");
        assertFalse(isBlockedByManualMove(requests.move(100, n2, faster, ROOT)));
        assertFalse(isBlockedByManualMove(requests.move(100, new Destination.Node("n3"), MoveOrder.PLAIN, OWNER)));
        assertTrue(isBlockedByManualMove(requests.move(100, n2, faster, ROOT)));
        assertFalse(isBlockedByManualMove(requests.move(100, n2, relief, ROOT)));
    }

    private static boolean isBlockedByManualMove(CompletableFuture<MoveResult> result) {
        return result.join().describe().contains("a person moved the process");
    }
}
