package org.fulcrum.runtime.cli.program;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.cli.job.MovingVerb;
import org.fulcrum.runtime.cli.select.JobFilter;
import org.fulcrum.runtime.cli.select.ProcessFilter;
import org.fulcrum.runtime.cli.select.ProgramWords;
import org.fulcrum.runtime.cli.table.ProcessTable;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "cancel",
        description = "Cancels the move of a process or a job. The program continues on its old node.",
        footer = {
            "",
            "A move can be cancelled until its commit. Only operators may cancel the move of a drain; the drain tries again.",
            "",
            "Exit status: 0 the move is cancelled; 1 there is no move, or it is too late; 3 only some are cancelled.",
            "",
            "Examples:",
            "  fulcrum cancel 4711",
            "  fulcrum cancel j-k3v9x2mqa7fd"
        })
public final class CancelVerb extends Verb {
    @Parameters(
            arity = "0..*",
            paramLabel = "PID|NODE:PID|JOB",
            description = "The processes, or jobs by their ids, their names or one of their processes.")
    private List<String> words = List.of();

    @Mixin
    private ProcessFilter filter = new ProcessFilter();

    @Override
    protected int run(LocalClient node) throws IOException {
        return forEach(
                filter.usesWords(words) ? ProgramWords.resolve(this, node, words) : moving(node),
                program -> cancel(node, program));
    }

    private Targets moving(LocalClient node) throws IOException {
        JsonObject answer = require(node, request("snapshot"));
        Set<String> selected =
                filter.living(this, node, answer).stream().map(ProcessTable::id).collect(Collectors.toSet());
        return JobFilter.selected(
                Tables.objects(answer.getAsJsonObject("snapshot"), "activities").stream()
                        .filter(move -> move.get("result").isJsonNull())
                        .map(move -> Tables.text(move, "process"))
                        .filter(selected::contains)
                        .toList(),
                "no process that fits the filters is moving");
    }

    private int cancel(LocalClient node, String program) throws IOException {
        JsonObject answer = node.ask(MovingVerb.cancellation(program), Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        if (json()) {
            print(answer);
        } else {
            out().println("the move of " + program + " to " + Tables.text(answer, "to") + " is cancelled");
            out().flush();
        }
        return ExitStatus.DONE;
    }
}
