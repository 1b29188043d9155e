package org.fulcrum.runtime.cli.readiness;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.readiness.Ability;
import org.fulcrum.runtime.api.readiness.ClusterReadiness;
import org.fulcrum.runtime.api.readiness.JobReadiness;
import org.fulcrum.runtime.api.readiness.Prospect;
import org.fulcrum.runtime.api.readiness.RankedObstacle;
import org.fulcrum.runtime.api.readiness.Share;
import org.fulcrum.runtime.cli.text.Table;
import org.fulcrum.runtime.job.JobFindings;

/** Formats a survey for people. The figures come last, so that they stay on the screen. */
final class ReadinessText {
    private static final List<String> GENERAL_LIMITS = List.of(
            "Only a real migration shows whether a target has room, the same CPU features and the same users.",
            "Landlock rules and securebits show only in a frozen process, and the survey freezes none.",
            "A job may open a connection later, or change more files than a checkpoint can roll back.",
            "Files count as shared on NFS, Lustre, GPFS, BeeGFS, CephFS, PanFS and SMB, and on the file systems of",
            "checkpoint.directory and --shared.");

    private final ClusterReadiness survey;
    private final List<JobReadiness> jobs;
    private final List<String> lines = new ArrayList<>();

    private ReadinessText(ClusterReadiness survey) {
        this.survey = survey;
        jobs = survey.jobs();
    }

    static List<String> lines(ClusterReadiness survey) {
        ReadinessText text = new ReadinessText(survey);
        if (!text.jobs.isEmpty()) {
            text.addJobs();
            text.addObstacles();
        }
        text.addLimits();
        text.addShares();
        return text.lines.stream().map(PlainText::of).toList();
    }

    private void addJobs() {
        Table table = new Table("JOB", "USER", ">NODES", ">CORES", "MIGRATE", "HIBERNATE", "PROTECT", "CAUSE");
        for (JobReadiness job : jobs) {
            table.row(
                    job.id(),
                    job.user(),
                    Integer.toString(job.nodeCount()),
                    Integer.toString(job.cores()),
                    job.migrate().answer().word(),
                    job.hibernate().answer().word(),
                    job.protect().answer().word(),
                    Stream.of(Ability.values())
                            .map(job::of)
                            .flatMap(ReadinessText::causes)
                            .findFirst()
                            .orElse(""));
        }
        lines.addAll(table.lines());
        lines.add("");
    }

    private static Stream<String> causes(Prospect prospect) {
        return Stream.concat(prospect.blockers().stream().map(Reason::text), prospect.notes().stream());
    }

    private void addObstacles() {
        List<RankedObstacle> obstacles = survey.obstacles();
        if (obstacles.isEmpty()) {
            return;
        }
        Table table = new Table(">CORES", ">JOBS", "CANNOT", "OBSTACLE");
        for (RankedObstacle obstacle : obstacles) {
            table.row(
                    Long.toString(obstacle.cores()),
                            Integer.toString(obstacle.jobs().size()),
                    obstacle.prevents().stream().map(Ability::word).collect(Collectors.joining(", ")),
                            obstacle.title());
            table.row("", "", "", "  remedy: " + obstacle.remedy());
        }
        lines.addAll(table.lines());
        lines.add("");
    }

    private void addLimits() {
        Map<String, List<String>> subjects = new LinkedHashMap<>();
        survey.unseen().forEach(node -> add(subjects, "not surveyed: " + node.cause(), node.name()));
        survey.nodes().forEach(node -> node.limits().forEach(limit -> add(subjects, limit, node.name())));
        for (JobReadiness job : jobs) {
            Stream.of(Ability.values())
                    .map(job::of)
                    .filter(prospect -> prospect.answer() == Prospect.Answer.UNKNOWN)
                    .flatMap(prospect -> prospect.notes().stream())
                    .distinct()
                    .forEach(note -> add(subjects, "unknown, because " + note, job.id()));
        }
        lines.add("Not seen:");
        subjects.forEach((text, names) -> lines.add("  " + JobFindings.some(names) + ": " + text));
        if (!jobs.isEmpty()) {
            GENERAL_LIMITS.forEach(limit -> lines.add("  " + limit));
        }
        if (subjects.isEmpty() && jobs.isEmpty()) {
            lines.removeLast();
        } else {
            lines.add("");
        }
    }

    private static void add(Map<String, List<String>> subjects, String text, String name) {
        subjects.computeIfAbsent(text, _ -> new ArrayList<>()).add(name);
    }

    private void addShares() {
        lines.add("Nodes: %d surveyed, %d of them with jobs; %d not surveyed."
                .formatted(
                        survey.nodes().size(),
                        survey.busyNodes().size(),
                        survey.unseen().size()));
        if (jobs.isEmpty()) {
            return;
        }
        long hypothetical = jobs.stream().filter(JobReadiness::isHypothetical).count();
        if (hypothetical > 0) {
            lines.add(
                    "Fulcrum does not manage %d of the %d jobs. They count as if submitted after `fulcrum slurm enable`."
                            .formatted(hypothetical, jobs.size()));
        }
        Table table = new Table("COULD", "JOBS", "CORES", "WHOLE NODES");
        for (Ability ability : Ability.values()) {
            ClusterReadiness.Shares shares = survey.shares(ability);
            table.row(
                    ability == Ability.PROTECT ? "be protected" : ability.word(),
                    cell(shares.jobs()),
                    cell(shares.cores()),
                    cell(shares.nodes()));
        }
        lines.add("");
        lines.addAll(table.lines());
    }

    private static String cell(Share share) {
        return "%d of %d (%d%%)%s"
                .formatted(
                        share.yes(),
                        share.total(),
                        share.percent(),
                        share.unknown() == 0 ? "" : ", " + share.unknown() + " unknown");
    }
}
