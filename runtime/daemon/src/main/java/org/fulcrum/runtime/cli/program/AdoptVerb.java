package org.fulcrum.runtime.cli.program;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "adopt",
        description = "Makes a running process of this node a managed process, so that it can be moved.",
        footer = {
            "",
            "The process does not change until it is moved. Users may adopt their own processes; root may adopt any",
            "process.",
            "",
            "Examples:",
            "  fulcrum adopt 4711",
            "  fulcrum adopt $(pidof xz)"
        })
public final class AdoptVerb extends Verb {
    @Parameters(paramLabel = "PID", arity = "1..*", split = ",", description = "Process ids on this node.")
    private List<Integer> pids = List.of();

    @Option(
            names = "--job",
            description = "Print the job of the process and its descendants; fail if they cannot be a job.")
    private boolean job;

    @Override
    protected int run(LocalClient node) throws IOException {
        return forEach(
                new Targets(pids.stream().map(String::valueOf).toList(), pids.size() > 1),
                pid -> adopt(node, Integer.parseInt(pid)));
    }

    private int adopt(LocalClient node, int pid) throws IOException {
        JsonObject request = request("adopt");
        request.addProperty("pid", pid);
        request.addProperty("job", job);
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        if (json()) {
            print(answer);
        } else {
            out().println(Tables.text(answer, "home") + ":" + Tables.text(answer, "pid")
                    + (job ? " belongs to job " + Tables.text(answer, "job") : " is now a managed process"));
            out().flush();
        }
        return ExitStatus.DONE;
    }
}
