package org.fulcrum.views.overview;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import javafx.scene.control.Label;
import javafx.scene.control.Tooltip;
import javafx.scene.layout.Pane;
import javafx.scene.layout.Region;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.views.events.EventText;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;

/** The ticks below the history slider, and a mark for each event that was no routine move. */
final class HistoryScale extends Pane {
    private static final double HEIGHT = 16;

    /** Half the width of the slider's thumb: its centre does not reach the ends. */
    private static final double INSET = 7;

    private static final List<Duration> TICKS = List.of(
            Duration.ofHours(6),
            Duration.ofHours(2),
            Duration.ofMinutes(30),
            Duration.ofMinutes(5),
            Duration.ofSeconds(30));
    private static final int PLACES = 100;

    private final ToDoubleFunction<Duration> position;
    private final Map<Region, Double> positions = new HashMap<>();
    private final List<Region> marks = new ArrayList<>();
    private final Consumer<Duration> onChoice;

    /** Creates a scale. {@code position} returns the place of an age, from 0 to 1. */
    HistoryScale(ToDoubleFunction<Duration> position, Consumer<Duration> onChoice) {
        this.position = position;
        this.onChoice = onChoice;
        setMinSize(0, HEIGHT);
        setPrefSize(0, HEIGHT);
        for (Duration age : TICKS) {
            String text = age.toHours() > 0
                    ? age.toHours() + " h"
                    : age.toMinutes() > 0 ? age.toMinutes() + " min" : age.toSeconds() + " s";
            add(Controls.label("history-tick", text), age);
        }
    }

    private void add(Region part, Duration age) {
        positions.put(part, position.applyAsDouble(age));
        getChildren().add(part);
    }

    /** Shows events that are sorted oldest first. Of the events at one place, the worst gets the mark. */
    void show(List<ClusterEvent> events, Instant now, ZoneId zone) {
        getChildren().removeAll(marks);
        marks.forEach(positions::remove);
        marks.clear();
        Function<ClusterEvent, Duration> ageOf =
                event -> Duration.between(event.time().toInstant(), now).abs();
        Map<Long, ClusterEvent> byPlace = new HashMap<>();
        events.stream()
                .filter(event -> event.kind() != ClusterEvent.Kind.MOVE
                        || event.result() == ClusterEvent.Result.LOST
                        || event.result() == ClusterEvent.Result.FAILED)
                .filter(event -> ageOf.apply(event).compareTo(Archive.SNAPSHOT_AGE) < 0)
                .forEach(event -> byPlace.merge(
                        Math.round(PLACES * position.applyAsDouble(ageOf.apply(event))),
                        event,
                        (a, b) -> a.result().compareTo(b.result()) > 0 ? a : b));
        for (ClusterEvent event : byPlace.values()) {
            Region mark = new Region();
            mark.getStyleClass().addAll("history-mark", "mark-" + event.result().word());
            Tooltip.install(
                    mark,
                    Controls.tooltip(
                            Formats.timeOfDay(event.time().toInstant(), zone) + "  " + EventText.summary(event)));
            mark.setOnMouseClicked(_ -> onChoice.accept(ageOf.apply(event)));
            marks.add(mark);
            add(mark, ageOf.apply(event));
        }
    }

    @Override
    protected void layoutChildren() {
        positions.forEach((part, place) -> {
            part.autosize();
            double x = INSET + place * (getWidth() - 2 * INSET);
            part.relocate(
                    snapPositionX(part instanceof Label ? x : x - part.getWidth() / 2), part instanceof Label ? 3 : -5);
        });
    }
}
