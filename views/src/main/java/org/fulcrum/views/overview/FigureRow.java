package org.fulcrum.views.overview;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import javafx.css.PseudoClass;
import javafx.geometry.Pos;
import javafx.scene.control.Label;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.StackPane;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.ClusterSample;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.kit.table.ListSync;
import org.jspecify.annotations.Nullable;

/** The figures side by side, each with its last hour. Asks the archive for the samples every 10 s. */
final class FigureRow extends HBox {
    private static final Duration REFRESH = Duration.ofSeconds(10);
    private static final PseudoClass ALARMING = PseudoClass.getPseudoClass("alarming");
    private static final PseudoClass WARNING = PseudoClass.getPseudoClass("warning");

    private final Archive archive;
    private final Clock clock;
    private final Executor fxThread;
    private final Map<String, Box> boxes = new HashMap<>();
    private final RecentMoves recent = new RecentMoves();
    private List<ClusterSample> samples = List.of();
    private Instant nextRequest = Instant.MIN;
    private @Nullable SnapshotIndex shown;

    FigureRow(Archive archive, Clock clock, Executor fxThread) {
        this.archive = archive;
        this.clock = clock;
        this.fxThread = fxThread;
        getStyleClass().add("figure-row");
    }

    void show(SnapshotIndex cluster) {
        shown = cluster;
        render(false);
        if (!clock.instant().isBefore(nextRequest)) {
            nextRequest = Instant.MAX;
            // After a failure the sparklines keep their samples, and the next request follows as usual.
            Answer.deliver(archive.clusterSamples(), fxThread, this::received, why -> received(samples));
        }
    }

    private void received(List<ClusterSample> latest) {
        samples = latest;
        nextRequest = clock.instant().plus(REFRESH);
        render(true);
    }

    private void render(boolean withHistory) {
        if (shown == null) {
            return;
        }
        List<Box> row = new ArrayList<>();
        for (Figures.Figure figure : Figures.of(shown, samples, recent)) {
            Box box = boxes.computeIfAbsent(figure.id(), id -> new Box(figure));
            row.add(box);
            box.show(figure);
            if (withHistory) {
                box.sparkline.show(samples, figure.history());
            }
        }
        ListSync.sync(getChildren(), row);
    }

    private static final class Box extends VBox {
        private final Label value = Controls.label("figure-value");
        private final Label detail = Controls.label("figure-detail");
        private final Label note = Controls.label("figure-detail");
        private final Sparkline sparkline = new Sparkline();

        Box(Figures.Figure figure) {
            super(1);
            setId("figure-" + figure.id());
            getStyleClass().add("figure-box");
            setMinWidth(0);
            setPrefWidth(0);
            HBox.setHgrow(this, Priority.ALWAYS);
            value.setMinWidth(USE_PREF_SIZE);
            HBox line = new HBox(6, value, detail);
            line.setAlignment(Pos.BASELINE_LEFT);
            getChildren().addAll(Controls.label("caption", figure.title()), line, new StackPane(sparkline, note));
            StackPane.setAlignment(note, Pos.TOP_LEFT);
        }

        void show(Figures.Figure figure) {
            value.setText(figure.value());
            detail.setText(figure.detail());
            note.setText(figure.note());
            sparkline.setVisible(figure.note().isEmpty() && !figure.id().equals(Figures.QUEUE));
            pseudoClassStateChanged(ALARMING, figure.state() == Figures.State.ALARMING);
            pseudoClassStateChanged(WARNING, figure.state() == Figures.State.WARNING);
            setAccessibleText(figure.title() + ": " + figure.value() + " " + figure.detail()
                    + (figure.note().isEmpty() ? "" : ", " + figure.note()));
        }
    }
}
