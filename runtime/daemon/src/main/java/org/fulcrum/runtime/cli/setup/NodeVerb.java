package org.fulcrum.runtime.cli.setup;

import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "node",
        mixinStandardHelpOptions = true,
        description = "Runs the node of this machine in the foreground until SIGTERM or Ctrl-C.",
        footer = {
            "",
            "Keys of the configuration, a properties file, with their defaults:",
            "  node.name      name of the node, unique in the cluster (name of the machine)",
            "  bind.address   IP address of this machine to use (the address that reaches the first seed)",
            "  cluster.name   name of the cluster (fulcrum)",
            "  cluster.port   TCP port for messages between members (7800)",
            "  stream.port    TCP port for moves (7801)",
            "  seeds          members to contact when joining: host or host[port], separated by commas (none)",
            "  run.directory  directory of the local socket fulcrum.sock (/run/fulcrum)",
            "  state.directory",
            "                 directory for data that must survive a reboot, and for programs that the node starts",
            "                 (/var/lib/fulcrum)",
            "  metrics.port   TCP port of /metrics for Prometheus (off); metrics.address is its address (bind.address)",
            "  cpu.hide       CPU features that the node treats as missing (none)",
            "  kernel.hide    kernel features that the node treats as missing (none)",
            "  role           node, or observer for a member that runs no processes (node)",
            "  cluster.key    file from `fulcrum key new`; without it, only loopback (/etc/fulcrum/cluster.key)",
            "  people.admin, people.operator, people.viewer",
            "                 users and @groups with these roles (root; none; *); see docs/administrators/security.md",
            "",
            "Exit status 78: the configuration is wrong.",
            "",
            "Example:",
            "  fulcrum node --config /etc/fulcrum/node.properties"
        })
public final class NodeVerb implements Callable<Integer> {
    private final NodeRunner runner;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--config", required = true, paramLabel = "FILE", description = "The configuration file.")
    private @Nullable Path config;

    @Option(
            names = "--check",
            description = "Only check directories, ports and the kernel. Exit status 78: the node cannot start.")
    private boolean check;

    public NodeVerb(NodeRunner runner) {
        this.runner = runner;
    }

    @Override
    public Integer call() {
        CommandLine line = Objects.requireNonNull(spec).commandLine();
        return runner.run(
                new NodeRunner.NodeOptions(Objects.requireNonNull(config), check), line.getOut(), line.getErr());
    }
}
