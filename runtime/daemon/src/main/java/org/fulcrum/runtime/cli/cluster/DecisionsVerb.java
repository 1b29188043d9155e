package org.fulcrum.runtime.cli.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.balancing.BalancingDecision;
import org.fulcrum.runtime.api.balancing.BalancingHistory;
import org.fulcrum.runtime.api.job.RoomDecision;
import org.fulcrum.runtime.api.request.Query;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.fulcrum.runtime.cluster.json.RequestJson;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "decisions",
        description = "Shows the moves that nodes have ordered automatically, and the moves that they recommend.",
        footer = {
            "",
            "Nodes update their recommendations every second. Each automatic migration has its promised and its measured",
            "gain; --json has the last 100, with the figures of the algorithm. With slurm.defragment, the plans that make",
            "room for waiting Slurm jobs are shown too. The last lines add up what Fulcrum has gained and cost.",
            "",
            "Exit status: 0 done; 1 with --apply, a move was refused or rolled back.",
            "",
            "Examples:",
            "  fulcrum decisions                 with the reasons, in words and numbers",
            "  fulcrum decisions --apply         order all recommended moves",
            "  fulcrum decisions --json | jq .recommendations"
        })
public final class DecisionsVerb extends Verb {
    @Option(names = "--apply", description = "Order the recommended moves, one after the other.")
    private boolean apply;

    @Override
    protected int run(LocalClient node) throws IOException {
        JsonObject answer = node.ask(request("snapshot"), Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        JsonObject snapshot = answer.getAsJsonObject("snapshot");
        JsonArray recommendations = snapshot.getAsJsonArray("recommendations");
        JsonArray moved = new JsonArray();
        for (JsonElement activity : snapshot.getAsJsonArray("activities")) {
            if (!Tables.text(activity.getAsJsonObject(), "why").isEmpty()) {
                moved.add(activity);
            }
        }
        JsonArray rooms = rooms(node);
        if (apply) {
            return applyAll(node, recommendations, rooms);
        }
        BalancingHistory history = history(node);
        if (json()) {
            JsonObject both = new JsonObject();
            both.add("recommendations", recommendations);
            both.add("moved", moved);
            both.add("rooms", rooms);
            both.add("history", ApiJson.write(history));
            print(both);
        } else {
            Set<String> known =
                    history.decisions().stream().map(BalancingDecision::reason).collect(Collectors.toSet());
            moved.asList().removeIf(move -> known.contains(Tables.text(move.getAsJsonObject(), "why")));
            Tables.decisions(recommendations, moved).forEach(out()::println);
            if (rooms.isEmpty() && recommendations.isEmpty() && moved.isEmpty() && known.isEmpty()) {
                out().println("no recommended moves, and no automatic migrations");
            }
            rooms.forEach(room -> RoomText.lines(roomIn(room)).forEach(out()::println));
            BalancingText.lines(history, Instant.now()).forEach(out()::println);
            out().flush();
        }
        return ExitStatus.DONE;
    }

    private BalancingHistory history(LocalClient node) throws IOException {
        JsonObject request = request("console");
        request.addProperty("call", "request");
        request.addProperty("request", RequestJson.write(new Query.Balancing()));
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        if (!isOk(answer)) {
            warn("earlier decisions and the gains are missing: " + Tables.text(answer, "message"));
        }
        return isOk(answer) ? ApiJson.read(answer.get("value"), BalancingHistory.class) : BalancingHistory.NONE;
    }

    /** The other decisions are shown even if the planner does not answer. */
    private JsonArray rooms(LocalClient node) throws IOException {
        JsonObject answer = node.ask(request("job-rooms"), Verb::ignoreProgress);
        if (!isOk(answer) && !Tables.text(answer, "code").matches("unknown-verb|no-node")) {
            warn("the plans for waiting Slurm jobs are missing: " + Tables.text(answer, "message"));
        }
        return isOk(answer) ? answer.getAsJsonArray("rooms") : new JsonArray();
    }

    private static RoomDecision roomIn(JsonElement room) {
        return Objects.requireNonNull(ApiJson.readText(room.toString(), RoomDecision.class));
    }

    private int makeRoom(LocalClient node, RoomDecision offered, JsonArray results) throws IOException {
        JsonObject request = request("job-make-room");
        request.addProperty("job", offered.job());
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        if (!isOk(answer)) {
            return fail(ExitStatus.REFUSED, Tables.text(answer, "message"));
        }
        RoomDecision room = roomIn(answer.get("room"));
        results.add(answer.get("room"));
        if (!json()) {
            RoomText.lines(room).forEach(out()::println);
            out().flush();
        }
        return room.state() == RoomDecision.State.FAILED ? ExitStatus.REFUSED : ExitStatus.DONE;
    }

    private int applyAll(LocalClient node, JsonArray recommendations, JsonArray rooms) throws IOException {
        JsonArray results = new JsonArray();
        Optional<RoomDecision> offered = rooms.asList().stream()
                .map(DecisionsVerb::roomIn)
                .filter(room -> room.state() == RoomDecision.State.RECOMMENDED)
                .findFirst();
        int status = offered.isPresent() ? makeRoom(node, offered.get(), results) : ExitStatus.DONE;
        for (JsonElement element : recommendations) {
            JsonObject r = element.getAsJsonObject();
            boolean isOfJob = Tables.text(r, "wholeJob").equals("true");
            JsonObject request = request(isOfJob ? "job-migrate" : "migrate");
            request.addProperty(isOfJob ? "job" : "process", Tables.text(r, "process"));
            request.addProperty("to", Tables.text(r, "to"));
            JsonObject answer = node.ask(request, Verb::ignoreProgress);
            status = isOk(answer) ? status : ExitStatus.REFUSED;
            String text = answer.has("result")
                    ? Tables.text(answer.getAsJsonObject("result"), "text")
                    : Tables.text(answer, "message");
            r.addProperty("result", text);
            results.add(r);
            if (!json()) {
                out().println("%s: %s".formatted(Tables.text(r, "process"), text));
                out().flush();
            }
        }
        if (json()) {
            print(results);
        } else if (recommendations.isEmpty() && offered.isEmpty()) {
            out().println("no recommended moves");
            out().flush();
        }
        return status;
    }
}
