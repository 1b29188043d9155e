package org.fulcrum.views;

import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.job.RoomDecision;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.api.job.SwitchOffAnswer;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.runtime.api.job.SwitchOffState;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.runtime.api.request.Request;
import org.fulcrum.views.kit.data.ClusterDetails;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Records the questions and orders about jobs. A test gives the answers. */
public final class ScriptedJobs implements Jobs {
    /** The questions and orders as text, oldest first. */
    public final List<String> requests = new CopyOnWriteArrayList<>();

    private final Map<String, CompletableFuture<Object>> answers = new ConcurrentHashMap<>();

    private <T> CompletableFuture<T> ask(String request, Class<T> type) {
        CompletableFuture<Object> answer = new CompletableFuture<>();
        requests.add(request);
        answers.put(request, answer);
        return answer.thenApply(type::cast);
    }

    /** Answers the latest request with this text. An exception lets the request fail. */
    public void answer(String request, Object value) {
        CompletableFuture<Object> answer =
                Objects.requireNonNull(answers.remove(request), () -> request + " is not among " + requests);
        if (value instanceof Exception failure) {
            answer.completeExceptionally(failure);
        } else {
            answer.complete(value);
        }
    }

    /** Returns a running job of the user ada. */
    public static JobSnapshot job(String id, ProcessSnapshot... members) {
        ProcessKey first = members[0].key();
        return new JobSnapshot(
                new JobKey(id, first.home(), first.pid()),
                "pool",
                "running",
                "ada",
                "python3 pool.py",
                Stream.of(members)
                        .map(p -> new JobSnapshot.Member(
                                p.key().pid(), p.node(), p.command(), p.key().pid() - first.pid()))
                        .toList(),
                Samples.TAKEN_AT.minusSeconds(60),
                Optional.empty(),
                "",
                List.of(),
                Optional.empty(),
                "",
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns a job as a part of the job j-1, whose parts are n1 and n2. The id of the second part is j-1p1. */
    public static JobSnapshot part(JobSnapshot job, String slurmId) {
        List<JobSnapshot.Part> all = List.of(new JobSnapshot.Part("n1", "j-1"), new JobSnapshot.Part("n2", "j-1p1"));
        return new JobSnapshot(
                job.key(),
                job.name(),
                job.state(),
                job.user(),
                job.command(),
                job.members(),
                job.started(),
                job.end(),
                job.obstacle(),
                job.warnings(),
                job.image(),
                slurmId,
                job.waiting(),
                Optional.of(new JobSnapshot.Parts("j-1", job.key().id().equals("j-1") ? all : all.subList(1, 2))),
                Optional.empty());
    }

    /** Returns a stored job of the user ada, as a node reports it. */
    public static JobSnapshot stored(String id, String node, Instant since) {
        return new JobSnapshot(
                new JobKey(id, node, 0),
                "pool",
                "stored",
                "ada",
                "python3 pool.py",
                List.of(),
                since.minusSeconds(60),
                Optional.empty(),
                "",
                List.of(),
                Optional.of(new JobSnapshot.Image(since, 3 << 20, false)),
                "",
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns the index of a snapshot with some jobs, as a user with a role sees it. */
    public static SnapshotIndex index(ClusterSnapshot snapshot, String role, JobSnapshot... jobs) {
        Map<String, HomeJobs> byHome = new HashMap<>();
        Stream.of(jobs)
                .collect(Collectors.groupingBy(job -> job.key().home()))
                .forEach((home, own) -> byHome.put(home, new HomeJobs(own, Map.of(), Optional.empty())));
        return new SnapshotIndex(snapshot, new ClusterDetails(byHome, new Access("vera", role), Map.of()));
    }

    /** Returns the index of a snapshot, after a node has reported that some jobs need it. */
    public static SnapshotIndex neededBy(int jobs, String node, ClusterSnapshot snapshot) {
        return new SnapshotIndex(snapshot, new ClusterDetails(Map.of(node, neededBy(jobs)), Access.UNKNOWN, Map.of()));
    }

    /** Returns the report of a node that some jobs need. */
    public static HomeJobs neededBy(int jobs) {
        List<NodeNeed> needs = Collections.nCopies(jobs, NodeNeed.moving("j-a"));
        return new HomeJobs(List.of(), Map.of(), Optional.of(SwitchOffAnswer.of(needs)));
    }

    @Override
    public CompletableFuture<HomeJobs> ofNode(String node) {
        return ask("list " + node, HomeJobs.class);
    }

    @Override
    public <R> CompletableFuture<R> send(JobOrder<R> order) {
        String id = order.job().id();
        String subject = order.isForAllParts() ? "all of " + id : id;
        return order.castPending(ask(
                switch (order.action()) {
                    case JobAction.Explain a ->
                        "explain " + subject + " "
                                + a.to().map(Destination::word).orElse("");
                    case JobAction.Migrate a -> "move " + id + " " + a.to().word();
                    case JobAction.Hibernate a ->
                        "hibernate " + subject + (a.options().nohup() ? " nohup" : "");
                    case JobAction.Checkpoint _ -> "checkpoint " + id;
                    case JobAction.Resume a ->
                        "resume " + subject + " " + a.to().word() + (a.options().acceptsChangedFiles() ? " force" : "");
                    case JobAction.Resubmit _ -> "resubmit " + id;
                    case JobAction.Update _ -> "update " + id;
                    case JobAction.Signal a -> "signal " + subject + " " + a.signal();
                    case JobAction.Cancel _ -> "cancel " + subject;
                },
                (Class<?>) order.resultType()));
    }

    @Override
    public CompletableFuture<String> cancelResume(String node, String id) {
        return ask("cancel " + id + " " + node, String.class);
    }

    @Override
    public CompletableFuture<SwitchOffPlan> planDrain(String node, boolean hibernates, List<String> rebootOrder) {
        return ask("plan " + node + (hibernates ? " hibernate" : ""), SwitchOffPlan.class);
    }

    @Override
    public CompletableFuture<NodeAvailability> drain(
            String node, String reason, int deadlineSeconds, boolean hibernates) {
        return ask("drain " + node + " " + deadlineSeconds + (hibernates ? " hibernate" : ""), NodeAvailability.class);
    }

    @Override
    public CompletableFuture<SwitchOffState> drainState(String node) {
        return ask("state " + node, SwitchOffState.class);
    }

    @Override
    public CompletableFuture<String> free(String node, String subject) {
        return ask("free " + subject, String.class);
    }

    @Override
    public CompletableFuture<List<RoomDecision>> rooms(String asked) {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletableFuture<RoomDecision> makeRoom(String asked, String job) {
        return ask("make room for " + job, RoomDecision.class);
    }

    @Override
    public CompletableFuture<SlurmOverview> slurm(String asked, String node) {
        return ask(("slurm " + asked + " " + node).strip(), SlurmOverview.class);
    }

    @Override
    public <R> CompletableFuture<R> send(Optional<String> node, Request<R> request) {
        throw new UnsupportedOperationException(request.toString());
    }
}
