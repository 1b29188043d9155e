package org.fulcrum.views.kit.data;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.runtime.api.balancing.LoadOutlook;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.RoomDecision;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.request.NodeRequest;

/**
 * Asks nodes for the {@link ClusterDetails}. A node is asked for its jobs when its processes, its guests or its
 * availability have changed, and otherwise seldom. All intervals grow with the cluster. Thread-safe.
 */
final class DetailsFetcher {
    private static final int MAX_OPEN_QUESTIONS = 32;
    private static final long MIN_INTERVAL_MILLIS = 4_000;
    private static final long INTERVAL_MILLIS_PER_NODE = 50;

    /** After a change, this part of the interval is enough. */
    private static final int FASTER_AFTER_CHANGE = 8;

    private static final int SLOWER_WITHOUT_PROCESSES = 4;
    private static final long ACCESS_INTERVAL_MILLIS = 30_000;

    /** If no node of Slurm answers, the last overview stays for this time. */
    private static final long SLURM_AGE_MILLIS = 60_000;

    /**
     * The overview of Slurm and the progress of a reboot are one question each, so this part of the interval is enough.
     */
    private static final int FASTER_FOR_SITE = 4;

    /** Max number of nodes near a limit that are asked what they would do next. */
    private static final int MAX_OUTLOOKS = 8;

    private final Operator operator;
    private final Map<String, Question> jobQuestions = new HashMap<>();
    private final Map<String, HomeJobs> jobs = new ConcurrentHashMap<>();
    private final FormerJobs formerJobs = new FormerJobs();
    private final MemoryTrends trends = new MemoryTrends();
    private final Map<String, Question> loadQuestions = new HashMap<>();
    private final Map<String, LoadOutlook> loadAnswers = new ConcurrentHashMap<>();
    private final Question accessQuestion = new Question();
    private final Question partnersQuestion = new Question();
    private final Question slurmQuestion = new Question();
    private final Question roomsQuestion = new Question();
    private final Question rebootQuestion = new Question();
    private final AtomicInteger openQuestions = new AtomicInteger();
    private volatile Optional<SlurmOverview> slurm = Optional.empty();
    private volatile List<RoomDecision> rooms = List.of();
    private volatile RebootProgress reboot = RebootProgress.NONE;
    private volatile Access access = Access.UNKNOWN;
    private volatile Map<String, NodePartners> partners = Map.of();

    /** A question that is repeated. Its {@code cause} stands for the facts on which the answer depends. */
    private final class Question {
        private volatile boolean isOpen;
        private volatile boolean hasFailed;
        private boolean wasAsked;
        private long askedMillis;
        private long cause;

        @SuppressWarnings("FutureReturnValueIgnored") // after a failure, the old answer stays until the next question
        <T> void askIfDue(
                long nowMillis,
                long intervalMillis,
                long newCause,
                Supplier<CompletableFuture<T>> ask,
                Consumer<T> answered) {
            long waitMillis = newCause == cause ? intervalMillis : intervalMillis / FASTER_AFTER_CHANGE;
            if (isOpen || wasAsked && Math.abs(nowMillis - askedMillis) < waitMillis) {
                return;
            }
            isOpen = true;
            wasAsked = true;
            askedMillis = nowMillis;
            cause = newCause;
            openQuestions.incrementAndGet();
            ask.get().thenAccept(answered).whenComplete((_, failure) -> {
                hasFailed = failure != null;
                isOpen = false;
                openQuestions.decrementAndGet();
            });
        }

        /** Returns whether the last answer may no longer be true. */
        boolean isOutdated(long newCause) {
            return hasFailed || newCause != cause;
        }
    }

    DetailsFetcher(Operator operator) {
        this.operator = operator;
    }

    /** Sends the questions that are due, and returns the answers so far. */
    synchronized ClusterDetails update(ClusterSnapshot snapshot) {
        long now = snapshot.takenAt().toEpochMilli();
        long interval = Math.max(
                MIN_INTERVAL_MILLIS, INTERVAL_MILLIS_PER_NODE * snapshot.nodes().size());
        accessQuestion.askIfDue(
                now,
                access.equals(Access.UNKNOWN) ? MIN_INTERVAL_MILLIS : ACCESS_INTERVAL_MILLIS,
                0,
                operator::access,
                answer -> access = answer);
        if (snapshot.sites().size() > 1 || !partners.isEmpty()) {
            partnersQuestion.askIfDue(
                    now,
                    2 * interval,
                    31 * snapshot.policy().version() + snapshot.nodes().size(),
                    operator::partners,
                    answer -> partners =
                            answer.stream().collect(Collectors.toMap(NodePartners::node, node -> node, (a, _) -> a)));
        }
        rebootQuestion.askIfDue(
                now,
                reboot.isRunning() ? interval / FASTER_FOR_SITE : interval,
                snapshot.nodes().stream()
                        .filter(node -> !node.availability().isOpen())
                        .count(),
                operator.reboots()::latest,
                answer -> reboot = answer);
        askForJobs(snapshot, now, interval);
        askForSlurm(snapshot, now, interval / FASTER_FOR_SITE);
        SlurmIndex.askedNode(snapshot, jobs)
                .ifPresent(node -> roomsQuestion.askIfDue(
                        now, interval, 0, () -> operator.jobs().rooms(node), answer -> rooms = answer));
        return new ClusterDetails(
                jobs,
                access,
                partners,
                slurm,
                reboot,
                formerJobs.byId(),
                rooms,
                askForOutlooks(snapshot, now, interval / 2));
    }

    private Map<String, NodeOutlook> askForOutlooks(ClusterSnapshot snapshot, long now, long interval) {
        Map<String, NodeOutlook> outlooks = new HashMap<>();
        trends.update(snapshot).forEach((node, rate) -> outlooks.put(node, new NodeOutlook(rate, Optional.empty())));
        double threshold = NodeOutlook.threshold(snapshot);
        List<String> asked = snapshot.nodes().stream()
                .filter(node -> jobQuestions.containsKey(node.name()) && node.ageMillis() < Freshness.SILENT_MILLIS)
                .filter(node -> NodeOutlook.isOverloaded(node)
                        || outlooks.getOrDefault(node.name(), NodeOutlook.NONE).nearsThreshold(node, threshold))
                .map(NodeSnapshot::name)
                .limit(MAX_OUTLOOKS)
                .toList();
        loadQuestions.keySet().retainAll(asked);
        loadAnswers.keySet().retainAll(asked);
        for (String node : asked) {
            loadQuestions
                    .computeIfAbsent(node, _ -> new Question())
                    .askIfDue(
                            now,
                            interval,
                            0,
                            () -> operator.sendTo(node, new NodeRequest.ExplainLoad()),
                            answer -> loadAnswers.put(node, answer));
            outlooks.put(
                    node,
                    new NodeOutlook(
                            outlooks.getOrDefault(node, NodeOutlook.NONE).memoryPerSecond(),
                            Optional.ofNullable(loadAnswers.get(node))));
        }
        return outlooks;
    }

    private void askForSlurm(ClusterSnapshot snapshot, long now, long interval) {
        SlurmIndex.askedNode(snapshot, jobs)
                .filter(node -> !awaitsFirstAnswerBefore(node))
                .ifPresentOrElse(
                        node -> slurmQuestion.askIfDue(
                                now,
                                interval,
                                0,
                                () -> operator.jobs().slurm(node, ""),
                                answer -> slurm = Optional.of(answer)
                                        .filter(latest -> slurm.isEmpty()
                                                || !latest.takenAt().equals(Instant.EPOCH))
                                        .or(() -> slurm)),
                        () -> slurm = slurm.filter(last -> last.takenAt().toEpochMilli() > now - SLURM_AGE_MILLIS));
    }

    /** Each node that a console asks polls Slurm for 30 s. So a new console must not choose the fastest node. */
    private boolean awaitsFirstAnswerBefore(String node) {
        return jobQuestions.entrySet().stream()
                .filter(entry -> entry.getKey().compareTo(node) < 0)
                .anyMatch(entry -> !entry.getValue().hasFailed && !jobs.containsKey(entry.getKey()));
    }

    private void askForJobs(ClusterSnapshot snapshot, long now, long interval) {
        Map<String, Long> causes = new HashMap<>();
        snapshot.processes()
                .forEach(p -> causes.merge(p.key().home(), 31L * p.key().pid() + p.epoch(), Long::sum));
        snapshot.nodes().stream()
                .filter(node -> node.guests() > 0 || !node.availability().isOpen())
                .forEach(node -> causes.merge(
                        node.name(), (long) Objects.hash(node.availability().word(), node.guests()), Long::sum));
        Optional<String> site = snapshot.sites().stream()
                .filter(SiteSnapshot::local)
                .map(SiteSnapshot::name)
                .findFirst();
        List<NodeSnapshot> nodes = snapshot.nodes().stream()
                .filter(node ->
                        !node.observer() && site.map(node.site()::equals).orElse(true))
                .toList();
        // The first node also reports the stored jobs.
        nodes.stream()
                .filter(node -> node.ageMillis() < Freshness.SILENT_MILLIS)
                .map(NodeSnapshot::name)
                .min(Comparator.naturalOrder())
                .ifPresent(first -> snapshot.activities().stream()
                        .filter(move -> move.result().isPresent()
                                && List.of(move.from(), move.to()).contains(MoveCost.STORAGE))
                        .forEach(move -> causes.merge(first, move.id() + 1, Long::sum)));
        Set<String> names = nodes.stream().map(NodeSnapshot::name).collect(Collectors.toSet());
        jobQuestions.keySet().retainAll(names);
        jobs.entrySet().stream()
                .filter(gone -> !names.contains(gone.getKey()))
                .forEach(gone -> formerJobs.add(gone.getValue().jobs(), List.of()));
        jobs.keySet().retainAll(names);
        // The node that has waited longest is first, so that a limit of questions leaves no node out.
        nodes.stream()
                .filter(node -> node.ageMillis() < Freshness.SILENT_MILLIS)
                .map(node -> Map.entry(node.name(), jobQuestions.computeIfAbsent(node.name(), _ -> new Question())))
                .sorted(Comparator.comparingLong(entry -> entry.getValue().askedMillis))
                .forEach(entry -> {
                    String node = entry.getKey();
                    long cause = causes.getOrDefault(node, 0L);
                    if (entry.getValue().isOutdated(cause)) {
                        jobs.computeIfPresent(node, (_, answer) -> withoutYes(answer));
                    }
                    if (openQuestions.get() >= MAX_OPEN_QUESTIONS) {
                        return;
                    }
                    entry.getValue()
                            .askIfDue(
                                    now,
                                    isBusy(node)
                                            ? interval / FASTER_AFTER_CHANGE
                                            : cause == 0 ? SLOWER_WITHOUT_PROCESSES * interval : interval,
                                    cause,
                                    () -> operator.jobs().ofNode(node),
                                    answer -> Optional.ofNullable(jobs.put(node, answer))
                                            .ifPresent(before -> formerJobs.add(before.jobs(), answer.jobs())));
                });
    }

    /** Snapshots do not show the steps of a handover. */
    private boolean isBusy(String node) {
        HomeJobs known = jobs.get(node);
        return known != null
                && known.jobs().stream().anyMatch(job -> job.state().equals(JobEntry.MOVING));
    }

    /** An outdated answer must not say that the machine is safe to switch off. */
    private static HomeJobs withoutYes(HomeJobs answer) {
        return new HomeJobs(
                answer.jobs(),
                answer.obstacles(),
                answer.switchOff().filter(known -> !known.safe()),
                answer.traits(),
                answer.obstacleKinds(),
                answer.restarts());
    }
}
