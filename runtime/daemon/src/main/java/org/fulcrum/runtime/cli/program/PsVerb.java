package org.fulcrum.runtime.cli.program;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.cli.job.JobsVerb;
import org.fulcrum.runtime.cli.select.JobFilter;
import org.fulcrum.runtime.cli.select.ProcessFilter;
import org.fulcrum.runtime.cli.select.ProgramWords;
import org.fulcrum.runtime.cli.table.ListingVerb;
import org.fulcrum.runtime.cli.table.ProcessTable;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "ps",
        description = "Shows the managed processes that were started here, have their home here, or run here.",
        footer = {
            "",
            "RESIDENCY  UNREACHABLE means that the host or the home node does not respond; the program may still run",
            "CPU        CPU time over the last second where the process runs, percent of one core",
            "RESIDENT   memory where the process runs",
            "FORWARDED  number of system calls that the home node has executed for the process",
            "CLASS      class set by `fulcrum class`; ! means that nodes may not move the process automatically",
            "",
            "Your own processes come first. -o also knows the columns process (HOME:PID), name, time and age.",
            "",
            "--lanes shows how local processes exchange messages through DiCOM, for example the ranks of Open MPI:",
            "memory     both processes are on this node",
            "express    direct connection between two nodes",
            "carrier    through the daemons of two nodes",
            "",
            "Examples:",
            "  fulcrum ps",
            "  fulcrum ps --all",
            "  fulcrum ps --all --user ann --name 'python3*' --sort -cpu",
            "  fulcrum ps --node 'n[1-8]' -o process,user --no-headers",
            "  fulcrum ps --all --json | jq '.[] | select(.residency == \"AWAY\") | .pid'"
        })
public final class PsVerb extends ListingVerb {
    @Parameters(
            paramLabel = "JOB|PID|NODE:PID",
            arity = "0..*",
            description = "Show only these processes, or the processes of these jobs.")
    private List<String> words = new ArrayList<>();

    @Mixin
    private ProcessFilter filter = new ProcessFilter();

    @Option(names = "--lanes", description = "Show instead how local processes exchange messages.")
    private boolean lanes;

    @Option(names = "--tree", description = "Show the processes below their jobs.")
    private boolean tree;

    @Override
    protected int run(LocalClient node) throws IOException {
        if (tree && lanes) {
            return fail(ExitStatus.USAGE, "give either --tree or --lanes");
        }
        if ((tree || lanes) && (hasTableOptions() || !words.isEmpty()) || lanes && filter.isSet()) {
            return fail(
                    ExitStatus.USAGE,
                    "--tree and --lanes take no processes, -o, --sort or --no-headers; --lanes takes no filter");
        }
        if (tree) {
            return JobsVerb.printTree(this, node, filter);
        }
        return lanes
                ? show(node, request("lanes"), "lanes", paths -> Tables.lanes(paths.getAsJsonArray()))
                : showProcesses(node);
    }

    private int showProcesses(LocalClient node) throws IOException {
        JsonObject answer = require(node, request("snapshot"));
        JsonObject snapshot = answer.getAsJsonObject("snapshot");
        Set<String> named = ProgramWords.meanAll(words) ? Set.of() : named(node, Tables.text(snapshot, "self"));
        List<JsonObject> processes = filter.processes(this, node, answer, !words.isEmpty()).stream()
                .filter(process -> named.isEmpty() || named.contains(ProcessTable.id(process)))
                .toList();
        printRows(ProcessTable.COLUMNS, processes, JobFilter.isOwn(answer), List.of());
        Tables.outages(snapshot).forEach(err()::println);
        Tables.omittedProcesses(snapshot.getAsJsonArray("nodes")).forEach(err()::println);
        if (processes.isEmpty() && !named.isEmpty()) {
            return fail(ExitStatus.REFUSED, "no such managed process");
        }
        if (processes.isEmpty() && !json()) {
            err().println(
                            filter.isSet()
                                    ? filter.describeNoMatch()
                                    : "no managed processes %s; `fulcrum run -- PROGRAM` starts one"
                                            .formatted(filter.searchesAllNodes() ? "in the cluster" : "here"));
        }
        err().flush();
        return ExitStatus.DONE;
    }

    private Set<String> named(LocalClient node, String self) throws IOException {
        return filter.processesOf(this, node, ProgramWords.resolve(this, node, words)).names().stream()
                .map(word -> ProcessKey.parse(word, self)
                        .orElseThrow(() -> CommandException.usage(
                                "'" + word + "' is neither PID nor NODE:PID; --name selects by name"))
                        .toString())
                .collect(Collectors.toSet());
    }
}
