package org.fulcrum.runtime.cli.cluster;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.cli.select.NodeNames;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Parameters;

/** The common part of the verbs that change whether a node accepts processes. */
abstract class StandingVerb extends Verb {
    @Parameters(
            arity = "1..*",
            paramLabel = "NODES",
            description = "Names or addresses of the nodes, also as n1,n3, n[1-8] or all.")
    private List<String> lists = List.of();

    final Targets nodes(LocalClient local) throws IOException {
        return NodeNames.of(local).resolveAll(lists);
    }

    /** Sends the order to the local node and returns the answer. */
    static JsonObject order(LocalClient local, String node, String order, String reason) throws IOException {
        JsonObject request = request("standing");
        request.addProperty("node", node);
        request.addProperty("order", order);
        request.addProperty("reason", reason);
        return local.ask(request, Verb::ignoreProgress);
    }

    /** Prints the final answer and returns the exit status. */
    final int printAvailability(String node, JsonObject answer) {
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        if (json()) {
            print(answer.get("standing"));
        } else {
            out().println(node + " is " + Tables.text(answer.getAsJsonObject("standing"), "text"));
            out().flush();
        }
        return ExitStatus.DONE;
    }
}
