package org.fulcrum.views;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.JobName;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.views.kit.data.ClusterDetails;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Builds a cluster of four nodes with Slurm, whose queue has 895 jobs. */
public final class SlurmSamples {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4");
    private static final Instant NOW = Samples.TAKEN_AT;

    private final List<JobSnapshot> jobs = new ArrayList<>();
    private final List<ProcessSnapshot> processes = new ArrayList<>();
    private final Map<String, String> kinds = new HashMap<>();
    private final Map<String, List<SlurmOverview.Job>> allocations = new HashMap<>();
    private final List<NodeLoss> losses = new ArrayList<>();
    private final List<HomeJobs.Restart> restarts = new ArrayList<>();
    private RebootProgress reboot = RebootProgress.NONE;
    private String state = "mixed";

    /** Adds the job j-ID, whose script runs on the first node. It has one hour left. */
    public SlurmSamples job(int id, Optional<ObstacleKind> obstacle, String... nodes) {
        ProcessSnapshot script = Samples.process(nodes[0], 100 + id, nodes[0]);
        JobSnapshot plain = ScriptedJobs.job("j-" + id, script);
        processes.add(script);
        jobs.add(new JobSnapshot(
                plain.key(),
                "slurm/" + id + " pool",
                plain.state(),
                plain.user(),
                plain.command(),
                plain.members(),
                plain.started(),
                plain.end(),
                obstacle.map(ObstacleKind::title).orElse(""),
                List.of(),
                Optional.empty(),
                Integer.toString(id),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
        obstacle.ifPresent(kind -> kinds.put("j-" + id, kind.word()));
        String name = Integer.toString(id);
        Stream.of(nodes)
                .forEach(node -> allocations
                        .computeIfAbsent(node, _ -> new ArrayList<>())
                        .add(new SlurmOverview.Job(
                                name,
                                name,
                                "pool",
                                "ada",
                                "RUNNING",
                                nodes.length,
                                nodes.length,
                                Optional.of(NOW.plusSeconds(3_600)))));
        return this;
    }

    /** Adds a reboot that has begun 10 min ago. The stages of its nodes have begun now. */
    public SlurmSamples reboot(int atOnce, RebootStage... stages) {
        List<RebootProgress.Node> nodes = IntStream.range(0, stages.length)
                .mapToObj(i -> new RebootProgress.Node(NODES.get(i), stages[i], NOW, ""))
                .toList();
        reboot = new RebootProgress(
                "running", "", "vera", "reboot", NOW.minusSeconds(600), true, "", nodes, List.of(), atOnce);
        return this;
    }

    /** Lets two jobs with srun, and a job with two nodes, block all nodes. */
    public SlurmSamples blockedReboot() {
        return job(1, Optional.of(ObstacleKind.RUNNING_SRUN), "n1")
                .job(2, Optional.empty(), "n2", "n3")
                .job(3, Optional.of(ObstacleKind.RUNNING_SRUN), "n4")
                .reboot(1, RebootStage.BLOCKED, RebootStage.BLOCKED, RebootStage.BLOCKED, RebootStage.BLOCKED);
    }

    /** Lets n2 fall silent with the jobs "safe" and "plain". */
    public SlurmSamples silentNodeWithOneProtectedJob() {
        List<NodeLoss.Program> programs = Stream.of("safe", "plain")
                .map(name -> new NodeLoss.Program(
                        new ProcessKey("n2", name.length()),
                        "ada",
                        name,
                        Optional.of(new JobName("j-" + name, name, name))))
                .toList();
        losses.add(
                new NodeLoss("n2", Samples.node("n2").site(), NOW.minusSeconds(30), false, List.of(), true, programs));
        restarts.add(new HomeJobs.Restart("j-safe", NOW.minusSeconds(180), NOW.plusSeconds(120)));
        return this;
    }

    /** Lets the job "safe" of the silent node run on n3. */
    public SlurmSamples afterRestart() {
        ProcessSnapshot script = Samples.process("n3", 99, "n3");
        processes.add(script);
        jobs.add(ScriptedJobs.job("j-safe", script));
        restarts.clear();
        return this;
    }

    /** Sets the state of all nodes in Slurm. */
    public SlurmSamples inState(String slurmState) {
        state = slurmState;
        return this;
    }

    public SnapshotIndex build() {
        Map<String, HomeJobs> reports = new HashMap<>();
        Map<String, SlurmOverview.Node> nodes = new HashMap<>();
        for (String node : NODES) {
            List<JobSnapshot> own =
                    jobs.stream().filter(job -> job.key().home().equals(node)).toList();
            reports.put(
                    node,
                    new HomeJobs(
                            own,
                            Map.of(),
                            Optional.empty(),
                            new HomeJobs.Traits(true, true, false, false),
                            kinds,
                            restarts));
            List<SlurmOverview.Job> allocated = allocations.getOrDefault(node, List.of());
            nodes.put(node, new SlurmOverview.Node(state, "", 2, allocated.size(), 0, 0, allocated.size(), allocated));
        }
        return new SnapshotIndex(
                new ClusterBuilder()
                        .nodes(NODES.stream().map(Samples::node).toArray(NodeSnapshot[]::new))
                        .processes(processes.toArray(ProcessSnapshot[]::new))
                        .losses(losses.toArray(NodeLoss[]::new))
                        .build(),
                new ClusterDetails(
                        reports,
                        Access.UNKNOWN,
                        Map.of(),
                        Optional.of(new SlurmOverview(NOW, "", 895, nodes)),
                        reboot,
                        Map.of(),
                        List.of(),
                        Map.of()));
    }
}
