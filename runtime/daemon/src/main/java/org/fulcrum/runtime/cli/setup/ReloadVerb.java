package org.fulcrum.runtime.cli.setup;

import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;

@Command(
        name = "reload",
        description = "Lets the local node read its configuration again. Requires the role administrator.",
        footer = {
            "",
            "These keys apply at once: people.*, run.*, stop.*, automation, aggressiveness,",
            "site.partners and site.public. The others apply after a restart.",
            "",
            "Example:",
            "  fulcrum reload"
        })
public final class ReloadVerb extends Verb {
    @Override
    protected int run(LocalClient node) throws IOException {
        return show(
                node,
                request("reload"),
                "changes",
                changes -> List.of(
                        "applied: " + Tables.words(changes.getAsJsonObject().get("applied")),
                        "restart needed for: "
                                + Tables.words(changes.getAsJsonObject().get("needRestart"))));
    }
}
