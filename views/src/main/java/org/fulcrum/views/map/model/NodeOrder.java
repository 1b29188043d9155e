package org.fulcrum.views.map.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The order of the nodes on the map. Nodes keep their places while the user points at them. Does not use JavaFX. */
final class NodeOrder {
    /** Min time between two sorts by trouble, in milliseconds. */
    static final long RESORT_MILLIS = 5_000;

    private List<String> names = List.of();
    private boolean byTrouble;
    private long sortedAtMillis;

    /**
     * Returns the cards in the order of the map.
     *
     * @param byName the cards, sorted by name
     * @param troubleFirst whether to sort by trouble; a change applies at once
     * @param held whether the places must stay; new nodes then come last
     */
    List<MapCard> arrange(List<MapCard> byName, boolean troubleFirst, boolean held, long nowMillis) {
        boolean due = !troubleFirst || Math.abs(nowMillis - sortedAtMillis) >= RESORT_MILLIS;
        List<MapCard> arranged;
        if (names.isEmpty() || troubleFirst != byTrouble || (due && !held)) {
            arranged = troubleFirst
                    ? byName.stream()
                            .sorted(Comparator.comparing(MapCard::trouble))
                            .toList()
                    : byName;
            byTrouble = troubleFirst;
            sortedAtMillis = nowMillis;
        } else {
            Map<String, MapCard> rest = new LinkedHashMap<>();
            byName.forEach(card -> rest.put(card.name(), card));
            arranged = new ArrayList<>(byName.size());
            for (String name : names) {
                Optional.ofNullable(rest.remove(name)).ifPresent(arranged::add);
            }
            arranged.addAll(rest.values());
        }
        names = arranged.stream().map(MapCard::name).toList();
        return arranged;
    }
}
