package org.fulcrum.runtime.node.cli.program;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import org.fulcrum.runtime.node.cli.text.ExitStatus;
import org.fulcrum.runtime.node.cli.text.Tables;
import org.fulcrum.runtime.node.cli.text.Verb;
import org.fulcrum.runtime.node.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "class",
        description = "Sets the class of a process, and whether nodes may move the process automatically.",
        footer = {
            "",
            "urgent   The process gets a better node before the others.",
            "normal   The default.",
            "overdue  The process has exceeded its allocated time. Instead of being killed, it moves to slower nodes",
            "         when other processes need its node.",
            "",
            "Requires the owner or an operator. Only an admin may make a process urgent or end the class overdue.",
            "The class remains until the process ends, also on other nodes. Programs that the process starts later",
            "get the same class.",
            "",
            "Exit status: 0 done; 1 refused.",
            "",
            "Examples:",
            "  fulcrum class 4711 overdue",
            "  fulcrum class n3:4711 normal --auto on",
            "  fulcrum class 4711 --auto off   same effect as fulcrum run --no-auto"
        })
public final class ClassVerb extends Verb {
    /** The value of an option that is either {@code on} or {@code off}. */
    enum Switch {
        ON,
        OFF
    }

    @Parameters(
            index = "0",
            paramLabel = "PID|NODE:PID",
            description = "The process; NODE is its home node (default: this node).")
    private String process = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "urgent|normal|overdue", description = "The new class.")
    private Optional<String> kind = Optional.empty();

    @Option(
            names = "--auto",
            paramLabel = "on|off",
            description = "Whether nodes may move the process automatically. Drains move it in any case.")
    private Optional<Switch> automatic = Optional.empty();

    @Option(
            names = "--other-clusters",
            paramLabel = "on|off",
            description = "Whether nodes may also move the process to other sites automatically.")
    private Optional<Switch> otherClusters = Optional.empty();

    @Override
    protected int run(LocalClient node) throws IOException {
        JsonObject request = request("terms");
        request.addProperty("process", process);
        kind.ifPresent(word -> request.addProperty("class", word));
        automatic.ifPresent(a -> request.addProperty("auto", a == Switch.ON));
        otherClusters.ifPresent(o -> request.addProperty("others", o == Switch.ON));
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        if (json()) {
            print(answer.get("terms"));
        } else {
            out().println(process + " is " + Tables.text(answer.getAsJsonObject("terms"), "text"));
            out().flush();
        }
        return ExitStatus.DONE;
    }
}
