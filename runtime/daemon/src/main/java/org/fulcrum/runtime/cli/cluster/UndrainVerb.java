package org.fulcrum.runtime.cli.cluster;

import java.io.IOException;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;

@Command(
        name = "undrain",
        aliases = "uncordon",
        description = "Makes a node accept processes again, and ends a drain.",
        footer = {
            "",
            "Processes that have left do not return automatically.",
            "Requires the role operator.",
            "",
            "Example:",
            "  fulcrum undrain n2"
        })
public final class UndrainVerb extends StandingVerb {
    @Override
    protected int run(LocalClient local) throws IOException {
        return forEach(nodes(local), node -> printAvailability(node, order(local, node, "open", "")));
    }
}
