package org.fulcrum.views.map.model;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.SiteSnapshot;

/**
 * A site and the cards of its nodes.
 *
 * @param site latest information about the site; empty if there is only one site
 * @param cards cards of the site's nodes
 * @param arriving number of programs that are moving to the site from another
 * @param leaving number of programs that are moving from the site to another
 */
public record MapLane(Optional<SiteSnapshot> site, List<MapCard> cards, long arriving, long leaving) {
    /** Returns the name of the site; empty if there is only one site. */
    public String name() {
        return site.map(SiteSnapshot::name).orElse("");
    }

    /** Groups the cards by site. */
    static List<MapLane> of(List<SiteSnapshot> sites, List<MapCard> all, Collection<Activity> activeMoves) {
        if (sites.size() < 2) {
            return List.of(new MapLane(Optional.empty(), all, 0, 0));
        }
        Map<String, List<MapCard>> bySite =
                all.stream().collect(Collectors.groupingBy(card -> card.node().site()));
        return sites.stream()
                .map(site -> lane(site, bySite.getOrDefault(site.name(), List.of()), activeMoves))
                .toList();
    }

    private static MapLane lane(SiteSnapshot site, List<MapCard> own, Collection<Activity> activeMoves) {
        Set<String> nodes = own.stream().map(MapCard::name).collect(Collectors.toSet());
        List<Activity> crossing = activeMoves.stream()
                .filter(move -> nodes.contains(move.from()) != nodes.contains(move.to()))
                .toList();
        long arriving =
                crossing.stream().filter(move -> nodes.contains(move.to())).count();
        return new MapLane(Optional.of(site), own, arriving, crossing.size() - arriving);
    }
}
