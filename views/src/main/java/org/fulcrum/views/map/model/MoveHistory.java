package org.fulcrum.views.map.model;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** The latest orders of this window, stored so that the user can undo them. Contains at most {@value #MAX_ORDERS}. */
final class MoveHistory {
    private static final int MAX_ORDERS = 32;

    private final Deque<Runnable> undos = new ArrayDeque<>();

    /** Stores how an order is undone. Returns the action that undoes the order and forgets it. */
    Runnable add(Runnable undo) {
        Runnable once = new Runnable() {
            @Override
            public void run() {
                undos.remove(this);
                undo.run();
            }
        };
        undos.push(once);
        if (undos.size() > MAX_ORDERS) {
            undos.removeLast();
        }
        return once;
    }

    /** Returns the action that undoes the latest order. */
    Optional<Runnable> latest() {
        return Optional.ofNullable(undos.peek());
    }
}
