package org.fulcrum.runtime.node.cli.cluster;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.node.cli.job.JobDrainCommand;
import org.fulcrum.runtime.node.cli.text.ExitStatus;
import org.fulcrum.runtime.node.cli.text.Tables;
import org.fulcrum.runtime.node.cli.text.Verb;
import org.fulcrum.runtime.node.socket.LocalClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "drain",
        description = "Drains a node: the node accepts no more processes, and the processes that run there leave.",
        footer = {
            "",
            "Guests and the node's own processes leave. Each process goes to the best node for it at that time. The",
            "files, pipes and pids of the node's own processes stay there, and their deputies continue to serve them.",
            "Do not stop the runtime of the node while these processes are away.",
            "With --jobs, whole jobs leave instead, and --wait ends with 0 only if no job would notice a switch-off.",
            "",
            "The node continues the drain without you, and also after a restart. It shows which processes cannot",
            "leave and why, and tries them again. `fulcrum undrain` ends the drain at any time.",
            "Requires the role operator.",
            "",
            "Exit status: 0 ordered, or with --wait empty; 1 refused, stuck, or not empty in time.",
            "",
            "Examples:",
            "  fulcrum drain n2 --plan                preview; nothing is moved",
            "  fulcrum drain n2 --reason 'new memory' --wait --timeout 600",
            "  fulcrum drain n2 --jobs --nohup --wait && ssh n2 poweroff"
        })
public final class DrainVerb extends StandingVerb {
    private static final long POLL_INTERVAL_MILLIS = 500;
    private static final long OLD_STATE_MILLIS = 15_000;

    @Option(names = "--reason", paramLabel = "TEXT", description = "Reason for the order, shown by `fulcrum nodes`.")
    private String reason = "";

    @Option(names = "--plan", description = "Show which processes would leave and where they would go.")
    private boolean plan;

    @Option(names = "--wait", description = "Wait until the node is empty. Ctrl-C does not end the drain.")
    private boolean wait;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description =
                    "With --wait: max waiting time; 0 means no limit. Without this option, the wait ends when no program has left for 60 s and none is being sent.")
    private @Nullable Long timeoutSeconds;

    @Option(names = "--jobs", description = "Give all jobs new homes, so that the machine can be switched off.")
    private boolean jobs;

    @Option(
            names = "--deadline",
            paramLabel = "TIME",
            description = "With --jobs: time until the switch-off, such as 90s or 2m. Also limits --wait.")
    private @Nullable String deadline;

    @Option(names = "--nohup", description = "With --jobs: free the jobs from terminals and pipes of the node.")
    private boolean nohup;

    @Override
    protected int run(LocalClient local) throws IOException {
        if (jobs) {
            local.close(); // each request has its own connection, so that the wait survives a restart
            return drainJobs();
        }
        if (nohup || deadline != null) {
            return fail(ExitStatus.USAGE, "--deadline and --nohup require --jobs");
        }
        if (plan) {
            return plan(local);
        }
        JsonObject answer = order(local, "drain", reason);
        return wait && isOk(answer)
                ? waitFor(local, since(answer.getAsJsonObject("standing")))
                : printAvailability(answer);
    }

    private int drainJobs() throws IOException {
        Optional<Long> seconds = deadline == null ? Optional.of(0L) : JobDrainCommand.seconds(deadline);
        if (seconds.isEmpty()) {
            return fail(ExitStatus.USAGE, "--deadline takes a time such as 90s, 2m or 1h");
        }
        JobDrainCommand command = new JobDrainCommand(this, node(), reason, nohup, seconds.get());
        if (plan) {
            return command.printPlan();
        }
        JsonObject answer = command.order();
        return wait && isOk(answer) ? command.await(timeoutSeconds) : printAvailability(answer);
    }

    private int plan(LocalClient local) throws IOException {
        JsonObject request = request("drain-plan");
        request.addProperty("node", node());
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
    private int waitFor(LocalClient local, String ordered) throws IOException {
        long startNanos = System.nanoTime();
        DrainProgress progress = new DrainProgress(node(), startNanos);
        long oldStateUntil = System.nanoTime() + OLD_STATE_MILLIS * 1_000_000;
        boolean orderSeen = false;
        String shownText = "";
        while (true) {
            JsonObject answer = local.ask(request("snapshot"), Verb::ignoreProgress);
            if (!isOk(answer)) {
                return printRefusal(answer);
            }
            Optional<JsonObject> found = nodeAvailability(answer.getAsJsonObject("snapshot"));
            if (found.isEmpty()) {
                return fail(ExitStatus.REFUSED, "node " + node() + " is no longer known in the cluster");
            }
            JsonObject standing = found.get();
            String state = Tables.text(standing, "state");
            if (since(standing).equals(ordered)) {
                if (state.equals("DRAINED")) {
                    return printDrained(standing);
                }
                orderSeen = true;
                shownText = printRemaining(standing, shownText);
            } else if (orderSeen || System.nanoTime() - oldStateUntil >= 0) {
                return fail(
                        ExitStatus.REFUSED,
                        "another order has replaced the drain: " + node() + " is " + Tables.text(standing, "text"));
            }
            if (timeoutSeconds == null
                    && progress.hasStalled(
                            standing,
                            answer.getAsJsonObject("snapshot").getAsJsonArray("activities"),
                            System.nanoTime())) {
                return fail(
                        ExitStatus.REFUSED,
                        "no program has left for " + DrainProgress.STALL_SECONDS + " s; the node keeps trying; "
                                + remaining(standing));
            }
            if (timeoutSeconds != null
                    && timeoutSeconds > 0
                    && TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) >= timeoutSeconds) {
                return fail(ExitStatus.REFUSED, "not empty after " + timeoutSeconds + " s: " + remaining(standing));
            }
            pause();
        }
    }

    private static String since(JsonObject standing) {
        JsonElement since = standing.get("since");
        return since == null || since.isJsonNull() ? "" : since.getAsString();
    }

    private Optional<JsonObject> nodeAvailability(JsonObject snapshot) {
        return snapshot.getAsJsonArray("nodes").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(n -> Tables.text(n, "name").equals(node()))
                .map(n -> n.getAsJsonObject("standing"))
                .findFirst();
    }

    private int printDrained(JsonObject standing) {
        if (json()) {
            print(standing);
        } else {
            out().println(node() + " is " + Tables.text(standing, "text"));
            out().flush();
        }
        return ExitStatus.DONE;
    }

    /** Prints how many programs are left, but only if this text differs from the text before. Returns the new text. */
    private String printRemaining(JsonObject standing, String shownText) {
        String line = remaining(standing);
        if (!line.equals(shownText) && !json()) {
            err().println(line);
            err().flush();
        }
        return line;
    }

    /** Returns how many programs are left, and one line for each program that could not leave so far. */
    private String remaining(JsonObject standing) {
        StringBuilder text = new StringBuilder("programs left on " + node() + ": " + Tables.text(standing, "left"));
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
