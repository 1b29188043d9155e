package org.fulcrum.runtime.node.cli.program;

import com.google.gson.JsonObject;
import java.io.IOException;
import org.fulcrum.runtime.node.cli.text.ExitStatus;
import org.fulcrum.runtime.node.cli.text.Tables;
import org.fulcrum.runtime.node.cli.text.Verb;
import org.fulcrum.runtime.node.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "cancel",
        description = "Cancels the move of a process or a job. The program continues on its old node.",
        footer = {
            "",
            "A move can be cancelled until its commit. Only operators may cancel the move of a drain; the drain tries again.",
            "",
            "Exit status: 0 the move is cancelled; 1 there is no move, or it is too late.",
            "",
            "Examples:",
            "  fulcrum cancel 4711",
            "  fulcrum cancel j-k3v9x2mqa7fd"
        })
public final class CancelVerb extends Verb {
    @Parameters(
            index = "0",
            paramLabel = "PID|NODE:PID|JOB",
            description = "The process, or a job by its id or by one of its processes.")
    private String program = "";

    /** Returns the request that cancels the move of a program. */
    static JsonObject cancellation(String program) {
        JsonObject request = request("cancel");
        request.addProperty("job", program);
        return request;
    }

    @Override
    protected int run(LocalClient node) throws IOException {
        JsonObject answer = node.ask(cancellation(program), Verb::ignoreProgress);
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
