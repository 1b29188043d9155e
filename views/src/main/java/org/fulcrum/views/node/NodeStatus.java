package org.fulcrum.views.node;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Freshness;
import org.fulcrum.views.kit.data.LocalSite;
import org.fulcrum.views.kit.data.OutageText;
import org.fulcrum.views.kit.data.ProgramEntry;
import org.fulcrum.views.kit.data.SlurmText;
import org.fulcrum.views.kit.data.SnapshotIndex;

/**
 * The state of one node in a snapshot.
 *
 * @param cluster the snapshot
 * @param name name of the node, which may be dead or absent
 */
record NodeStatus(SnapshotIndex cluster, String name) {
    boolean isDown() {
        return cluster.isDown(name);
    }

    /** Returns the latest report; empty if the node is dead or absent. */
    Optional<NodeSnapshot> report() {
        return cluster.node(name).filter(node -> !isDown());
    }

    /** Returns the node as Slurm sees it. */
    Optional<SlurmOverview.Node> slurm() {
        return cluster.node(name)
                .map(cluster::inSlurm)
                .orElseGet(() -> cluster.slurm().node(name));
    }

    NodeAvailability availability() {
        return report().map(NodeSnapshot::availability).orElse(NodeAvailability.OPEN);
    }

    /** Returns whether the console can drain, cordon and open the node. */
    boolean takesOrders() {
        return report().filter(node -> LocalSite.contains(cluster, node)).isPresent();
    }

    /** Returns the state in one word; empty for an open node with fresh reports. */
    String word() {
        Optional<String> absence = cluster.absenceWord(name);
        if (absence.isPresent()) {
            return absence.get();
        }
        return report().map(node -> {
                    if (Freshness.of(node.ageMillis()) == Freshness.SILENT) {
                        return "silent";
                    }
                    return node.availability().isOpen()
                            ? ""
                            : node.availability().word();
                })
                .orElse("absent");
    }

    /** Returns the hardware, the site and the address in one line. */
    String facts() {
        return cluster.node(name)
                .map(node -> PlainText.of(String.join(
                        "  ·  ",
                        Formats.processors(node.cpuCount(), node.cpuMegahertz()),
                        Formats.speed(node.speed()),
                        Formats.bytes(node.memoryTotalBytes()),
                        "site " + node.site(),
                        node.address())))
                .orElse("");
    }

    /** Returns sentences about the node's outage, its drain, and the age of its report. */
    String state(ZoneId zone) {
        List<String> sentences = new ArrayList<>();
        cluster.loss(name).ifPresent(loss -> sentences.add(outage(loss, zone)));
        cluster.off(name).ifPresent(off -> sentences.add(name + " is " + Formats.off(off, zone) + "."));
        report().ifPresent(node -> {
            if (Freshness.of(node.ageMillis()) != Freshness.FRESH) {
                sentences.add("Its last report is " + Formats.age(node.ageMillis()) + " old.");
            }
            NodeAvailability availability = node.availability();
            sentences.add(
                    availability.isOpen()
                            ? name + " takes programs."
                            : name + " is " + Formats.order(availability, zone) + ".");
            if (!availability.stuck().isEmpty()) {
                sentences.add(Formats.quantity(availability.stuck().size(), "program") + " could not leave so far.");
            }
            if (!takesOrders()) {
                sentences.add("Only site " + PlainText.of(node.site()) + " can drain or cordon it.");
            }
        });
        slurm().ifPresent(node -> sentences.add("In Slurm it is " + SlurmText.line(node) + "."));
        return sentences.isEmpty() ? name + " is not in the cluster now." : String.join(" ", sentences);
    }

    private static String outage(NodeLoss loss, ZoneId zone) {
        String unreachable = loss.unreachable().isEmpty()
                ? ""
                : " " + OutageText.count(OutageText.unreachable(loss), "is", "are")
                        + " unreachable, and may still run.";
        String time = Formats.time(loss.since(), zone);
        if (loss.isNotResponding() && loss.programs().isEmpty()) {
            return "Not responding since " + time + "." + unreachable;
        }
        String start = !loss.silent() ? "Died at " : loss.back() ? "Was cut off at " : "Not responding since ";
        String lost =
                loss.programs().isEmpty() ? "No program was" : OutageText.count(OutageText.lost(loss), "was", "were");
        return start + time + (loss.back() ? " and is back. " : ". ") + lost + " lost with it." + unreachable;
    }

    /** Returns the lost programs, then the programs that run here, then the programs that run elsewhere. */
    List<ProgramEntry> programs() {
        List<ProgramEntry> programs = new ArrayList<>();
        cluster.loss(name).stream()
                .flatMap(loss -> loss.programs().stream())
                .filter(lost -> cluster.snapshot()
                        .process(lost.key())
                        .map(cluster::isLost)
                        .orElse(true))
                .forEach(lost -> programs.add(ProgramEntry.of(lost, name)));
        cluster.loss(name).stream()
                .flatMap(loss -> loss.unreachable().stream())
                .filter(program -> cluster.snapshot().process(program.key()).isEmpty())
                .forEach(program -> programs.add(ProgramEntry.unreachable(program, name)));
        cluster.programsOn(name).forEach(program -> programs.add(ProgramEntry.of(program, cluster)));
        cluster.programsAwayFrom(name).forEach(program -> programs.add(ProgramEntry.of(program, cluster)));
        return programs;
    }

    /** Returns what a program is to this node, in a few words. */
    String role(ProgramEntry program) {
        if (program.running() == null) {
            return program.state();
        }
        if (!program.node().equals(name)) {
            return "on " + program.node();
        }
        return program.key().home().equals(name) ? "at home" : "guest";
    }

    /** Returns the numbers of programs, such as {@code 3 programs here (1 guest), 2 elsewhere}. */
    String programSummary() {
        if (isDown()) {
            long lost = programs().stream().filter(ProgramEntry::lost).count();
            long unreachable = programs().size() - lost;
            if (unreachable == 0) {
                return Formats.quantity(lost, "lost program");
            }
            return Formats.quantity(unreachable, "unreachable program")
                    + (lost == 0 ? "" : ", " + Formats.count(lost) + " lost");
        }
        long guests = cluster.programsOn(name).stream()
                .filter(program -> !program.key().home().equals(name))
                .count();
        int elsewhere = cluster.programsAwayFrom(name).size();
        return Formats.quantity(cluster.programsOn(name).size(), "program") + " here"
                + (guests > 0 ? " (" + Formats.quantity(guests, "guest") + ")" : "")
                + (elsewhere > 0 ? ", " + Formats.count(elsewhere) + " elsewhere" : "");
    }
}
