package org.fulcrum.runtime.cli.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.SiteTable;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;

@Command(
        name = "sites",
        description = "Shows the sites that exchange processes with the local site; * marks the local site.",
        footer = {
            "",
            "PRIORITY  priority of the site's processes on local nodes: 0 for the local site, 1 for the first site in",
            "          `site.partners`; - if no local node lists the site",
            "STATE     attached, or detached (`fulcrum site detach`)",
            "NODES     number of known nodes; other sites do not report all of their nodes",
            "GUESTS    number of the site's processes that run on local nodes",
            "AWAY      number of processes of the local site that run there",
            "",
            "Examples:",
            "  fulcrum sites",
            "  fulcrum sites --json | jq '.[] | select(.attached | not) | .name'"
        })
public final class SitesVerb extends Verb {
    @Override
    protected int run(LocalClient node) throws IOException {
        JsonObject answer = node.ask(request("snapshot"), Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        JsonArray sites = answer.getAsJsonObject("snapshot").getAsJsonArray("sites");
        if (json()) {
            print(sites);
        } else {
            SiteTable.lines(sites).forEach(out()::println);
            out().flush();
        }
        return ExitStatus.DONE;
    }
}
