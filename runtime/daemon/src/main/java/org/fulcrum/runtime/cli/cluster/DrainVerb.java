package org.fulcrum.runtime.cli.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.cli.job.JobDrainCommand;
import org.fulcrum.runtime.cli.job.ResetOption;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.DurationConverter;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.input.Durations;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "drain",
        description = "Drains a node: the node accepts no more processes, and the processes that run there leave.",
        footer = {
            "",
            "Guests and the node's own processes leave. Each process goes to the best node for it at that time. The",
            "files, pipes and pids of the node's own processes stay there, and their deputies continue to serve them.",
            "Do not stop the daemon of the node while these processes are away.",
            "With --jobs, whole jobs leave instead. --wait then reports each job's pause. It ends with 0 only if the node",
            "can be switched off, and all its jobs run again or, with --hibernate, are stored.",
            "",
            "The node continues the drain without you, and also after a restart. It shows which processes cannot",
            "leave and why, and tries them again. `fulcrum undrain` ends the drain at any time.",
            "Requires the role operator.",
            "",
            "Exit status: 0 ordered, or with --wait empty; 1 refused, stuck, or not empty in time;",
            "3 the same for only some of several nodes.",
            "",
            "Examples:",
            "  fulcrum drain n2 --plan                preview; nothing is moved",
            "  fulcrum drain n2 --reason 'new memory' --wait --timeout 10m",
            "  fulcrum drain 'n[1-8]' --wait",
            "  fulcrum drain n2 --jobs --nohup --wait && ssh n2 poweroff"
        })
public final class DrainVerb extends StandingVerb {
    private static final long POLL_INTERVAL_MILLIS = 500;
    private static final long OLD_STATE_MILLIS = 15_000;

    @Option(names = "--reason", paramLabel = "TEXT", description = "Reason for the order, shown by `fulcrum nodes`.")
    private String reason = "";

    @Option(
            names = {"--plan", "--dry-run"},
            description = "Show which processes would leave and where they would go.")
    private boolean plan;

    @Option(names = "--wait", description = "Wait until the node is empty. Ctrl-C does not end the drain.")
    private boolean wait;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "With --wait: max waiting time, such as 600 or 10m; 0 means no limit. Without this option, the wait ends when no program has left for 60 s and none is being sent.")
    private @Nullable Duration timeout;

    @Option(names = "--jobs", description = "Migrate all jobs as a whole, so that the machine can be switched off.")
    private boolean jobs;

    @Option(
            names = "--deadline",
            paramLabel = "TIME",
            description = "With --jobs: time until the switch-off, such as 90s or 2m. Also limits --wait.")
    private @Nullable String deadline;

    @Option(names = "--nohup", description = "With --jobs: free the jobs from terminals and pipes of the node.")
    private boolean nohup;

    @Mixin
    private final ResetOption resets = new ResetOption();

    @Option(
            names = "--hibernate",
            description = "With --jobs: store the jobs for which no node has room. They resume by themselves.")
    private boolean hibernate;

    @Override
    protected int run(LocalClient local) throws IOException {
        if (!jobs && (nohup || resets.isSet() || deadline != null)) {
            return fail(ExitStatus.USAGE, "--reset-connections, --deadline and --nohup require --jobs");
        }
        if (!jobs && hibernate) {
            return fail(ExitStatus.USAGE, "--hibernate requires --jobs");
        }
        long deadlineSeconds = deadlineSeconds();
        Targets nodes = nodes(local);
        if (plan && nodes.names().size() > 1) {
            warn("each plan assumes that the other nodes stay open");
        }
        if (!plan) {
            // Otherwise the first node would send its programs to the others.
            for (String node : nodes.names().subList(1, nodes.names().size())) {
                order(local, node, "cordon", reason);
            }
        }
        if (jobs) {
            local.close(); // each request has its own connection, so that the wait survives a restart
        }
        Function<String, JobDrainCommand> ofJobs =
                node -> new JobDrainCommand(this, node, reason, nohup, hibernate, deadlineSeconds, resets.isSet());
        if (plan) {
            return forEach(nodes, node -> jobs ? ofJobs.apply(node).printPlan() : plan(local, node));
        }
        Instant since = Instant.now();
        Map<String, JsonObject> answers = new HashMap<>();
        for (String node : nodes.names()) {
            answers.put(node, jobs ? ofJobs.apply(node).order() : order(local, node, "drain", reason));
        }
        long startNanos = System.nanoTime();
        Long timeoutSeconds = timeout == null ? null : wholeSeconds(timeout);
        Targets.Step ofJobsAfterWait = jobs && wait
                ? JobDrainCommand.awaitAll(
                        this,
                        nodes.names().stream()
                                .filter(node -> isOk(Objects.requireNonNull(answers.get(node))))
                                .map(ofJobs)
                                .toList(),
                        timeoutSeconds,
                        startNanos,
                        since)
                : _ -> ExitStatus.DONE;
        return forEach(nodes, node -> {
            JsonObject answer = Objects.requireNonNull(answers.get(node));
            if (!wait || !isOk(answer)) {
                return printAvailability(node, answer);
            }
            return jobs
                    ? ofJobsAfterWait.run(node)
                    : waitFor(local, node, since(answer.getAsJsonObject("standing")), timeoutSeconds, startNanos);
        });
    }

    private long deadlineSeconds() {
        return deadline == null
                ? 0
                : Durations.parseSeconds(deadline)
                        .map(DrainVerb::wholeSeconds)
                        .filter(seconds -> seconds > 0 && seconds <= Integer.MAX_VALUE)
                        .orElseThrow(() -> CommandException.usage("--deadline takes a time such as 90s, 2m or 1h"));
    }

    private static long wholeSeconds(Duration time) {
        return time.toSeconds() + (time.toNanosPart() > 0 ? 1 : 0);
    }

    private int plan(LocalClient local, String node) throws IOException {
        JsonObject request = request("drain-plan");
        request.addProperty("node", node);
        JsonObject answer = local.ask(request, Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        if (json()) {
            print(answer.get("plan"));
        } else {
            Tables.plan(answer.getAsJsonObject("plan")).forEach(out()::println);
            out().flush();
        }
        return ExitStatus.DONE;
    }

    /**
     * Waits until the node is empty. For up to 15 s after the order, the local node may still report the state before
     * the order. The time of the order, {@code ordered}, shows whether a reported state is new.
     */
    private int waitFor(LocalClient local, String node, String ordered, @Nullable Long timeoutSeconds, long startNanos)
            throws IOException {
        DrainProgress progress = new DrainProgress(node, System.nanoTime());
        long oldStateUntil = System.nanoTime() + OLD_STATE_MILLIS * 1_000_000;
        boolean orderSeen = false;
        String shownText = "";
        while (true) {
            JsonObject answer = local.ask(request("snapshot"), Verb::ignoreProgress);
            if (!isOk(answer)) {
                return printRefusal(answer);
            }
            Optional<JsonObject> found = nodeAvailability(node, answer.getAsJsonObject("snapshot"));
            if (found.isEmpty()) {
                return fail(ExitStatus.REFUSED, "node " + node + " is no longer known in the cluster");
            }
            JsonObject standing = found.get();
            String state = Tables.text(standing, "state");
            if (since(standing).equals(ordered)) {
                if (state.equals("DRAINED")) {
                    return printDrained(local, node, standing);
                }
                orderSeen = true;
                shownText = printRemaining(node, standing, shownText);
            } else if (orderSeen || System.nanoTime() - oldStateUntil >= 0) {
                return fail(
                        ExitStatus.REFUSED,
                        "another order has replaced the drain: " + node + " is " + Tables.text(standing, "text"));
            }
            if (timeoutSeconds == null
                    && progress.hasStalled(
                            standing,
                            answer.getAsJsonObject("snapshot").getAsJsonArray("activities"),
                            System.nanoTime())) {
                return fail(
                        ExitStatus.REFUSED,
                        "no program has left for " + DrainProgress.STALL_SECONDS + " s; the node keeps trying; "
                                + remaining(node, standing));
            }
            if (timeoutSeconds != null
                    && timeoutSeconds > 0
                    && TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) >= timeoutSeconds) {
                return fail(
                        ExitStatus.REFUSED, "not empty after " + timeoutSeconds + " s: " + remaining(node, standing));
            }
            pause();
        }
    }

    private static String since(JsonObject standing) {
        JsonElement since = standing.get("since");
        return since == null || since.isJsonNull() ? "" : since.getAsString();
    }

    private static Optional<JsonObject> nodeAvailability(String node, JsonObject snapshot) {
        return snapshot.getAsJsonArray("nodes").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(n -> Tables.text(n, "name").equals(node))
                .map(n -> n.getAsJsonObject("standing"))
                .findFirst();
    }

    /** No program runs on a drained node, but jobs may still need its machine. */
    private int printDrained(LocalClient local, String node, JsonObject standing) throws IOException {
        JsonObject request = request("job-drain-state");
        request.addProperty("node", node);
        JsonObject answer = local.ask(request, Verb::ignoreProgress);
        JsonArray needs = isOk(answer) ? answer.getAsJsonObject("drain").getAsJsonArray("needs") : null;
        if (json()) {
            standing.add("needs", needs);
            print(standing);
            return ExitStatus.DONE;
        }
        out().println(node + " is " + Tables.text(standing, "text"));
        out().flush();
        if (needs == null) {
            warn("cannot check whether jobs still need " + node + ": " + Tables.text(answer, "message"));
        } else if (!needs.isEmpty()) {
            warn("do not switch off " + node + " before `fulcrum drain " + node
                    + " --jobs --wait` has succeeded; these still need the node:");
            needs.forEach(need -> err().println("  " + PlainText.of(need.getAsString())));
            err().flush();
        }
        return ExitStatus.DONE;
    }

    /** Prints how many programs are left, but only if this text differs from the text before. Returns the new text. */
    private String printRemaining(String node, JsonObject standing, String shownText) {
        String line = remaining(node, standing);
        if (!line.equals(shownText) && !json()) {
            err().println(line);
            err().flush();
        }
        return line;
    }

    /** Returns how many programs are left, and one line for each program that could not leave so far. */
    private static String remaining(String node, JsonObject standing) {
        StringBuilder text = new StringBuilder("programs left on " + node + ": " + Tables.text(standing, "left"));
        standing.getAsJsonArray("stuck")
                .forEach(program -> text.append("\n  ").append(PlainText.of(program.getAsString())));
        return text.toString();
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(POLL_INTERVAL_MILLIS);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", stopped);
        }
    }
}
