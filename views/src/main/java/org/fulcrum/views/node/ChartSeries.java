package org.fulcrum.views.node;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.NodeSample;

/**
 * One figure of a node during a period. Times without a value separate the curves, so gaps stay visible.
 *
 * @param curves runs of points without a gap, oldest first
 */
record ChartSeries(List<List<Point>> curves) {
    /** A distance of this many usual intervals between two samples is a gap. */
    private static final double GAP_INTERVALS = 2.5;

    /** A longer distance between two samples is always a gap, in milliseconds. */
    private static final double MAX_STEP_MILLIS = 150_000;

    /**
     * One value.
     *
     * @param position time of the value: 0 is the start of the period, 1 its end
     * @param value the figure in its own unit
     */
    record Point(double position, double value) {}

    /** Reads one figure from samples. A negative figure means unknown. */
    static ChartSeries of(
            List<NodeSample> samples, ToDoubleFunction<NodeSample> figure, ChartPeriod period, Instant now) {
        double maxStep = Math.min(MAX_STEP_MILLIS, GAP_INTERVALS * usualInterval(samples));
        List<List<Point>> curves = new ArrayList<>();
        boolean connected = false;
        for (int i = 0; i < samples.size(); i++) {
            // The clock of a node may be ahead, which counts as now.
            double position = period.position(
                    samples.get(i).time().isAfter(now) ? now : samples.get(i).time());
            double value = figure.applyAsDouble(samples.get(i));
            boolean known = position >= 0 && position <= 1 && value >= 0;
            if (known) {
                if (!connected || millisBefore(samples, i) > maxStep) {
                    curves.add(new ArrayList<>());
                }
                curves.getLast().add(new Point(position, value));
            }
            connected = known;
        }
        return new ChartSeries(curves);
    }

    private static double usualInterval(List<NodeSample> samples) {
        return IntStream.range(1, samples.size())
                .mapToDouble(i -> millisBefore(samples, i))
                .sorted()
                .skip(Math.max(0, samples.size() - 2) / 2)
                .findFirst()
                .orElse(0);
    }

    private static double millisBefore(List<NodeSample> samples, int index) {
        return (double) Duration.between(
                        samples.get(index - 1).time(), samples.get(index).time())
                .toMillis();
    }

    /** Returns the highest value; 0 if there is none. */
    double max() {
        return curves.stream()
                .flatMap(List::stream)
                .mapToDouble(Point::value)
                .max()
                .orElse(0);
    }
}
