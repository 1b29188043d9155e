package org.fulcrum.views.sites;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.views.kit.MoveProgress;
import org.fulcrum.views.kit.data.Formats;

/**
 * A process that runs at another site than its home node. One of the two sites is always the local site.
 *
 * @param process key of the process
 * @param command shortened command line; empty for a guest, because only its home site knows the command
 * @param node name of the node on which the process runs
 * @param state progress of the current move, or a text that says that the process will move home
 */
public record AwayProcessRow(ProcessKey process, String command, String node, String state) {
    private static final int COMMAND_CHARACTERS = 40;

    /** Returns the local site's processes at the given site, then the guests from the given site. */
    static List<AwayProcessRow> of(ClusterSnapshot snapshot, SiteSnapshot site) {
        Map<String, String> sites = new HashMap<>();
        snapshot.nodes().forEach(node -> sites.put(node.name(), node.site()));
        String localSite = localSite(snapshot);
        Stream<AwayProcessRow> localProcesses = snapshot.processes().stream()
                .filter(p -> localSite.equals(sites.get(p.key().home())))
                .filter(p -> site.name().equals(sites.get(p.node())))
                .map(p -> row(p, snapshot, site));
        Stream<AwayProcessRow> guests = snapshot.processes().stream()
                .filter(p -> site.name().equals(sites.get(p.key().home())))
                .filter(p -> localSite.equals(sites.get(p.node())))
                .map(p -> row(p, snapshot, site));
        return Stream.concat(localProcesses.sorted(byKey()), guests.sorted(byKey()))
                .toList();
    }

    private static Comparator<AwayProcessRow> byKey() {
        return Comparator.comparing(row -> row.process().toString());
    }

    /** Returns the name of the local site, as the snapshot contains it. */
    static String localSite(ClusterSnapshot snapshot) {
        return snapshot.sites().stream()
                .filter(SiteSnapshot::local)
                .map(SiteSnapshot::name)
                .findFirst()
                .or(() -> snapshot.node(snapshot.self()).map(NodeSnapshot::site))
                .orElse("");
    }

    private static AwayProcessRow row(ProcessSnapshot p, ClusterSnapshot snapshot, SiteSnapshot site) {
        Optional<String> move = MoveProgress.of(p.key(), snapshot);
        String intent = site.attached() ? "would move home" : "waiting to move home";
        return new AwayProcessRow(
                p.key(), Formats.shortCommand(p.command(), COMMAND_CHARACTERS), p.node(), move.orElse(intent));
    }
}
