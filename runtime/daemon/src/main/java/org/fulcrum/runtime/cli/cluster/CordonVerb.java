package org.fulcrum.runtime.cli.cluster;

import java.io.IOException;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "cordon",
        description = "Stops a node from accepting processes. The processes that run there stay.",
        footer = {
            "",
            "The node's own processes may still come home. The node stores the order with your name and the reason",
            "until `fulcrum undrain`, also during a reboot.",
            "Requires the role operator.",
            "",
            "Example:",
            "  fulcrum cordon n2 --reason 'fan is loud'"
        })
public final class CordonVerb extends StandingVerb {
    @Option(names = "--reason", paramLabel = "TEXT", description = "Reason for the order, shown by `fulcrum nodes`.")
    private String reason = "";

    @Override
    protected int run(LocalClient local) throws IOException {
        return forEach(nodes(local), node -> printAvailability(node, order(local, node, "cordon", reason)));
    }
}
