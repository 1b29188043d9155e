package org.fulcrum.views.kit.data;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.runtime.api.job.RoomDecision;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.api.reboot.RebootProgress;

/**
 * The facts that snapshots lack, because the console must ask nodes for them. Immutable.
 *
 * @param jobs by home node
 * @param access name and role of the console's user
 * @param partners whose guests each node accepts, by node
 * @param slurm empty if the site has no Slurm
 * @param formerJobs the latest jobs that their nodes no longer list, by id
 * @param rooms the plans for waiting Slurm jobs, the latest first
 * @param outlooks by node; steady nodes are left out
 */
public record ClusterDetails(
        Map<String, HomeJobs> jobs,
        Access access,
        Map<String, NodePartners> partners,
        Optional<SlurmOverview> slurm,
        RebootProgress reboot,
        Map<String, JobSnapshot> formerJobs,
        List<RoomDecision> rooms,
        Map<String, NodeOutlook> outlooks) {
    /** The details before the first answer. */
    public static final ClusterDetails NONE = new ClusterDetails(Map.of(), Access.UNKNOWN, Map.of());

    /** Copies the maps. */
    public ClusterDetails {
        jobs = Map.copyOf(jobs);
        partners = Map.copyOf(partners);
        formerJobs = Map.copyOf(formerJobs);
    }

    /** Creates the details of a site without Slurm and without a reboot. */
    public ClusterDetails(Map<String, HomeJobs> jobs, Access access, Map<String, NodePartners> partners) {
        this(jobs, access, partners, Optional.empty(), RebootProgress.NONE, Map.of(), List.of(), Map.of());
    }

    /** Returns the details of an earlier time, of which only the jobs are known. */
    public static ClusterDetails ofPast(List<JobSnapshot> jobs) {
        return new ClusterDetails(
                jobs.stream()
                        .collect(Collectors.groupingBy(
                                job -> job.key().home(),
                                Collectors.collectingAndThen(
                                        Collectors.toList(), own -> new HomeJobs(own, Map.of(), Optional.empty())))),
                Access.UNKNOWN,
                Map.of());
    }
}
