package org.fulcrum.views.overview;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.views.kit.data.JobOutlook;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.OutageText;
import org.fulcrum.views.kit.data.SnapshotIndex;

/**
 * Announces once that a node does not respond, and once that it has died, on whichever screen the user is. Does not use
 * JavaFX.
 */
public final class LossNotices {
    private static final int NAMED_NODES = 3;
    private static final int NAMED_JOBS = 2;

    private final Notice.Board notices;
    private final Consumer<String> showNode;
    private Set<String> announced = Set.of();
    /** The programs that the nodes that are back had lost. A later outage of such a node lists them again. */
    private Set<ProcessKey> earlier = Set.of();

    private boolean first = true;
    private final Map<Notice, List<String>> shown = new HashMap<>();

    /** Creates the announcer. {@code showNode} opens the screen of a node. */
    public LossNotices(Notice.Board notices, Consumer<String> showNode) {
        this.notices = notices;
        this.showNode = showNode;
    }

    /** Announces the outages that are new in a snapshot. Those of the first snapshot are on the overview already. */
    public void apply(SnapshotIndex cluster) {
        List<NodeLoss> losses = cluster.snapshot().losses();
        List<NodeLoss> fresh = losses.stream()
                .filter(loss -> !announced.contains(key(loss))
                        && !(loss.back()
                                && (loss.silent()
                                        || announced.contains(loss.node())
                                        || earlier.containsAll(keysOf(loss)))))
                .toList();
        announced = losses.stream().map(LossNotices::key).collect(Collectors.toSet());
        if (!first) {
            announce(
                    Notice.Tone.WARNING, fresh.stream().filter(NodeLoss::silent).toList());
            announce(
                    Notice.Tone.DANGER,
                    fresh.stream().filter(loss -> !loss.silent()).toList());
        }
        first = false;
        earlier = losses.stream()
                .flatMap(loss -> keysOf(loss).stream().filter(key -> loss.back() || earlier.contains(key)))
                .collect(Collectors.toSet());
        withdrawOutdated(cluster);
    }

    /**
     * Replaces the notices whose nodes are all back, and removes those that count a job which runs again. If programs
     * were lost, the overview still says so.
     */
    private void withdrawOutdated(SnapshotIndex cluster) {
        Map.copyOf(shown).forEach((notice, nodes) -> {
            if (nodes.stream().noneMatch(cluster::isDown)) {
                shown.remove(notice);
                notices.withdraw(notice);
                if (!shown.containsValue(nodes)
                        && nodes.stream().allMatch(node -> cluster.node(node).isPresent())) {
                    notices.show(Notice.of(
                            Notice.Tone.NEUTRAL,
                            (nodes.size() == 1 ? nodes.getFirst() + " is" : nodes.size() + " nodes are") + " back."));
                }
            } else if (nodes.stream()
                    .flatMap(node -> cluster.loss(node).stream())
                    .anyMatch(loss -> hasRestartedJob(cluster, loss))) {
                notices.withdraw(notice);
            }
        });
    }

    private static boolean hasRestartedJob(SnapshotIndex cluster, NodeLoss loss) {
        return OutageText.units(loss).stream().anyMatch(unit -> JobOutlook.runsAgain(cluster, unit));
    }

    private void announce(Notice.Tone tone, List<NodeLoss> losses) {
        if (!losses.isEmpty()) {
            String node = losses.getFirst().node();
            Notice notice = Notice.of(tone, text(losses)).withAction("Show " + node, () -> showNode.accept(node));
            notices.show(notice);
            if (losses.stream().noneMatch(NodeLoss::back)) {
                shown.put(notice, losses.stream().map(NodeLoss::node).toList());
            }
        }
    }

    /** A node has a new key when it counts as dead, and when it was back and fails again. */
    private static String key(NodeLoss loss) {
        return loss.node() + (loss.silent() ? " silent" : "") + (loss.back() ? " back" : "");
    }

    private static List<ProcessKey> keysOf(NodeLoss loss) {
        return loss.programs().stream().map(NodeLoss.Program::key).toList();
    }

    private String text(List<NodeLoss> losses) {
        String nodes = losses.size() > NAMED_NODES
                ? losses.size() + " nodes"
                : losses.stream().map(NodeLoss::node).collect(Collectors.joining(", "));
        List<OutageText.Unit> lost = units(losses, NodeLoss::programs);
        List<OutageText.Unit> unreachable = units(losses, NodeLoss::unreachable);
        String one = losses.getFirst().silent() ? " is not responding." : " has died.";
        String several = losses.getFirst().silent() ? " are not responding." : " have died.";
        return nodes
                + (losses.size() == 1 ? one : several)
                + sentence(lost, "lost")
                + sentence(unreachable, "unreachable");
    }

    private static String sentence(List<OutageText.Unit> units, String state) {
        return units.isEmpty()
                ? ""
                : " " + OutageText.count(units, "is", "are") + " " + state
                        + (units.getFirst().isJob() ? ": " + OutageText.names(units, NAMED_JOBS) : "") + ".";
    }

    /** If both nodes of a program have failed, both losses list the program. */
    private List<OutageText.Unit> units(List<NodeLoss> losses, Function<NodeLoss, List<NodeLoss.Program>> programs) {
        Set<ProcessKey> counted = new HashSet<>(earlier);
        return losses.stream()
                .flatMap(loss -> OutageText.units(
                        programs.apply(loss).stream()
                                .filter(program -> counted.add(program.key()))
                                .toList(),
                        loss.node())
                        .stream())
                .toList();
    }
}
