package org.fulcrum.runtime.cli.select;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.fulcrum.runtime.cli.table.ProcessTable;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Option;

/** The options that select processes. With the same options, an order reaches the processes that {@code ps} shows. */
public final class ProcessFilter extends JobFilter {
    private static final List<String> STATES =
            List.of("at-home", "departing", "away", "returning", "lost", "unreachable");

    @Option(
            names = {"-A", "--all"},
            description = "Search all nodes, and not only the processes that use this node.")
    private boolean all;

    /** Returns whether the selection is not limited to the local node. */
    public boolean searchesAllNodes() {
        return all || hasNodes();
    }

    /** Returns the selected processes in an answer to the request {@code snapshot}. */
    public List<JsonObject> processes(Verb verb, LocalClient node, JsonObject answer, boolean onAllNodes)
            throws IOException {
        JsonObject snapshot = answer.getAsJsonObject("snapshot");
        String self = Tables.text(snapshot, "self");
        Set<JsonElement> startedHere = answer.has("startedHere")
                ? Set.copyOf(answer.getAsJsonArray("startedHere").asList())
                : Set.of();
        Predicate<String> isWantedNode = nodeTest(verb, node);
        Predicate<String> isWantedState = stateTest(STATES);
        Set<String> ofNamedJobs = hasNames() ? membersOfNamedJobs(node) : Set.of();
        return Tables.objects(snapshot, "processes").stream()
                .filter(p -> onAllNodes
                        || searchesAllNodes()
                        || Tables.text(p, "home").equals(self)
                        || Tables.text(p, "node").equals(self)
                        || startedHere.contains(new JsonPrimitive(ProcessTable.id(p))))
                .filter(userTest(answer))
                .filter(p -> fitsName(p) || ofNamedJobs.contains(ProcessTable.id(p)))
                .filter(p -> isWantedNode.test(Tables.text(p, "node")) && isWantedState.test(ProcessTable.state(p)))
                .toList();
    }

    /** Finds the processes of the jobs that have got one of the names from {@code run --name}. */
    private Set<String> membersOfNamedJobs(LocalClient node) throws IOException {
        JsonObject answer = node.ask(Verb.request("jobs"), Verb::ignoreProgress);
        if (!Verb.isOk(answer)) {
            return Set.of();
        }

        return Tables.objects(answer, "jobs").stream()
                .filter(this::fitsGivenName)
                .flatMap(ProgramWords::processesIn)
                .collect(Collectors.toSet());
    }

    /** Returns the selected processes for an order, except lost ones. */
    public List<JsonObject> living(Verb verb, LocalClient node, JsonObject answer) throws IOException {
        Tables.omittedProcesses(answer.getAsJsonObject("snapshot").getAsJsonArray("nodes"))
                .forEach(verb::warn);
        return processes(verb, node, answer, false).stream()
                .filter(orderTest(answer))
                .filter(process -> !Tables.text(process, "residency").equals("LOST"))
                .toList();
    }

    /** Returns the processes and jobs that the words name, or else the selected ones. */
    public Targets targets(Verb verb, LocalClient node, List<String> words) throws IOException {
        if (meansWholeJobs()) {
            return jobTargets(verb, node, words);
        }
        return usesWords(words)
                ? ProgramWords.resolve(verb, node, words)
                : targetsOf(living(verb, node, verb.require(node, Verb.request("snapshot"))));
    }

    /** Replaces each job by its processes. */
    public Targets processesOf(Verb verb, LocalClient node, Targets programs) throws IOException {
        List<String> processes = new ArrayList<>();
        for (String id : programs.names()) {
            processes.addAll(meansJob(id) ? ProgramWords.processesOf(verb, node, id) : List.of(id));
        }
        return new Targets(
                processes, programs.isList() || programs.names().stream().anyMatch(this::meansJob));
    }

    /** Returns the ids of selected processes. Ends the verb if there are none. */
    public Targets targetsOf(List<JsonObject> processes) {
        return selected(processes.stream().map(ProcessTable::id).toList(), describeNoMatch());
    }

    /** Returns the message for an empty selection. */
    public String describeNoMatch() {
        return searchesAllNodes()
                ? "no managed process fits the filters"
                : "no managed process of this node fits the filters; --all searches all nodes";
    }
}
