package org.fulcrum.views.overview;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.runtime.api.job.JobWait;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.views.decisions.SteadyRecommendations;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Freshness;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.ProtectionText;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.map.model.Trouble;

/** Finds what needs the attention of an administrator, the worst first. Does not use JavaFX. */
final class Attention {
    /** Max number of rows that are shown. */
    static final int MAX_ROWS = 8;

    private static final int COMMAND_CHARACTERS = 24;

    /** A handover usually waits for a few seconds. */
    private static final Duration LONG_HANDOVER = Duration.ofSeconds(15);

    private static final Duration LONG_WAIT_FOR_ROOM = Duration.ofMinutes(2);

    private static final double MILLIS_PER_SECOND = 1_000;

    /** The kinds of rows, in their order. */
    enum Kind {
        LOST,
        DEAD,
        SILENT,
        REBOOT,
        MEMORY,
        HANDOVER,
        BLOCKED,
        DRAIN,
        UNPROTECTED,
        DRAINED,
        OVERLOAD,
        SITE,
        STORED,
        RECOMMENDATION
    }

    /**
     * One row.
     *
     * @param kind kind of the row
     * @param subject node, site or program that the row is about; unique within a kind
     * @param text what is wrong, in one short line
     * @param details the whole causes, one per line; may be empty
     * @param action the row's button; does what the text says, even if the cluster has changed since
     * @param refusal why the role of the user forbids the action
     */
    record Row(Kind kind, String subject, String text, String details, Notice.Action action, Optional<String> refusal) {
        Row(Kind kind, String subject, String text, Notice.Action action) {
            this(kind, subject, text, "", action, Optional.empty());
        }

        Row withDetails(String lines) {
            return new Row(kind, subject, text, lines, action, refusal);
        }

        Row needing(Optional<String> cause) {
            return new Row(kind, subject, text, details, action, cause);
        }

        String id() {
            return idOf(kind, subject);
        }
    }

    static String idOf(Kind kind, String subject) {
        return "attention-" + kind.name().toLowerCase(Locale.ROOT) + "-" + subject.replace(':', '-');
    }

    /** The first rows, the number of all, and the number of those that the user has acknowledged. */
    record Findings(List<Row> rows, int count, int acknowledged) {}

    private final OverviewCommands commands;
    private final SteadyRecommendations recommendations;
    private final ZoneId zone;
    private final Set<String> acknowledged = new HashSet<>();

    Attention(OverviewCommands commands, SteadyRecommendations recommendations, ZoneId zone) {
        this.commands = commands;
        this.recommendations = recommendations;
        this.zone = zone;
    }

    /** Hides a row until its cause has ended. */
    void acknowledge(Row row) {
        acknowledged.add(row.id());
    }

    void showAcknowledged() {
        acknowledged.clear();
    }

    Findings of(SnapshotIndex cluster) {
        // A large cluster can have hundreds of findings, and only those that are shown get a text.
        Map<String, Supplier<Row>> all = new LinkedHashMap<>();
        Access access = cluster.access();
        List<NodeSnapshot> nodes = cluster.presentNodes();
        new OutageRows(cluster, commands, zone).addTo(all);
        nodes.stream()
                .filter(node -> Trouble.of(node, Optional.empty()) == Trouble.SILENT)
                .forEach(node -> all.put(idOf(Kind.SILENT, node.name()), () -> silent(node)));
        cluster.reboot().nodes().stream()
                .filter(node -> node.stage() == RebootStage.FAILED
                        && (cluster.off(node.name()).isPresent()
                                || cluster.node(node.name())
                                        .filter(known -> !known.availability().isOpen())
                                        .isPresent()))
                .forEach(node -> all.put(idOf(Kind.REBOOT, node.name()), () -> failedReboot(node)));
        nodes.stream()
                .filter(node -> Trouble.of(node, Optional.empty()) == Trouble.MEMORY)
                .forEach(node -> all.put(idOf(Kind.MEMORY, node.name()), () -> memory(cluster, node)));
        cluster.jobs().all().stream()
                .filter(job -> waitsLong(job, cluster.snapshot().takenAt()))
                .forEach(job -> all.put(idOf(Kind.HANDOVER, job.id()), () -> waiting(job, cluster)));
        new DrainRows(cluster, commands).addTo(all);
        if (!cluster.jobs().withFailedCheckpoints().isEmpty()) {
            all.put(idOf(Kind.UNPROTECTED, "jobs"), () -> unprotected(cluster));
        }
        new LoadRows(cluster, commands).addTo(all);
        cluster.snapshot().sites().stream()
                .filter(Attention::isSilent)
                .forEach(site ->
                        all.put(idOf(Kind.SITE, site.name()), () -> silent(site).needing(access.refusalForPolicy())));
        long overdue = cluster.jobs().stored().stream()
                .flatMap(job -> job.job().image().stream())
                .filter(image -> image.since()
                        .plus(Jobs.OVERDUE_AGE)
                        .isBefore(cluster.snapshot().takenAt()))
                .count();
        if (overdue > 0) {
            all.put(idOf(Kind.STORED, "jobs"), () -> overdue(overdue));
        }
        recommendations
                .shown()
                .forEach(move -> all.put(
                        idOf(Kind.RECOMMENDATION, move.process().toString()),
                        () -> recommended(move).needing(refusal(cluster, move.process()))));
        acknowledged.retainAll(all.keySet());
        all.keySet().removeAll(acknowledged);
        return new Findings(
                all.values().stream().limit(MAX_ROWS).map(Supplier::get).toList(), all.size(), acknowledged.size());
    }

    private static Optional<String> refusal(SnapshotIndex cluster, ProcessKey key) {
        return cluster.snapshot()
                .process(key)
                .flatMap(program -> cluster.access().refusalForProgramsOf(program.user()));
    }

    private Row failedReboot(RebootProgress.Node node) {
        return new Row(
                        Kind.REBOOT,
                        node.name(),
                        "The reboot of " + node.name() + " has failed",
                        new Notice.Action("Show", () -> commands.maintain(List.of())))
                .withDetails(NodeWords.of(node.detail()));
    }

    private Row unprotected(SnapshotIndex cluster) {
        List<JobEntry> jobs = cluster.jobs().withFailedCheckpoints();
        return new Row(
                        Kind.UNPROTECTED,
                        "jobs",
                        "The checkpoints of " + Formats.quantity(jobs.size(), "job") + " fail",
                        new Notice.Action(
                                "Show", () -> commands.showJob(jobs.getFirst().id())))
                .withDetails(jobs.stream()
                        .map(job -> job.wholeName() + ": "
                                + ProtectionText.of(
                                        job.job().checkpoints().orElseThrow(),
                                        cluster.snapshot().takenAt()))
                        .collect(Collectors.joining("\n")));
    }

    private static boolean waitsLong(JobEntry job, Instant now) {
        return job.job()
                .waiting()
                .filter(wait -> wait.since()
                        .plus(wait.isHandover() ? LONG_HANDOVER : LONG_WAIT_FOR_ROOM)
                        .isBefore(now))
                .isPresent();
    }

    private Row waiting(JobEntry job, SnapshotIndex cluster) {
        JobWait wait = job.job().waiting().orElseThrow();
        String text = job.shortName() + " has waited "
                + Formats.age(Duration.between(wait.since(), cluster.snapshot().takenAt())
                        .toMillis())
                + (wait.isHandover() ? " for Slurm" : " for room");
        Row row = wait.isHandover()
                ? new Row(
                                Kind.HANDOVER,
                                job.id(),
                                text,
                                new Notice.Action("Cancel", () -> commands.cancelMove(job.id())))
                        .needing(cluster.access().refusalForProgramsOf(job.job().user()))
                : new Row(
                        Kind.HANDOVER,
                        job.id(),
                        text,
                        new Notice.Action("Show", () -> commands.maintain(List.of(job.home()))));
        return row.withDetails(PlainText.of(wait.reason()));
    }

    private Row overdue(long jobs) {
        return new Row(
                Kind.STORED,
                "jobs",
                Formats.quantity(jobs, "job has", "jobs have") + " been stored for more than "
                        + Jobs.OVERDUE_AGE.toDays() + " days",
                new Notice.Action("Show", commands::showStoredJobs));
    }

    /** A node whose runtime hangs stays in the group for a while, and so does not count as dead. */
    private Row silent(NodeSnapshot node) {
        String text = node.name() + " has been silent for " + Formats.age(node.ageMillis());
        return new Row(Kind.SILENT, node.name(), text, new Notice.Action("Show", () -> commands.showNode(node.name())));
    }

    private Row memory(SnapshotIndex cluster, NodeSnapshot node) {
        double stall = Trouble.stall(node);
        String text = stall >= Trouble.HIGH_STALL
                ? node.name() + " waits for memory " + Formats.percent(100 * stall) + " of the time"
                : node.name() + " has only " + Formats.bytes(node.memoryAvailableBytes()) + " of memory left";
        // The node's own recommendation comes first, so that this row and Decisions propose the same move.
        Optional<Recommendation> remedy = recommendations.shown().stream()
                .filter(move -> move.from().equals(node.name()))
                .max(Comparator.comparingLong(Recommendation::bytes));
        if (remedy.isPresent()) {
            Recommendation move = remedy.get();
            return new Row(
                            Kind.MEMORY,
                            node.name(),
                            text + "; move " + recommendations.program(move) + " to " + move.to(),
                            new Notice.Action("Move it", () -> commands.apply(move)))
                    .needing(refusal(cluster, move.process()));
        }
        return cluster.programsOn(node.name()).stream()
                .filter(program -> cluster.jobs().obstacle(program).isEmpty())
                .max(Comparator.comparingLong(ProcessSnapshot::residentBytes))
                .map(largest -> new Row(
                                Kind.MEMORY,
                                node.name(),
                                text + "; " + name(largest.command(), largest.key()) + " holds "
                                        + Formats.bytes(largest.residentBytes()),
                                new Notice.Action("Move it", () -> commands.moveToBestNode(largest.key())))
                        .needing(refusal(cluster, largest.key())))
                .orElseGet(() -> new Row(
                        Kind.MEMORY,
                        node.name(),
                        text,
                        new Notice.Action("Show", () -> commands.showNode(node.name()))));
    }

    /** Returns the name of a program without its arguments. */
    private static String name(String command, ProcessKey key) {
        return command.isBlank()
                ? key.toString()
                : Formats.shortCommand(command.strip().split(" ", 2)[0], COMMAND_CHARACTERS);
    }

    private static boolean isSilent(SiteSnapshot site) {
        return !site.local()
                && site.attached()
                && (site.ageMillis() < 0 || site.ageMillis() >= Freshness.SILENT_MILLIS);
    }

    private Row silent(SiteSnapshot site) {
        String text = "Site " + site.name()
                + (site.ageMillis() < 0
                        ? " has sent no news"
                        : " has been silent for " + Formats.age(site.ageMillis()));
        return new Row(Kind.SITE, site.name(), text, new Notice.Action("Detach…", () -> commands.detach(site.name())));
    }

    private Row recommended(Recommendation move) {
        String gain = move.gainSeconds() < 0
                ? ": it " + PlainText.of(move.cause())
                : " to save about " + Formats.millis(move.gainSeconds() * MILLIS_PER_SECOND);
        String text = "Move %s from %s to %s%s".formatted(recommendations.program(move), move.from(), move.to(), gain);
        return new Row(
                Kind.RECOMMENDATION,
                move.process().toString(),
                text,
                new Notice.Action("Apply", () -> commands.apply(move)));
    }
}
