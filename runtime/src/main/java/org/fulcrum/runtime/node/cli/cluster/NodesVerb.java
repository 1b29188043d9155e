package org.fulcrum.runtime.node.cli.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import org.fulcrum.runtime.node.cli.text.ExitStatus;
import org.fulcrum.runtime.node.cli.text.Tables;
import org.fulcrum.runtime.node.cli.text.Verb;
import org.fulcrum.runtime.node.socket.LocalClient;
import picocli.CommandLine.Command;

@Command(
        name = "nodes",
        description = "Shows the nodes of the cluster with their latest reports; * marks this node.",
        footer = {
            "",
            "STATE   open, cordoned, draining or drained; or not responding: the node is silent, and may still run",
            "SPEED   speed of one processor; 1 is the reference core",
            "LEVEL   highest x86-64 level that the processor supports completely; features that only other nodes have",
            "        are listed below the table",
            "LOAD    number of runnable threads, average over one minute",
            "MEMORY  memory that the node may use; FREE is the part that is still available",
            "PSI     share of the last 10 s in which a task waited for CPU, memory or I/O",
            "AGE     age of the report",
            "",
            "A dash means that the value is unknown or does not apply.",
            "If the nodes run different releases, a line below the table lists them.",
            "",
            "Examples:",
            "  fulcrum nodes",
            "  fulcrum nodes --json | jq '.[] | {name, speed, demand, memoryAvailableBytes}'"
        })
public final class NodesVerb extends Verb {
    @Override
    protected int run(LocalClient node) throws IOException {
        JsonObject answer = node.ask(request("snapshot"), Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        JsonArray nodes = answer.getAsJsonObject("snapshot").getAsJsonArray("nodes");
        if (json()) {
            print(nodes);
        } else {
            Tables.nodes(nodes).forEach(out()::println);
            Tables.outages(answer.getAsJsonObject("snapshot")).forEach(out()::println);
            out().flush();
        }
        printWarnings(answer);
        return ExitStatus.DONE;
    }
}
