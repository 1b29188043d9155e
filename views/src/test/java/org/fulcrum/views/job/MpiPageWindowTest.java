package org.fulcrum.views.job;

import static org.fulcrum.views.Windows.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import javafx.application.Platform;
import javafx.scene.Scene;
import javafx.scene.control.Label;
import javafx.scene.input.KeyCode;
import javafx.scene.layout.StackPane;
import javafx.stage.Stage;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.mpi.MpiJobStatus;
import org.fulcrum.runtime.api.mpi.RankTimes;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.views.Display;
import org.fulcrum.views.RecordedCommands;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedJobs;
import org.fulcrum.views.ScriptedOperator;
import org.fulcrum.views.Windows;
import org.fulcrum.views.kit.Screenshot;
import org.fulcrum.views.kit.Theme;
import org.fulcrum.views.kit.Toasts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.testfx.api.FxRobot;
import org.testfx.framework.junit5.ApplicationExtension;
import org.testfx.framework.junit5.Start;

/** Tests the page of a large MPI job. */
@Tag("window")
@ExtendWith({Display.class, ApplicationExtension.class})
class MpiPageWindowTest {
    private static final List<MpiJobStatus.Rank> RANKS = IntStream.range(0, 1_024)
            .mapToObj(rank -> {
                double computing = rank == 700 ? 0.98 : 0.4 + 0.2 * Math.sin(rank / 40.0);
                return new MpiJobStatus.Rank(
                        rank, "n1:" + rank, "node" + (1 + rank / 32), new RankTimes(computing, 1 - computing, 0, 0));
            })
            .sorted(Comparator.comparingDouble(rank -> rank.times().waiting()))
            .toList();

    @Start
    void start(Stage stage) {
        ScriptedOperator operator = new ScriptedOperator();
        List<MpiJobStatus.Link> links = IntStream.range(1, 32)
                .mapToObj(node -> new MpiJobStatus.Link("node" + node, "node" + (node + 1), 1e8 / node))
                .toList();
        operator.answers.put(
                NodeRequest.ExplainMpiJobs.class,
                List.of(new MpiJobStatus(
                        1_024,
                        List.of(),
                        "No other placement is clearly faster.",
                        RANKS,
                        List.of(),
                        List.of(),
                        links,
                        0)));
        JobPage page =
                new JobPage(operator, new RecordedCommands(), new Toasts(), Clock.systemUTC(), Platform::runLater);
        Scene scene = new Scene(new StackPane(page), 1_280, 720);
        Theme.LIGHT.apply(scene);
        Windows.open(stage, scene);
        ProcessSnapshot first = Samples.process("n1", 7, "n1");
        page.apply(ScriptedJobs.index(Samples.cluster(first), "admin", ScriptedJobs.job("j-1", first)));
        page.open("j-1");
    }

    @Test
    void slowestRankIsNamedAndArrowKeysChooseItsNeighbours(FxRobot robot) throws TimeoutException {
        Label figures = robot.lookup("#rank-figures").queryAs(Label.class);
        robot.moveTo("#job-close");
        until(() -> figures.getText()
                .equals("Rank 700 on node22, the slowest, computes for 98 % of the time, and waits for 2 %."));
        robot.interact(() -> {
            Screenshot.write(figures.getScene(), Path.of("target", "pictures", "mpi-1024.png"));
            return robot;
        });

        robot.interact(() -> robot.lookup("#rank-chart").query().requestFocus());
        robot.type(KeyCode.RIGHT);

        until(() -> figures.getText().startsWith("Rank 701 on node22 computes"));
    }

    @Test
    void eachRankHasItsOwnVisibleBar() {
        RankLayout layout = RankLayout.of(RANKS, 960);

        assertEquals(
                1_024,
                layout.bars().stream()
                        .map(bar -> bar.row() * 1_000 + Math.rint(bar.x()))
                        .distinct()
                        .count());
        assertTrue(
                layout.step() >= 4
                        && layout.bars().stream().allMatch(bar -> bar.x() < 960 && bar.row() < layout.rows()),
                layout::toString);
    }
}
