package org.fulcrum.runtime.cli.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.runtime.cli.job.JobDrainCommand;
import org.fulcrum.runtime.cli.job.PauseReport;
import org.fulcrum.runtime.cli.select.NodeNames;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.DurationConverter;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Table;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.jobmanager.JobDrainPlan;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.fulcrum.runtime.reboot.NodeReboots;
import org.fulcrum.runtime.reboot.RebootPlan;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "reboot",
        description = "Makes a rolling reboot without losing a job: drains, reboots, checks and reopens each node.",
        footer = {
            "",
            "Each node runs its own reboot.command and reboot.check. The reboot continues without you, and stops at the",
            "first node that fails its check or does not return. A node whose job cannot leave works until that job's",
            "end. The reboot is done when all stored jobs run again; --wait and --status then report each job's pause.",
            "Requires the role admin; --status requires viewer.",
            "",
            "Exit status: 0 ordered, running or done; 1 refused, cancelled, failed, a job waits, or the plan needs a person.",
            "",
            "Examples:",
            "  fulcrum reboot 'n[1-64]' --plan",
            "  fulcrum reboot 'n[1-64]' --at-once 4 --hibernate --reason 'new kernel'",
            "  fulcrum reboot --status --wait"
        })
public final class RebootVerb extends Verb {
    private static final long POLL_NANOS = 500_000_000;
    private static final Duration USUAL_DOWNTIME = Duration.ofMinutes(5);

    @Parameters(
            arity = "0..*",
            paramLabel = "NODES",
            description = "The nodes in the order of their turns, also as n1,n3, n[1-8] or all.")
    private List<String> lists = List.of();

    @Option(
            names = "--at-once",
            paramLabel = "N",
            description = "Max number of nodes that are out of service (default: 1).")
    private @Nullable Integer atOnce;

    @Option(
            names = "--hibernate",
            description = "Store the jobs for which no node has room. They resume by themselves.")
    private boolean hibernate;

    @Option(names = "--reason", paramLabel = "TEXT", description = "Reason, shown by `fulcrum nodes` and `sinfo -R`.")
    private String reason = "";

    @Option(
            names = {"--plan", "--dry-run"},
            description = "Show the order, the expected end, and what each job would do now. Changes nothing.")
    private boolean plan;

    @Option(
            names = "--downtime",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "For --plan: the time that a node needs to reboot (default: 5m).")
    private @Nullable Duration downtime;

    @Option(names = "--wait", description = "Wait for the end. Ctrl-C does not stop the reboot.")
    private boolean wait;

    @Option(names = "--status", description = "Show the progress of the latest reboot.")
    private boolean status;

    @Option(names = "--cancel", description = "Stop after the present nodes.")
    private boolean cancel;

    @Override
    protected int run(LocalClient local) throws IOException {
        if (lists.size() == 1
                && lists.getFirst().matches("status|cancel")
                && !NodeNames.of(local).knows(lists.getFirst())) {
            status |= lists.contains("status");
            cancel |= lists.contains("cancel");
            lists = List.of();
        }
        if (Stream.of(!lists.isEmpty(), status, cancel)
                        .filter(isGiven -> isGiven)
                        .count()
                != 1) {
            throw CommandException.usage("give nodes, or --status, or --cancel");
        }
        if (lists.isEmpty() && (plan || hibernate || atOnce != null || !reason.isEmpty())) {
            throw CommandException.usage("--plan, --hibernate, --at-once and --reason require nodes");
        }
        if (downtime != null && !plan) {
            throw CommandException.usage("--downtime requires --plan");
        }
        JsonObject request = question(status ? "status" : cancel ? "cancel" : plan ? "preview" : "order");
        if (!lists.isEmpty()) {
            RebootOrder order = order(local);
            request.addProperty("order", JobJson.GSON.toJson(order));
            if (plan) {
                JsonArray problems = require(local, request).getAsJsonArray("reboot");
                local.close(); // the plan of each node has its own connection
                return printPlan(order, problems);
            }
        }
        JsonObject answer = require(local, request);
        local.close(); // each further request has its own connection, so that the wait survives a restart
        return printEnd(wait ? await(answer) : answer);
    }

    private static JsonObject question(String step) {
        JsonObject request = request("reboot");
        request.addProperty("step", step);
        return request;
    }

    private RebootOrder order(LocalClient local) throws IOException {
        try {
            return new RebootOrder(
                    NodeNames.of(local).resolveAll(lists).names(),
                    Objects.requireNonNullElse(atOnce, 1),
                    hibernate,
                    reason);
        } catch (IllegalArgumentException wrong) {
            throw CommandException.usage(String.valueOf(wrong.getMessage()));
        }
    }

    private int printPlan(RebootOrder order, JsonArray problems) throws IOException {
        problems.forEach(problem -> warn(problem.getAsString()));
        if (!problems.isEmpty()) {
            return ExitStatus.REFUSED;
        }
        warn("each node's plan assumes that the previous node is idle, and that all others are as they are now");
        Function<String, JobDrainCommand> drain =
                node -> new JobDrainCommand(this, node, reason, false, hibernate, 0, false);
        Map<String, JsonObject> answers = new LinkedHashMap<>();
        for (String node : order.nodes()) {
            answers.put(node, drain.apply(node).askForPlan(order.nodes()));
        }
        RebootPreview preview = new RebootPreview(
                order,
                answers.values().stream()
                        .filter(Verb::isOk)
                        .map(answer -> JobJson.GSON.fromJson(answer.get("plan"), JobDrainPlan.class))
                        .toList(),
                Objects.requireNonNullElse(downtime, USUAL_DOWNTIME),
                Instant.now());
        int status = forEach(new Targets(order.nodes(), true), node -> {
            JsonObject answer = Objects.requireNonNull(answers.get(node));
            if (isOk(answer)) {
                answer.getAsJsonObject("plan").add("schedule", preview.json(node));
            }
            printLines(List.of(node + ":"));
            return drain.apply(node).printPlan(answer);
        });
        if (status != ExitStatus.DONE) {
            return status;
        }
        printLines(preview.lines());
        return preview.finishesUnattended() ? ExitStatus.DONE : ExitStatus.REFUSED;
    }

    private void printLines(List<String> lines) {
        if (!json()) {
            lines.forEach(line -> out().println(PlainText.of(line)));
            out().flush();
        }
    }

    private static NodeReboots.Status statusIn(JsonObject answer) {
        return JobJson.GSON.fromJson(answer.get("reboot"), NodeReboots.Status.class);
    }

    /** Prints each change on standard error. */
    private JsonObject await(JsonObject first) throws IOException {
        Map<String, String> shown = new HashMap<>();
        JsonObject answer = first;
        while (isOk(answer) && statusIn(answer).state().equals(NodeReboots.Status.RUNNING)) {
            for (RebootPlan.Node node :
                    Objects.requireNonNull(statusIn(answer).plan()).nodes()) {
                String line = node.name() + " is " + word(node)
                        + (node.stage() == RebootStage.BLOCKED ? ": " + node.detail() : "");
                if (node.stage() != RebootStage.WAITING && !line.equals(shown.put(node.name(), line)) && !json()) {
                    err().println(PlainText.of(line));
                    err().flush();
                }
            }
            LockSupport.parkNanos(POLL_NANOS);
            answer = askAgain(question("status"));
        }
        return answer;
    }

    private static String word(RebootPlan.Node node) {
        return node.stage().name().toLowerCase(Locale.ROOT);
    }

    private int printEnd(JsonObject answer) throws IOException {
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        NodeReboots.Status end = statusIn(answer);
        printLines(lines(end));
        RebootPlan ended = end.plan();
        long waiting = 0;
        if (ended != null && ended.hasEnded()) {
            PauseReport report = PauseReport.ask(this, scopeOf(ended), !wait);
            report.print(this, answer.getAsJsonObject("reboot"));
            waiting = report.countWaiting();
        }
        if (json()) {
            print(answer.get("reboot"));
        }
        if (end.state().equals("failed") || end.state().equals("cancelled") && !cancel) {
            return ExitStatus.REFUSED;
        }
        return waiting == 0 || cancel
                ? ExitStatus.DONE
                : fail(ExitStatus.REFUSED, "jobs that do not run again: " + waiting + "; see `fulcrum jobs`");
    }

    /** The copy of a plan on another node than its leader has no times of the nodes. */
    private static PauseReport.Scope scopeOf(RebootPlan plan) {
        long endMillis = plan.nodes().stream()
                .mapToLong(RebootPlan.Node::sinceMillis)
                .max()
                .orElse(0);
        return new PauseReport.Scope(
                plan.nodes().stream().map(RebootPlan.Node::name).collect(Collectors.toSet()),
                Instant.ofEpochMilli(plan.startedMillis()),
                endMillis == 0 ? Instant.MAX : Instant.ofEpochMilli(endMillis));
    }

    static List<String> lines(NodeReboots.Status status) {
        RebootPlan known = status.plan();
        if (known == null) {
            return List.of("this node knows no rolling reboot");
        }
        List<String> lines = new ArrayList<>(List.of("rolling reboot by %s, led by %s: %s, %d of %d nodes done%s"
                .formatted(
                        known.by(),
                        known.leader(),
                        status.state(),
                        known.count(RebootStage.DONE),
                        known.nodes().size(),
                        known.stop().isEmpty() ? "" : "; " + known.stop())));
        Table table = new Table("NODE", "STAGE", "DETAIL");
        known.nodes().forEach(node -> table.row(node.name(), word(node), node.detail()));
        lines.addAll(table.lines());
        known.warnings().forEach(text -> lines.add("warning: " + text));
        if (!status.note().isEmpty()) {
            lines.add(status.note());
        }
        return lines;
    }
}
