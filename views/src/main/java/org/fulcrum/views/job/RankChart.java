package org.fulcrum.views.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import javafx.geometry.Point2D;
import javafx.scene.Group;
import javafx.scene.Node;
import javafx.scene.input.KeyCode;
import javafx.scene.layout.Region;
import javafx.scene.shape.ClosePath;
import javafx.scene.shape.HLineTo;
import javafx.scene.shape.MoveTo;
import javafx.scene.shape.Path;
import javafx.scene.shape.PathElement;
import javafx.scene.shape.Polygon;
import javafx.scene.shape.QuadCurve;
import javafx.scene.shape.VLineTo;
import javafx.scene.text.Text;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.mpi.MpiJobStatus;
import org.fulcrum.views.kit.data.Formats;

/**
 * Draws one bar per rank, and one line per pair of nodes with much traffic. The pointer and the arrow keys choose a
 * rank, whose figures the chart reports.
 */
final class RankChart extends Region {
    private static final double MARK_HEIGHT = 8;
    private static final double LABEL_HEIGHT = 14;
    private static final double LINKS_HEIGHT = 34;
    private static final double PIXELS_PER_CHARACTER = 7;
    private static final int MAX_LINKS = 12;
    private static final int MAX_NAMED_LINKS = 3;

    private final Group drawing = new Group();
    private final Consumer<String> onChoice;
    private List<MpiJobStatus.Rank> ranks = List.of();
    private List<MpiJobStatus.Link> links = List.of();
    private RankLayout layout = RankLayout.of(List.of(), 1);

    /** The number of the chosen rank; negative for the slowest rank. */
    private int chosen = -1;

    /** Creates an empty chart. {@code onChoice} receives the figures of the chosen rank. */
    RankChart(Consumer<String> onChoice) {
        this.onChoice = onChoice;
        setId("rank-chart");
        getStyleClass().add("rank-chart");
        setFocusTraversable(true);
        setAccessibleHelp("The arrow keys choose a rank");
        drawing.setManaged(false);
        getChildren().add(drawing);
        layoutBoundsProperty().subscribe(_ -> draw());
        setOnMouseMoved(event -> layout.bars().stream()
                .filter(bar -> bar.row() == (int) (event.getY() / rowHeight())
                        && event.getX() >= bar.x()
                        && event.getX() < bar.x() + layout.step())
                .findFirst()
                .ifPresent(bar -> choose(bar.rank().rank())));
        setOnMouseExited(event -> choose(-1));
        setOnKeyPressed(event -> {
            if (event.getCode().isArrowKey() && !ranks.isEmpty()) {
                int step = event.getCode() == KeyCode.LEFT || event.getCode() == KeyCode.UP ? -1 : 1;
                choose(layout.bars()
                        .get(Math.floorMod(layout.bars().indexOf(chosenBar()) + step, ranks.size()))
                        .rank()
                        .rank());
                event.consume();
            }
        });
    }

    void show(List<MpiJobStatus.Rank> slowestFirst, List<MpiJobStatus.Link> busiestFirst) {
        ranks = slowestFirst;
        links = busiestFirst;
        draw();
    }

    private void choose(int rank) {
        if (rank != chosen) {
            chosen = rank;
            draw();
        }
    }

    private RankLayout.Bar chosenBar() {
        return barOf(chosen).or(() -> barOf(ranks.getFirst().rank())).orElseThrow();
    }

    private Optional<RankLayout.Bar> barOf(int rank) {
        return layout.bars().stream().filter(bar -> bar.rank().rank() == rank).findFirst();
    }

    private double rowHeight() {
        return (getHeight() - LINKS_HEIGHT) / layout.rows();
    }

    private double bottomOf(RankLayout.Bar bar) {
        return (bar.row() + 1) * rowHeight() - LABEL_HEIGHT;
    }

    private void draw() {
        layout = RankLayout.of(ranks, getWidth());
        List<Node> shapes = new ArrayList<>();
        if (!ranks.isEmpty()) {
            RankLayout.Bar slowest = barOf(ranks.getFirst().rank()).orElseThrow();
            RankLayout.Bar shown = chosenBar();
            shapes.add(boxes("rank-track", layout.bars(), _ -> 0, _ -> 1));
            shapes.add(boxes("rank-computing", layout.bars(), _ -> 0, RankLayout.Bar::computing));
            shapes.add(boxes("rank-waiting", layout.bars(), bar -> 1 - bar.waiting(), _ -> 1));
            shapes.add(boxes("rank-chosen", List.of(shown), _ -> 0, _ -> 1));
            addLinks(shapes);
            addNames(shapes);
            double x = slowest.x() + layout.step() / 2;
            double y = slowest.row() * rowHeight();
            shapes.add(styled(new Polygon(x - 5, y, x + 5, y, x, y + MARK_HEIGHT - 1), "rank-slowest"));
            String text = String.format(
                    Locale.ROOT,
                    "Rank %d on %s%s computes for %.0f %% of the time, and waits for %.0f %%.",
                    shown.rank().rank(),
                    PlainText.of(shown.rank().node()),
                    shown.equals(slowest) ? ", the slowest," : "",
                    100 * shown.computing(),
                    100 * shown.waiting());
            setAccessibleText(ranks.size() + " ranks. " + text);
            onChoice.accept(text);
        }
        drawing.getChildren().setAll(shapes);
    }

    /** All bars of a colour are one shape, so a large job needs no more nodes than a small one. */
    private Node boxes(
            String styleClass,
            List<RankLayout.Bar> bars,
            ToDoubleFunction<RankLayout.Bar> from,
            ToDoubleFunction<RankLayout.Bar> to) {
        double height = Math.max(0, rowHeight() - LABEL_HEIGHT - MARK_HEIGHT);
        List<PathElement> outline = new ArrayList<>();
        for (RankLayout.Bar bar : bars) {
            outline.addAll(List.of(
                    new MoveTo(Math.rint(bar.x()), bottomOf(bar) - height * from.applyAsDouble(bar)),
                    new HLineTo(Math.max(
                            Math.rint(bar.x()) + 1,
                            Math.rint(bar.x() + layout.step()) - Math.ceil(layout.step() / 10))),
                    new VLineTo(bottomOf(bar) - height * to.applyAsDouble(bar)),
                    new HLineTo(Math.rint(bar.x())),
                    new ClosePath()));
        }
        return styled(new Path(outline), styleClass);
    }

    /** Leaves out a name that would overlap the previous one, or the edge. */
    private void addNames(List<Node> shapes) {
        double freeFrom = 0;
        for (Map.Entry<String, List<RankLayout.Bar>> node : layout.byNode().entrySet()) {
            RankLayout.Bar first = node.getValue().getFirst();
            double width = PIXELS_PER_CHARACTER * (node.getKey().length() + 1);
            double start = first.row() * getWidth() + first.x();
            if (start >= freeFrom && first.x() + width <= getWidth()) {
                shapes.add(styled(
                        new Text(first.x(), bottomOf(first) + LABEL_HEIGHT - 3, PlainText.of(node.getKey())),
                        "rank-text"));
                freeFrom = start + width;
            }
        }
    }

    private void addLinks(List<Node> shapes) {
        Map<String, List<RankLayout.Bar>> bars = layout.byNode();
        for (MpiJobStatus.Link link : links.stream().limit(MAX_LINKS).toList()) {
            Point2D from = anchor(bars.getOrDefault(link.first(), layout.bars()));
            Point2D to = anchor(bars.getOrDefault(link.second(), layout.bars()));
            Point2D bend = from.midpoint(to).add(0, Math.min(LINKS_HEIGHT, from.distance(to) / 2));
            QuadCurve curve = new QuadCurve(from.getX(), from.getY(), bend.getX(), bend.getY(), to.getX(), to.getY());
            curve.setStrokeWidth(
                    1 + 3 * link.bytesPerSecond() / Math.max(1, links.getFirst().bytesPerSecond()));
            shapes.add(styled(curve, "rank-link"));
            if (links.size() <= MAX_NAMED_LINKS) {
                Text rate = new Text(Formats.bytes((long) link.bytesPerSecond()) + "/s");
                rate.relocate(
                        bend.getX() - rate.getLayoutBounds().getWidth() / 2,
                        from.midpoint(to).midpoint(bend).getY() + 2);
                shapes.add(styled(rate, "rank-text"));
            }
        }
    }

    private Point2D anchor(List<RankLayout.Bar> ofNode) {
        RankLayout.Bar middle = ofNode.get(ofNode.size() / 2);
        return new Point2D(
                middle.x() + (ofNode.size() % 2) * layout.step() / 2,
                bottomOf(middle) + (layout.rows() == 1 ? LABEL_HEIGHT : 0));
    }

    private static Node styled(Node shape, String styleClass) {
        shape.getStyleClass().add(styleClass);
        return shape;
    }
}
