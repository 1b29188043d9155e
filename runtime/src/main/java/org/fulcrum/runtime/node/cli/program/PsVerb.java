package org.fulcrum.runtime.node.cli.program;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import org.fulcrum.runtime.node.cli.job.JobsVerb;
import org.fulcrum.runtime.node.cli.text.ExitStatus;
import org.fulcrum.runtime.node.cli.text.Tables;
import org.fulcrum.runtime.node.cli.text.Verb;
import org.fulcrum.runtime.node.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "ps",
        description = "Shows the managed processes that were started here, have their home here, or run here.",
        footer = {
            "",
            "RESIDENCY  UNREACHABLE means that the host or the home node does not respond; the program may still run",
            "CPU        processor time over the last second where the process runs, percent of one core",
            "RESIDENT   memory where the process runs",
            "FORWARDED  number of system calls that the home node has executed for the process",
            "CLASS      class set by `fulcrum class`; ! means that nodes may not move the process automatically",
            "",
            "--lanes shows how local processes exchange messages through DiCOM, for example the ranks of Open MPI:",
            "memory     both processes are on this node",
            "express    direct connection between two nodes",
            "carrier    through the runtimes of two nodes",
            "",
            "Examples:",
            "  fulcrum ps",
            "  fulcrum ps --all",
            "  fulcrum ps --all --json | jq '.[] | select(.residency == \"AWAY\") | .pid'"
        })
public final class PsVerb extends Verb {
    @Option(names = "--all", description = "Show the managed processes of all nodes.")
    private boolean all;

    @Option(names = "--lanes", description = "Show instead how local processes exchange messages.")
    private boolean lanes;

    @Option(names = "--tree", description = "Show the processes below their jobs.")
    private boolean tree;

    @Override
    protected int run(LocalClient node) throws IOException {
        if (tree) {
            return lanes
                    ? fail(ExitStatus.USAGE, "give either --tree or --lanes")
                    : JobsVerb.printTree(this, node, all);
        }
        return lanes ? showLanes(node) : showProcesses(node);
    }

    private int showLanes(LocalClient node) throws IOException {
        JsonObject answer = node.ask(request("lanes"), Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        JsonArray paths = answer.getAsJsonArray("lanes");
        if (json()) {
            print(paths);
        } else {
            Tables.lanes(paths).forEach(out()::println);
            out().flush();
        }
        return ExitStatus.DONE;
    }

    private int showProcesses(LocalClient node) throws IOException {
        JsonObject answer = node.ask(request("snapshot"), Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        JsonObject snapshot = answer.getAsJsonObject("snapshot");
        JsonArray processes = selectedProcesses(
                snapshot, answer.has("startedHere") ? answer.getAsJsonArray("startedHere") : new JsonArray());
        if (json()) {
            print(processes);
        } else {
            Tables.processes(processes).forEach(out()::println);
            out().flush();
        }
        if (processes.isEmpty() && !json()) {
            err().println("no managed processes %s; `fulcrum run -- PROGRAM` starts one"
                    .formatted(all ? "in the cluster" : "here"));
        }
        Tables.outages(snapshot).forEach(err()::println);
        Tables.omittedProcesses(snapshot.getAsJsonArray("nodes")).forEach(err()::println);
        err().flush();
        return ExitStatus.DONE;
    }

    private JsonArray selectedProcesses(JsonObject snapshot, JsonArray startedHere) {
        String self = snapshot.get("self").getAsString();
        JsonArray chosen = new JsonArray();
        for (JsonElement element : snapshot.getAsJsonArray("processes")) {
            JsonObject p = element.getAsJsonObject();
            if (all
                    || startedHere.contains(new JsonPrimitive(Tables.text(p, "home") + ":" + p.get("pid")))
                    || Tables.text(p, "home").equals(self)
                    || Tables.text(p, "node").equals(self)) {
                chosen.add(p);
            }
        }
        return chosen;
    }
}
