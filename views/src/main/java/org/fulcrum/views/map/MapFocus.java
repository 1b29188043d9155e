package org.fulcrum.views.map;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javafx.geometry.Point2D;
import javafx.scene.Node;
import javafx.scene.input.KeyCode;
import org.fulcrum.views.map.cards.CardPool;
import org.fulcrum.views.map.cards.NodeCard;
import org.fulcrum.views.map.model.MapModel;

/** Moves the keyboard focus between cards and chips with the arrow keys. */
final class MapFocus {
    private final MapModel model;
    private final CardPool pool;

    MapFocus(MapModel model, CardPool pool) {
        this.model = model;
        this.pool = pool;
    }

    /** Handles an arrow key on a card or a chip. Returns false for other keys and controls. */
    boolean move(Object from, KeyCode code) {
        List<List<Node>> columns = code.isArrowKey() ? columns() : List.of();
        int sideways = code == KeyCode.LEFT ? -1 : code == KeyCode.RIGHT ? 1 : 0;
        for (int c = 0; c < columns.size(); c++) {
            List<Node> column = columns.get(c);
            int row = column.indexOf(from);
            if (row < 0) {
                continue;
            }
            if (sideways != 0) {
                List<Node> next = columns.get(Math.clamp((long) c + sideways, 0, columns.size() - 1));
                next.get(Math.min(row, next.size() - 1)).requestFocus();
            } else if (code == KeyCode.UP ? row > 0 : row < column.size() - 1) {
                column.get(row + (code == KeyCode.UP ? -1 : 1)).requestFocus();
            } else {
                neighbour(column.getFirst(), columns, code == KeyCode.UP ? -1 : 1)
                        .ifPresent(next -> (code == KeyCode.UP ? next.getLast() : next.getFirst()).requestFocus());
            }
            return true;
        }
        return false;
    }

    /** Returns the nearest column whose card lies above or below a card. */
    private static Optional<List<Node>> neighbour(Node card, List<List<Node>> columns, int direction) {
        Point2D origin = card.localToScene(0, 0);
        return columns.stream()
                .filter(column ->
                        direction * (column.getFirst().localToScene(0, 0).getY() - origin.getY()) > 1)
                .min(Comparator.comparingDouble(
                        column -> column.getFirst().localToScene(0, 0).distance(origin)));
    }

    /** Gives the focus to the first card. Returns false if the map has no card. */
    boolean enter() {
        Optional<NodeCard> first = cards().stream().findFirst();
        first.ifPresent(Node::requestFocus);
        return first.isPresent();
    }

    /** Returns the existing cards, in the order of the map. */
    List<NodeCard> cards() {
        return model.cards().stream()
                .flatMap(card -> pool.existing(card.name()).stream())
                .toList();
    }

    private List<List<Node>> columns() {
        return cards().stream()
                .map(card -> Stream.<Node>concat(Stream.of(card), card.chips().stream())
                        .toList())
                .toList();
    }
}
