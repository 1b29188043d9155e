package org.fulcrum.runtime.node.cli.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.node.cli.text.ExitStatus;
import org.fulcrum.runtime.node.cli.text.Tables;
import org.fulcrum.runtime.node.cli.text.Terminal;
import org.fulcrum.runtime.node.cli.text.Verb;
import org.fulcrum.runtime.node.socket.LocalClient;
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
            "  fulcrum top --once --json"
        })
public final class TopVerb extends Verb {
    private static final int PERIOD_MILLIS = 1_000;
    private static final int PLAIN_COLUMNS = 200;
    private static final int PLAIN_ROWS = 10_000;

    @Option(names = "--once", description = "Print the tables once and exit.")
    private boolean once;

    @Override
    protected int run(LocalClient node) throws IOException {
        if (once || json()) {
            return once(node);
        }
        try (Terminal terminal = Terminal.open()) {
            do {
                JsonObject answer = node.ask(request("snapshot"), Verb::ignoreProgress);
                if (!isOk(answer)) {
                    return printRefusal(answer);
                }
                terminal.draw(columns -> lines(answer.getAsJsonObject("snapshot"), columns));
            } while (!terminal.awaitKey('q', PERIOD_MILLIS));
            return ExitStatus.DONE;
        }
    }

    private int once(LocalClient node) throws IOException {
        JsonObject answer = node.ask(request("snapshot"), Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        JsonObject snapshot = answer.getAsJsonObject("snapshot");
        if (json()) {
            print(snapshot);
        } else {
            Terminal.fit(lines(snapshot, PLAIN_COLUMNS), PLAIN_ROWS, PLAIN_COLUMNS)
                    .forEach(out()::println);
            out().flush();
        }
        return ExitStatus.DONE;
    }

    static List<String> lines(JsonObject snapshot, int columns) {
        JsonArray nodes = snapshot.getAsJsonArray("nodes");
        JsonArray processes = snapshot.getAsJsonArray("processes");
        JsonArray activities = snapshot.getAsJsonArray("activities");
        List<String> lines = new ArrayList<>();
        lines.add("fulcrum top on %s, %s: %d members, %d processes"
                .formatted(
                        Tables.text(snapshot, "self"),
                        Instant.parse(Tables.text(snapshot, "takenAt")).truncatedTo(ChronoUnit.SECONDS),
                        nodes.size(),
                        processes.size()));
        lines.add("");
        lines.addAll(Tables.nodes(nodes));
        lines.addAll(Tables.outages(snapshot));
        lines.add("");
        lines.addAll(Tables.processes(processes, columns));
        lines.addAll(Tables.omittedProcesses(nodes));
        if (!activities.isEmpty()) {
            lines.add("");
            lines.addAll(Tables.moves(activities));
        }
        return lines;
    }
}
