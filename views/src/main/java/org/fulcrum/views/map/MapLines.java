package org.fulcrum.views.map;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import javafx.animation.Animation;
import javafx.animation.PathTransition;
import javafx.application.Platform;
import javafx.geometry.Bounds;
import javafx.geometry.Point2D;
import javafx.scene.Group;
import javafx.scene.Node;
import javafx.scene.control.Label;
import javafx.scene.layout.Pane;
import javafx.scene.shape.Circle;
import javafx.scene.shape.Polygon;
import javafx.scene.shape.QuadCurve;
import javafx.scene.shape.Rectangle;
import javafx.scene.transform.Rotate;
import javafx.scene.transform.Translate;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.views.decisions.ReasonText;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.table.ListSync;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.map.model.RankPlaces;

/**
 * Draws over the map: an arrow with its cause for each migration, and the nodes of the open MPI job. A dot travels
 * along each arrow, unless the user has asked the system for reduced motion.
 */
final class MapLines extends Pane {
    private static final int MAX_MOVES = 8;

    /** With more nodes, the lines between all pairs would hide the map. */
    private static final int MAX_DICOM_NODES = 6;

    /** Most migrations are too short to be seen, so an arrow stays for this time after the end. */
    private static final long STAY_MILLIS = 5_000;

    private static final int CAUSE_CHARACTERS = 44;
    private static final javafx.util.Duration TRAVEL_TIME = javafx.util.Duration.millis(1_200);

    /** Distance of the ends of a line from the lower edge of a card, where the card has no chips. In pixels. */
    private static final double INSET = 12;

    private static final double BEND = 26;

    private record Line(String id, String styleClass, Point2D from, Point2D to, String text) {}

    private record Badge(String node, Point2D at, String text) {}

    private final Function<String, Optional<Bounds>> sceneBounds;
    private final Map<Object, Node> drawn = new HashMap<>();

    /** Creates the layer. {@code sceneBounds} returns the place of a node in the scene. */
    MapLines(Function<String, Optional<Bounds>> sceneBounds) {
        this.sceneBounds = sceneBounds;
        setMouseTransparent(true);
        setMinSize(0, 0);
        setPrefSize(0, 0);
        Rectangle clip = new Rectangle();
        clip.widthProperty().bind(widthProperty());
        clip.heightProperty().bind(heightProperty());
        setClip(clip);
    }

    void show(MapModel model) {
        List<Object> wanted = new ArrayList<>();
        model.shown().filter(_ -> !model.showsPast()).ifPresent(cluster -> {
            model.openJob()
                    .flatMap(job -> RankPlaces.of(job, cluster.snapshot()))
                    .ifPresent(places -> addRanks(places, wanted));
            addMoves(cluster.snapshot().activities(), wanted);
        });
        drawn.entrySet().stream()
                .filter(gone -> !wanted.contains(gone.getKey()))
                .map(gone -> gone.getValue().getUserData())
                .filter(Animation.class::isInstance)
                .forEach(travel -> ((Animation) travel).stop());
        drawn.keySet().retainAll(wanted);
        ListSync.sync(
                getChildren(),
                wanted.stream()
                        .distinct()
                        .map(shape -> drawn.computeIfAbsent(shape, this::draw))
                        .toList());
    }

    /** Migrations between the same nodes share an arrow. */
    private void addMoves(List<Activity> activities, List<Object> shapes) {
        Set<List<String>> routes = new HashSet<>();
        for (Activity move : activities) {
            if (routes.size() < MAX_MOVES && isRecent(move) && routes.add(List.of(move.from(), move.to()))) {
                addLine("move", move.from(), move.to(), causeOf(move), shapes);
            }
        }
    }

    private static boolean isRecent(Activity move) {
        return move.result()
                .map(result -> result instanceof MoveResult.Moved moved
                        && move.ageMillis() - moved.cost().totalMillis() < STAY_MILLIS)
                .orElse(true);
    }

    private static String causeOf(Activity move) {
        if (!move.askedBy().isEmpty()) {
            return PlainText.of("drain by " + move.askedBy());
        }
        return move.reason().isEmpty() || ReasonMarks.jobIn(move.reason()).isPresent()
                ? "on request"
                : PlainText.shortened(ReasonText.headline(move.reason()), CAUSE_CHARACTERS);
    }

    private void addRanks(RankPlaces places, List<Object> shapes) {
        places.away().forEach(pair -> addLine("home", pair.getFirst(), pair.getLast(), "", shapes));
        List<String> nodes = places.dicomNodes().stream().limit(MAX_DICOM_NODES).toList();
        for (int i = 0; i < nodes.size(); i++) {
            for (int k = 0; k < i; k++) {
                addLine("dicom", nodes.get(i), nodes.get(k), i == 1 ? "DiCOM" : "", shapes);
            }
        }
        places.nodes()
                .forEach(node -> anchorOf(node).ifPresent(at -> shapes.add(new Badge(node, at, places.roleOf(node)))));
    }

    private void addLine(String kind, String from, String to, String text, List<Object> shapes) {
        anchorOf(from)
                .ifPresent(start -> anchorOf(to)
                        .filter(end -> !end.equals(start))
                        .ifPresent(end ->
                                shapes.add(new Line(kind + "-" + from + "-" + to, kind + "-line", start, end, text))));
    }

    private Optional<Point2D> anchorOf(String node) {
        return Optional.of(node)
                .filter(_ -> !node.equals(MoveCost.STORAGE))
                .flatMap(sceneBounds)
                .map(this::sceneToLocal)
                .map(card -> new Point2D(card.getCenterX(), Math.max(card.getCenterY(), card.getMaxY() - INSET)));
    }

    private Node draw(Object shape) {
        if (shape instanceof Badge badge) {
            Label label = centred("rank-badge", badge.text, badge.at);
            label.setId("ranks-" + badge.node);
            return label;
        }
        Line line = (Line) shape;
        Point2D direction = line.to.subtract(line.from).normalize();
        // The two directions between two nodes bend to different sides.
        Point2D bend = line.from.midpoint(line.to).add(-direction.getY() * BEND, direction.getX() * BEND);
        QuadCurve curve = new QuadCurve(
                line.from.getX(), line.from.getY(), bend.getX(), bend.getY(), line.to.getX(), line.to.getY());
        curve.getStyleClass().add("curve");
        Group group = new Group(curve);
        group.setId(line.id);
        group.getStyleClass().add(line.styleClass);
        if (line.styleClass.equals("move-line")) {
            addArrow(group, curve, line.to.subtract(bend));
        }
        if (!line.text.isEmpty()) {
            group.getChildren()
                    .add(centred(
                            "line-text", line.text, line.from.midpoint(line.to).midpoint(bend)));
        }
        return group;
    }

    private static void addArrow(Group group, QuadCurve curve, Point2D direction) {
        Polygon head = new Polygon(3, 0, -11, -6, -11, 6);
        head.getStyleClass().add("head");
        head.getTransforms()
                .addAll(
                        new Translate(curve.getEndX(), curve.getEndY()),
                        new Rotate(Math.toDegrees(Math.atan2(direction.getY(), direction.getX()))));
        group.getChildren().add(head);
        if (!Platform.getPreferences().isReducedMotion()) {
            Circle dot = new Circle(curve.getStartX(), curve.getStartY(), 5);
            dot.getStyleClass().add("head");
            PathTransition travel = new PathTransition(TRAVEL_TIME, curve, dot);
            travel.setCycleCount(3);
            travel.setOnFinished(_ -> dot.setVisible(false));
            travel.play();
            group.setUserData(travel);
            group.getChildren().add(dot);
        }
    }

    private static Label centred(String styleClass, String text, Point2D at) {
        Label label = Controls.label(styleClass, text);
        label.layoutBoundsProperty()
                .subscribe(size -> label.relocate(
                        Math.rint(at.getX() - size.getWidth() / 2), Math.rint(at.getY() - size.getHeight() / 2)));
        return label;
    }
}
