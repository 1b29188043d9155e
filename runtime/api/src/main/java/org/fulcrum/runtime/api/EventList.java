package org.fulcrum.runtime.api;

import java.util.List;

/**
 * The events that the nodes of the local site have stored.
 *
 * @param events the events, oldest first
 * @param silentNodes nodes that did not answer, so that their events are missing
 * @param truncated whether older events were left out because there are too many
 */
public record EventList(List<ClusterEvent> events, List<String> silentNodes, boolean truncated) {

    /** Copies the lists. */
    public EventList {
        events = List.copyOf(events);
        silentNodes = List.copyOf(silentNodes);
    }
}
