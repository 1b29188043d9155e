package org.fulcrum.views.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.runtime.api.job.SwitchOffState;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedOperator;
import org.junit.jupiter.api.Test;

class RebootControllerTest {
    private static final List<String> NODES = List.of("n1", "n2");

    private final ScriptedOperator operator = new ScriptedOperator();
    private final RebootModel model = new RebootModel(ZoneOffset.UTC);
    private final AtomicLong clock = new AtomicLong();
    private final RebootController controller =
            new RebootController(operator, model, notice -> {}, Runnable::run, clock::get);

    private void nextSnapshot() {
        clock.addAndGet(1_000);
        controller.apply(new ClusterBuilder().index());
    }

    private void open() {
        nextSnapshot();
        controller.open(NODES);
    }

    private List<String> rows() {
        return model.rows().stream().map(row -> row.name() + ": " + row.text()).toList();
    }

    private void progress(Instant started, RebootStage first, RebootStage second) {
        operator.reboots.progress = new RebootProgress(
                "running",
                "",
                "vera",
                "",
                started,
                false,
                "",
                List.of(
                        new RebootProgress.Node("n1", first, Samples.TAKEN_AT, ""),
                        new RebootProgress.Node("n2", second, Samples.TAKEN_AT, "")),
                List.of(),
                1);
        nextSnapshot();
    }

    @Test
    void jobWithoutRoomLeadsToAnOfferToStoreIt() {
        open();
        operator.jobs.answer(
                "plan n1",
                new SwitchOffPlan(
                        List.of(new SwitchOffPlan.Step(
                                "j-1", "sim", "", 1, 1, List.of("no node has room"), false, List.of(), true)),
                        List.of(),
                        List.of()));
        assertEquals(Map.of("n1", 1L), model.withoutRoom());

        controller.storeJobs();
        controller.confirm(2, " new kernel ");

        assertTrue(operator.jobs.requests.contains("plan n2 hibernate"));
        assertEquals(List.of(new RebootOrder(NODES, 2, true, "new kernel")), operator.reboots.orders);
    }

    @Test
    void problemPreventsTheOrder() {
        operator.reboots.problems = List.of("n2 has no reboot.command");
        open();

        controller.confirm(1, "");

        assertEquals(List.of(), operator.reboots.orders);
    }

    @Test
    void paneShowsTheStepsTheCauseOfAWaitAndTheEnd() {
        open();
        progress(Samples.TAKEN_AT.minusSeconds(300), RebootStage.DONE, RebootStage.EMPTYING);
        operator.jobs.answer(
                "state n2",
                new SwitchOffState(true, List.of(new NodeNeed(NodeNeed.Kind.JOB, "j-1", "uses a GPU")), List.of()));

        assertEquals(List.of("n1: done", "n2: its jobs leave", "j-1: uses a GPU"), rows());
        assertEquals("1 of 2 nodes are done. Expected end: 03:09, in about 5 min.", model.headline());
    }

    @Test
    void answerOfANodeThatWasOffDoesNotReplaceTheRunningReboot() {
        open();
        progress(Samples.TAKEN_AT, RebootStage.REBOOTING, RebootStage.WAITING);

        progress(Instant.EPOCH, RebootStage.DONE, RebootStage.DONE);

        assertEquals(List.of("n1: reboots", "n2: waits for its turn"), rows());
    }
}
