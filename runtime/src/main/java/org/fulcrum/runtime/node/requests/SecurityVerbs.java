package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.node.access.AuditLog;
import org.fulcrum.runtime.node.operator.ClusterOperator;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Identity;

/** Handles the requests {@code keys}, {@code forbid} and {@code events} at the local socket. */
record SecurityVerbs(ClusterOperator.MemberParts member, AuditLog auditLog) {
    /** Number of nodes that are asked for their keys at the same time. */
    private static final int BATCH = 32;

    /** Returns the name of the site, the forbidden names, and the fingerprint of the keys on each node of the site. */
    JsonObject keys(Caller caller) {
        JsonArray nodes = new JsonArray();
        Stream.concat(
                        member.nodeParts().map(parts -> member.self()).stream(),
                        member.membership().otherNodesOfSite().stream().map(MemberTable.Row::name))
                .filter(node -> !member.membership().policy().forbidden().contains(node))
                .sorted()
                .gather(Gatherers.mapConcurrent(BATCH, node -> keysOf(node, caller)))
                .forEach(nodes::add);
        JsonObject keys = new JsonObject();
        keys.addProperty("site", member.membership().partnerSites().site());
        keys.add("nodes", nodes);
        keys.add("forbidden", forbiddenNames());
        return LocalReplies.ok("keys", keys);
    }

    private JsonObject keysOf(String node, Caller caller) {
        JsonObject json = new JsonObject();
        json.addProperty("name", node);
        try {
            json.addProperty("fingerprint", LocalReplies.await(member.requests().keyFingerprint(node, caller)));
        } catch (OperatorException silent) {
            json.addProperty("error", silent.getMessage());
        }
        return json;
    }

    JsonObject forbid(ClusterOperator operator, RequestFields fields) throws OperatorException {
        String name = fields.text("name");
        if (!name.matches(Identity.NAME) || name.equals("none")) {
            throw new OperatorException("bad-request", "give the plain name of a node or person, such as n3 or ann");
        }
        LocalReplies.await(
                operator.forbid(name, !fields.optionalText("forbidden").equals(Optional.of("false"))));
        return LocalReplies.ok("forbidden", forbiddenNames());
    }

    private JsonArray forbiddenNames() {
        JsonArray names = new JsonArray();
        member.membership().policy().forbidden().stream().sorted().forEach(names::add);
        return names;
    }

    JsonObject events(Caller caller, RequestFields fields) throws OperatorException {
        int count = fields.number("last");
        if (count > AuditLog.MAX_EVENTS) {
            throw new OperatorException(
                    "bad-request",
                    "at most " + AuditLog.MAX_EVENTS + " events can be shown; the file audit.file has all");
        }
        try {
            JsonArray events = new JsonArray();
            auditLog.latest(count, caller).forEach(events::add);
            return LocalReplies.ok("events", events);
        } catch (IOException unreadable) {
            throw new OperatorException("internal", "cannot read the audit log: " + unreadable);
        }
    }
}
