package org.fulcrum.runtime.cli.cluster;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.cli.text.Amount;
import org.fulcrum.runtime.cli.text.Table;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.JobDrainPlan;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.reboot.RebootSchedule;

/** Turns the drain plans of all nodes into the output of {@code reboot --plan}. Does no I/O. */
final class RebootPreview {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm");
    private static final int MAX_NAMED = 10;

    private final List<JobDrainPlan> plans;
    private final Duration downtime;
    private final Instant now;
    private final RebootSchedule schedule;

    RebootPreview(RebootOrder order, List<JobDrainPlan> plans, Duration downtime, Instant now) {
        this.plans = plans;
        this.downtime = downtime;
        this.now = now;
        schedule = RebootSchedule.of(order, plans.stream().map(this::nodeOf).toList(), (double) downtime.toSeconds());
    }

    /** A job that only lacks room leaves when another job ends, and so delays its node less than until its own end. */
    private static Stream<String> blockersOf(JobDrainPlan plan) {
        return Stream.concat(
                plan.jobs().stream()
                        .filter(job -> job.to() == null && !job.lacksRoom())
                        .map(JobDrainPlan.Step::id),
                Optional.ofNullable(plan.needDetails()).orElse(List.of()).stream()
                        .filter(need -> !need.underWay() && !need.subject().isEmpty())
                        .map(NodeNeed::subject));
    }

    private RebootSchedule.Node nodeOf(JobDrainPlan plan) {
        return new RebootSchedule.Node(
                plan.node(),
                blockersOf(plan)
                        .mapToLong(subject -> Optional.ofNullable(
                                        plan.endSeconds().get(subject))
                                .map(end -> Math.max(1, end - now.getEpochSecond()))
                                .orElse(RebootSchedule.NEVER))
                        .max()
                        .orElse(0),
                plan.jobs().stream()
                        .filter(job -> job.to() != null)
                        .map(job -> new RebootSchedule.Job(
                                Job.wholeId(job.id()),
                                Job.STORAGE.equals(job.to()),
                                job.bytes(),
                                job.estimatedTotalMillis() / 1000,
                                job.estimatedPauseMillis() / 1000))
                        .toList(),
                plan.partners());
    }

    private static List<String> endlessBlockers(JobDrainPlan plan) {
        return blockersOf(plan)
                .filter(subject -> !plan.endSeconds().containsKey(subject))
                .toList();
    }

    private long jobsWithoutRoom() {
        return plans.stream()
                .flatMap(plan -> plan.jobs().stream())
                .filter(JobDrainPlan.Step::lacksRoom)
                .count();
    }

    /** Returns whether each job that cannot leave has a time limit. */
    boolean finishesUnattended() {
        return plans.stream().allMatch(plan -> endlessBlockers(plan).isEmpty());
    }

    /** Returns the key {@code schedule} of a node's JSON. Its times are null if the node may wait for ever. */
    JsonObject json(String node) {
        Optional<RebootSchedule.Turn> turn = schedule.turns().stream()
                .filter(found -> found.nodes().contains(node))
                .findFirst();
        JsonObject json = new JsonObject();
        json.addProperty(
                "turn", turn.map(found -> schedule.turns().indexOf(found) + 1).orElse(null));
        json.addProperty(
                "start", turn.map(found -> at(found.startSeconds()).toString()).orElse(null));
        json.addProperty(
                "end", turn.map(found -> at(found.endSeconds()).toString()).orElse(null));
        json.addProperty(
                "storedBytes", turn.map(RebootSchedule.Turn::storedBytes).orElse(0L));
        json.add(
                "pauseSeconds",
                JobJson.GSON.toJsonTree(turn.map(RebootSchedule.Turn::pauses).orElse(Map.of())));
        json.addProperty("unattended", turn.isPresent());
        return json;
    }

    private Instant at(double seconds) {
        return Instant.ofEpochSecond(now.getEpochSecond() + Math.round(seconds));
    }

    private String time(double seconds) {
        return TIME.format(at(seconds).atZone(ZoneId.systemDefault()));
    }

    List<String> lines() {
        Map<String, String> names = plans.stream()
                .flatMap(plan -> plan.jobs().stream())
                .collect(Collectors.toMap(
                        job -> Job.wholeId(job.id()),
                        job -> Optional.ofNullable(job.name()).orElse(""),
                        (first, _) -> first));
        Table turns = new Table(">TURN", "NODES", "START", "END", ">STORAGE");
        Table pauses = new Table(">TURN", "JOB", ">PAUSE", "NAME");
        int number = 0;
        for (RebootSchedule.Turn turn : schedule.turns()) {
            String shown = Integer.toString(++number);
            turns.row(
                    shown,
                    String.join(",", turn.nodes()),
                    time(turn.startSeconds()),
                    time(turn.endSeconds()),
                    ByteSize.of(turn.storedBytes()));
            turn.pauses()
                    .forEach((id, seconds) ->
                            pauses.row(shown, id, Amount.age(Math.round(1000 * seconds)), names.getOrDefault(id, "")));
        }
        List<String> lines = new ArrayList<>();
        Stream.of(turns.lines(), pauses.lines())
                .filter(table -> table.size() > 1)
                .forEach(table -> {
                    lines.add("");
                    lines.addAll(table);
                });
        lines.add("");
        lines.addAll(summary());
        return lines;
    }

    private List<String> summary() {
        List<String> lines = new ArrayList<>();
        if (!schedule.turns().isEmpty()) {
            lines.add("expected end" + (finishesUnattended() ? "" : " of these turns") + ": "
                    + time(schedule.endSeconds()) + ", if each node is down for " + Amount.age(downtime.toMillis())
                    + " (--downtime)");
        }
        if (schedule.maxStoredBytes() > 0) {
            lines.add("the checkpoint directory needs " + ByteSize.of(schedule.maxStoredBytes()));
        }
        if (jobsWithoutRoom() > 0) {
            lines.add("the reboot takes longer, because " + jobsWithoutRoom()
                    + " jobs must wait until other jobs have made room; --hibernate avoids that");
        }
        List<String> endless = plans.stream()
                .flatMap(plan -> endlessBlockers(plan).stream().map(subject -> subject + " on " + plan.node()))
                .toList();
        if (!endless.isEmpty()) {
            lines.add("the reboot cannot finish unattended, because these cannot leave and have no time limit: "
                    + endless.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                    + (endless.size() > MAX_NAMED ? ", and " + (endless.size() - MAX_NAMED) + " more" : ""));
        }
        return lines;
    }
}
