package org.fulcrum.runtime.cli.cluster;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "policy",
        description = "Shows or changes what nodes may do automatically. A change reaches all nodes within seconds.",
        footer = {
            "",
            "automation       manual   nodes only recommend moves (`fulcrum decisions`)",
            "                 partial  nodes choose the best node for programs that start, and do not move them later",
            "                 full     nodes also move running programs (except those of `fulcrum run --no-auto`)",
            "aggressiveness   1 (move only for large gains) to 5 (move for every gain); sets hysteresis, margin,",
            "                 payback, residencyMillis and movesInFlight, which can also be set separately",
            "                 afterwards; see docs/administrators/load-balancing.md",
            "pauseMillis      wanted pause of a move (default: 300)",
            "megabytesPerSecond  max rate at which a node sends for all its moves together (default: 0, no limit)",
            "",
            "reset returns the balance, or the named parameters, to the defaults and to the configuration of this node.",
            "It changes neither the sites nor the forbidden names.",
            "Changes require the role admin, and survive restarts.",
            "",
            "Exit status: 0 done; 1 refused.",
            "",
            "Examples:",
            "  fulcrum policy",
            "  fulcrum policy automation=manual",
            "  fulcrum policy aggressiveness=2 memoryThreshold=0.8",
            "  fulcrum policy pauseMillis=2s megabytesPerSecond=1GB/s",
            "  fulcrum policy reset"
        })
public final class PolicyVerb extends Verb {
    @Parameters(
            paramLabel = "[NAME=VALUE... | reset [NAME...]]",
            hideParamSyntax = true,
            arity = "0..*",
            description = "Values to change, or parameters to reset.")
    private List<String> words = List.of();

    private Map<String, String> changes() {
        if (!words.isEmpty() && words.getFirst().equalsIgnoreCase(Policy.RESET)) {
            return Map.of(Policy.RESET, words.size() == 1 ? "all" : String.join(",", words.subList(1, words.size())));
        }
        Map<String, String> changes = new LinkedHashMap<>();
        for (String word : words) {
            String[] parts = word.split("=", 2);
            if (parts.length < 2) {
                throw CommandException.usage(
                        "'" + word + "' must be NAME=VALUE, as in automation=manual; or give reset");
            }
            changes.put(parts[0], parts[1]);
        }
        return changes;
    }

    @Override
    protected int run(LocalClient node) throws IOException {
        Map<String, String> changes = changes();
        JsonObject request = request("policy");
        if (!changes.isEmpty()) {
            JsonObject newValues = new JsonObject();
            changes.forEach(newValues::addProperty);
            request.add("changes", newValues);
        }
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        JsonObject policy = answer.getAsJsonObject("policy");
        if (json()) {
            print(policy);
            return ExitStatus.DONE;
        }
        out().println("automation " + Tables.text(policy, "automation"));
        out().println("aggressiveness " + Tables.text(policy, "aggressiveness"));
        for (Map.Entry<String, JsonElement> set :
                policy.getAsJsonObject("settings").entrySet()) {
            if (!policy.has(set.getKey())) {
                out().println(PlainText.of(set.getKey() + " " + set.getValue().getAsString()));
            }
        }
        long version = Tables.longValue(policy, "version");
        out().println(describeDamage(policy)
                .orElseGet(() -> version == 0
                        ? "never changed: each node uses the policy in its configuration"
                        : "changed by %s at %s (version %d)"
                                .formatted(Tables.text(policy, "by"), Tables.text(policy, "since"), version)));
        out().flush();
        return ExitStatus.DONE;
    }

    /** Returns why automation is manual if the node could not read its stored policy. */
    static Optional<String> describeDamage(JsonObject policy) {
        return Optional.of(Tables.text(policy, "by"))
                .filter(cause -> Tables.longValue(policy, "version") == 0 && !cause.isEmpty())
                .map(cause -> "manual until the next change, because " + cause);
    }
}
