package org.fulcrum.views.overview;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import javafx.scene.layout.Region;
import javafx.scene.shape.LineTo;
import javafx.scene.shape.MoveTo;
import javafx.scene.shape.Path;
import javafx.scene.shape.PathElement;
import org.fulcrum.runtime.api.ClusterSample;

/**
 * A small chart without axes, whose samples fill its width. The scale begins at 0, and times without samples stay
 * empty.
 */
final class Sparkline extends Region {

    /** Samples that are farther apart are not connected. */
    private static final Duration MAX_GAP = Duration.ofMinutes(2);

    private static final double HEIGHT = 16;

    private final Path line = new Path();
    private List<ClusterSample> samples = List.of();
    private ToDoubleFunction<ClusterSample> value = sample -> 0;

    Sparkline() {
        getStyleClass().add("sparkline");
        line.getStyleClass().add("line");
        line.setManaged(false);
        getChildren().add(line);
        setMinSize(0, HEIGHT);
        setPrefSize(0, HEIGHT);
        widthProperty().addListener((observed, before, now) -> draw());
    }

    void show(List<ClusterSample> latest, ToDoubleFunction<ClusterSample> valueOf) {
        samples = latest;
        value = valueOf;
        draw();
    }

    private void draw() {
        double max = Math.max(
                Double.MIN_NORMAL, samples.stream().mapToDouble(value).max().orElse(0));
        List<PathElement> steps = new ArrayList<>();
        Instant previous = Instant.EPOCH;
        for (ClusterSample sample : samples) {
            double age =
                    (double) Duration.between(sample.time(), samples.getLast().time())
                                    .toMillis()
                            / Math.max(
                                    1,
                                    Duration.between(
                                                    samples.getFirst().time(),
                                                    samples.getLast().time())
                                            .toMillis());
            double x = getWidth() * Math.max(0, 1 - age);
            double y = HEIGHT - 1 - (HEIGHT - 3) * Math.max(0, value.applyAsDouble(sample)) / max;
            steps.add(
                    steps.isEmpty() || previous.plus(MAX_GAP).isBefore(sample.time())
                            ? new MoveTo(x, y)
                            : new LineTo(x, y));
            previous = sample.time();
        }
        line.getElements().setAll(steps);
    }
}
