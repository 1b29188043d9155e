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
import java.util.stream.Collectors;
import javafx.geometry.Pos;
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

/** Three charts of a node's last hour: processors, memory, and the time spent waiting for memory. */
final class HourCharts extends HBox {
    /** Events within the same minute share one mark. */
    private static final int SECONDS_PER_MARK = 60;

    private static final int MAX_EVENTS_PER_TOOLTIP = 5;

    /** The chart of stalls reaches at least to this part of the time, so that noise stays small. */
    private static final double MIN_STALL_TOP = 0.1;

    private static final DateTimeFormatter MINUTE = DateTimeFormatter.ofPattern("HH:mm", Locale.ENGLISH);

    private final Chart processors = new Chart("node-processors", "CPUs");
    private final Chart memory = new Chart("node-memory", "Memory");
    private final Chart stalls = new Chart("node-stalls", "Waiting for memory");
    private final ZoneId zone;

    HourCharts(ZoneId zone) {
        super(10);
        this.zone = zone;
        getStyleClass().add("hour-charts");
        getChildren().addAll(processors, memory, stalls);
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
     * Shows the last hour.
     *
     * @param note text for charts without samples
     */
    void showPast(List<NodeSample> samples, List<ClusterEvent> events, String note, Instant now) {
        List<EventMark> marks = marks(events, now);
        double cpuCount = samples.isEmpty() ? 0 : samples.getLast().cpuCount();
        ChartSeries demand = ChartSeries.of(samples, NodeSample::demand, now);
        double demandTop = Math.max(1, Math.ceil(Math.max(cpuCount, demand.max())));
        processors.plot.show(demand, demandTop, cpuCount, marks);
        processors.label(demand, number(demandTop), note, now);

        double total = samples.isEmpty() ? 0 : (double) samples.getLast().memoryTotalBytes();
        ChartSeries used = ChartSeries.of(samples, sample -> (double) sample.memoryUsedBytes(), now);
        double usedTop = Math.max(1, Math.max(total, used.max()));
        memory.plot.show(used, usedTop, total, marks);
        memory.label(used, Formats.bytes((long) usedTop), note, now);

        ChartSeries stalled = ChartSeries.of(samples, NodeSample::memoryStall, now);
        double stallTop = Math.max(1, Math.ceil(stalled.max() / MIN_STALL_TOP)) * MIN_STALL_TOP;
        stalls.plot.show(stalled, stallTop, 0, marks);
        stalls.label(stalled, Formats.percent(100 * stallTop), samples.isEmpty() ? note : "Not measured", now);
    }

    private List<EventMark> marks(List<ClusterEvent> events, Instant now) {
        Map<Long, List<ClusterEvent>> byMinute = events.stream()
                .collect(Collectors.groupingBy(
                        event -> event.time().toEpochSecond() / SECONDS_PER_MARK, TreeMap::new, Collectors.toList()));
        return byMinute.values().stream()
                .map(group -> mark(group, now))
                .sorted(Comparator.comparing(EventMark::tone))
                .toList();
    }

    private EventMark mark(List<ClusterEvent> group, Instant now) {
        List<ClusterEvent> worstFirst = group.stream()
                .sorted(Comparator.comparing(EventText::mark).reversed())
                .toList();
        String text = worstFirst.stream()
                .limit(MAX_EVENTS_PER_TOOLTIP)
                .map(event -> Formats.timeOfDay(event.time().toInstant(), zone) + "  " + EventText.summary(event))
                .collect(Collectors.joining("\n"));
        int more = group.size() - MAX_EVENTS_PER_TOOLTIP;
        return new EventMark(
                Math.max(0, ChartSeries.position(worstFirst.getFirst().time().toInstant(), now)),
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
        private final Label middle = Controls.label("plot-axis");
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
            empty.setMouseTransparent(true);
            scale.setMouseTransparent(true);
            StackPane area = new StackPane(plot, scale, empty);
            area.setMinHeight(0);
            area.setPrefHeight(0);
            StackPane.setAlignment(scale, Pos.TOP_LEFT);
            VBox.setVgrow(area, Priority.ALWAYS);
            StackPane axis = new StackPane(start, middle, end);
            StackPane.setAlignment(start, Pos.CENTER_LEFT);
            StackPane.setAlignment(end, Pos.CENTER_RIGHT);
            getChildren().addAll(head, area, axis);
        }

        void label(ChartSeries series, String top, String note, Instant now) {
            boolean none = series.curves().isEmpty();
            scale.setText(top);
            scale.setVisible(!none);
            empty.setText(none ? note : "");
            start.setText(MINUTE.format(now.minus(NodeHistory.PERIOD).atZone(zone)));
            middle.setText(
                    MINUTE.format(now.minus(NodeHistory.PERIOD.dividedBy(2)).atZone(zone)));
            end.setText(MINUTE.format(now.atZone(zone)) + " " + Formats.zone(now, zone));
        }
    }
}
