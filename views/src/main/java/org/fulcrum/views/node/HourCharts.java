package org.fulcrum.views.node;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javafx.geometry.Pos;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.StackPane;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.NodeSample;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.views.events.EventText;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.node.HourPlot.EventMark;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * Three charts of at most an hour of a node: CPUs, memory, and the time spent waiting for memory. They zoom together.
 */
final class HourCharts extends HBox {
    /** Events within this part of the period share one mark. */
    private static final int MARKS = 60;

    private static final double ZOOM_STEP = 2;
    private static final double SHIFT_STEP = 0.25;

    private static final int MAX_EVENTS_PER_TOOLTIP = 5;

    /** The chart of stalls reaches at least to this part of the time, so that noise stays small. */
    private static final double MIN_STALL_TOP = 0.1;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ENGLISH);

    private final Chart processors = new Chart("node-processors", "CPUs");
    private final Chart memory = new Chart("node-memory", "Memory");
    private final Chart stalls = new Chart("node-stalls", "Waiting for memory");
    private final ZoneId zone;
    private ChartPeriod all = ChartPeriod.covering(Stream.empty(), Instant.EPOCH);
    private Optional<ChartPeriod> zoom = Optional.empty();
    private Runnable redraw = () -> {};

    HourCharts(ZoneId zone) {
        super(10);
        this.zone = zone;
        getStyleClass().add("hour-charts");
        VBox buttons = new VBox(
                button(
                        "charts-zoom-in",
                        Feather.ZOOM_IN,
                        "Zoom in; the mouse wheel does the same",
                        period -> period.zoomed(1 / ZOOM_STEP, 1)),
                button("charts-zoom-out", Feather.ZOOM_OUT, "Zoom out", period -> period.zoomed(ZOOM_STEP, 1)),
                button(
                        "charts-earlier",
                        Feather.CHEVRON_LEFT,
                        "Show an earlier time",
                        period -> period.shifted(-SHIFT_STEP)),
                button(
                        "charts-later",
                        Feather.CHEVRON_RIGHT,
                        "Show a later time",
                        period -> period.shifted(SHIFT_STEP)));
        buttons.setMinSize(USE_PREF_SIZE, 0);
        getChildren().addAll(processors, memory, stalls, buttons);
    }

    private Button button(String id, Feather icon, String description, UnaryOperator<ChartPeriod> change) {
        Button button = Controls.iconButton(id, new FontIcon(icon), description);
        button.getStyleClass().add("small");
        button.setOnAction(event -> change(change));
        return button;
    }

    private void change(UnaryOperator<ChartPeriod> change) {
        zoom = Optional.of(change.apply(zoom.orElse(all)).within(all)).filter(period -> !period.equals(all));
        redraw.run();
    }

    /** Shows the current figures beside the titles. */
    void showNow(Optional<NodeSnapshot> report) {
        processors.current.setText(report.map(node -> number(node.demand()) + " wanted of " + number(node.cpuCount()))
                .orElse(""));
        memory.current.setText(report.map(node ->
                        Formats.bytesOf(node.memoryTotalBytes() - node.memoryAvailableBytes(), node.memoryTotalBytes()))
                .orElse(""));
        stalls.current.setText(
                report.map(node -> Formats.percent(100 * node.memoryStall())).orElse(""));
    }

    private static String number(double value) {
        return value == Math.rint(value) ? Long.toString((long) value) : String.format(Locale.ROOT, "%.1f", value);
    }

    /**
     * Shows the samples. A zoomed period that ends now follows the time.
     *
     * @param note text for charts without samples
     */
    void showPast(List<NodeSample> samples, List<ClusterEvent> events, String note, Instant now) {
        redraw = () -> showPast(samples, events, note, now);
        ChartPeriod before = all;
        all = ChartPeriod.covering(
                Stream.concat(
                        samples.stream().map(NodeSample::time),
                        events.stream().map(event -> event.time().toInstant())),
                now);
        zoom = zoom.map(shown -> shown.end().equals(before.end())
                        ? new ChartPeriod(now.minusMillis(shown.millis()), now)
                        : shown)
                .map(shown -> shown.within(all));
        ChartPeriod period = zoom.orElse(all);
        List<EventMark> marks = marks(events, period);
        double cpuCount = samples.isEmpty() ? 0 : samples.getLast().cpuCount();
        ChartSeries demand = ChartSeries.of(samples, NodeSample::demand, period, now);
        double demandTop = Math.max(1, Math.ceil(Math.max(cpuCount, demand.max())));
        processors.plot.show(demand, demandTop, cpuCount, marks);
        processors.label(demand, number(demandTop), note, period);

        double total = samples.isEmpty() ? 0 : (double) samples.getLast().memoryTotalBytes();
        ChartSeries used = ChartSeries.of(samples, sample -> (double) sample.memoryUsedBytes(), period, now);
        double usedTop = Math.max(1, Math.max(total, used.max()));
        memory.plot.show(used, usedTop, total, marks);
        memory.label(used, Formats.bytes((long) usedTop), note, period);

        ChartSeries stalled = ChartSeries.of(samples, NodeSample::memoryStall, period, now);
        double stallTop = Math.max(1, Math.ceil(stalled.max() / MIN_STALL_TOP)) * MIN_STALL_TOP;
        stalls.plot.show(stalled, stallTop, 0, marks);
        stalls.label(stalled, Formats.percent(100 * stallTop), samples.isEmpty() ? note : "Not measured", period);
    }

    private List<EventMark> marks(List<ClusterEvent> events, ChartPeriod period) {
        Map<Long, List<ClusterEvent>> groups = events.stream()
                .filter(event -> !event.time().toInstant().isBefore(period.start())
                        && (period.end().equals(all.end())
                                || !event.time().toInstant().isAfter(period.end())))
                .collect(Collectors.groupingBy(
                        event -> event.time().toInstant().toEpochMilli() / (period.millis() / MARKS),
                        TreeMap::new,
                        Collectors.toList()));
        return groups.values().stream()
                .map(group -> mark(group, period))
                .sorted(Comparator.comparing(EventMark::tone))
                .toList();
    }

    private EventMark mark(List<ClusterEvent> group, ChartPeriod period) {
        List<ClusterEvent> worstFirst = group.stream()
                .sorted(Comparator.comparing(EventText::mark).reversed())
                .toList();
        String text = worstFirst.stream()
                .limit(MAX_EVENTS_PER_TOOLTIP)
                .map(event -> Formats.timeOfDay(event.time().toInstant(), zone) + "  " + EventText.summary(event))
                .collect(Collectors.joining("\n"));
        int more = group.size() - MAX_EVENTS_PER_TOOLTIP;
        return new EventMark(
                Math.min(1, period.position(worstFirst.getFirst().time().toInstant())),
                EventText.mark(worstFirst.getFirst()),
                more > 0 ? text + "\nand " + Formats.count(more) + " more" : text);
    }

    /** A plot with its title and its axes. */
    private final class Chart extends VBox {
        private final HourPlot plot = new HourPlot();
        private final Label current = Controls.label("figure");
        private final Label scale = Controls.label("plot-scale");
        private final Label empty = Controls.label("placeholder-text");
        private final Label start = Controls.label("plot-axis");

        private final Label end = Controls.label("plot-axis");

        Chart(String id, String title) {
            super(3);
            setId(id);
            getStyleClass().addAll("hour-chart", id);
            setPrefWidth(1);
            setMinWidth(0);
            HBox.setHgrow(this, Priority.ALWAYS);
            current.setMinWidth(USE_PREF_SIZE);
            HBox head = new HBox(4, Controls.label("section-title", title), Controls.space(), current);
            head.setAlignment(Pos.BASELINE_LEFT);
            empty.setWrapText(true);
            plot.setOnScroll(event -> change(period -> period.zoomed(
                    Math.pow(ZOOM_STEP, -Math.signum(event.getDeltaY())), event.getX() / plot.getWidth())));
            empty.setMouseTransparent(true);
            scale.setMouseTransparent(true);
            StackPane area = new StackPane(plot, scale, empty);
            area.setMinHeight(0);
            area.setPrefHeight(0);
            StackPane.setAlignment(scale, Pos.TOP_LEFT);
            VBox.setVgrow(area, Priority.ALWAYS);
            StackPane axis = new StackPane(start, end);
            StackPane.setAlignment(start, Pos.CENTER_LEFT);
            StackPane.setAlignment(end, Pos.CENTER_RIGHT);
            getChildren().addAll(head, area, axis);
        }

        void label(ChartSeries series, String top, String note, ChartPeriod period) {
            boolean none = series.curves().isEmpty();
            scale.setText(top);
            scale.setVisible(!none);
            empty.setText(none ? note : "");
            start.setText(TIME.format(period.start().atZone(zone)));
            end.setText(TIME.format(period.end().atZone(zone)) + " " + Formats.zone(period.end(), zone));
        }
    }
}
