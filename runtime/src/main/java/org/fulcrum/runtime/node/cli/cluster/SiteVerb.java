package org.fulcrum.runtime.node.cli.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.node.cli.text.ExitStatus;
import org.fulcrum.runtime.node.cli.text.Tables;
import org.fulcrum.runtime.node.cli.text.Verb;
import org.fulcrum.runtime.node.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "site",
        description = "Detaches another site from the local site, or attaches it again.",
        footer = {
            "",
            "After a detach, guests from the other site return home, and processes of the local site return from",
            "there. No process may then move between the two sites. All nodes of the local site follow the order",
            "within seconds. The order survives restarts, and the other site need not agree.",
            "Requires the role admin.",
            "",
            "Exit status: 0 done; 1 refused.",
            "",
            "Examples:",
            "  fulcrum site detach physics",
            "  fulcrum site detach all --wait   # wait until all processes are back at their own sites",
            "  fulcrum site attach physics"
        })
public final class SiteVerb extends Verb {
    private static final long POLL_INTERVAL_MILLIS = 500;

    private enum Action {
        detach,
        attach
    }

    @Parameters(index = "0", paramLabel = "detach|attach", description = "The order.")
    private Action action = Action.attach;

    @Parameters(index = "1", paramLabel = "SITE|all", description = "Name of the other site, or all.")
    private String site = "";

    @Option(names = "--wait", description = "Wait until the last process has returned home.")
    private boolean wait;

    @Override
    protected int run(LocalClient node) throws IOException {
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
