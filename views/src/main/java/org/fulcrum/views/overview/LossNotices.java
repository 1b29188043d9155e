package org.fulcrum.views.overview;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.views.kit.Formats;
import org.fulcrum.views.kit.Notice;
import org.fulcrum.views.kit.SnapshotIndex;

/** Announces each death of a node once, on whichever screen the user is. Does not use JavaFX. */
public final class LossNotices {
    private static final int NAMED_NODES = 3;

    private final Notice.Board notices;
    private final Consumer<String> showNode;
    private Set<String> announced = Set.of();
    private boolean first = true;

    /** Creates the announcer. {@code showNode} opens the screen of a node. */
    public LossNotices(Notice.Board notices, Consumer<String> showNode) {
        this.notices = notices;
        this.showNode = showNode;
    }

    /** Announces the deaths that are new in a snapshot. Those of the first snapshot are on the overview already. */
    public void apply(SnapshotIndex cluster) {
        List<NodeLoss> losses = cluster.snapshot().losses();
        List<NodeLoss> fresh = losses.stream()
                .filter(loss -> !announced.contains(key(loss)) && !(loss.back() && announced.contains(loss.node())))
                .toList();
        announced = losses.stream().map(LossNotices::key).collect(Collectors.toSet());
        if (!first && !fresh.isEmpty()) {
            String node = fresh.getFirst().node();
            notices.show(
                    Notice.of(Notice.Tone.DANGER, text(fresh)).withAction("Show " + node, () -> showNode.accept(node)));
        }
        first = false;
    }

    /** A node that was back and dies again has a new key. */
    private static String key(NodeLoss loss) {
        return loss.back() ? loss.node() + " back" : loss.node();
    }

    private static String text(List<NodeLoss> losses) {
        String nodes = losses.size() > NAMED_NODES
                ? losses.size() + " nodes"
                : losses.stream().map(NodeLoss::node).collect(Collectors.joining(", "));
        long lost = losses.stream()
                .flatMap(loss -> loss.programs().stream())
                .map(NodeLoss.Program::key)
                .distinct()
                .count();
        return nodes
                + (losses.size() == 1 ? " has died." : " have died.")
                + (lost == 0 ? "" : " " + Formats.quantity(lost, "program is", "programs are") + " lost.");
    }
}
