package org.fulcrum.runtime.cli.setup;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.cli.text.Table;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;

@Command(name = "status", description = "Shows which key each node has loaded, and the forbidden nodes and persons.")
final class KeyStatusVerb extends Verb {
    @Override
    protected int run(LocalClient node) throws IOException {
        return show(node, request("keys"), "keys", keys -> lines(keys.getAsJsonObject()));
    }

    private static List<String> lines(JsonObject keys) {
        Table table = new Table("NODE", "FINGERPRINT");
        for (JsonElement element : keys.getAsJsonArray("nodes")) {
            JsonObject node = element.getAsJsonObject();
            table.row(Tables.text(node, "name"), Tables.text(node, node.has("error") ? "error" : "fingerprint"));
        }
        return Stream.concat(table.lines().stream(), Stream.of(forbiddenLine(keys.get("forbidden"))))
                .toList();
    }

    static String forbiddenLine(JsonElement names) {
        return "forbidden: " + Tables.words(names);
    }
}
