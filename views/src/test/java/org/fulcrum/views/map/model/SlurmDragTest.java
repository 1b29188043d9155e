package org.fulcrum.views.map.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.views.ScriptedOperator;
import org.fulcrum.views.SlurmSamples;
import org.fulcrum.views.kit.data.Notice;
import org.junit.jupiter.api.Test;

class SlurmDragTest {
    private final ScriptedOperator operator = new ScriptedOperator();
    private final List<Notice> notices = new ArrayList<>();
    private final MapModel model = new MapModel();
    private final MapController controller = new MapController(operator, model, notices::add, Runnable::run, () -> 0);

    private String dragOver(String target, Verdict verdict) {
        controller.apply(new SlurmSamples().job(1, Optional.empty(), "n1").build());
        assertTrue(controller.startJobDrag("j-1"));
        controller.hover(target);
        operator.jobs.answer("explain j-1 " + target, verdict);
        MapDrag drag = model.drag().orElseThrow();
        return PreflightText.effect(drag, target, model.waitingJobs()) + " "
                + PreflightText.estimate(drag.preflight().orElseThrow(), target);
    }

    @Test
    void hibernationNamesTheQueueAndAsksFirst() {
        assertEquals(
                "The job stops computing and frees its node, until somebody resumes it. 895 jobs wait in Slurm's queue. "
                        + "After a resume, this job may wait behind all of them. about 15 MiB to store, in about 2 s",
                dragOver(
                        MoveCost.STORAGE,
                        Verdict.of(List.of(), 15_204_352, 71.1).withTotalMillis(1_700)));

        controller.drop();
        assertEquals(1, operator.jobs.requests.size());

        notices.getFirst().action().orElseThrow().callback().run();
        assertEquals("hibernate j-1", operator.jobs.requests.getLast());
    }

    @Test
    void refusedDropOffersTheFirstOrderThatWouldWork() {
        Verdict full = Verdict.of(List.of(Reason.blocker("job-slurm", "Slurm has no room")), 0, 0);
        assertEquals("Drop it to see what would work instead. ", dragOver("n2", full));

        controller.drop();
        operator.jobs.answer("explain j-1 best", full);
        operator.jobs.answer("explain j-1 " + MoveCost.STORAGE, Verdict.of(List.of(), 0, 0));

        assertTrue(notices.getLast().text().endsWith("Nothing was moved. It can hibernate."), notices::toString);
        assertEquals("Hibernate", notices.getLast().action().orElseThrow().label());
    }
}
