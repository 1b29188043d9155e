package org.fulcrum.runtime.cli.cluster;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.fulcrum.runtime.cli.select.FilterWords;
import org.fulcrum.runtime.cli.select.NodeNames;
import org.fulcrum.runtime.cli.select.PatternConverter;
import org.fulcrum.runtime.cli.table.ListingVerb;
import org.fulcrum.runtime.cli.table.NodeTable;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.input.NamePattern;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "nodes",
        description = "Shows the nodes of the cluster with their latest reports; * marks this node.",
        footer = {
            "",
            "STATE   open, cordoned, draining or drained; or not responding: the node is silent, and may still run",
            "SPEED   speed of one CPU; 1 is the reference core",
            "LEVEL   highest x86-64 level that the CPU supports completely; features that only other nodes have",
            "        are listed below the table",
            "LOAD    number of runnable threads, average over one minute",
            "MEMORY  memory that the node may use; FREE is the part that is still available",
            "PSI     share of the last 10 s in which a task waited for CPU, memory or I/O",
            "AGE     age of the report",
            "",
            "-o also knows the columns site, address, release and reason.",
            "A dash means that the value is unknown or does not apply.",
            "If the nodes run different releases, a line below the table lists them.",
            "",
            "Examples:",
            "  fulcrum nodes",
            "  fulcrum nodes 'n[1-8]' --sort -load",
            "  fulcrum nodes --state drained -o name --no-headers",
            "  fulcrum nodes --json | jq '.[] | {name, speed, demand, memoryAvailableBytes}'"
        })
public final class NodesVerb extends ListingVerb {
    private static final List<String> STATES =
            List.of("open", "cordoned", "draining", "drained", "not-responding", "dead");

    @Parameters(paramLabel = "NODES", arity = "0..*", description = "Show only these nodes, as in n1,n3 or n[1-8].")
    private List<String> lists = new ArrayList<>();

    @Option(names = "--node", paramLabel = "NODES", description = "The same as NODES.")
    private List<String> moreLists = new ArrayList<>();

    @Option(
            names = "--name",
            paramLabel = "PATTERN",
            converter = PatternConverter.class,
            description = "Show only nodes whose name fits, as in 'gpu*'.")
    private List<NamePattern> patterns = new ArrayList<>();

    @Option(names = "--state", paramLabel = "STATE", split = ",", description = "Show only nodes in these states.")
    private List<String> states = new ArrayList<>();

    @Option(names = "--site", paramLabel = "SITE", split = ",", description = "Show only nodes of these sites.")
    private List<String> sites = new ArrayList<>();

    @Override
    protected int run(LocalClient local) throws IOException {
        JsonObject answer = require(local, request("snapshot"));
        JsonObject snapshot = answer.getAsJsonObject("snapshot");
        List<JsonObject> all = Tables.objects(snapshot, "nodes");
        NodeNames known = lists.isEmpty() && moreLists.isEmpty() ? new NodeNames() : NodeNames.of(local);
        all.forEach(node ->
                known.add(Tables.text(node, "name"), NodeTable.isObserver(node) ? "" : Tables.text(node, "address")));
        List<String> named = known.resolveAll(
                        Stream.concat(lists.stream(), moreLists.stream()).toList())
                .names();
        Set<String> wanted = Set.copyOf(named);
        Predicate<String> isWantedState = FilterWords.anyOf(states, STATES, "state");
        List<JsonObject> nodes = all.stream()
                .filter(node -> wanted.isEmpty() || wanted.contains(Tables.text(node, "name")))
                .filter(node -> patterns.isEmpty()
                        || patterns.stream().anyMatch(pattern -> pattern.matches(Tables.text(node, "name"))))
                .filter(node -> isWantedState.test(NodeTable.isObserver(node) ? "" : NodeTable.state(node)))
                .filter(node -> sites.isEmpty() || sites.stream().anyMatch(Tables.text(node, "site")::equalsIgnoreCase))
                .toList();
        printRows(
                NodeTable.COLUMNS,
                nodes,
                _ -> false,
                Stream.concat(NodeTable.notes(nodes).stream(), Tables.absences(snapshot).stream())
                        .toList());
        printWarnings(answer);
        Optional<String> unknown = known.describeUnknown(named);
        if (unknown.isEmpty() && nodes.isEmpty()) {
            warn("no node fits the filters");
        }
        return unknown.map(message -> fail(
                        named.stream().anyMatch(known::knows) ? ExitStatus.PARTLY_DONE : ExitStatus.REFUSED, message))
                .orElse(ExitStatus.DONE);
    }
}
