package org.fulcrum.runtime.member.config;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.core.gossip.MemberTable;

/** Notices a node that has founded a cluster of its own, although its seeds name other nodes. */
public final class SeedCheck {
    private SeedCheck() {}

    /** Returns a warning if a node is alone. May wait for DNS. */
    public static Optional<String> warning(NodeConfig config, List<MemberTable.Row<NodeReport>> members) {
        if (members.stream()
                .anyMatch(row ->
                        !row.name().equals(config.name()) && !row.report().observer())) {
            return Optional.empty();
        }
        List<String> others = config.seeds().stream()
                .filter(seed -> seed.port() != config.clusterPort()
                        || !OwnAddress.resolvesTo(seed.host(), config.bindAddress()))
                .map(Seed::toString)
                .toList();
        return others.isEmpty()
                ? Optional.empty()
                : Optional.of(config.name() + " is alone, because it reaches no seed: " + String.join(", ", others)
                        + "; it keeps trying, and `fulcrum doctor` shows the cause");
    }
}
