package org.fulcrum.runtime.wire;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.linux.net.StreamSocket;

/**
 * The connections that are neither accepted nor refused yet. If there are too many, the address with the most
 * connections loses its oldest one. So idle connections cannot lock out new ones. Thread-safe.
 */
final class PendingConnections {
    static final int MAX_CONNECTIONS = 128;

    private final Map<String, Deque<StreamSocket>> byAddress = new HashMap<>();

    /** Adds a connection. Returns the address whose connection was cut to make space, if any. */
    synchronized Optional<String> add(String address, StreamSocket socket) {
        Optional<String> displaced = Optional.empty();
        if (byAddress.values().stream().mapToInt(Deque::size).sum() >= MAX_CONNECTIONS) {
            Map.Entry<String, Deque<StreamSocket>> busiest = Collections.max(
                    byAddress.entrySet(), Map.Entry.comparingByValue(Comparator.comparingInt(Deque::size)));
            StreamSocket oldest = busiest.getValue().getFirst();
            displaced = Optional.of(busiest.getKey());
            remove(busiest.getKey(), oldest);
            oldest.cut();
        }
        byAddress.computeIfAbsent(address, key -> new ArrayDeque<>()).add(socket);
        return displaced;
    }

    /** Removes a connection. Must be called before the socket is closed. */
    synchronized void remove(String address, StreamSocket socket) {
        Deque<StreamSocket> sockets = byAddress.get(address);
        if (sockets != null && sockets.remove(socket) && sockets.isEmpty()) {
            byAddress.remove(address);
        }
    }
}
