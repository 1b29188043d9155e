package org.fulcrum.views.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javafx.scene.Group;
import javafx.scene.Node;
import javafx.scene.control.Tooltip;
import javafx.scene.layout.Region;
import javafx.scene.shape.Circle;
import javafx.scene.shape.Line;
import javafx.scene.shape.Polygon;
import javafx.scene.shape.Polyline;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.RowMark;

/** Draws the curves of one figure, the node's capacity, and events as marks above the curves. */
final class HourPlot extends Region {
    /** Height of the strip for the marks, in pixels. */
    private static final double MARK_STRIP = 12;

    private static final double MARK_RADIUS = 4;
    private static final int QUARTERS = 4;

    /**
     * An event on the time axis.
     *
     * @param position time of the event: 0 is the start of the period, 1 its end
     * @param tone severity of the event
     * @param text text of the tooltip
     */
    record EventMark(double position, RowMark tone, String text) {}

    private final Group drawing = new Group();
    private final Tooltip tooltip = Controls.tooltip("");
    private ChartSeries series = new ChartSeries(List.of());
    private List<EventMark> marks = List.of();
    private double top = 1;
    private double capacity;
    private boolean outdated;

    HourPlot() {
        drawing.setManaged(false);
        getChildren().add(drawing);
        widthProperty().subscribe(this::invalidate);
        heightProperty().subscribe(this::invalidate);
        tooltip.setOnHidden(event -> requestLayout());
    }

    /**
     * Shows new values.
     *
     * @param newTop value at the upper edge, positive
     * @param newCapacity value at which a dashed line is drawn; 0 for no line
     */
    void show(ChartSeries newSeries, double newTop, double newCapacity, List<EventMark> newMarks) {
        series = newSeries;
        top = newTop;
        capacity = newCapacity;
        marks = newMarks;
        invalidate();
    }

    private void invalidate() {
        outdated = true;
        requestLayout();
    }

    @Override
    protected void layoutChildren() {
        if (!outdated || tooltip.isShowing()) {
            return;
        }
        outdated = false;
        List<Node> shapes = new ArrayList<>();
        for (int i = 0; i <= QUARTERS; i++) {
            double x = Math.floor(x((double) i / QUARTERS)) + 0.5;
            shapes.add(styled(new Line(x, y(top), x, y(0)), "plot-grid"));
        }
        shapes.add(level(0, "plot-grid"));
        shapes.add(level(top, "plot-grid"));
        series.curves().forEach(curve -> addCurve(curve, shapes));
        if (capacity > 0) {
            shapes.add(level(capacity, "plot-capacity"));
        }
        marks.forEach(mark -> addMark(mark, shapes));
        drawing.getChildren().setAll(shapes);
        drawing.applyCss();
    }

    private Line level(double value, String styleClass) {
        double y = Math.floor(y(value)) + 0.5;
        return styled(new Line(x(0), y, x(1), y), styleClass);
    }

    private void addCurve(List<ChartSeries.Point> curve, List<Node> shapes) {
        double[] points = new double[2 * curve.size()];
        for (int i = 0; i < curve.size(); i++) {
            points[2 * i] = x(curve.get(i).position());
            points[2 * i + 1] = y(curve.get(i).value());
        }
        if (curve.size() == 1) {
            shapes.add(styled(new Circle(points[0], points[1], 1), "plot-line"));
            return;
        }
        Polygon area = new Polygon(points);
        area.getPoints().addAll(List.of(points[points.length - 2], y(0), points[0], y(0)));
        shapes.add(styled(area, "plot-area"));
        shapes.add(styled(new Polyline(points), "plot-line"));
    }

    private void addMark(EventMark mark, List<Node> shapes) {
        double x = x(mark.position());
        String tone = mark.tone().name().toLowerCase(Locale.ROOT);
        if (mark.tone() == RowMark.LOST) {
            shapes.add(styled(new Line(x, MARK_RADIUS, x, y(0)), "plot-loss"));
        }
        Circle dot = new Circle(x, MARK_RADIUS, MARK_RADIUS);
        dot.getStyleClass().addAll("plot-mark", tone);
        dot.setAccessibleText(mark.text());
        dot.setOnMouseEntered(event -> tooltip.setText(mark.text()));
        Tooltip.install(dot, tooltip);
        shapes.add(dot);
    }

    private static <T extends Node> T styled(T shape, String styleClass) {
        shape.getStyleClass().add(styleClass);
        return shape;
    }

    private double x(double position) {
        return position * (getWidth() - 1);
    }

    private double y(double value) {
        return MARK_STRIP + Math.max(0, getHeight() - 1 - MARK_STRIP) * (1 - value / top);
    }
}
