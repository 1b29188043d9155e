package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.PolicyRequest;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.member.access.AuditFilter;
import org.fulcrum.runtime.member.access.AuditLog;
import org.fulcrum.runtime.node.operator.ClusterOperator;
import org.fulcrum.runtime.security.Action;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Identity;

/** Handles the requests {@code keys}, {@code forbid}, {@code forbid-plan} and {@code events} at the local socket. */
record SecurityVerbs(ClusterOperator.MemberParts member, AuditLog auditLog) {
    /** Number of nodes that are asked at the same time. */
    private static final int BATCH = 32;

    /** Returns the name of the site, the forbidden names, and the fingerprint of the keys on each node of the site. */
    JsonObject keys(Caller caller) {
        JsonArray nodes = new JsonArray();
        allowedNodes()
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
            json.addProperty(
                    "fingerprint",
                    LocalReplies.await(member.requests().send(node, new NodeRequest.ShowKeys(), caller)));
        } catch (OperatorException silent) {
            json.addProperty("error", silent.getMessage());
        }
        return json;
    }

    /** Forbids or allows a name. The nodes act first, and are asked afterwards which programs they have ended. */
    JsonObject forbid(ClusterOperator operator, RequestFields fields) throws OperatorException {
        String name = name(fields);
        boolean forbids = !fields.optionalText("forbidden").equals(Optional.of("false"));
        boolean isNew = forbids && !member.membership().policy().forbidden().contains(name);
        // A snapshot with arguments could wait for the very node that must be cut off.
        ClusterSnapshot before = member.membership().knownSnapshot(report -> report);
        LocalReplies.await(operator.sendToSite(new PolicyRequest.Forbid(name, forbids)));
        JsonObject answer = LocalReplies.ok("forbidden", forbiddenNames());
        if (isNew) {
            answer.add("ended", programsEndedWith(name, before, operator.caller()));
        }
        return answer;
    }

    /** Returns the programs that would end if a name was forbidden now. */
    JsonObject planForbid(ClusterOperator operator, RequestFields fields) throws OperatorException {
        String name = name(fields);
        operator.caller().require(Action.KEY_PLAN);
        if (member.membership().policy().forbidden().contains(name)) {
            throw new OperatorException("bad-policy", name + " is already forbidden");
        }
        return LocalReplies.ok("plan", programsEndedWith(name, operator.snapshot(), operator.caller()));
    }

    private static String name(RequestFields fields) throws OperatorException {
        String name = fields.text("name");
        if (!name.matches(Identity.NAME) || name.equals("none")) {
            throw new OperatorException("bad-request", "give the plain name of a node or person, such as n3 or ann");
        }
        return name;
    }

    /** Asks all nodes of the site. The snapshot provides the users and commands. */
    private JsonObject programsEndedWith(String name, ClusterSnapshot snapshot, Caller caller) {
        Set<ProcessKey> keys = new ConcurrentSkipListSet<>();
        JsonArray errors = new JsonArray();
        allowedNodes()
                .filter(node -> !node.equals(name))
                .gather(Gatherers.mapConcurrent(BATCH, node -> collect(node, name, caller, keys)))
                .flatMap(Optional::stream)
                .forEach(errors::add);
        Map<ProcessKey, ProcessSnapshot> known = new HashMap<>();
        Stream.of(member.clusterState().snapshot(), snapshot)
                .flatMap(any -> any.processes().stream())
                .forEach(process -> known.put(process.key(), process));
        JsonArray programs = new JsonArray();
        for (ProcessKey key : keys) {
            Optional<ProcessSnapshot> process = Optional.ofNullable(known.get(key));
            JsonObject program = new JsonObject();
            program.addProperty("process", key.toString());
            program.addProperty("user", process.map(ProcessSnapshot::user).orElse(""));
            program.addProperty("command", process.map(ProcessSnapshot::command).orElse(""));
            programs.add(program);
        }
        JsonObject result = new JsonObject();
        result.addProperty("name", name);
        result.add("programs", programs);
        result.add("errors", errors);
        return result;
    }

    /** Adds the answer of one node to {@code keys}. Returns the error if the node gives no answer. */
    private Optional<String> collect(String node, String name, Caller caller, Set<ProcessKey> keys) {
        try {
            keys.addAll(LocalReplies.await(member.requests().send(node, new NodeRequest.PlanForbid(name), caller)));
            return Optional.empty();
        } catch (OperatorException silent) {
            return Optional.of(String.valueOf(silent.getMessage()));
        }
    }

    /** Returns the nodes of the site that are not forbidden, sorted by name. */
    private Stream<String> allowedNodes() {
        return Stream.concat(
                        member.nodeParts().map(parts -> member.self()).stream(),
                        member.membership().otherNodesOfSite().stream().map(MemberTable.Row::name))
                .filter(node -> !member.membership().policy().forbidden().contains(node))
                .sorted();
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
            AuditLog.Excerpt excerpt = auditLog.latest(
                    count,
                    caller,
                    new AuditFilter(
                            fields.optionalText("since").isPresent() ? fields.time("since") : Instant.MIN,
                            fields.optionalText("until").isPresent() ? fields.time("until") : Instant.MAX,
                            fields.textSet("users"),
                            fields.textSet("nodes"),
                            fields.textSet("actions")));
            excerpt.events().forEach(events::add);
            JsonObject answer = LocalReplies.ok("events", events);
            answer.addProperty("hasMore", excerpt.hasMore());
            if (excerpt.damagedLines() > 0) {
                LocalReplies.addWarning(
                        answer, "damaged lines of the audit log are left out: " + excerpt.damagedLines());
            }
            if (excerpt.isCutShort()) {
                LocalReplies.addWarning(
                        answer,
                        "only the newest " + AuditLog.MAX_USER_SEARCH_MIB
                                + " MiB of the audit log were searched; older lines require the role operator");
            }
            return answer;
        } catch (IOException unreadable) {
            throw new OperatorException("internal", "cannot read the audit log: " + TextFile.cause(unreadable));
        }
    }
}
