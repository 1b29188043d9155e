package org.fulcrum.views.drain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeAvailability.State;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedJobs;
import org.fulcrum.views.ScriptedOperator;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.plan.PlanModel;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DrainControllerTest {
    private static final ProcessKey KEY = new ProcessKey("n2", 7);
    private static final DrainPlan PLAN = new DrainPlan(
            "n2",
            List.of(new DrainPlan.Departure(KEY, "/usr/bin/xz -T2", "n3", 96L << 20)),
            List.of(new DrainPlan.BlockedProgram(new ProcessKey("n2", 8), "cat", "it is stopped by a signal")),
            2,
            1.5);

    private final ScriptedOperator operator = new ScriptedOperator();
    private final DrainModel model = new DrainModel();
    private final List<Notice> notices = new ArrayList<>();
    private final DrainController controller = new DrainController(operator, model, notices::add, Runnable::run);

    @BeforeEach
    void showOpenNode() {
        applySnapshot(NodeAvailability.OPEN);
    }

    private void applySnapshot(NodeAvailability availability) {
        controller.apply(new SnapshotIndex(
                Samples.cluster(availability, Samples.process("n2", 7, "n2"), Samples.process("n2", 9, "n3"))));
    }

    private String headline() {
        return DrainText.headline(model, "n2");
    }

    @Test
    void aDeadNodeIsNeitherAskedNorDrained() {
        controller.apply(new ClusterBuilder().losses(Samples.death("n2")).index());
        controller.drain("n2");
        controller.confirm("repair");
        assertEquals("n2 gives no answer, so it cannot be drained or cordoned.", DrainText.headline(model, "n2"));
        assertTrue(operator.planRequests.isEmpty() && operator.nodeRequests.isEmpty());
    }

    @Test
    void aDrainedNodeIsSafeToSwitchOffOnlyWhenNoProgramNeedsTheNode() {
        NodeAvailability drained = NodeAvailability.of(NodeAvailability.State.DRAINED);
        controller.apply(ScriptedJobs.neededBy(1, "n2", Samples.cluster(drained)));
        controller.drain("n2");
        assertEquals("safe to switch off: no, 1 job needs it", model.switchOffText());
        assertFalse(model.isSafeToSwitchOff());
        controller.apply(ScriptedJobs.neededBy(0, "n2", Samples.cluster(drained)));
        assertTrue(model.isSafeToSwitchOff());
    }

    @Test
    void theDrainPlanIsRequestedAndShown() {
        controller.drain("n2");
        assertEquals(DrainStage.PLANNING, model.stage());
        assertEquals("Asking n2 which programs would leave, and where they would go…", headline());
        operator.planRequests.getFirst().complete(PLAN);
        assertEquals("1 program would leave n2 with at most 96.0 MiB, in about 1.5 s; 1 cannot leave.", headline());
        assertEquals(
                "2 programs of n2 run on other nodes. They still need n2 for their files and connections, and are lost if n2 is switched off.",
                DrainText.deputies(model, "n2"));
        assertEquals(
                List.of("xz -T2 n3", "cat stays: it is stopped by a signal"),
                model.rows().stream().map(r -> r.command() + " " + r.state()).toList());
    }

    @Test
    void theDrainPlanOfAnotherNodeIsNotShown() {
        controller.drain("n1");
        controller.drain("n2");
        operator.planRequests.getFirst().complete(PLAN);
        assertEquals(new PlanRequest.Pending(), model.plan());
    }

    @Test
    void aNodeCanBeDrainedWhenItsPlanIsUnavailable() {
        controller.drain("n2");
        operator.planRequests.getFirst().completeExceptionally(new OperatorException("late", "n2 is busy"));
        assertEquals("No drain plan: n2 is busy. You can still drain n2.", headline());
        controller.confirm("");
        assertEquals(
                NodeAvailability.Order.DRAIN, operator.nodeRequests.getFirst().order());
    }

    @Test
    void theDrainOrderContainsTheReasonAndTheUser() {
        controller.drain("n2");
        controller.confirm(" new memory ");
        controller.confirm("twice");
        assertEquals(1, operator.nodeRequests.size(), "one order at a time");
        ScriptedOperator.NodeRequest request = operator.nodeRequests.getFirst();
        assertEquals("n2", request.node());
        assertEquals("new memory", request.reason());
    }

    @Test
    void theAnswerIsShownUntilANewerSnapshotArrives() {
        controller.drain("n2");
        controller.confirm("");
        operator.nodeRequests.getFirst().answer().complete(Samples.draining(3));
        applySnapshot(NodeAvailability.OPEN);
        assertEquals(DrainStage.DRAINING, model.stage());
        applySnapshot(Samples.draining(1));
        assertEquals(new PlanModel.Progress(1, 3), model.progress());
        assertEquals("1 of 3 programs still on n2.", headline());
    }

    @Test
    void aLateAnswerDoesNotHideNewerSnapshots() {
        controller.drain("n2");
        controller.confirm("");
        applySnapshot(Samples.draining(2));
        operator.nodeRequests.getFirst().answer().complete(Samples.draining(3));
        applySnapshot(Samples.draining(0).withState(State.DRAINED, 0, List.of()));
        assertEquals(DrainStage.DRAINED, model.stage());
        assertEquals("Nothing runs on n2 any more.", headline());
        assertEquals(
                "1 program of n2 runs on another node. It still needs n2 for its files and connections, and is lost if n2 is switched off.",
                DrainText.deputies(model, "n2"));
    }

    @Test
    void anEmptyNodeStaysDrainingUntilItsStateIsDrained() {
        applySnapshot(Samples.draining(0));
        controller.drain("n2");
        assertEquals(DrainStage.DRAINING, model.stage());
    }

    @Test
    void aDrainByAnotherUserShowsProgressAfterReopeningThePane() {
        applySnapshot(Samples.draining(4));
        applySnapshot(Samples.draining(2, "n2:7: refused: it is stopped by a signal"));
        controller.drain("n2");
        assertTrue(operator.planRequests.isEmpty(), "a draining node needs no plan");
        assertEquals(new PlanModel.Progress(2, 4), model.progress());
        assertEquals(
                "draining since 2026-01-02 03:04:05 UTC by root@n1: new memory",
                Formats.order(model.availability(), ZoneOffset.UTC));
        ProgramRow row = model.rows().getFirst();
        assertTrue(row.blocked());
        assertEquals("could not leave so far: it is stopped by a signal", row.state());
        controller.close();
        controller.drain("n2");
        assertEquals(new PlanModel.Progress(2, 4), model.progress());
    }

    @Test
    void aLeavingProgramShowsTheProgressOfItsMove() {
        controller.drain("n2");
        controller.apply(new SnapshotIndex(new ClusterBuilder()
                .availabilityOfN2(Samples.draining(1))
                .processes(Samples.process("n2", 7, "n2"))
                .activities(Samples.streaming(KEY, "n2", "n3", 1 << 20, 4 << 20))
                .build()));
        assertEquals(
                "goes to n3, streaming, 1.00 of 4.00 MiB",
                model.rows().getFirst().state());
    }

    @Test
    void aFailedOrderShowsItsErrorAndCanBeRepeated() {
        controller.drain("n2");
        controller.confirm("");
        operator.nodeRequests
                .getFirst()
                .answer()
                .completeExceptionally(new OperatorException("not-root", "only root may"));
        assertEquals("only root may", model.error());
        assertFalse(model.orderPending());
        controller.confirm("");
        assertEquals("", model.error());
    }

    @Test
    void anErrorAfterThePaneWasClosedIsShownAsANotice() {
        controller.cordon("n2");
        controller.confirm("");
        controller.close();
        operator.nodeRequests.getFirst().answer().completeExceptionally(new OperatorException("late", "no answer"));
        assertEquals("n2 is not cordoned: no answer", notices.getFirst().text());
    }

    @Test
    void stoppingADrainClosesThePane() {
        applySnapshot(Samples.draining(2));
        controller.drain("n2");
        controller.acceptProcesses();
        assertEquals(
                NodeAvailability.Order.OPEN, operator.nodeRequests.getFirst().order());
        operator.nodeRequests.getFirst().answer().complete(NodeAvailability.OPEN);
        assertEquals(Optional.empty(), model.subject());
        assertEquals("n2 takes programs again.", notices.getFirst().text());
    }

    @Test
    void aPlanIsRequestedWhenAnotherUserStopsTheDrain() {
        applySnapshot(Samples.draining(2));
        controller.drain("n2");
        applySnapshot(NodeAvailability.OPEN);
        assertEquals(DrainStage.PLANNING, model.stage());
        assertEquals(1, operator.planRequests.size());
    }

    @Test
    void noOrderIsSentForAnAbsentNode() {
        controller.drain("n9");
        assertEquals(DrainStage.ABSENT, model.stage());
        controller.confirm("");
        assertTrue(operator.nodeRequests.isEmpty());
    }
}
