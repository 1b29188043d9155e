package org.fulcrum.views.maintenance;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.views.kit.data.Freshness;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Offers to open a drained node again when it is back after a reboot. Does not use JavaFX. */
public final class ReturnNotices {
    private final Notice.Board notices;
    private final Consumer<String> open;
    private final Set<String> drained = new HashSet<>();
    private final Set<String> away = new HashSet<>();

    /** Creates the announcer. {@code open} lets a node take programs again. */
    public ReturnNotices(Notice.Board notices, Consumer<String> open) {
        this.notices = notices;
        this.open = open;
    }

    /** Announces the drained nodes that are back in a snapshot. */
    public void apply(SnapshotIndex cluster) {
        away.addAll(drained.stream()
                .filter(node -> cluster.isDown(node) || cluster.node(node).isEmpty())
                .toList());
        drained.clear();
        for (NodeSnapshot node : cluster.presentNodes()) {
            String name = node.name();
            boolean isBack = Freshness.of(node.ageMillis()) == Freshness.FRESH && away.remove(name);
            if (node.availability().isDrainOrdered()) {
                drained.add(name);
                if (isBack && cluster.rebootStage(name).isEmpty()) {
                    Notice notice = Notice.of(Notice.Tone.WARNING, name + " is back, and still takes no programs.");
                    notices.show(
                            cluster.access().refusalForNodes().isPresent()
                                    ? notice
                                    : notice.withAction("Open it", () -> open.accept(name)));
                }
            }
        }
    }
}
