package org.fulcrum.views.overview;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executor;
import javafx.css.PseudoClass;
import javafx.geometry.Pos;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.control.Slider;
import javafx.scene.control.Tooltip;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyEvent;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.views.events.EventLog;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.map.model.MapModel;

/** The slider that shows the map at an earlier time. Its right end is the present. */
final class HistoryBar extends HBox {
    private static final PseudoClass PAST = PseudoClass.getPseudoClass("past");
    private static final double KEY_STEP_SECONDS = 10;
    private static final double TIME_WIDTH = 60;
    private static final double MAX_SLIDER_WIDTH = 480;

    /** The slider gives recent minutes more room than old hours: the age grows with this power of the distance. */
    private static final double CURVE = 3;

    /** Time between two questions for events. Each question goes to all nodes. */
    private static final Duration EVENT_INTERVAL = Duration.ofSeconds(30);

    private final Slider slider = new Slider(0, 1, 1);
    private final HistoryScale scale = new HistoryScale(HistoryBar::position, age -> slider.setValue(position(age)));
    private final EventLog events;
    private final Clock clock;
    private Instant askedAt = Instant.MIN;

    HistoryBar(Archive archive, MapModel map, Clock clock, Executor fxThread) {
        super(10);
        this.clock = clock;
        events = new EventLog(archive, Archive.SNAPSHOT_AGE, clock, fxThread, this::showEvents);
        setOnMouseEntered(event -> events.refreshIfDue());
        getStyleClass().add("history-bar");
        setAlignment(Pos.CENTER_LEFT);
        Label time = Controls.label("history-time", "Now");
        time.setId("history-time");
        time.setMinWidth(TIME_WIDTH);
        time.setPrefWidth(TIME_WIDTH);
        time.setMaxWidth(Double.MAX_VALUE);
        Tooltip fullText = Controls.tooltip("");
        fullText.textProperty().bind(time.textProperty());
        time.setTooltip(fullText);
        Button now = new Button("Back to now");
        now.setId("history-now");
        now.getStyleClass().addAll("small", "accent");
        now.setMinWidth(USE_PREF_SIZE);
        now.setVisible(false);
        now.setOnAction(event -> showPresent());
        HistoryModel history = new HistoryModel(archive, map, clock.getZone(), fxThread, time::setText);
        slider.setId("history-slider");
        slider.getStyleClass().add("small");
        slider.setAccessibleText(
                "time that the map shows, within the last " + Archive.SNAPSHOT_AGE.toHours() + " hours");
        slider.setMaxWidth(MAX_SLIDER_WIDTH);
        slider.setPrefWidth(MAX_SLIDER_WIDTH);
        slider.setMinWidth(0);
        slider.addEventFilter(KeyEvent.KEY_PRESSED, this::stepByKey);
        slider.valueProperty().addListener((observed, before, value) -> {
            long age = Math.round(ageSeconds());
            now.setVisible(age > 0);
            pseudoClassStateChanged(PAST, age > 0);
            if (age > 0) {
                history.show(clock.instant().minusSeconds(age));
            } else {
                history.showPresent();
            }
        });
        Label title = Controls.label("section-title", "History");
        title.setMinWidth(USE_PREF_SIZE);
        HBox.setHgrow(time, Priority.ALWAYS);
        VBox axis = new VBox(slider, scale);
        axis.setMinWidth(0);
        getChildren().addAll(title, axis, time, now);
    }

    /** Asks for the events of the marks, if that is due. */
    void refresh() {
        if (askedAt.plus(EVENT_INTERVAL).isBefore(clock.instant())) {
            askedAt = clock.instant();
            events.refreshIfDue();
        }
    }

    private void showEvents() {
        scale.show(events.events(), clock.instant(), clock.getZone());
    }

    private static double position(Duration age) {
        return 1 - Math.pow((double) age.toMillis() / Archive.SNAPSHOT_AGE.toMillis(), 1 / CURVE);
    }

    private double ageSeconds() {
        return Math.pow(1 - slider.getValue(), CURVE) * Archive.SNAPSHOT_AGE.toSeconds();
    }

    private void stepByKey(KeyEvent event) {
        if (event.getCode() == KeyCode.LEFT || event.getCode() == KeyCode.RIGHT) {
            double age = Math.max(
                    0, ageSeconds() + (event.getCode() == KeyCode.LEFT ? KEY_STEP_SECONDS : -KEY_STEP_SECONDS));
            slider.setValue(position(Duration.ofMillis(Math.round(1000 * age))));
            event.consume();
        }
    }

    void showPresent() {
        slider.setValue(1);
    }
}
