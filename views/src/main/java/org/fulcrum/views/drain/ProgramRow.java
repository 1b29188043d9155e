package org.fulcrum.views.drain;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.views.kit.MoveProgress;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.NodeWords;

/**
 * One program in the drain pane, as one row of a table.
 *
 * @param process key of the process
 * @param command shortened command line
 * @param bytes memory size in bytes; -1 if unknown
 * @param state target node, progress of the move, or the reason why the program stays
 * @param blocked whether the program cannot leave, or could not leave so far
 */
public record ProgramRow(ProcessKey process, String command, long bytes, String state, boolean blocked) {
    private static final int COMMAND_CHARACTERS = 40;
    private static final long UNKNOWN_BYTES = -1;

    /** Returns the programs of a plan: first those that leave, in the order of their moves, then those that stay. */
    static List<ProgramRow> of(DrainPlan plan) {
        List<ProgramRow> rows = new ArrayList<>();
        plan.departures()
                .forEach(d -> rows.add(new ProgramRow(
                        d.process(), Formats.program(d.command(), COMMAND_CHARACTERS), d.bytes(), d.to(), false)));
        plan.blocked()
                .forEach(s -> rows.add(new ProgramRow(
                        s.process(),
                        Formats.program(s.command(), COMMAND_CHARACTERS),
                        UNKNOWN_BYTES,
                        "stays: " + NodeWords.cause(s.reason()),
                        true)));
        return rows;
    }

    /** Returns the programs that are still on a node. */
    static List<ProgramRow> remaining(ClusterSnapshot snapshot, String node, NodeAvailability availability) {
        return snapshot.processes().stream()
                .filter(p -> p.node().equals(node) && p.residency() != Residency.LOST)
                .sorted(Comparator.comparing(p -> p.key().toString()))
                .map(p -> remaining(p, snapshot, availability))
                .toList();
    }

    private static ProgramRow remaining(
            ProcessSnapshot process, ClusterSnapshot snapshot, NodeAvailability availability) {
        Optional<String> move = MoveProgress.of(process.key(), snapshot);
        Optional<String> stuck =
                availability.obstacleOf(process.key()).map(text -> "could not leave so far: " + NodeWords.cause(text));
        return new ProgramRow(
                process.key(),
                Formats.program(process, COMMAND_CHARACTERS),
                process.residentBytes(),
                move.or(() -> stuck).orElse("waiting to leave"),
                move.isEmpty() && stuck.isPresent());
    }
}
