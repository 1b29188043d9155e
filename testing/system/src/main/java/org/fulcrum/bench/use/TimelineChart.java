package org.fulcrum.bench.use;

import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.function.ToDoubleFunction;
import org.fulcrum.bench.chart.Svg;

/** Draws runs below each other as SVG, on one scale of time and with a row per node. */
public final class TimelineChart {
    private static final int LEFT = 36;
    private static final int WIDTH = 860;
    private static final int ROW_HEIGHT = 30;
    private static final int GAP = 4;
    private static final int TITLE_HEIGHT = 28;
    private static final String PAUSE_COLOR = "#1f2328";

    /** Each layer covers the one before it. */
    private static final List<Layer> LAYERS = List.of(
            new Layer("runtime", "#cf5c36", NodeTimes::all),
            new Layer("forwarded calls", "#e9b44c", times -> times.jobs() + times.calls()),
            new Layer("jobs", "#4f86c6", NodeTimes::jobs));

    private final StringBuilder shapes = new StringBuilder();
    private final double pixelsPerSecond;
    private int top;

    private record Layer(String name, String color, ToDoubleFunction<NodeTimes> seconds) {}

    private TimelineChart(double seconds) {
        pixelsPerSecond = WIDTH / seconds;
    }

    /** Returns the picture of some runs, by their titles. A title must contain no markup. */
    public static String of(SequencedMap<String, Timeline> runs) {
        TimelineChart chart = new TimelineChart(
                runs.values().stream().mapToDouble(Timeline::seconds).max().orElseThrow());
        chart.drawLegend();
        runs.forEach(chart::draw);
        return Svg.picture(LEFT + WIDTH + GAP, chart.top + GAP, chart.shapes);
    }

    private void drawLegend() {
        top = TITLE_HEIGHT;
        shapes.append(String.format(Locale.ROOT, "<text x='%d' y='18'>", LEFT));
        LAYERS.reversed()
                .forEach(layer -> shapes.append(
                        String.format(Locale.ROOT, "<tspan fill='%s'>■</tspan> %s   ", layer.color, layer.name)));
        shapes.append(String.format(
                Locale.ROOT, "<tspan fill='%s'>▬</tspan> pause of a move, at its source</text>%n", PAUSE_COLOR));
    }

    private void draw(String title, Timeline run) {
        top += TITLE_HEIGHT;
        NodeTimes used = run.used();
        shapes.append(String.format(
                Locale.ROOT,
                "<text x='%d' y='%d'><tspan font-weight='bold'>%s</tspan>: %.1f s. Jobs %.0f %%, idle %.0f %%, runtimes %.1f %%, calls %.1f %%; moves: %d, pauses: %.1f s</text>%n",
                LEFT,
                top - 2 * GAP,
                title,
                run.seconds(),
                run.percentOf(used.jobs()),
                run.idlePercent(),
                run.percentOf(used.runtime()),
                run.percentOf(used.calls()),
                run.pauses().size(),
                run.pausedSeconds()));
        for (int node = 0; node < run.nodes().size(); node++) {
            drawRow(run, node);
            top += ROW_HEIGHT + GAP;
        }
    }

    private void drawRow(Timeline run, int node) {
        String name = run.nodes().get(node);
        shapes.append(
                String.format(Locale.ROOT, "<text x='%d' y='%d'>%s</text>", GAP, top + ROW_HEIGHT / 2 + GAP, name));
        drawBar(0, run.seconds(), ROW_HEIGHT, "#eceff2");
        for (Layer layer : LAYERS) {
            shapes.append(String.format(Locale.ROOT, "<path fill='%s' d='M%d %d", layer.color, LEFT, top + ROW_HEIGHT));
            for (int i = 1; i < run.samples().size(); i++) {
                Timeline.Sample before = run.samples().get(i - 1);
                Timeline.Sample after = run.samples().get(i);
                double share = layer.seconds.applyAsDouble(
                                after.times().get(node).minus(before.times().get(node)))
                        / (after.second() - before.second())
                        / run.processors();
                shapes.append(String.format(
                        Locale.ROOT,
                        "V%.0fH%.0f",
                        top + ROW_HEIGHT * (1 - Math.clamp(share, 0, 1)),
                        LEFT + after.second() * pixelsPerSecond));
            }
            shapes.append(String.format(Locale.ROOT, "V%dZ'/>%n", top + ROW_HEIGHT));
        }
        run.pauses().stream()
                .filter(pause -> pause.from().equals(name))
                .forEach(pause -> drawBar(pause.endSecond() - pause.seconds(), pause.seconds(), GAP, PAUSE_COLOR));
    }

    private void drawBar(double second, double seconds, int height, String color) {
        shapes.append(String.format(
                Locale.ROOT,
                "<rect x='%.1f' y='%d' width='%.1f' height='%d' fill='%s'/>%n",
                LEFT + second * pixelsPerSecond,
                top,
                Math.max(1, seconds * pixelsPerSecond),
                height,
                color));
    }
}
