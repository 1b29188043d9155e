package org.fulcrum.runtime.cli.doctor;

import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.member.socket.ClusterReleases;
import org.fulcrum.runtime.member.socket.NodeStatus;

/** Compares the releases of the nodes that the local node sees. */
final class ReleaseCheck {
    private static final String CHECK = "release";

    private ReleaseCheck() {}

    static Diagnosis run(NodeStatus status) {
        ClusterReleases cluster = new ClusterReleases(status.nodes());
        if (status.nodes().isEmpty()) {
            return Level.NOTE.of(CHECK, "the node is still starting", "run `fulcrum doctor` again in a second");
        }
        if (cluster.releases().isEmpty()) {
            return Level.WARNING.of(
                    CHECK,
                    "the running node reports no releases, so it is older than this command",
                    "restart the node with the new release");
        }
        Level level = cluster.shareProtocol() ? Level.NOTE : Level.WARNING;
        return cluster.describeMix()
                .map(mix -> level.of(
                        CHECK,
                        mix,
                        "upgrade all nodes to release "
                                + cluster.releases().getLast().number() + ", and skip no release"))
                .orElse(Diagnosis.ok(
                        CHECK,
                        "all known nodes run release "
                                + cluster.releases().getFirst().describe()));
    }
}
