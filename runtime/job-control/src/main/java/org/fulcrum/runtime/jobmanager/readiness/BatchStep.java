package org.fulcrum.runtime.jobmanager.readiness;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.security.Account;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.JobGroups;
import org.fulcrum.runtime.slurm.SlurmJob;

/**
 * The processes of a batch script that no daemon has registered, as Slurm's cgroups show them.
 *
 * @param job describes the script as a job
 * @param proxy Fulcrum's proxy, if the script has one
 */
record BatchStep(Job job, JobGroups groups, Optional<BatchProxy> proxy) {
    private static final String STEP = "step_batch";
    private static final Set<String> HELPERS = Set.of("fulcrum-slurm", "fulcrum-witness");
    private static final Pattern OPT_OUT = Pattern.compile("\\n#FULCRUM[ \\t]+off(?!\\p{Alnum})");
    private static final Pattern CONTAINER_VARIABLE =
            Pattern.compile("SLURM_CONTAINER|.*(?i:pyxis_container_(image|name))");

    /** Finds the script of a job. The first pid is 0 if this node does not run the script. */
    static BatchStep find(String node, SlurmJob slurmJob, JobGroups groups) {
        Set<Integer> members = members(groups);
        int first = members.stream()
                .filter(pid -> ProcFs.parent(pid).filter(members::contains).isEmpty())
                .min(Comparator.comparingLong(
                                (Integer pid) -> ProcFs.startTime(pid).orElse(Long.MAX_VALUE))
                        .thenComparing(pid -> pid))
                .orElse(0);
        int uid = slurmJob.owner().uid();
        Job job = new Job(
                Job.SLURM_PREFIX + slurmJob.handle(),
                "",
                "",
                uid,
                userName(uid, groups),
                slurmJob.times().startSeconds() * 1000,
                1,
                first,
                ProcFs.startTime(first).orElse(0L),
                0,
                slurmJob.id());
        return new BatchStep(job, groups, BatchProxy.find(node, job));
    }

    private static String userName(int uid, JobGroups groups) {
        return groups.processes("step_*").stream()
                .filter(pid -> ProcFs.realId(pid, "Uid").equals(Optional.of(uid)))
                .flatMap(pid ->
                        ProcessHandle.of(pid).flatMap(process -> process.info().user()).stream())
                .findFirst()
                .orElse(Account.unknown(uid).name());
    }

    /** Returns the script and all that it has started. */
    Set<Integer> members() {
        return members(groups);
    }

    private static Set<Integer> members(JobGroups groups) {
        return groups.processes(STEP).stream()
                .filter(pid -> ProcFs.status(pid, "Name")
                        .filter(name -> !name.startsWith("slurmstepd") && !HELPERS.contains(name))
                        .isPresent())
                .collect(Collectors.toSet());
    }

    /** Returns the proxy, or else the script, which has the same variables and mounts. */
    Optional<BatchProxy> task() {
        return proxy.or(
                () -> Optional.of(new BatchProxy(job.firstPid(), groups, STEP)).filter(_ -> job.firstPid() != 0));
    }

    /**
     * Returns whether the job has state that only the daemon knows: it has moved, is protected, or has a job network.
     */
    boolean needsDaemon() {
        return holdsPart()
                || proxy.isPresent()
                        && ProcFs.parent(job.firstPid())
                                .flatMap(parent -> ProcFs.status(parent, "Name"))
                                .filter(HELPERS::contains)
                                .isEmpty();
    }

    /** Returns whether a step of the job holds a part of its job network on this node. */
    boolean holdsPart() {
        return groups.processes("step_[0-9]*").stream()
                .anyMatch(pid ->
                        ProcFs.status(pid, "Name").filter(HELPERS::contains).isPresent());
    }

    /** Returns why the plugin would not give this job a proxy. job_submit.lua has the same rules. */
    Optional<String> proxyObstacle(String script) {
        Map<String, String> variables = ProcFs.environment(job.firstPid());
        if (proxy.isPresent()) {
            return Optional.empty();
        }
        if (OPT_OUT.matcher(script).find() || "off".equals(variables.get("FULCRUM_PROXY"))) {
            return Optional.of("the user has opted out; remove `#FULCRUM off` or FULCRUM_PROXY=off");
        }
        return Optional.of(
                        "the job uses sbatch --container or Pyxis; start the container from an ordinary batch script")
                .filter(_ -> variables.keySet().stream().anyMatch(CONTAINER_VARIABLE.asMatchPredicate()));
    }
}
