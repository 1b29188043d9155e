package org.fulcrum.runtime.cli.setup;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "allow", description = "Accepts a forbidden node or person again. Requires the role admin.")
final class KeyAllowVerb extends Verb {
    @Parameters(paramLabel = "NODE|PERSON", description = "The name.")
    private String name = "";

    @Override
    protected int run(LocalClient node) throws IOException {
        JsonObject request = request("forbid");
        request.addProperty("name", name);
        request.addProperty("forbidden", false);
        return show(node, request, "forbidden", names -> List.of(KeyStatusVerb.forbiddenLine(names)));
    }
}
