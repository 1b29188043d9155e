package org.fulcrum.runtime.cli.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.cli.select.NodeNames;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "site",
        description = "Detaches another site, attaches it again, or sets the priorities of sites.",
        footer = {
            "",
            "After a detach, guests from the other site return home, and processes of the local site return from",
            "there. No process may then move between the two sites. All nodes of the local site follow the order",
            "within seconds. The order survives restarts, and the other site need not agree.",
            "",
            "`partners` names the sites whose guests the nodes accept, in order of preference. It replaces",
            "site.partners of the configuration, and survives restarts. Guests of other sites return home.",
            "Requires the role admin.",
            "",
            "Exit status: 0 done; 1 refused.",
            "",
            "Examples:",
            "  fulcrum site detach physics",
            "  fulcrum site detach all --wait   # wait until all processes are back at their own sites",
            "  fulcrum site attach physics",
            "  fulcrum site partners physics,chemistry",
            "  fulcrum site partners none --node n1 --public no",
            "  fulcrum site partners --reset"
        })
public final class SiteVerb extends Verb {
    private static final long POLL_INTERVAL_MILLIS = 500;

    private enum Action {
        detach,
        attach,
        partners
    }

    @Parameters(index = "0", paramLabel = "detach|attach|partners", description = "The order.")
    private Action action = Action.attach;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "SITE|all",
            description = "Name of the other site, or all. For partners: a list with commas, or none.")
    private String site = "";

    @Option(names = "--wait", description = "Wait until the last process has returned home.")
    private boolean wait;

    @Option(names = "--node", paramLabel = "NODES", description = "For partners: change only these nodes.")
    private List<String> nodeLists = new ArrayList<>();

    @Option(
            names = "--public",
            paramLabel = "yes|no",
            description = "For partners: also accept all other sites, after the partners.")
    private @Nullable String acceptsAll;

    @Option(names = "--reset", description = "For partners: return to the configuration of each node.")
    private boolean reset;

    @Override
    protected int run(LocalClient node) throws IOException {
        if (action == Action.partners) {
            return orderPartners(node);
        }
        if (site.isEmpty() || reset || acceptsAll != null || !nodeLists.isEmpty()) {
            return fail(ExitStatus.USAGE, action + " needs a site, and takes no --node, --public or --reset");
        }
        JsonObject request = request("site");
        request.addProperty("site", site);
        request.addProperty("order", action.name());
        JsonObject changed = node.ask(request, Verb::ignoreProgress);
        if (!isOk(changed)) {
            return printRefusal(changed);
        }
        if (wait && action == Action.detach) {
            awaitEmpty(node);
        }
        if (json()) {
            print(changed.getAsJsonObject("policy"));
        } else {
            out().println(site + " is " + action + "ed");
            out().flush();
        }
        return ExitStatus.DONE;
    }

    private int orderPartners(LocalClient node) throws IOException {
        if (wait || reset == (!site.isEmpty() || acceptsAll != null)) {
            return fail(
                    ExitStatus.USAGE,
                    "partners needs a list of sites, none or --public; or else only --reset. It takes no --wait");
        }
        List<String> nodes = NodeNames.of(node).resolveAll(nodeLists).names();
        Map<String, String> changes = new LinkedHashMap<>();
        if (reset || !site.isEmpty()) {
            changes.putAll(NodePartners.changes(NodePartners.PARTNERS, reset ? NodePartners.CONFIGURED : site, nodes));
        }
        if (reset || acceptsAll != null) {
            changes.putAll(NodePartners.changes(
                    NodePartners.PUBLIC, Objects.requireNonNullElse(acceptsAll, NodePartners.CONFIGURED), nodes));
        }
        JsonObject request = request("policy");
        request.add("changes", ApiJson.write(changes));
        JsonObject changed = node.ask(request, Verb::ignoreProgress);
        if (!isOk(changed)) {
            return printRefusal(changed);
        }
        if (json()) {
            print(changed.getAsJsonObject("policy"));
        } else {
            String effect = reset
                    ? "partners as configured"
                    : Stream.of(
                                    site.isEmpty() ? "" : "partners " + site,
                                    acceptsAll == null ? "" : "public " + acceptsAll)
                            .filter(part -> !part.isEmpty())
                            .collect(Collectors.joining("; "));
            out().println((nodes.isEmpty() ? "all nodes" : String.join(", ", nodes)) + ": " + effect);
            out().flush();
        }
        return ExitStatus.DONE;
    }

    private void awaitEmpty(LocalClient node) throws IOException {
        String shownText = "";
        while (true) {
            JsonArray sites = node.ask(request("snapshot"), Verb::ignoreProgress)
                    .getAsJsonObject("snapshot")
                    .getAsJsonArray("sites");
            long guests = 0;
            long away = 0;
            for (JsonElement element : sites) {
                JsonObject s = element.getAsJsonObject();
                if (site.equals(Policy.ALL_SITES) || Tables.text(s, "name").equals(site)) {
                    guests += Tables.longValue(s, "guestsHere");
                    away += Tables.longValue(s, "oursThere");
                }
            }
            if (guests + away == 0) {
                return;
            }
            String text = "guests still here: %d; processes of the local site still away: %d".formatted(guests, away);
            if (!text.equals(shownText)) {
                err().println(text);
                err().flush();
                shownText = text;
            }
            try {
                Thread.sleep(POLL_INTERVAL_MILLIS);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
