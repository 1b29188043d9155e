package org.fulcrum.views.map;

import static org.fulcrum.views.Windows.hasPseudoClass;
import static org.fulcrum.views.Windows.until;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Clock;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.TimeoutException;
import javafx.application.Platform;
import javafx.scene.Node;
import javafx.scene.layout.StackPane;
import javafx.stage.Stage;
import org.fulcrum.views.RecordedCommands;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedJobs;
import org.fulcrum.views.job.JobPage;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Test;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.Start;

/** Tests the chips and the page of a job with two parts. */
class JobPartsWindowTest extends MapWindow {
    private final RecordedCommands ofPage = new RecordedCommands();

    @SuppressWarnings("NullAway.Init") // start() runs before every test
    private JobPage page;

    @Start
    void start(Stage stage) {
        open(stage);
        page = new JobPage(operator, ofPage, toasts, Clock.fixed(Samples.TAKEN_AT, ZoneOffset.UTC), Platform::runLater);
        ((StackPane) scene.getRoot()).getChildren().add(page);
        SnapshotIndex cluster = ScriptedJobs.index(
                atHome(),
                "admin",
                ScriptedJobs.part(ScriptedJobs.job("j-1", PROCESSES_AT_HOME[0]), ""),
                ScriptedJobs.part(ScriptedJobs.job("j-1p1", PROCESSES_AT_HOME[1]), ""));
        controller.apply(cluster);
        page.apply(cluster);
    }

    @Test
    void clickMarksTheOtherPartAndDragMovesOnePart(FxRobot robot) throws TimeoutException {
        robot.clickOn("#job-j-1");
        until(() -> hasPseudoClass(robot, "#job-j-1p1", "sibling"));
        assertTrue(text(robot, CARD_N2).contains("pool/n2"));

        robot.drag("#job-j-1p1").moveTo("#card-n3");
        until(() -> operator.jobs.requests.contains("explain j-1p1 n3"));
        robot.drop();

        until(() -> operator.jobs.requests.getLast().equals("move j-1p1 n3"));
    }

    @Test
    void pageMovesTheSelectedPart(FxRobot robot) throws TimeoutException {
        robot.interact(() -> page.open("j-1"));
        until(() -> text(robot, "#job-parts").contains("n2"));

        robot.clickOn(
                robot.from(robot.lookup("#job-parts").queryAll()).lookup("n2").<Node>query());
        until(() -> text(robot, "#job-new-home").contains("part n2"));
        robot.clickOn("#job-new-home");

        until(() -> ofPage.orders.equals(List.of("choose j-1p1")));
    }
}
