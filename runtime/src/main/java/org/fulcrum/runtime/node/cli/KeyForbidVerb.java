package org.fulcrum.runtime.node.cli;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.node.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "forbid",
        description = "Lets all nodes of the site refuse a node or person. Requires the role admin.",
        footer = {"", "Drain a node first. If the node had cluster.key, also run `fulcrum key rotate`."})
class KeyForbidVerb extends Verb {
    @Parameters(paramLabel = "NODE|PERSON", description = "The name.")
    private String name = "";

    boolean forbids() {
        return true;
    }

    @Override
    int run(LocalClient node) throws IOException {
        JsonObject request = request("forbid");
        request.addProperty("name", name);
        request.addProperty("forbidden", forbids());
        return show(node, request, "forbidden", names -> List.of(KeyStatusVerb.forbiddenLine(names)));
    }

    @Command(
            name = "allow",
            description = "Accepts a forbidden node or person again. Requires the role admin.",
            footer = "")
    static final class Allow extends KeyForbidVerb {
        @Override
        boolean forbids() {
            return false;
        }
    }
}
