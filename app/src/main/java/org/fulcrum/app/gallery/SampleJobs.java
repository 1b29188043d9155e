package org.fulcrum.app.gallery;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.api.job.SwitchOffAnswer;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.runtime.api.readiness.JobReadiness;
import org.fulcrum.runtime.api.readiness.NodeReadiness;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.api.readiness.Prospect;

/** Groups the equal programs of a sample snapshot into jobs of three or four processes. */
final class SampleJobs {
    private static final int PROCESSES_PER_JOB = 4;
    private static final Map<String, String> NAMES_BY_PROGRAM =
            Map.of("gmx_mpi", "membrane", "python3", "sweep-17", "Rscript", "bootstrap");
    private static final Set<String> MPI_PROGRAMS = Set.of("gmx_mpi", "lmp");
    private static final String SOCKET =
            "process %d: descriptor 5 is a TCP connection to 10.0.0.9:5432, which ends outside of the job";

    private final ClusterSnapshot snapshot;
    private final boolean hasSlurm;
    private final Map<String, List<JobSnapshot>> byHome = new HashMap<>();
    private final Map<String, List<NodeNeed>> needsByNode = new HashMap<>();
    private final Map<String, Long> bytesById = new HashMap<>();

    SampleJobs(ClusterSnapshot snapshot, boolean hasSlurm) {
        this.hasSlurm = hasSlurm;
        this.snapshot = snapshot;
        Map<String, List<ProcessSnapshot>> programs = snapshot.processes().stream()
                .filter(p -> !p.user().isEmpty())
                .collect(Collectors.groupingBy(p -> p.key().home()));
        programs.forEach((home, own) -> byHome.put(
                home,
                own.stream()
                        .collect(Collectors.groupingBy(
                                p -> p.user() + p.command(), LinkedHashMap::new, Collectors.toList()))
                        .values()
                        .stream()
                        .flatMap(equal -> equal.stream().gather(Gatherers.windowFixed(PROCESSES_PER_JOB)))
                        .filter(members -> members.size() > 2)
                        .map(members -> job(members, snapshot.takenAt()))
                        .toList()));
        Set<ProcessKey> children = all().stream()
                .flatMap(job -> job.members().stream()
                        .skip(1)
                        .map(member -> new ProcessKey(job.key().home(), member.pid())))
                .collect(Collectors.toSet());
        for (ProcessSnapshot process : snapshot.processes()) {
            if (!children.contains(process.key())) {
                addNeed(process.key().home(), NodeNeed.Kind.JOB, process);
            }
            if (!process.node().equals(process.key().home())) {
                addNeed(process.node(), NodeNeed.Kind.GUEST, process);
            }
        }
    }

    List<JobSnapshot> all() {
        return byHome.values().stream().flatMap(List::stream).toList();
    }

    private void addNeed(String node, NodeNeed.Kind kind, ProcessSnapshot process) {
        needsByNode
                .computeIfAbsent(node, _ -> new ArrayList<>())
                .add(NodeNeed.waiting(kind, process.key().toString()));
    }

    private JobSnapshot job(List<ProcessSnapshot> members, Instant now) {
        ProcessSnapshot first = members.getFirst();
        int pid = first.key().pid();
        String program = first.command().replaceFirst("^(\\S*/)?(\\S*).*", "$2");
        String id = "j-" + first.key().home() + "x" + pid;
        String name = NAMES_BY_PROGRAM.getOrDefault(program, hasSlurm ? "run.sh" : "");
        bytesById.put(
                id, members.stream().mapToLong(ProcessSnapshot::residentBytes).sum());
        JobSnapshot job = new JobSnapshot(
                new JobKey(id, first.key().home(), pid),
                hasSlurm ? "slurm/" + pid + " " + name : name,
                "running",
                first.user(),
                first.command(),
                IntStream.range(0, members.size())
                        .mapToObj(i -> new JobSnapshot.Member(
                                members.get(i).key().pid(),
                                members.get(i).node(),
                                members.get(i).command(),
                                MPI_PROGRAMS.contains(program) ? i : -1,
                                MPI_PROGRAMS.contains(program)))
                        .toList(),
                now.minusMillis(first.aliveMillis()),
                Optional.empty(),
                program.equals("Rscript") ? SOCKET.formatted(pid) : "",
                List.of(),
                Optional.empty(),
                hasSlurm ? Integer.toString(pid) : "",
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        return program.equals("python3")
                ? job.with(new JobSnapshot.Checkpoints(600_000, Optional.of(now.minusSeconds(200)), ""))
                : job;
    }

    CompletableFuture<HomeJobs> ofNode(String node) {
        return CompletableFuture.completedFuture(new HomeJobs(
                Stream.concat(
                                byHome.getOrDefault(node, List.of()).stream(),
                                hasSlurm
                                                && node.equals(snapshot.nodes()
                                                        .getFirst()
                                                        .name())
                                        ? Stream.of(SampleSlurm.stored(node, snapshot.takenAt()))
                                        : Stream.empty())
                        .toList(),
                Map.of(),
                Optional.of(SwitchOffAnswer.of(needsByNode.getOrDefault(node, List.of()))),
                new HomeJobs.Traits(hasSlurm, true, false, false),
                byHome.getOrDefault(node, List.of()).stream()
                        .collect(Collectors.toMap(
                                job -> job.key().id(),
                                job -> job.obstacle().isEmpty() ? "" : ObstacleKind.OUTSIDE_CONNECTION.word())),
                List.of()));
    }

    SlurmOverview slurm() {
        return SampleSlurm.overview(snapshot, byHome);
    }

    CompletableFuture<NodeReadiness> survey(String node) {
        return CompletableFuture.completedFuture(new NodeReadiness(
                node,
                snapshot.takenAt().toEpochMilli(),
                byHome.getOrDefault(node, List.of()).stream()
                        .map(SampleJobs::readiness)
                        .toList(),
                List.of()));
    }

    private static JobReadiness readiness(JobSnapshot job) {
        Prospect prospect = Prospect.of(
                job.obstacle().isEmpty()
                        ? List.of()
                        : List.of(ObstacleKind.OUTSIDE_CONNECTION.blocker(job.obstacle())));
        String id = job.slurmId().isEmpty() ? job.key().id() : "slurm/" + job.slurmId();
        return new JobReadiness(id, job.user(), job.members().size(), 1, false, prospect, prospect, prospect);
    }

    Verdict verdict(JobKey job) {
        return Verdict.of(List.of(), bytesById.getOrDefault(job.id(), 0L), 180).withTotalMillis(6_400);
    }

    CompletableFuture<SwitchOffPlan> planDrain(String node) {
        List<SwitchOffPlan.Step> steps = byHome.getOrDefault(node, List.of()).stream()
                .map(job -> new SwitchOffPlan.Step(
                        job.key().id(),
                        job.command(),
                        job.obstacle().isEmpty() ? "node4" : "",
                        bytesById.getOrDefault(job.key().id(), 0L),
                        6_400,
                        job.obstacle().isEmpty()
                                ? List.of()
                                : job.members().stream()
                                        .map(member -> SOCKET.formatted(member.pid()))
                                        .toList(),
                        job.name().startsWith("sweep") && job.obstacle().isEmpty(),
                        List.of(),
                        false))
                .toList();
        return CompletableFuture.completedFuture(
                new SwitchOffPlan(steps, List.of(), List.of("process 812 of ada: tmux")));
    }
}
