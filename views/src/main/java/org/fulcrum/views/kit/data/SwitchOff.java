package org.fulcrum.views.kit.data;

import java.util.Optional;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.SwitchOffAnswer;

/** Shows the answer of a node to the question whether its machine is safe to switch off. Does not use JavaFX. */
public final class SwitchOff {
    private static final String PREFIX = "safe to switch off: ";

    private SwitchOff() {}

    /** Returns true only if the node has answered yes and its news are fresh, or if it is off already. */
    public static boolean isSafe(SnapshotIndex cluster, String node) {
        return objection(cluster, node).isEmpty();
    }

    /** Returns the answer with its cause, such as {@code safe to switch off: no, 2 jobs need it}. */
    public static String text(SnapshotIndex cluster, String node) {
        return PREFIX + objection(cluster, node).orElse("yes");
    }

    private static Optional<String> objection(SnapshotIndex cluster, String name) {
        if (cluster.isDown(name)) {
            // Only the network may have failed, so programs may still run on the machine.
            return Optional.of("unknown, the node does not answer");
        }
        if (cluster.off(name).isPresent()) {
            return Optional.empty();
        }
        NodeSnapshot node = cluster.node(name).orElse(null);
        if (node == null) {
            return Optional.of("unknown, the node is not in the cluster");
        }
        if (!LocalSite.contains(cluster, node)) {
            return Optional.of("unknown, ask in site " + node.site());
        }
        SwitchOffAnswer answer = cluster.jobs().switchOffAnswer(name).orElse(null);
        if (answer != null && !answer.safe()) {
            return Optional.of("no, " + PlainText.of(answer.cause()));
        }
        if (Freshness.of(node.ageMillis()) != Freshness.FRESH) {
            return Optional.of("unknown, its last report is " + Formats.age(node.ageMillis()) + " old");
        }
        if (node.release().filter(release -> !release.isSupported()).isPresent()) {
            return Optional.of("unknown, the node runs an earlier release");
        }
        return answer == null ? Optional.of("unknown, the node has not answered yet") : Optional.empty();
    }
}
