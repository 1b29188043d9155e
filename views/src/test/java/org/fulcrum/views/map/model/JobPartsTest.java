package org.fulcrum.views.map.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedJobs;
import org.fulcrum.views.ScriptedOperator;
import org.fulcrum.views.kit.SignalMenu;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.JobIndex;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.ProgramEntry;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Test;

class JobPartsTest {
    private static final ProcessSnapshot FIRST = Samples.process("n1", 7, "n1");
    private static final ProcessSnapshot SECOND = Samples.process("n3", 9, "n3");

    private final ScriptedOperator operator = new ScriptedOperator();
    private final ScriptedJobs jobs = operator.jobs;
    private final MapModel model = new MapModel();
    private final List<Notice> notices = new ArrayList<>();
    private final MapController controller = new MapController(operator, model, notices::add, Runnable::run, () -> 0);

    private JobIndex show(String slurmId, JobSnapshot... parts) {
        SnapshotIndex cluster = ScriptedJobs.index(
                Samples.cluster(FIRST, SECOND),
                "admin",
                Stream.of(parts).map(part -> ScriptedJobs.part(part, slurmId)).toArray(JobSnapshot[]::new));
        controller.apply(cluster);
        return cluster.jobs();
    }

    private JobIndex showRunning(String slurmId) {
        return show(slurmId, ScriptedJobs.job("j-1p1", SECOND), ScriptedJobs.job("j-1", FIRST));
    }

    private JobIndex showStored(String slurmId) {
        return show(
                slurmId,
                ScriptedJobs.stored("j-1p1", "n1", Samples.TAKEN_AT),
                ScriptedJobs.stored("j-1", "n1", Samples.TAKEN_AT));
    }

    @Test
    void partsAreOneJobWithTheFiguresOfAll() {
        JobIndex index = showRunning("");

        JobEntry whole = index.whole(index.job("j-1p1").orElseThrow());
        assertEquals(List.of(whole), List.copyOf(index.wholeJobs()));
        assertEquals("j-1", whole.id());
        assertEquals(
                FIRST.residentBytes() + SECOND.residentBytes(), whole.total().residentBytes());
        assertEquals("Parts: n1 on n1, n2 on n3", whole.describeParts());
        assertEquals("n1,n3", ProgramEntry.of(whole).node());
        assertEquals("part n2 of job pool (ada) stays.", index.withNames("job j-1/n2 stays."));
    }

    @Test
    void partWithOnlyHelpersIsOnItsCard() {
        JobIndex index =
                show("", ScriptedJobs.job("j-1", FIRST), ScriptedJobs.job("j-1p1", Samples.process("n2", 5, "n2")));

        assertEquals(
                List.of("pool/n2"),
                index.groupsAt("n2").stream().map(JobEntry::nameWithPart).toList());
    }

    @Test
    void newHomeIsForOnePart() {
        showRunning("");

        controller.moves().moveJob("j-1p1", new Destination.Node("n2"));
        jobs.answer("move j-1p1 n2", Samples.moved("n3", "n2"));

        assertEquals(List.of("move j-1p1 n2"), jobs.requests);
        assertTrue(notices.getLast().text().startsWith("part n2 of job pool (ada) moved from n3 to n2"));
    }

    @Test
    void hibernationOfOnePartIsOneOrderForAllParts() {
        showRunning("");

        controller.moves().moveJob("j-1p1", JobCommands.STORAGE);
        assertTrue(model.activeMoves().isMoving(model.job("j-1").orElseThrow()));
        jobs.answer(
                "hibernate all of j-1", new MoveResult.Refused(List.of(Reason.blocker("job-socket", "has a socket"))));

        assertEquals(1, jobs.requests.size());
        assertTrue(notices.getLast().text().startsWith("job pool (ada) was not moved"));
        assertFalse(model.activeMoves().isMoving(model.job("j-1").orElseThrow()));
    }

    @Test
    void cancelOfAHibernationReachesAllParts() {
        showRunning("");
        controller.moves().moveJob("j-1p1", JobCommands.STORAGE);

        controller.moves().cancelJob("j-1p1");
        jobs.answer("cancel all of j-1", MoveCost.STORAGE);

        assertEquals(List.of(), notices);
    }

    @Test
    void cancelOfAnotherUsersResumeReachesAllParts() {
        showStored("");

        controller.moves().cancelJob("j-1");

        jobs.answer("cancel all of j-1", new OperatorException("not-moving", "first"));

        assertEquals(
                "The move of job pool (ada) was not cancelled: first",
                notices.getLast().text());
    }

    @Test
    void cancelOfANewHomeIsForOnePart() {
        showRunning("");
        controller.moves().moveJob("j-1p1", new Destination.Node("n2"));

        controller.moves().cancelJob("j-1p1");

        assertEquals(List.of("move j-1p1 n2", "cancel j-1p1"), jobs.requests);
    }

    @Test
    void verdictOverTheShelfHasTheBlockerOfAnotherPart() {
        List<Preflight> answers = new ArrayList<>();
        new PreflightCache(operator, Runnable::run, () -> 0)
                .request(showRunning("").job("j-1p1").orElseThrow(), MoveCost.STORAGE, answers::add);

        jobs.answer(
                "explain all of j-1 " + MoveCost.STORAGE,
                Verdict.of(List.of(Reason.blocker("job-socket", "part n1: has a socket")), 3, 0));

        assertEquals(
                new Preflight.Answered(
                        Verdict.of(List.of(Reason.blocker("job-socket", "part n1: has a socket")), 3, 0)),
                answers.getLast());
    }

    @Test
    void storedPartsAreOneJobAndResumeTogether() {
        List<JobEntry> stored = showStored("").stored();
        assertEquals(
                List.of(6L << 20), stored.stream().map(JobEntry::storedBytes).toList());

        controller.moves().moveJob(stored.getFirst().id(), new Destination.Best());
        jobs.answer("resume all of j-1 best", Samples.moved(MoveCost.STORAGE, "n1,n2"));

        assertTrue(notices.getLast().text().contains("n1,n2"), notices::toString);
    }

    @Test
    void slurmChoosesTheNodesOfAResume() {
        showRunning("12");
        controller.moves().moveJob("j-1p1", JobCommands.STORAGE);
        jobs.answer("hibernate all of j-1", Samples.moved("n1", MoveCost.STORAGE));
        showStored("12");
        controller.moves().moveJob("j-1p1", new Destination.Node("n2"));

        assertEquals(List.of("hibernate all of j-1", "resume all of j-1 best"), jobs.requests);
    }

    @Test
    void nodeOfAFurtherPartLeadsIfTheFirstPartHasNoReport() {
        show("", ScriptedJobs.job("j-1p1", SECOND));
        controller.moves().moveJob("j-1p1", JobCommands.STORAGE);
        jobs.answer(
                "hibernate all of j-1p1", new OperatorException("unreachable", "no node reports the job's part j-1"));

        assertEquals(
                "job pool (ada) was not stored: no node reports the job's part j-1",
                notices.getLast().text());
    }

    @Test
    void signalAsksFirstAndIsOneOrderForAllParts() {
        SignalMenu.Signal.KILL.send(showRunning("12").job("j-1p1").orElseThrow(), jobs, notices::add, Runnable::run);
        assertEquals(List.of(), jobs.requests);
        notices.getLast().action().orElseThrow().callback().run();
        jobs.answer("signal all of j-1 9", 3);

        assertEquals(
                "Sent KILL to 3 processes of job pool (ada).", notices.getLast().text());
    }
}
