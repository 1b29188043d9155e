package org.fulcrum.runtime.member.membership;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.message.ProcessCommand;
import org.fulcrum.runtime.core.gossip.MemberTable;

/**
 * The command lines of processes on other nodes of this site. Reports carry only the names of programs. This class asks
 * the home nodes for the arguments when somebody needs a snapshot. Thread-safe.
 */
final class RemoteCommandLines {
    /** Known lines are requested again after this time, because programs can change their arguments. */
    private static final Duration MAX_AGE = Duration.ofSeconds(30);

    /** A command waits for an answer until this time after the request. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(2);

    /** Nodes whose news are older are not asked, because they would probably not answer. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(30);

    private static final int MAX_OPEN_REQUESTS = 64;

    private record Fetch(long startNanos, CompletableFuture<?> answer, CompletableFuture<?> answerOrTimeout) {}

    private final Function<String, CompletableFuture<List<ProcessCommand>>> ask;
    private final Map<String, Fetch> latestFetch = new HashMap<>();

    /** For each node, the complete commands by their reported form. */
    private final Map<String, Map<ProcessCommand, ProcessCommand>> known = new ConcurrentHashMap<>();

    RemoteCommandLines(Function<String, CompletableFuture<List<ProcessCommand>>> ask) {
        this.ask = ask;
    }

    /** Returns a report with the arguments that are known. */
    NodeReport complete(NodeReport report) {
        Map<ProcessCommand, ProcessCommand> lines = known.get(report.name());
        return lines == null ? report : report.withCommands(command -> lines.getOrDefault(command, command));
    }

    /** Asks the nodes with new processes or old lines. The future completes with the last answer, or after 2 s. */
    synchronized CompletableFuture<Void> update(List<MemberTable.Row<NodeReport>> nodes) {
        Set<String> names = nodes.stream().map(MemberTable.Row::name).collect(Collectors.toSet());
        latestFetch.keySet().retainAll(names);
        known.keySet().retainAll(names);
        long open = latestFetch.values().stream()
                .filter(fetch -> !fetch.answer().isDone())
                .count();
        nodes.stream().filter(this::needsUpdate).limit(MAX_OPEN_REQUESTS - open).forEach(row -> fetch(row.name()));
        return CompletableFuture.allOf(
                latestFetch.values().stream().map(Fetch::answerOrTimeout).toArray(CompletableFuture<?>[]::new));
    }

    private boolean needsUpdate(MemberTable.Row<NodeReport> row) {
        if (row.report().homes().isEmpty() || row.ageMillis() > MAX_SILENCE.toMillis()) {
            return false;
        }
        Fetch last = latestFetch.get(row.name());
        Set<ProcessCommand> answered = known.getOrDefault(row.name(), Map.of()).keySet();
        return last == null
                || last.answer().isDone()
                        && (System.nanoTime() - last.startNanos() > MAX_AGE.toNanos()
                                || !row.report().homes().stream()
                                        .map(ProcessCommand::of)
                                        .allMatch(answered::contains));
    }

    private void fetch(String node) {
        CompletableFuture<Void> answer = ask.apply(node)
                .thenAccept(commands -> known.put(
                        node,
                        commands.stream()
                                .collect(Collectors.toMap(ProcessCommand::withoutArguments, command -> command))));
        latestFetch.put(
                node,
                new Fetch(
                        System.nanoTime(),
                        answer,
                        answer.handle((stored, failed) -> true)
                                .completeOnTimeout(false, MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)));
    }
}
