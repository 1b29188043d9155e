package org.fulcrum.runtime.cli.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.cli.table.NodeTable;
import org.fulcrum.runtime.cli.text.Amount;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;

@Command(
        name = "status",
        description = "Shows the cluster, this node, and what needs attention, on one screen.",
        footer = {
            "",
            "The figures cover the nodes of the local site that respond, and the processes that you may see.",
            "Exit status: 0 the local node answers; 69 it does not.",
            "",
            "Examples:",
            "  fulcrum status",
            "  fulcrum status --json | jq .attention"
        })
public final class StatusVerb extends Verb {
    private static final int MAX_ATTENTION_LINES = 8;

    @Override
    protected int run(LocalClient node) throws IOException {
        JsonObject answer = require(node, request("snapshot"));
        JsonObject snapshot = answer.getAsJsonObject("snapshot");
        JsonObject self = Tables.objects(snapshot, "nodes").stream()
                .filter(member -> member.get("self").getAsBoolean())
                .findFirst()
                .orElseThrow(() ->
                        new CommandException(ExitStatus.NO_NODE, "the node is still starting; try again in a second"));
        List<JsonObject> nodes = Tables.objects(snapshot, "nodes").stream()
                .filter(member ->
                        !NodeTable.isObserver(member) && member.get("site").equals(self.get("site")))
                .toList();
        JsonObject cluster = cluster(snapshot, Tables.text(self, "site"), nodes);
        self.addProperty(
                "ownProcesses",
                count(snapshot, "processes", process -> process.get("home").equals(self.get("name"))));
        List<String> attention = new ArrayList<>(Tables.absences(snapshot));
        if (answer.has("warnings")) {
            answer.getAsJsonArray("warnings").forEach(line -> attention.add(PlainText.of(line.getAsString())));
        }
        JsonObject policy = snapshot.getAsJsonObject("policy");
        PolicyVerb.describeDamage(policy).ifPresent(line -> attention.add("automation is " + line));
        attention.addAll(NodeTable.notes(nodes));
        if (node.ask(request("slurm-waits"), Verb::ignoreProgress).get("waits") instanceof JsonArray waits) {
            waits.forEach(line -> attention.add(PlainText.of(line.getAsString())));
        }
        if (node.ask(request("job-store-attention"), Verb::ignoreProgress).get("attention")
                instanceof JsonArray lines) {
            lines.forEach(line -> attention.add(PlainText.of(line.getAsString())));
        }
        if (json()) {
            JsonObject status = new JsonObject();
            status.add("cluster", cluster);
            status.add("policy", policy);
            status.add("node", self);
            status.add("attention", ApiJson.write(attention));
            print(status);
        } else {
            Stream.of(clusterLines(cluster, policy), nodeLines(self), attentionLines(attention))
                    .flatMap(List::stream)
                    .forEach(out()::println);
            out().flush();
        }
        return ExitStatus.DONE;
    }

    private static JsonObject cluster(JsonObject snapshot, String name, List<JsonObject> nodes) {
        JsonObject cluster = new JsonObject();
        cluster.addProperty("name", name);
        cluster.addProperty("nodes", nodes.size());
        JsonObject states = new JsonObject();
        nodes.stream()
                .collect(Collectors.groupingBy(NodeTable::state, TreeMap::new, Collectors.counting()))
                .forEach(states::addProperty);
        cluster.add("nodesByState", states);
        List<JsonObject> present = nodes.stream()
                .filter(node ->
                        !node.has("presence") || Tables.text(node, "presence").equals("present"))
                .toList();
        for (String key : List.of("cpuCount", "load")) {
            cluster.addProperty(
                    key,
                    present.stream()
                            .mapToDouble(node -> Tables.doubleValue(node, key))
                            .sum());
        }
        for (String key : List.of("memoryTotalBytes", "memoryAvailableBytes")) {
            cluster.addProperty(
                    key,
                    present.stream()
                            .mapToLong(node -> Tables.longValue(node, key))
                            .sum());
        }
        cluster.addProperty(
                "processes",
                count(
                        snapshot,
                        "processes",
                        process -> !Tables.text(process, "residency").equals("LOST")));
        cluster.addProperty(
                "away",
                count(
                        snapshot,
                        "processes",
                        process -> Tables.text(process, "residency").equals("AWAY")));
        cluster.addProperty(
                "moving",
                count(snapshot, "activities", move -> move.get("result").isJsonNull()));
        cluster.addProperty(
                "recommendations", snapshot.getAsJsonArray("recommendations").size());
        cluster.addProperty(
                "otherSites", count(snapshot, "sites", site -> !site.get("own").getAsBoolean()));
        return cluster;
    }

    private static long count(JsonObject snapshot, String list, Predicate<JsonObject> counts) {
        return Tables.objects(snapshot, list).stream().filter(counts).count();
    }

    private static List<String> clusterLines(JsonObject cluster, JsonObject policy) {
        long otherSites = Tables.longValue(cluster, "otherSites");
        return List.of(
                "cluster " + Tables.text(cluster, "name") + (otherSites == 0 ? "" : "; other sites: " + otherSites),
                line(
                        "nodes",
                        cluster.getAsJsonObject("nodesByState").entrySet().stream()
                                .map(state -> state.getValue() + " " + state.getKey())
                                .collect(Collectors.joining(", "))),
                line("resources", resources(cluster)),
                line(
                        "processes",
                        "%s managed, %s away, %s moving"
                                .formatted(cluster.get("processes"), cluster.get("away"), cluster.get("moving"))),
                line(
                        "policy",
                        "automation %s, aggressiveness %s; recommended moves: %s"
                                .formatted(
                                        Tables.text(policy, "automation"),
                                        policy.get("aggressiveness"),
                                        cluster.get("recommendations"))));
    }

    private static List<String> nodeLines(JsonObject node) {
        String heading = "node " + Tables.text(node, "name");
        return NodeTable.isObserver(node)
                ? List.of("", heading, line("state", "observer; runs no processes"))
                : List.of(
                        "",
                        heading + " at " + Tables.text(node, "address") + ", release " + Tables.text(node, "release"),
                        line("state", NodeTable.state(node)),
                        line("resources", resources(node)),
                        line("processes", "%s own, %s guests".formatted(node.get("ownProcesses"), node.get("guests"))));
    }

    private static String resources(JsonObject figures) {
        return "load %s on %s CPUs; %s of %s memory free"
                .formatted(
                        Amount.decimal(Tables.doubleValue(figures, "load")),
                        Amount.decimal(Tables.doubleValue(figures, "cpuCount")).replace(".00", ""),
                        ByteSize.of(Tables.longValue(figures, "memoryAvailableBytes")),
                        ByteSize.of(Tables.longValue(figures, "memoryTotalBytes")));
    }

    private static String line(String label, String text) {
        return "  %-11s%s".formatted(label, text);
    }

    private static List<String> attentionLines(List<String> attention) {
        List<String> lines =
                new ArrayList<>(List.of("", attention.isEmpty() ? "nothing needs attention" : "needs attention"));
        attention.stream().limit(MAX_ATTENTION_LINES).forEach(line -> lines.add("  " + line));
        if (attention.size() > MAX_ATTENTION_LINES) {
            lines.add("  and " + (attention.size() - MAX_ATTENTION_LINES)
                    + " more; see `fulcrum nodes` and `fulcrum jobs`");
        }
        return lines;
    }
}
