package org.fulcrum.runtime.node.cli.job;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.node.cli.text.ExitStatus;
import org.fulcrum.runtime.node.cli.text.Tables;
import org.fulcrum.runtime.node.cli.text.Verb;
import org.fulcrum.runtime.node.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "wait",
        description = "Waits for the end of a job on any node of this site, and ends with the status of the job.",
        footer = {
            "",
            "The wait continues while the job moves, while its home does not answer, and while the local node restarts.",
            "Exit status: that of the job, or 128 plus its signal; 1 unknown job; 69 job lost, or status unknown.",
            "",
            "Examples:",
            "  fulcrum wait j-k3v9x2mqa7fd",
            "  fulcrum wait 4711"
        })
public final class WaitVerb extends Verb {
    private static final long MIN_PAUSE_NANOS = 100_000_000;
    private static final long MAX_PAUSE_NANOS = 2_000_000_000;

    @Parameters(
            paramLabel = "JOB",
            description = "Id of the job, slurm/ID, or PID or NODE:PID of one of its processes.")
    private String job = "";

    private String shownNotice = "";

    @Override
    protected int run(LocalClient node) throws IOException {
        JsonObject request = request("jobs");
        request.addProperty("job", job);
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        node.close(); // a user has only 64 connections, and `fulcrum run` needs them
        long startNanos = System.nanoTime();
        while (true) {
            List<JsonObject> found = JobTables.objects(answer, "jobs");
            if (!found.isEmpty()) {
                JsonObject row = found.getFirst();
                if (!row.get("ended").isJsonNull()) {
                    return printEnd(row);
                }
                request.add("job", row.get("id"));
                request.add("home", row.get("home"));
                printNotice(Tables.text(row, "detail"));
            } else if (!request.has("home") || answer.getAsJsonArray("answered").contains(request.get("home"))) {
                return fail(ExitStatus.REFUSED, "no node that answers knows job " + job + "; see `fulcrum jobs`");
            } else {
                printNotice("its home " + Tables.text(request, "home") + " does not answer");
            }
            LockSupport.parkNanos(Math.clamp((System.nanoTime() - startNanos) / 20, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS));
            answer = askAgain(request);
            if (!isOk(answer)) {
                return printRefusal(answer);
            }
        }
    }

    private void printNotice(String notice) {
        if (!notice.isEmpty() && !notice.equals(shownNotice)) {
            err().println("still waiting for job " + job + ": " + notice);
            err().flush();
        }
        shownNotice = notice;
    }

    private int printEnd(JsonObject row) {
        if (json()) {
            print(row);
        }
        return row.get("status").isJsonNull()
                ? fail(
                        ExitStatus.NO_NODE,
                        "job " + Tables.text(row, "id") + " " + Tables.text(row, "state") + ": "
                                + Tables.text(row, "detail"))
                : row.get("status").getAsInt();
    }
}
