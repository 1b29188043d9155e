package org.fulcrum.views.decisions;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import javafx.geometry.Pos;
import javafx.scene.control.Label;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.balancing.BalancingHistory;
import org.fulcrum.runtime.api.balancing.Gain;
import org.fulcrum.views.kit.Controls;

/** What Fulcrum has gained and cost in the last 24 hours and in the last 7 days. */
final class GainsRow extends HBox {
    private record Box(Label day, Label week) {}

    private final Map<Gain, Box> boxes = new EnumMap<>(Gain.class);

    GainsRow() {
        getStyleClass().add("gains-row");
        for (Gain gain : Gain.values()) {
            Box box = new Box(Controls.label("figure-value"), Controls.label("figure-detail"));
            box.day.setId("gain-" + gain.word());
            box.day.setMinWidth(USE_PREF_SIZE);
            HBox today = new HBox(6, box.day, Controls.label("figure-detail", "in 24 h"));
            today.setAlignment(Pos.BASELINE_LEFT);
            Label basis = Controls.term(gain.basis().split(" ", 2)[0], gain.title() + ": " + gain.basis());
            VBox column = new VBox(1, Controls.label("gain-title", gain.title()), today, box.week, basis);
            column.getStyleClass().add("figure-box");
            column.setMinWidth(0);
            setHgrow(column, Priority.ALWAYS);
            getChildren().add(column);
            boxes.put(gain, box);
        }
    }

    void show(BalancingHistory history, Instant now) {
        BalancingHistory day = history.since(now.minus(Duration.ofDays(1)));
        boxes.forEach((gain, box) -> {
            box.day.setText(gain.format(day.total(gain)));
            box.week.setText(gain.format(history.total(gain)) + " in 7 days");
        });
    }
}
