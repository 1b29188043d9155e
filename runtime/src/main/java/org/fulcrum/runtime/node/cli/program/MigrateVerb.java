package org.fulcrum.runtime.node.cli.program;

import com.google.gson.JsonObject;
import java.io.IOException;
import org.fulcrum.runtime.node.cli.text.Amount;
import org.fulcrum.runtime.node.cli.text.ExitStatus;
import org.fulcrum.runtime.node.cli.text.Tables;
import org.fulcrum.runtime.node.cli.text.Terminal;
import org.fulcrum.runtime.node.cli.text.Verb;
import org.fulcrum.runtime.node.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "migrate",
        description = "Moves a process to another node, to its home node, or to the best node for it now.",
        footer = {
            "",
            "Without --job, the files, pipes, terminal and pid of the process stay at its home node.",
            "",
            "Exit status: 0 the process runs at the target; 1 refused or rolled back. After status 1, the process",
            "continues on its old node, and the reason is on standard error.",
            "",
            "Examples:",
            "  fulcrum migrate 4711 n2",
            "  fulcrum migrate n3:4711 home",
            "  fulcrum migrate --job 4711 n2   n2 becomes the home of the whole job",
            "  fulcrum migrate 4711 best --json",
            "  fulcrum migrate 4711 n2 --allow-cpu-mismatch   even if n2 lacks instructions that the program may use",
            "  fulcrum migrate 4711 n2 --no-wait   only order the move; `fulcrum top` shows its progress"
        })
public final class MigrateVerb extends Verb {
    private static final long SHOW_AFTER_MILLIS = 2_000;

    private final long startedAt = System.nanoTime();

    @Parameters(
            index = "0",
            paramLabel = "PID|NODE:PID",
            description = "The process; NODE is its home node (default: this node).")
    private String process = "";

    @Parameters(index = "1", paramLabel = "NODE|home|best", description = "Target of the move.")
    private String to = "";

    @Option(
            names = "--wait",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "Wait for the end of the move (default). With --no-wait, only order the move.")
    private boolean wait = true;

    @Option(
            names = "--allow-cpu-mismatch",
            description = "Allow a target that lacks instructions the program may use. SIGILL may kill it there.")
    private boolean allowCpuMismatch;

    @Option(
            names = "--job",
            description = "Give a whole job a new home. Name the job by its id or by one of its processes.")
    private boolean job;

    @Option(names = "--nohup", description = "With --job: free the job from terminals and pipes of its old home.")
    private boolean nohup;

    private boolean progressShown;

    @Override
    protected int run(LocalClient node) throws IOException {
        if (nohup && !job) {
            return fail(ExitStatus.USAGE, "--nohup requires --job");
        }
        JsonObject request = request(job ? "job-migrate" : "migrate");
        request.addProperty(job ? "job" : "process", process);
        request.addProperty("nohup", nohup);
        request.addProperty("to", to);
        request.addProperty("wait", wait);
        request.addProperty("allowCpuMismatch", allowCpuMismatch);
        JsonObject answer = node.ask(request, this::printProgress);
        if (progressShown) {
            err().println();
        }
        return answer.has("accepted") ? printResult(answer) : printRefusal(answer);
    }

    private int printResult(JsonObject answer) {
        if (json()) {
            print(answer);
        }
        if (!answer.has("result")) {
            return printText(
                    job
                            ? "move ordered; `fulcrum jobs` shows its state"
                            : "move ordered; `fulcrum top` shows its progress");
        }
        JsonObject result = answer.getAsJsonObject("result");
        String text = (job ? "job " + Tables.text(answer, "job") : process) + " " + Tables.text(result, "text");
        return isOk(answer) ? printText(text) : fail(ExitStatus.REFUSED, text);
    }

    private int printText(String text) {
        if (!json()) {
            out().println(text);
            out().flush();
        }
        return ExitStatus.DONE;
    }

    /**
     * Shows the progress of the move in one line and overwrites this line each time. Prints nothing during the first 2
     * s, and nothing when standard error is not a terminal.
     */
    private void printProgress(JsonObject line) {
        JsonObject activity = line.getAsJsonObject("progress");
        boolean early = System.nanoTime() - startedAt < SHOW_AFTER_MILLIS * 1_000_000;
        if (early || activity == null || !activity.has("phase") || !Terminal.isErrorTerminal()) {
            return;
        }
        progressShown = true;
        err().print("\r\033[K%s %s → %s  %s  %s of %s  %s"
                .formatted(
                        process,
                        Tables.text(activity, "from"),
                        Tables.text(activity, "to"),
                        Tables.text(activity, "phase"),
                        Amount.bytes(Tables.longValue(activity, "bytesDone")),
                        Amount.bytes(Tables.longValue(activity, "bytesTotal")),
                        Amount.age(Tables.longValue(activity, "ageMillis"))));
        err().flush();
    }
}
