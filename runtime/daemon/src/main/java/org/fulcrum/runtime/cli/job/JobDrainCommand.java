package org.fulcrum.runtime.cli.job;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.jspecify.annotations.Nullable;

/**
 * Carries out {@code drain --jobs}.
 *
 * @param verb prints the output
 * @param deadlineSeconds time until the machine is switched off; 0 for no deadline
 */
public record JobDrainCommand(
        Verb verb,
        String node,
        String reason,
        boolean nohup,
        boolean hibernates,
        long deadlineSeconds,
        boolean resetsConnections) {
    private static final long POLL_NANOS = 100_000_000;
    private static final long STALL_SECONDS = 60;

    /** A move that lasts this long is sending memory, and counts as progress. */
    private static final long LONG_MOVE_MILLIS = 10_000;

    private static final int MAX_WARNINGS = 20;

    /** Orders the drain, and returns the answer of the node. */
    public JsonObject order() throws IOException {
        return ask("job-drain");
    }

    /** Prints the plan for the jobs and the guests, and returns the exit status. */
    public int printPlan() throws IOException {
        return printPlan(askForPlan(List.of()));
    }

    /** Prints an answer of {@link #askForPlan}, and returns the exit status. */
    public int printPlan(JsonObject answer) throws IOException {
        if (!Verb.isOk(answer)) {
            return verb.printRefusal(answer);
        }
        print(answer.getAsJsonObject("plan"), JobTables.plan(answer.getAsJsonObject("plan")));
        return ExitStatus.DONE;
    }

    /** Returns an answer whose plan has the jobs and the guests, or a refusal. {@code rebootOrder} may be empty. */
    public JsonObject askForPlan(List<String> rebootOrder) throws IOException {
        JsonObject request = request("job-drain-plan");
        request.add("rebootOrder", JobJson.GSON.toJsonTree(rebootOrder));
        JsonObject jobs = verb.askAgain(request);
        JsonObject programs = Verb.isOk(jobs) ? ask("drain-plan") : jobs;
        if (!Verb.isOk(programs)) {
            return programs;
        }
        JsonObject plan = jobs.getAsJsonObject("plan");
        for (String list : List.of("departures", "staying")) {
            JsonArray guests = programs.getAsJsonObject("plan").getAsJsonArray(list);
            guests.asList()
                    .removeIf(program ->
                            Tables.text(program.getAsJsonObject(), "process").startsWith(node + ":"));
            plan.add(list, guests);
        }
        return jobs;
    }

    /**
     * Waits until no job would notice a switch-off of some nodes. Returns the step that reports the end for a node.
     *
     * @param timeoutSeconds replaces the deadline as the limit of the wait; 0 means no limit
     * @param startNanos time of the order
     * @param since the time before the first order
     */
    public static Targets.Step awaitAll(
            Verb verb,
            Collection<JobDrainCommand> drains,
            @Nullable Long timeoutSeconds,
            long startNanos,
            Instant since)
            throws IOException {
        record Outcome(JobDrainCommand drain, JsonObject answer) {}
        Map<String, Outcome> outcomes = new HashMap<>();
        for (JobDrainCommand drain : drains) {
            outcomes.put(drain.node, new Outcome(drain, drain.await(timeoutSeconds, startNanos)));
        }
        PauseReport report = PauseReport.ask(
                verb,
                new PauseReport.Scope(outcomes.keySet(), since, Instant.MAX),
                drains.stream().anyMatch(drain -> drain.deadlineSeconds > 0));
        return node -> {
            Outcome outcome = Objects.requireNonNull(outcomes.get(node));
            return outcome.drain()
                    .printEnd(outcome.answer(), report.only(job -> job.from().equals(node)));
        };
    }

    /** Returns the last answer of the node. */
    private JsonObject await(@Nullable Long timeoutSeconds, long startNanos) throws IOException {
        long limitSeconds = timeoutSeconds == null ? deadlineSeconds : timeoutSeconds;
        long progressNanos = System.nanoTime();
        long answerNanos = progressNanos;
        int fewest = Integer.MAX_VALUE;
        while (true) {
            JsonObject answer = ask("job-drain-state");
            boolean isLate = limitSeconds > 0 && secondsSince(startNanos) >= limitSeconds;
            if (Verb.isOk(answer)) {
                answerNanos = System.nanoTime();
                JsonObject state = answer.getAsJsonObject("drain");
                if (!state.get("ordered").getAsBoolean()) {
                    return answer;
                }
                int left = state.getAsJsonArray("needs").size();
                if (left < fewest || Tables.longValue(state, "longestMoveMillis") > LONG_MOVE_MILLIS) {
                    progressNanos = answerNanos;
                }
                boolean hasStalled = timeoutSeconds == null
                        && deadlineSeconds == 0
                        && secondsSince(progressNanos) >= STALL_SECONDS
                        && !isSendingGuest();
                if (left == 0 || isLate || hasStalled) {
                    return answer;
                }
                if (left < fewest && !verb.json()) {
                    verb.err().println("jobs and programs that need " + node + ": " + left);
                    verb.err().flush();
                }
                fewest = Math.min(fewest, left);
            } else if (isLate || secondsSince(answerNanos) >= STALL_SECONDS) {
                return answer; // until then, the runtime of the node may be restarting
            }
            LockSupport.parkNanos(Verb.isOk(answer) && secondsSince(progressNanos) < 10 ? POLL_NANOS : 5 * POLL_NANOS);
        }
    }

    private boolean isSendingGuest() throws IOException {
        JsonObject answer = ask("snapshot");
        return Verb.isOk(answer)
                && Tables.objects(answer.getAsJsonObject("snapshot"), "activities").stream()
                        .anyMatch(move -> Tables.text(move, "from").equals(node)
                                && move.get("result").isJsonNull()
                                && Tables.longValue(move, "bytesTotal") > 0);
    }

    private int printEnd(JsonObject answer, PauseReport report) throws IOException {
        if (!Verb.isOk(answer)) {
            return verb.printRefusal(answer);
        }
        JsonObject state = answer.getAsJsonObject("drain");
        if (!state.get("ordered").getAsBoolean()) {
            return verb.fail(ExitStatus.REFUSED, "another order has replaced the drain of " + node);
        }
        List<String> needs = JobTables.texts(state, "needs");
        if (!verb.json() && state.has("warnings")) { // a node of an earlier build sends none
            List<String> warnings = JobTables.texts(state, "warnings");
            warnings.stream().limit(MAX_WARNINGS).forEach(line -> verb.err().println("warning: " + line));
            if (warnings.size() > MAX_WARNINGS) {
                verb.err().println("warning: --json shows further warnings");
            }
        }
        report.print(verb, state);
        if (!needs.isEmpty()) {
            print(state, List.of());
            return verb.fail(
                    ExitStatus.REFUSED,
                    "do not switch off " + node + " yet; the drain continues, and these still need the node:\n  "
                            + String.join("\n  ", needs));
        }
        print(
                state,
                List.of(node + " is drained: "
                        + (report.countWaiting() == 0
                                ? "no job would notice if it is switched off"
                                : "it can be switched off; jobs that do not run again yet: " + report.countWaiting())));
        // With --hibernate, the administrator has asked for stored jobs.
        boolean isAsOrdered = report.only(job -> !(hibernates && job.state().equals(JobRow.STORED)))
                        .countWaiting()
                == 0;
        return isAsOrdered
                ? ExitStatus.DONE
                : verb.fail(ExitStatus.REFUSED, "not all jobs of " + node + " run again; see `fulcrum jobs`");
    }

    /** Prints a result, with a warning about the processes that Fulcrum does not manage. */
    private void print(JsonObject result, List<String> lines) throws IOException {
        JsonObject answer = ask("job-unmanaged");
        if (verb.json()) {
            result.add("unmanaged", answer.get("unmanaged"));
            verb.print(result);
            return;
        }
        if (!Verb.isOk(answer)) {
            verb.err().println("warning: cannot list the unmanaged processes: " + Tables.text(answer, "message"));
        } else if (!answer.getAsJsonArray("unmanaged").isEmpty()) {
            List<String> unmanaged = JobTables.texts(answer, "unmanaged");
            verb.err()
                    .println("warning: processes of users that Fulcrum does not manage will end with " + node + " ("
                            + unmanaged.size() + "); see `fulcrum adopt --job`");
            unmanaged.stream().limit(MAX_WARNINGS).forEach(line -> verb.err().println("  " + line));
        }
        verb.err().flush();
        lines.forEach(verb.out()::println);
        verb.out().flush();
    }

    private JsonObject ask(String name) throws IOException {
        return verb.askAgain(request(name));
    }

    JsonObject request(String name) {
        JsonObject request = Verb.request(name);
        request.addProperty("node", node);
        request.addProperty("reason", reason);
        request.addProperty("nohup", nohup);
        request.addProperty("resetConnections", resetsConnections);
        request.addProperty("hibernate", hibernates);
        request.addProperty("deadlineSeconds", deadlineSeconds);
        return request;
    }

    private static long secondsSince(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - nanos);
    }
}
