package org.fulcrum.runtime.cli.job;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.cli.select.NodeNames;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.slurm.node.SlurmWatch;

/**
 * Carries out {@code hibernate --all} and {@code resume --all}. Both are drains of all nodes of the site, so the nodes
 * work in parallel, and continue without the command.
 */
record PowerOffCommand(Verb verb, LocalClient local) {
    /** The reason of the nodes that were open. Only these nodes open again. */
    private static final String REASON = "planned power-off";

    private static final Duration POLL = Duration.ofSeconds(1);

    /** If no job resumes for this time, the jobs of absent nodes may start elsewhere. */
    private static final Duration RELEASE_AFTER = Duration.ofSeconds(30);

    private static final Duration STALL = Duration.ofMinutes(2);
    private static final int MAX_NAMED = 20;

    /** Returns the availability of each node of the site. */
    private Map<String, JsonObject> availabilities() throws IOException {
        Set<String> site =
                Set.copyOf(NodeNames.of(local).resolveAll(List.of("all")).names());
        Map<String, JsonObject> byNode = new LinkedHashMap<>();
        JsonObject snapshot = verb.require(local, Verb.request("snapshot")).getAsJsonObject("snapshot");
        for (JsonObject node : Tables.objects(snapshot, "nodes")) {
            if (site.contains(node.get("name").getAsString())) {
                byNode.put(node.get("name").getAsString(), node.getAsJsonObject("standing"));
            }
        }
        Tables.outages(snapshot).forEach(verb::warn);
        return byNode;
    }

    private static boolean isOfPowerOff(JsonObject availability) {
        return Tables.text(availability, "reason").equals(REASON);
    }

    /** A node that only Slurm has drained keeps that drain in Slurm. */
    private static boolean mustReopen(JsonObject availability) {
        return isOfPowerOff(availability)
                || Tables.text(availability, "state").equals(NodeAvailability.State.OPEN.name())
                || Tables.text(availability, "by").equals(SlurmWatch.SLURM);
    }

    /** Stores all jobs, and returns the exit status when all nodes can be switched off. */
    int hibernate(boolean nohup, boolean resetsConnections) throws IOException {
        Map<String, JsonObject> nodes = availabilities();
        Map<String, JobDrainCommand> drains = new LinkedHashMap<>();
        nodes.forEach((node, availability) -> drains.put(
                node,
                new JobDrainCommand(
                        verb,
                        node,
                        mustReopen(availability)
                                ? REASON
                                : availability.get("reason").getAsString(),
                        nohup,
                        true,
                        0,
                        resetsConnections)));
        Instant since = Instant.now();
        // All nodes close first. Otherwise jobs would migrate, and Slurm would start new ones.
        for (JobDrainCommand drain : drains.values()) {
            JsonObject request = drain.request("job-drain");
            request.addProperty("nohup", false);
            request.addProperty("onlyCloses", true);
            order(drain.node(), request);
        }
        for (JobDrainCommand drain : drains.values()) {
            JsonObject request = drain.request("job-drain");
            request.addProperty(
                    "keepSeconds", drain.reason().equals(REASON) ? JobDrainOrder.KEEP_DURING_POWER_OFF.toSeconds() : 0);
            order(drain.node(), request);
        }
        local.close(); // each further request has its own connection, so that the wait survives a restart
        long startNanos = System.nanoTime();
        return verb.forEach(
                new Targets(List.copyOf(drains.keySet()), true),
                JobDrainCommand.awaitAll(verb, drains.values(), null, startNanos, since));
    }

    private void order(String node, JsonObject request) throws IOException {
        JsonObject answer = local.ask(request, Verb::ignoreProgress);
        if (!Verb.isOk(answer)) {
            throw new CommandException(
                    ExitStatus.REFUSED,
                    node + ": " + Tables.text(answer, "message") + "; `fulcrum resume --all` opens the nodes again");
        }
    }

    /** Opens the nodes, and returns the exit status when their jobs run again. */
    int resume() throws IOException {
        List<String> opened = availabilities().entrySet().stream()
                .filter(node -> isOfPowerOff(node.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        for (String node : opened) {
            JsonObject request = Verb.request("standing");
            request.addProperty("node", node);
            request.addProperty("order", "open");
            request.addProperty("reason", "");
            order(node, request);
        }
        local.close();
        List<JsonObject> left = awaitStoredJobs();
        if (verb.json()) {
            JsonObject result = new JsonObject();
            result.add("opened", JobJson.GSON.toJsonTree(opened));
            result.add("stored", Tables.array(left));
            verb.print(result);
        } else if (left.isEmpty()) {
            verb.out().println("nodes that have opened: " + opened.size() + "; no job of theirs is stored any more");
            verb.out().flush();
        }
        left.stream()
                .limit(MAX_NAMED)
                .forEach(job ->
                        verb.warn("job " + JobTables.knownId(job) + " is still stored: " + Tables.text(job, "detail")));
        return left.isEmpty()
                ? ExitStatus.DONE
                : verb.fail(
                        ExitStatus.PARTLY_DONE, "jobs that are still stored: " + left.size() + "; see `fulcrum jobs`");
    }

    /** Returns the jobs that are left when none has resumed for a while. Jobs that a person has stored do not count. */
    private List<JsonObject> awaitStoredJobs() throws IOException {
        int fewest = Integer.MAX_VALUE;
        long progressNanos = System.nanoTime();
        boolean hasReleased = false;
        while (true) {
            JsonObject answer = verb.askAgain(Verb.request("jobs"));
            if (!Verb.isOk(answer)) {
                throw new CommandException(ExitStatus.REFUSED, Tables.text(answer, "message"));
            }
            List<JsonObject> left = Tables.objects(answer, "jobs").stream()
                    .filter(job -> job.get("stored") instanceof JsonObject image
                            && image.get("automatic").getAsBoolean())
                    .toList();
            if (left.size() < fewest
                    || left.stream()
                            .anyMatch(job -> !job.getAsJsonObject("stored")
                                    .get("resumingOn")
                                    .getAsString()
                                    .isEmpty())) {
                progressNanos = System.nanoTime();
            }
            if (left.size() < fewest && !left.isEmpty() && !verb.json()) {
                verb.warn("stored jobs: " + left.size());
            }
            fewest = Math.min(fewest, left.size());
            Duration stalled = Duration.ofNanos(System.nanoTime() - progressNanos);
            if (left.isEmpty() && !isStorageSilent(answer) || stalled.compareTo(STALL) > 0) {
                if (left.isEmpty() && isStorageSilent(answer)) {
                    throw new CommandException(ExitStatus.REFUSED, "the checkpoint directory does not answer");
                }
                return left;
            }
            if (!hasReleased && stalled.compareTo(RELEASE_AFTER) > 0) {
                JsonObject release = Verb.request("reboot");
                release.addProperty("step", "release");
                JsonObject released = verb.askAgain(release);
                if (!Verb.isOk(released)) {
                    verb.warn("the jobs of absent nodes keep waiting for them: " + Tables.text(released, "message"));
                }
                hasReleased = true;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private static boolean isStorageSilent(JsonObject answer) {
        return JobTables.texts(answer, "silent").contains(Job.STORAGE);
    }
}
