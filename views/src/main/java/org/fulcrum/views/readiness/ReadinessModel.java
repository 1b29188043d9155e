package org.fulcrum.views.readiness;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.api.readiness.Ability;
import org.fulcrum.runtime.api.readiness.ClusterReadiness;
import org.fulcrum.runtime.api.readiness.JobReadiness;
import org.fulcrum.runtime.api.readiness.NodeReadiness;
import org.fulcrum.runtime.api.readiness.RankedObstacle;
import org.fulcrum.runtime.api.readiness.UnseenNode;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.NameOrder;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Asks all nodes for their surveys, a few at a time, and stores the latest result. Does not use JavaFX. */
final class ReadinessModel {
    static final int MAX_ASKED_AT_ONCE = 16;

    /**
     * One obstacle.
     *
     * @param nodes the nodes that cannot be emptied, or whose jobs cannot be protected, because of the obstacle
     */
    record Obstacle(RankedObstacle ranked, List<String> nodes) {}

    /** The figures of one survey. The jobs that cannot migrate come first. */
    record Result(
            ClusterReadiness survey,
            List<JobReadiness> jobs,
            Map<Ability, ClusterReadiness.Shares> shares,
            List<Obstacle> obstacles) {
        static Result of(ClusterReadiness survey) {
            Map<String, List<String>> nodesByJob = new HashMap<>();
            survey.nodes()
                    .forEach(node -> node.jobs()
                            .forEach(job -> nodesByJob
                                    .computeIfAbsent(job.id(), _ -> new ArrayList<>())
                                    .add(node.name())));
            return new Result(
                    survey,
                    survey.jobs().stream()
                            .sorted(Comparator.comparing(
                                            (JobReadiness job) -> job.migrate().answer())
                                    .reversed())
                            .toList(),
                    Stream.of(Ability.values()).collect(Collectors.toMap(ability -> ability, survey::shares)),
                    survey.obstacles().stream()
                            .map(ranked -> new Obstacle(
                                    ranked,
                                    ranked.jobs().stream()
                                            .flatMap(id -> nodesByJob.getOrDefault(id, List.of()).stream())
                                            .distinct()
                                            .sorted(NameOrder.INSTANCE)
                                            .toList()))
                            .toList());
        }
    }

    private final Function<String, CompletableFuture<NodeReadiness>> ask;
    private final Executor fxThread;
    private final Executor background;
    private final Runnable listener;
    private final Deque<String> unasked = new ArrayDeque<>();
    private final List<NodeReadiness> answers = new ArrayList<>();
    private final List<UnseenNode> unseen = new ArrayList<>();
    private int total;
    private boolean isRunning;
    private Optional<Result> result = Optional.empty();

    ReadinessModel(
            Function<String, CompletableFuture<NodeReadiness>> ask,
            Executor fxThread,
            Executor background,
            Runnable listener) {
        this.ask = ask;
        this.fxThread = fxThread;
        this.background = background;
        this.listener = listener;
    }

    /** Begins a survey of the local site, unless one is in progress. */
    void survey(SnapshotIndex cluster) {
        if (isRunning) {
            return;
        }
        isRunning = true;
        answers.clear();
        unseen.clear();
        cluster.presentNodes().forEach(node -> unasked.add(node.name()));
        Set<String> asked = unasked.stream().map(SlurmOverview::slurmName).collect(Collectors.toSet());
        cluster.allNodes()
                .forEach(node -> cluster.absenceWord(node.name())
                        .ifPresent(word -> unseen.add(new UnseenNode(node.name(), "it is " + word))));
        cluster.slurm().overview().stream()
                .flatMap(slurm -> slurm.nodes().keySet().stream())
                .filter(name -> !asked.contains(name))
                .forEach(name -> unseen.add(new UnseenNode(name, "no daemon runs on this Slurm node")));
        total = unasked.size() + unseen.size();
        if (unasked.isEmpty()) {
            finish();
        }
        for (int i = 0; i < MAX_ASKED_AT_ONCE; i++) {
            askNext();
        }
        listener.run();
    }

    private void askNext() {
        String node = unasked.poll();
        if (node != null) {
            Answer.deliver(
                    ask.apply(node),
                    fxThread,
                    answer -> answered(() -> answers.add(answer)),
                    why -> answered(() -> unseen.add(new UnseenNode(node, why))));
        }
    }

    private void answered(Runnable store) {
        store.run();
        if (answers.size() + unseen.size() == total) {
            finish();
        }
        askNext();
        listener.run();
    }

    private void finish() {
        ClusterReadiness survey = new ClusterReadiness(answers, unseen);
        background.execute(() -> {
            Result latest = Result.of(survey);
            fxThread.execute(() -> {
                result = Optional.of(latest);
                isRunning = false;
                listener.run();
            });
        });
    }

    boolean isRunning() {
        return isRunning;
    }

    /** Returns the latest complete result. It stays while the next survey is in progress. */
    Optional<Result> result() {
        return result;
    }

    /** Returns one sentence about the progress, or about the nodes and the time of the result. */
    String status(ZoneId zone) {
        if (isRunning) {
            return "Examining the jobs: " + (answers.size() + unseen.size()) + " of " + Formats.quantity(total, "node")
                    + "…";
        }
        return result.map(Result::survey)
                .map(survey -> Formats.quantity(survey.nodes().size(), "node") + " surveyed"
                        + survey.nodes().stream()
                                .map(node -> Instant.ofEpochMilli(node.surveyedMillis()))
                                .max(Comparator.naturalOrder())
                                .map(time -> " at " + Formats.time(time, zone))
                                .orElse("")
                        + (survey.unseen().isEmpty()
                                ? "."
                                : "; " + survey.unseen().size() + " not surveyed."))
                .orElse("");
    }

    /** Returns the remedy, the nodes and the jobs of an obstacle, one per line. */
    static String details(Obstacle obstacle) {
        return PlainText.of(obstacle.ranked.title()) + "\nRemedy: " + PlainText.of(obstacle.ranked.remedy())
                + "\nNodes: " + String.join(", ", obstacle.nodes)
                + "\nJobs: " + PlainText.of(String.join(", ", obstacle.ranked.jobs()));
    }

    /** Returns all findings about a job, one per line. */
    static String details(JobReadiness job) {
        return PlainText.of(job.id() + " of " + job.user())
                + Stream.of(Ability.values())
                        .flatMap(ability -> job.of(ability).reasons().stream())
                        .map(reason -> "\n" + NodeWords.of(reason.text()))
                        .distinct()
                        .collect(Collectors.joining());
    }

    /** Returns the nodes that were not surveyed, and the assumptions of the others, one per line. */
    static String limits(ClusterReadiness survey) {
        return Stream.concat(
                        survey.unseen().stream().map(node -> node.name() + " was not surveyed: " + node.cause()),
                        survey.nodes().stream()
                                .flatMap(node -> node.limits().stream())
                                .distinct())
                .map(PlainText::of)
                .collect(Collectors.joining("\n"));
    }
}
