package org.fulcrum.views.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.runtime.api.job.SwitchOffState;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedOperator;
import org.junit.jupiter.api.Test;

class MaintenanceControllerTest {
    private static final NodeNeed STUCK =
            new NodeNeed(NodeNeed.Kind.JOB, "j-1", "refused: process 7: has a socket; process 8: has a socket");

    private final ScriptedOperator operator = new ScriptedOperator();
    private final MaintenanceModel model = new MaintenanceModel();
    private final AtomicLong clock = new AtomicLong();
    private final MaintenanceController controller =
            new MaintenanceController(operator, model, notice -> {}, Runnable::run, clock::get);

    private void open(boolean ordered, NodeNeed... needs) {
        nextSnapshot();
        controller.open("n1");
        operator.jobs.answer("state n1", new SwitchOffState(ordered, List.of(needs), List.of()));
    }

    private void nextSnapshot() {
        clock.addAndGet(1_000);
        controller.apply(new ClusterBuilder().index());
    }

    private String verdict() {
        return MaintenanceText.verdict(model, "n1", model.rows());
    }

    @Test
    void planSaysThatTheNodeStaysNeededUntilTheUserFreesAJob() {
        open(false);
        operator.jobs.answer(
                "plan n1",
                new SwitchOffPlan(
                        List.of(new SwitchOffPlan.Step("j-1", "sim", "n2", 1, 1, List.of(), true, List.of(), false)),
                        List.of(),
                        List.of()));
        operator.planRequests.getFirst().complete(new DrainPlan("n1", List.of(), List.of(), 0, 0));
        assertEquals("n1 will still be needed: 1 obstacle", verdict());

        controller.leave(model.rows().getFirst());
        assertEquals("n1 will still be needed: 1 obstacle", verdict());

        controller.free(model.rows().getFirst());
        assertEquals("Afterwards n1 will not be needed", verdict());
        controller.confirm("", Duration.ofMinutes(2));
        operator.jobs.answer("drain n1 120", Samples.draining(1));

        assertTrue(operator.jobs.requests.contains("free j-1"));
    }

    @Test
    void jobThatIsLeftKeepsTheNodeUnsafe() {
        open(true, STUCK);
        assertEquals(
                "process 7: has a socket (and 1 more like this)",
                model.rows().getFirst().text());
        assertEquals("n1 is still needed: 1 obstacle", verdict());

        controller.leave(model.rows().getFirst());

        assertEquals("n1 is not safe to switch off", verdict());
        assertEquals(MaintenanceModel.Stage.ONLY_LEFT, model.stage());
    }

    @Test
    void onlyTheNodeDecidesWhichNeedsAreObstacles() {
        open(true, NodeNeed.moving("j-2"), new NodeNeed(NodeNeed.Kind.JOB, "", "Slurm still has an allocation"));

        assertEquals("n1 is still needed: 1 obstacle", verdict());
    }

    @Test
    void nodeThatStopsAnsweringIsNotReady() {
        open(true);
        assertEquals("n1 can be switched off", verdict());

        nextSnapshot();
        operator.jobs.answer("state n1", new OperatorException("timeout", "no answer"));

        assertEquals("", verdict());
    }

    @Test
    void jobsWithoutRoomAreStoredOnlyIfTheUserChoosesThat() {
        open(false);
        controller.chooseHibernation(true);
        operator.jobs.answer(
                "plan n1 hibernate",
                new SwitchOffPlan(
                        List.of(new SwitchOffPlan.Step(
                                "j-1", "sim", MoveCost.STORAGE, 1, 1, List.of(), false, List.of(), false)),
                        List.of(),
                        List.of()));
        operator.planRequests.getLast().complete(new DrainPlan("n1", List.of(), List.of(), 0, 0));

        assertEquals("is stored until a node has room", model.rows().getFirst().text());
        controller.confirm("", Duration.ZERO);
        assertEquals("drain n1 0 hibernate", operator.jobs.requests.getLast());
    }
}
