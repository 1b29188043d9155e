package org.fulcrum.views.sites;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedOperator;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.plan.PlanModel;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DetachControllerTest {
    private static final ProcessSnapshot LOCAL_PROCESS = Samples.process("n1", 7, "n3");
    private static final ProcessSnapshot GUEST = Samples.process("n4", 9, "n2");

    private final ScriptedOperator operator = new ScriptedOperator();
    private final DetachModel model = new DetachModel();
    private final List<Notice> notices = new ArrayList<>();
    private final DetachController controller = new DetachController(operator, model, notices::add, Runnable::run);

    @BeforeEach
    void showTwoProcessesAwayFromHome() {
        applySnapshot(true, 1, LOCAL_PROCESS, GUEST, Samples.process("n2", 5, "n2"));
    }

    private void applySnapshot(boolean attached, long version, ProcessSnapshot... processes) {
        int localCount = List.of(processes).contains(LOCAL_PROCESS) ? 1 : 0;
        int guestCount = List.of(processes).contains(GUEST) ? 1 : 0;
        controller.apply(
                new SnapshotIndex(Samples.twoSites(Samples.site("b", attached, guestCount, localCount), version)
                        .processes(processes)
                        .build()));
    }

    private void answerLatestOrder(long version) {
        operator.siteRequests.getLast().answer().complete(Samples.policy("full", version));
    }

    private String headline() {
        return DetachText.headline(model, "b");
    }

    @Test
    void thePaneExplainsTheConsequencesBeforeAnOrderIsSent() {
        controller.detach("b");
        assertEquals(DetachStage.CONFIRMING, model.stage());
        assertEquals("1 local program at b and 1 guest from b will move home.", headline());
        assertEquals(
                "No program can then move between the sites until b is attached again. The order applies to all nodes"
                        + " of a within seconds, also after restarts. b does not have to agree.",
                DetachText.note(model, "b"));
        assertEquals(
                List.of("n1:7 on n3 would move home", "n4:9 on n2 would move home"),
                model.rows().stream()
                        .map(row -> row.process() + " on " + row.node() + " " + row.state())
                        .toList());
        assertTrue(operator.siteRequests.isEmpty(), "opening the pane must not send an order");
    }

    @Test
    void thePaneShowsThatNoProcessIsAway() {
        applySnapshot(true, 1);
        controller.detach("b");
        assertEquals("No local program runs at b now, and no guest from b runs here.", headline());
    }

    @Test
    void theDetachOrderIsSentOnceAndNamesTheUser() {
        controller.detach("b");
        controller.confirm();
        controller.confirm();
        assertEquals(1, operator.siteRequests.size(), "one order at a time");
        ScriptedOperator.SiteRequest request = operator.siteRequests.getFirst();
        assertEquals("b", request.site());
        assertEquals(SiteOrder.DETACH, request.order());
    }

    @Test
    void thePaneShowsProgressUntilAllProcessesAreHome() {
        controller.detach("b");
        controller.confirm();
        answerLatestOrder(2);
        assertEquals(DetachStage.DETACHING, model.stage());
        assertEquals("2 of 2 programs not home yet: 1 local program at b, 1 guest from b.", headline());
        applySnapshot(false, 2, GUEST);
        assertEquals(new PlanModel.Progress(1, 2), model.progress());
        assertEquals("1 of 2 programs not home yet: 0 local programs at b, 1 guest from b.", headline());
        applySnapshot(false, 2);
        assertEquals(DetachStage.DETACHED, model.stage());
        assertEquals("No local program runs at b any more, and no guest from b runs here.", headline());
    }

    @Test
    void theAnswerIsShownUntilANewerSnapshotArrives() {
        controller.detach("b");
        controller.confirm();
        answerLatestOrder(2);
        applySnapshot(true, 1, LOCAL_PROCESS);
        assertEquals(DetachStage.DETACHING, model.stage(), "the snapshot is older than the answer");
        applySnapshot(true, 3, LOCAL_PROCESS);
        assertEquals(DetachStage.CONFIRMING, model.stage(), "another user has attached the site again");
    }

    @Test
    void aLateAnswerDoesNotHideANewerSnapshot() {
        controller.detach("b");
        controller.confirm();
        applySnapshot(false, 2, LOCAL_PROCESS);
        applySnapshot(true, 3, LOCAL_PROCESS);
        answerLatestOrder(2);
        assertEquals(DetachStage.CONFIRMING, model.stage());
    }

    @Test
    void aSiteDetachedByAnotherUserShowsItsProgress() {
        applySnapshot(false, 2, LOCAL_PROCESS);
        controller.detach("b");
        assertEquals(DetachStage.DETACHING, model.stage());
        assertEquals(new PlanModel.Progress(1, 2), model.progress(), "two programs were away at the beginning");
        assertEquals("waiting to move home", model.rows().getFirst().state());
        controller.apply(new SnapshotIndex(Samples.twoSites(Samples.site("b", false, 0, 1), 2)
                .processes(LOCAL_PROCESS)
                .activities(Samples.streaming(new ProcessKey("n1", 7), "n3", "n1", 1 << 20, 4 << 20))
                .build()));
        assertEquals(
                "goes to n1, streaming, 1.00 of 4.00 MiB",
                model.rows().getFirst().state());
    }

    @Test
    void aFailedOrderShowsItsErrorAndCanBeRepeated() {
        controller.detach("b");
        controller.confirm();
        operator.siteRequests
                .getFirst()
                .answer()
                .completeExceptionally(new OperatorException("not-root", "only root may"));
        assertEquals("only root may", model.error());
        assertFalse(model.orderPending());
        assertEquals(DetachStage.CONFIRMING, model.stage());
        controller.confirm();
        assertEquals("", model.error());
    }

    @Test
    void anErrorAfterThePaneWasClosedIsShownAsANotice() {
        controller.detach("b");
        controller.confirm();
        controller.close();
        operator.siteRequests.getFirst().answer().completeExceptionally(new OperatorException("late", "no answer"));
        assertEquals("Site b is not detached: no answer", notices.getFirst().text());
    }

    @Test
    void attachingTheSiteAgainClosesThePane() {
        applySnapshot(false, 2, LOCAL_PROCESS);
        controller.detach("b");
        controller.attach();
        assertEquals(SiteOrder.ATTACH, operator.siteRequests.getFirst().order());
        answerLatestOrder(3);
        assertEquals(Optional.empty(), model.subject());
        assertEquals(
                "Site b is attached again. Programs can move between the sites.",
                notices.getFirst().text());
    }

    @Test
    void noOrderIsSentForAnUnknownSite() {
        controller.detach("nowhere");
        assertEquals(DetachStage.ABSENT, model.stage());
        controller.confirm();
        controller.attach();
        assertTrue(operator.siteRequests.isEmpty());
    }

    @Test
    void theLocalSiteCannotBeDetached() {
        controller.detach("a");
        assertEquals(DetachStage.ABSENT, model.stage());
    }
}
