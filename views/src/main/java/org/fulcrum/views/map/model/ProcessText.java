package org.fulcrum.views.map.model;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.kit.MoveProgress;
import org.fulcrum.views.kit.data.Formats;

/** Texts about a process, for its chip, its tooltip and screen readers. */
public final class ProcessText {
    private static final int COMMAND_CHARACTERS = 48;
    private static final int NAME_CHARACTERS = 24;

    private ProcessText() {}

    /**
     * Returns the command for a chip, at most {@value #COMMAND_CHARACTERS} characters. A narrow chip shows only the
     * beginning.
     */
    public static String command(ProcessSnapshot process) {
        return Formats.program(process, COMMAND_CHARACTERS);
    }

    /** Returns a short name of the process, for use in a sentence. */
    static String shortName(ProcessSnapshot process) {
        return process.command().isBlank()
                ? process.key().toString()
                : Formats.shortCommand(process.command(), NAME_CHARACTERS) + " (" + process.key() + ")";
    }

    /** Returns the short name of one program, or the number of several programs. */
    public static String shortName(List<ProcessSnapshot> programs) {
        return programs.size() == 1 ? shortName(programs.getFirst()) : Formats.quantity(programs.size(), "program");
    }

    /** Returns the progress of a move, or "ordered" if no snapshot contains the ordered move yet. */
    public static String progressText(Optional<Activity> move) {
        return move.map(ProcessText::moveProgress).orElse("ordered");
    }

    private static String moveProgress(Activity move) {
        double fraction = MoveProgress.fraction(move);
        if (move.copy().round() > 0 && move.phase() == MovePhase.STREAM) {
            return "to " + move.to() + ", " + Formats.age(move.copy().remainingMillis()) + " left";
        }
        String to = "to " + move.to() + ", " + Formats.phase(move.phase());
        return fraction < 0 ? to : to + " " + Math.round(fraction * 100) + " %";
    }

    /** Returns detailed information about the process, one fact per line. */
    public static String tooltip(ProcessSnapshot p) {
        StringBuilder text = new StringBuilder();
        line(text, "command", p.command());
        line(
                text,
                "process",
                "pid %d, home %s, user %s".formatted(p.key().pid(), p.key().home(), p.user()));
        line(text, "runs on", p.node() + " (" + Formats.residency(p.residency()) + ")");
        line(text, "CPU", Formats.percent(p.cpuPercent()) + " of one core, " + Formats.quantity(p.threads(), "thread"));
        line(text, "memory", Formats.bytes(p.residentBytes()));
        line(text, "moves", Formats.quantity(p.moves(), "move") + ", " + homecomings(p));
        line(text, "sent to its home node", Formats.quantity(p.forwardedCalls(), "call"));
        p.lastMove().ifPresent(move -> line(text, "last move", lastMove(move)));
        return text.toString().stripTrailing();
    }

    private static String homecomings(ProcessSnapshot p) {
        String count = Formats.quantity(p.homecomings(), "forced return");
        return p.lastHomecomingCause()
                .map(cause -> count + " (last: " + cause + ")")
                .orElse(count);
    }

    private static String lastMove(MoveCost move) {
        return move.from() + " to " + move.to() + ": " + Formats.cost(move);
    }

    private static void line(StringBuilder text, String name, String value) {
        text.append(name).append(": ").append(PlainText.of(value)).append('\n');
    }

    /** Returns one sentence for screen readers. */
    public static String accessible(ProcessSnapshot p, Optional<Activity> move) {
        String state = move.map(m -> "moving " + moveProgress(m)).orElseGet(() -> Formats.residency(p.residency()));
        return "process %s, pid %d, home %s, on %s, %s, CPU %s"
                .formatted(command(p), p.key().pid(), p.key().home(), p.node(), state, Formats.percent(p.cpuPercent()));
    }
}
