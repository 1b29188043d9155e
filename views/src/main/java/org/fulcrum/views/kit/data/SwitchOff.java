package org.fulcrum.views.kit.data;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.NodeSnapshot;

/** Decides whether the machine of a node can be switched off without losing a program. Does not use JavaFX. */
public final class SwitchOff {
    private static final String PREFIX = "safe to switch off: ";

    private SwitchOff() {}

    /** Returns true only if fresh and complete information shows that no program needs the node. */
    public static boolean isSafe(SnapshotIndex cluster, String node) {
        return objection(cluster, node).isEmpty();
    }

    /** Returns the answer with its cause, such as {@code safe to switch off: no, 2 programs elsewhere need it}. */
    public static String text(SnapshotIndex cluster, String node) {
        return PREFIX + objection(cluster, node).orElse("yes");
    }

    private static Optional<String> objection(SnapshotIndex cluster, String name) {
        if (cluster.isDown(name)) {
            // Only the network may have failed, so programs may still run on the machine.
            return Optional.of("unknown, the node does not answer");
        }
        NodeSnapshot node = cluster.node(name).orElse(null);
        if (node == null) {
            return Optional.of("unknown, the node is not in the cluster");
        }
        List<String> needs = needs(cluster, node);
        if (!needs.isEmpty()) {
            return Optional.of("no, " + String.join(" and ", needs));
        }
        if (Freshness.of(node.ageMillis()) != Freshness.FRESH) {
            return Optional.of("unknown, its last report is " + Formats.age(node.ageMillis()) + " old");
        }
        return LocalSite.contains(cluster, node)
                ? Optional.empty()
                : Optional.of("unknown, ask in site " + node.site());
    }

    private static List<String> needs(SnapshotIndex cluster, NodeSnapshot node) {
        String name = node.name();
        // The node's own counts also cover guests that no home node has reported.
        long own = cluster.programsOn(name).stream()
                .filter(program -> program.key().home().equals(name))
                .count();
        long here = Math.max(
                Math.max(cluster.programsOn(name).size(), own + node.guests()),
                node.availability().remaining());
        int elsewhere = cluster.programsAwayFrom(name).size();
        List<String> needs = new ArrayList<>();
        if (here > 0) {
            needs.add(Formats.quantity(here, "program runs", "programs run") + " here");
        }
        if (elsewhere > 0) {
            needs.add(Formats.quantity(elsewhere, "program elsewhere needs", "programs elsewhere need") + " it");
        }
        if (node.omittedProcesses() > 0) {
            needs.add(Formats.quantity(node.omittedProcesses(), "unlisted program needs", "unlisted programs need")
                    + " it");
        }
        return needs;
    }
}
