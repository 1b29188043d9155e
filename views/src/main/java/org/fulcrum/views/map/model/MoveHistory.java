package org.fulcrum.views.map.model;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.ProcessKey;

/** The latest orders of this window, stored so that the user can undo them. Contains at most {@value #MAX_ORDERS}. */
final class MoveHistory {
    private static final int MAX_ORDERS = 32;

    /**
     * The completed moves of one order.
     *
     * @param origins for each moved program, the node that the program left
     */
    record CompletedOrder(Map<ProcessKey, String> origins) {}

    private final Deque<CompletedOrder> orders = new ArrayDeque<>();

    void add(CompletedOrder order) {
        orders.push(order);
        if (orders.size() > MAX_ORDERS) {
            orders.removeLast();
        }
    }

    Optional<CompletedOrder> latest() {
        return Optional.ofNullable(orders.peek());
    }

    /** Removes an order that the user has undone. */
    void remove(CompletedOrder order) {
        orders.remove(order);
    }
}
