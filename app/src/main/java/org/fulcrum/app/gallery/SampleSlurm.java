package org.fulcrum.app.gallery;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.runtime.api.job.SlurmOverview;

/**
 * Invents what Slurm would report about the nodes and jobs of a sample. Each node also has a job that Fulcrum does not
 * manage.
 */
final class SampleSlurm {
    private static final int PROCESSORS_PER_JOB = 2;
    private static final int WAITING_PER_NODE = 3;
    private static final int FIRST_UNMANAGED_ID = 900_000;

    private SampleSlurm() {}

    static SlurmOverview overview(ClusterSnapshot snapshot, Map<String, List<JobSnapshot>> jobsByHome) {
        Map<String, SlurmOverview.Node> nodes = new HashMap<>();
        for (NodeSnapshot node : snapshot.nodes()) {
            List<SlurmOverview.Job> jobs = new ArrayList<>();
            jobsByHome
                    .getOrDefault(node.name(), List.of())
                    .forEach(job -> jobs.add(job(job.key().pid(), "run.sh", job.user(), snapshot.takenAt())));
            jobs.add(job(FIRST_UNMANAGED_ID + nodes.size(), "jupyter", "ada", snapshot.takenAt()));
            int processors = (int) node.cpuCount();
            int allocated = (int)
                    Math.min(Math.max(0, processors - node.guests()), Math.ceil(node.demand()) + PROCESSORS_PER_JOB);
            nodes.put(
                    node.name(),
                    new SlurmOverview.Node(
                            (allocated == processors ? "allocated" : "mixed")
                                    + (node.availability().isOpen() ? "" : "+drain"),
                            node.availability().reason(),
                            processors,
                            allocated,
                            node.memoryTotalBytes(),
                            node.memoryTotalBytes() / processors * allocated / 4 * 3,
                            jobs.size(),
                            jobs));
        }
        return new SlurmOverview(snapshot.takenAt(), "", (long) WAITING_PER_NODE * nodes.size(), nodes);
    }

    private static SlurmOverview.Job job(int id, String name, String user, Instant now) {
        return new SlurmOverview.Job(
                Integer.toString(id),
                Integer.toString(id),
                name,
                user,
                "running",
                1,
                PROCESSORS_PER_JOB,
                Optional.of(now.plus(Duration.ofMinutes(5 + id * 37L % 600))));
    }

    /** Returns a stored job that waits in the queue, as a node reports it. */
    static JobSnapshot stored(String node, Instant now) {
        return new JobSnapshot(
                new JobKey("j-stored", node, 0),
                "slurm/1742 folding",
                "stored",
                "grace",
                "fold.sh",
                List.of(),
                now.minus(Duration.ofHours(9)),
                Optional.empty(),
                "it waits in Slurm's queue: Resources",
                List.of(),
                Optional.of(new JobSnapshot.Image(now.minusSeconds(40), 3L << 30, true)),
                "1742",
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
