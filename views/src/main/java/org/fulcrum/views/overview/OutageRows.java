package org.fulcrum.views.overview;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.job.JobName;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobOutlook;
import org.fulcrum.views.kit.data.NameOrder;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.OutageText;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Makes the rows of {@link Attention} about nodes that are down, and about what was lost with them. */
record OutageRows(SnapshotIndex cluster, OverviewCommands commands, ZoneId zone) {
    void addTo(Map<String, Supplier<Attention.Row>> rows) {
        Map<String, List<ProcessKey>> lostWith = new TreeMap<>(NameOrder.INSTANCE);
        cluster.lostPrograms()
                .forEach((key, node) ->
                        lostWith.computeIfAbsent(node, _ -> new ArrayList<>()).add(key));
        lostWith.forEach((node, keys) -> {
            List<OutageText.Unit> units =
                    OutageText.units(
                                    keys.stream()
                                            .sorted()
                                            .map(key -> lostProgram(cluster, node, key))
                                            .toList(),
                                    node)
                            .stream()
                            .filter(unit -> cluster.loss(node)
                                    .filter(loss -> continues(loss, unit))
                                    .isEmpty())
                            .toList();
            if (!units.isEmpty()) {
                rows.put(Attention.idOf(Attention.Kind.LOST, node), () -> lost(node, units));
            }
        });
        cluster.snapshot().losses().stream()
                .filter(loss -> !loss.back())
                .sorted(Comparator.comparing(NodeLoss::silent))
                .forEach(loss -> rows.put(Attention.idOf(kindOf(loss), loss.node()), () -> down(loss)));
    }

    private static Attention.Kind kindOf(NodeLoss loss) {
        return loss.silent() ? Attention.Kind.SILENT : Attention.Kind.DEAD;
    }

    private boolean continues(NodeLoss loss, OutageText.Unit unit) {
        return unit.isJob() && JobOutlook.of(cluster, loss, unit, zone).continues();
    }

    private Attention.Row lost(String node, List<OutageText.Unit> units) {
        Runnable show = cluster.loss(node).isPresent() ? () -> commands.showNode(node) : commands::showLostPrograms;
        return new Attention.Row(
                        Attention.Kind.LOST,
                        node,
                        OutageText.count(units, "was", "were") + " lost with " + node,
                        new Notice.Action("Show", show))
                .withDetails(units.stream().map(OutageText.Unit::name).collect(Collectors.joining("\n")));
    }

    private static NodeLoss.Program lostProgram(SnapshotIndex cluster, String node, ProcessKey key) {
        Optional<ProcessSnapshot> process = cluster.snapshot().process(key);
        return cluster.loss(node).stream()
                .flatMap(loss -> loss.programs().stream())
                .filter(program -> program.key().equals(key))
                .findFirst()
                .orElseGet(() -> new NodeLoss.Program(
                        key,
                        process.map(ProcessSnapshot::user).orElse(""),
                        process.map(ProcessSnapshot::command).orElse(""),
                        cluster.jobs()
                                .of(key)
                                .map(job -> new JobName(
                                        job.id(), job.job().name(), job.job().command()))));
    }

    private Attention.Row down(NodeLoss loss) {
        List<OutageText.Unit> all = OutageText.units(loss);
        long restarting = all.stream()
                .filter(unit -> continues(loss, unit) && !JobOutlook.runsAgain(cluster, unit))
                .count();
        List<OutageText.Unit> unreachable = OutageText.unreachable(loss).stream()
                .filter(unit -> !continues(loss, unit))
                .toList();
        String text = loss.node() + " is " + loss.word()
                + (restarting == 0 ? "" : "; " + Formats.quantity(restarting, "job restarts", "jobs restart"))
                + (unreachable.isEmpty() ? "" : "; " + OutageText.count(unreachable, "is", "are") + " unreachable");
        Notice.Action action = loss.silent()
                ? new Notice.Action("Show", () -> commands.showNode(loss.node()))
                : new Notice.Action("Dismiss", () -> commands.dismiss(loss.node()));
        return new Attention.Row(kindOf(loss), loss.node(), text, action)
                .withDetails("Last news " + Formats.time(loss.since(), zone)
                        + all.stream()
                                .filter(OutageText.Unit::isJob)
                                .map(job -> "\n" + job.name() + ": "
                                        + JobOutlook.of(cluster, loss, job, zone)
                                                .text())
                                .collect(Collectors.joining()))
                .needing(loss.silent() ? Optional.empty() : cluster.access().refusalForNodes());
    }
}
