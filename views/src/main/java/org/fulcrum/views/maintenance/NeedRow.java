package org.fulcrum.views.maintenance;

import java.util.Optional;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.views.kit.MoveProgress;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.SnapshotIndex;

/**
 * A job or a process that needs the node, as one row of a table.
 *
 * @param subject id of a job, or {@code NODE:PID}
 * @param bytes memory size; -1 if unknown
 * @param text what happens to it, or why it stays
 * @param isObstacle whether it keeps the node needed unless somebody acts
 * @param canBeFreed whether it could do without the terminal or pipe that it uses
 * @param job the job that a signal would go to
 */
record NeedRow(
        String subject,
        String name,
        long bytes,
        String text,
        boolean isObstacle,
        boolean canBeFreed,
        Optional<JobEntry> job) {
    private static final int COMMAND_CHARACTERS = 48;

    static NeedRow of(SwitchOffPlan.Step step, SnapshotIndex cluster) {
        String text = step.to().isEmpty()
                ? (step.lacksRoom() ? "has no room: " : "cannot move: ")
                        + String.join("; ", NodeWords.condensed(step.obstacles()))
                : (step.to().equals(MoveCost.STORAGE) ? "is stored until a node has room" : "goes to " + step.to())
                        + (step.usesStream() ? ", but still needs this node for a terminal or pipe" : "")
                        + step.warnings().stream()
                                .map(warning -> "; warning: " + NodeWords.of(warning))
                                .collect(Collectors.joining());
        Optional<JobEntry> job = cluster.jobs().job(step.id());
        return new NeedRow(
                step.id(),
                job.map(NeedRow::name).orElse(Formats.program(step.command(), COMMAND_CHARACTERS)),
                step.bytes(),
                text,
                step.to().isEmpty() || step.usesStream(),
                step.usesStream(),
                job);
    }

    static NeedRow of(DrainPlan.Departure guest) {
        return new NeedRow(
                guest.process().toString(),
                guestName(guest.command(), guest.process()),
                guest.bytes(),
                "goes to " + guest.to(),
                false,
                false,
                Optional.empty());
    }

    static NeedRow of(DrainPlan.BlockedProgram guest) {
        return new NeedRow(
                guest.process().toString(),
                guestName(guest.command(), guest.process()),
                -1,
                "cannot move: " + NodeWords.cause(guest.reason()),
                true,
                false,
                Optional.empty());
    }

    static NeedRow of(NodeNeed need, SnapshotIndex cluster) {
        Optional<ProcessKey> key =
                need.subject().contains(":") ? ProcessKey.parse(need.subject(), "") : Optional.empty();
        Optional<JobEntry> job = key.isEmpty()
                ? cluster.jobs().job(need.subject())
                : key.filter(_ -> need.kind() == NodeNeed.Kind.STREAM).flatMap(cluster.jobs()::of);
        Optional<ProcessSnapshot> figures = job.map(JobEntry::total).or(() -> key.flatMap(cluster.snapshot()::process));
        Optional<String> move = figures.filter(_ -> need.kind() != NodeNeed.Kind.STREAM)
                .flatMap(program -> MoveProgress.of(program.key(), cluster.snapshot()));
        boolean isOnItsWay = move.isPresent() || need.underWay();
        String name = job.map(NeedRow::name)
                .or(() -> figures.map(
                        program -> Formats.program(program.command(), COMMAND_CHARACTERS) + "  " + program.key()))
                .or(() -> cluster.jobs().shortName(need.subject()))
                .orElse(need.shownId());
        return new NeedRow(
                need.subject(),
                name,
                figures.map(ProcessSnapshot::residentBytes).orElse(-1L),
                move.orElse(NodeWords.cause(need.text())),
                !isOnItsWay,
                need.kind() == NodeNeed.Kind.STREAM,
                job);
    }

    /** Returns the name of a job or a part with its user and its size. */
    static String name(JobEntry job) {
        return job.nameWithPart() + "  (" + PlainText.of(job.job().user())
                + (job.job().members().size() > 1 ? ", " + job.job().members().size() + " processes)" : ")");
    }

    private static String guestName(String command, ProcessKey key) {
        return Formats.shortCommand(command, COMMAND_CHARACTERS) + "  (guest " + key + ")";
    }
}
