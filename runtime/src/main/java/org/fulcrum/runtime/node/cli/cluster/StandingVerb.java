package org.fulcrum.runtime.node.cli.cluster;

import com.google.gson.JsonObject;
import java.io.IOException;
import org.fulcrum.runtime.node.cli.text.ExitStatus;
import org.fulcrum.runtime.node.cli.text.Tables;
import org.fulcrum.runtime.node.cli.text.Verb;
import org.fulcrum.runtime.node.socket.LocalClient;
import picocli.CommandLine.Parameters;

/** The common part of the verbs that change whether a node accepts processes. */
abstract class StandingVerb extends Verb {
    @Parameters(index = "0", paramLabel = "NODE", description = "Name of the node.")
    private String node = "";

    final String node() {
        return node;
    }

    /** Sends the order to the local node and returns the answer. */
    final JsonObject order(LocalClient local, String order, String reason) throws IOException {
        JsonObject request = request("standing");
        request.addProperty("node", node);
        request.addProperty("order", order);
        request.addProperty("reason", reason);
        return local.ask(request, Verb::ignoreProgress);
    }

    /** Prints the final answer and returns the exit status. */
    final int printAvailability(JsonObject answer) {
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
