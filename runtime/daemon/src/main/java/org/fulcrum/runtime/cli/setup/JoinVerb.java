package org.fulcrum.runtime.cli.setup;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.fulcrum.runtime.cli.join.JoinPlan;
import org.fulcrum.runtime.cli.join.SystemService;
import org.fulcrum.runtime.cli.table.NodeTable;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.SeedConverter;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.member.socket.NodeStatus;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "join",
        mixinStandardHelpOptions = true,
        description = "Makes this machine a node of a cluster: writes the configuration and starts the service.",
        footer = {
            "",
            "Run the same command on every machine, beginning with FIRST itself. All machines need the same key.",
            "An existing configuration keeps its comments and all keys except seeds and bind.address.",
            "Without systemd or without root, the command prints how to start the node.",
            "",
            "Exit status 1: FIRST was not reached, or the node did not join. 78: the key or configuration is wrong.",
            "",
            "Example:",
            "  fulcrum join n1"
        })
public final class JoinVerb implements Callable<Integer> {
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(60);

    /** Every node reports once per second. So the list is complete after this time without a new node. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(1_200);

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(
            paramLabel = "FIRST",
            converter = SeedConverter.class,
            description = "Name or address of the first machine: HOST or HOST:PORT.")
    private @Nullable Seed first;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The file to write (for root /etc/fulcrum/node.properties).")
    private @Nullable Path config;

    @Override
    public Integer call() throws IOException, InterruptedException {
        CommandLine line = Objects.requireNonNull(spec).commandLine();

        Path file = Objects.requireNonNullElseGet(config, DefaultPaths::config);
        try {
            join(file, JoinPlan.of(file, Objects.requireNonNull(first)), line.getOut());
            return ExitStatus.DONE;
        } catch (InvalidFileException wrong) {
            line.getErr().println("fulcrum: " + wrong.getMessage());
            return ExitStatus.CONFIG;
        } catch (AccessDeniedException denied) {
            throw new IOException("cannot write " + file + ": permission denied", denied);
        }
    }

    private static void join(Path file, JoinPlan plan, PrintWriter out) throws IOException, InterruptedException {
        if (plan.changed()) {
            TextFile.replace(file, plan.text());
        }
        out.printf(
                "%s %s: node %s at %s%n",
                plan.changed() ? "wrote" : "kept",
                file,
                plan.config().name(),
                plan.config().bindAddress());
        if (SystemService.reads(file)) {
            SystemService.start(plan.changed());
        } else if (plan.changed() || nodes(plan).isEmpty()) {
            out.println("No systemd service reads this file. Start or restart the node with:");
            out.println("  fulcrum node --config " + file);
            return;
        }
        NodeTable.lines(awaitNodes(plan).asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .toList())
                .forEach(out::println);
    }

    private static JsonArray awaitNodes(JoinPlan plan) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + JOIN_TIMEOUT.toNanos();
        int needed = plan.isFirst() ? 1 : 2;
        JsonArray nodes = nodes(plan);
        int before = 0;
        while ((nodes.size() < needed || nodes.size() > before) && System.nanoTime() - deadline < 0) {
            Thread.sleep(POLL_INTERVAL);
            before = nodes.size();
            nodes = nodes(plan);
        }
        if (nodes.size() < needed) {
            throw new IOException("the node has not joined within " + JOIN_TIMEOUT.toSeconds()
                    + " s; `fulcrum doctor` shows the cause");
        }
        return nodes;
    }

    private static JsonArray nodes(JoinPlan plan) {
        return NodeStatus.at(plan.config().socketPath()).map(NodeStatus::nodes).orElseGet(JsonArray::new);
    }
}
