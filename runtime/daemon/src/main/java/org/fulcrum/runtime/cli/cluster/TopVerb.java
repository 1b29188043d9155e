package org.fulcrum.runtime.cli.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.cli.select.JobFilter;
import org.fulcrum.runtime.cli.table.NodeTable;
import org.fulcrum.runtime.cli.table.ProcessTable;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Terminal;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.input.Durations;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "top",
        description = "Shows nodes, processes and moves, and updates them every second; q quits.",
        footer = {
            "",
            "The columns are those of `fulcrum nodes` and `fulcrum ps`. A narrow terminal shows fewer of them.",
            "",
            "Examples:",
            "  fulcrum top",
            "  fulcrum top --once",
            "  fulcrum top -b -n 3 -d 10",
            "  fulcrum top --once --json"
        })
public final class TopVerb extends Verb {
    private static final int MIN_DELAY_MILLIS = 100;
    private static final int PLAIN_COLUMNS = 200;

    @Option(names = "--once", description = "Print the tables once and exit.")
    private boolean once;

    @Option(
            names = {"-b", "--batch"},
            description = "Print the tables one below the other, for a file or a pipe.")
    private boolean batch;

    @Option(
            names = {"-n", "--iterations"},
            paramLabel = "N",
            description = "Exit after N updates.")
    private @Nullable Long iterations;

    @Option(
            names = {"-d", "--delay"},
            paramLabel = "TIME",
            description = "Time between two updates, such as 5 or 500ms (default: 1s).")
    private String delay = "1s";

    @Override
    protected int run(LocalClient node) throws IOException {
        if (iterations != null && iterations < 1) {
            return fail(ExitStatus.USAGE, "-n must be a positive number");
        }
        int delayMillis = Durations.parse(delay.matches("[0-9.]+") ? delay + "s" : delay)
                .map(time -> Math.clamp(time.toMillis(), MIN_DELAY_MILLIS, Integer.MAX_VALUE))
                .orElseThrow(() -> CommandException.usage("-d takes a time such as 5 or 500ms"));
        long left = iterations != null ? iterations : once || json() && !batch ? 1 : Long.MAX_VALUE;
        node.close();
        if (once || batch || json()) {
            printTables(snapshot());
            while (--left > 0 && !out().checkError() && !System.out.checkError()) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(delayMillis));
                out().println();
                printTables(snapshot());
            }
            return ExitStatus.DONE;
        }

        try (Terminal terminal = Terminal.open()) {
            do {
                JsonObject answer = snapshot();
                terminal.draw(columns -> lines(answer, columns));
            } while (--left > 0 && !terminal.awaitKey('q', delayMillis));
            return ExitStatus.DONE;
        }
    }

    /** Each update has its own connection, because the node closes an idle one. */
    private JsonObject snapshot() throws IOException {
        try (LocalClient node = connect()) {
            return require(node, request("snapshot"));
        }
    }

    private void printTables(JsonObject answer) {
        if (json()) {
            print(answer.get("snapshot"));
        } else {
            Terminal.fit(lines(answer, PLAIN_COLUMNS), Integer.MAX_VALUE, PLAIN_COLUMNS)
                    .forEach(out()::println);
            out().flush();
        }
    }

    private static List<String> lines(JsonObject answer, int columns) {
        JsonObject snapshot = answer.getAsJsonObject("snapshot");
        JsonArray nodes = snapshot.getAsJsonArray("nodes");
        List<JsonObject> processes = Tables.objects(snapshot, "processes").stream()
                .sorted(Comparator.comparing(JobFilter.isOwn(answer).negate()::test))
                .toList();
        JsonArray activities = snapshot.getAsJsonArray("activities");
        List<String> lines = new ArrayList<>();
        lines.add("fulcrum top on %s, %s: %d members, %d processes"
                .formatted(
                        Tables.text(snapshot, "self"),
                        Instant.parse(Tables.text(snapshot, "takenAt")).truncatedTo(ChronoUnit.SECONDS),
                        nodes.size(),
                        processes.size()));
        lines.add("");
        lines.addAll(NodeTable.lines(Tables.objects(snapshot, "nodes")));
        lines.addAll(Tables.absences(snapshot));
        lines.add("");
        lines.addAll(ProcessTable.lines(processes, columns));
        lines.addAll(Tables.omittedProcesses(nodes));
        if (!activities.isEmpty()) {
            lines.add("");
            lines.addAll(Tables.moves(activities));
        }
        return lines;
    }
}
