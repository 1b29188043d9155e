package org.fulcrum.runtime.jobmanager.readiness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.readiness.Ability;
import org.fulcrum.runtime.api.readiness.JobReadiness;
import org.fulcrum.runtime.api.readiness.NodeReadiness;
import org.fulcrum.runtime.api.readiness.Prospect;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.WaitingCommands;
import org.fulcrum.runtime.job.examination.JobExaminer;
import org.fulcrum.runtime.job.holding.JobRelays;
import org.fulcrum.runtime.job.move.JobInspection;
import org.fulcrum.runtime.job.scratch.NameSearch;
import org.fulcrum.runtime.job.scratch.PathNames;
import org.fulcrum.runtime.job.scratch.ScratchClaims;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.files.FileHashes;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.JobGroups;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.SlurmSnapshot;
import org.fulcrum.runtime.slurm.requeue.RequeueForecast;
import org.fulcrum.runtime.work.SystemWork;
import org.jspecify.annotations.Nullable;

/**
 * One survey of the jobs of this node: all Slurm jobs, and the other jobs that the daemon manages. Used by one thread.
 */
public final class NodeSurvey {
    private static final int FIRST_USER_ID = 1000;
    private static final String NOT_ROOT = "its processes can be examined only by root";

    private final SurveySettings settings;
    private final Path workDirectory;
    private final boolean hasDaemon;
    private final List<JobInspection> managed;
    private final JobAssessment assessment;
    private final SlurmController slurm;
    private final Set<Integer> seenPids = new HashSet<>();
    private final Map<String, PathNames> namesByJob = new ConcurrentHashMap<>();
    private List<BatchStep> steps = List.of();
    private Agent.@Nullable Programs programs;

    /**
     * Prepares a survey.
     *
     * @param workDirectory receives the helper programs
     * @param managed the jobs of the daemon; empty if the survey runs without a daemon
     */
    public NodeSurvey(SurveySettings settings, Path workDirectory, Optional<List<JobInspection>> managed) {
        this.settings = settings;
        this.workDirectory = workDirectory;
        this.managed = managed.orElse(List.of());
        hasDaemon = managed.isPresent();
        assessment = new JobAssessment(settings);
        slurm = new SlurmController(new SlurmSnapshot(settings.node()));
    }

    /**
     * Examines all jobs.
     *
     * @throws IOException if the node may have Slurm jobs that cannot be listed
     */
    public NodeReadiness run() throws IOException {
        List<JobReadiness> jobs = new ArrayList<>();
        List<String> limits = new ArrayList<>();
        if (isSlurmNode()) {
            jobs.addAll(slurmJobs());
            if (DefaultPaths.uid() != 0 && slurm.settings().hides("jobs")) {
                limits.add("PrivateData hides the jobs of other users; run the survey as root");
            }
        } else if (!hasDaemon) {
            throw new IOException("it is no Slurm node, and no daemon runs there; run the survey on the compute nodes");
        }
        managed.stream()
                .filter(inspection -> !inspection.job().isOfSlurm())
                .forEach(inspection -> jobs.add(otherJob(inspection)));
        if (hasOtherUserProcesses()) {
            limits.add("users run processes outside these jobs, which were not examined");
        }
        if (!settings.isConfigured()) {
            limits.add(
                    "Fulcrum has no configuration, so the survey assumes a checkpoint.directory, and the default of run.scratch");
        }
        return new NodeReadiness(settings.node(), System.currentTimeMillis(), jobs, limits);
    }

    private boolean isSlurmNode() throws IOException {
        boolean hasSlurmd = SlurmController.hasLocalDaemon() || SlurmController.hasLocalStep();
        if (!SlurmController.isInstalled()) {
            if (hasSlurmd) {
                throw new IOException("slurmd runs, but scontrol is not in PATH");
            }
            return false;
        }
        if (!hasSlurmd
                && hasDaemon
                && managed.stream().noneMatch(inspection -> inspection.job().isOfSlurm())) {
            return false;
        }
        boolean isKnown = slurm.node(settings.node()).isPresent();
        if (!isKnown && hasSlurmd) {
            throw new IOException("Slurm has no node " + SlurmController.slurmName(settings.node())
                    + "; set node.name to its name in Slurm");
        }
        return isKnown;
    }

    private List<JobReadiness> slurmJobs() throws IOException {
        Map<String, JobGroups> groups =
                JobGroups.onNode(settings.node()).stream().collect(Collectors.toMap(JobGroups::id, found -> found));
        groups.values().forEach(found -> seenPids.addAll(found.processes("step_*")));
        List<SlurmJob> slurmJobs = slurm.jobs();
        steps = slurmJobs.stream()
                .map(job -> BatchStep.find(
                        settings.node(), job, groups.getOrDefault(job.id(), new JobGroups(job.id(), List.of()))))
                .toList();
        List<JobReadiness> jobs = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            SlurmJob slurmJob = slurmJobs.get(i);
            BatchStep step = steps.get(i);
            Optional<JobInspection> known = managed.stream()
                    .filter(inspection -> inspection.job().slurmId().equals(slurmJob.id()))
                    .findFirst();
            JobReadiness job =
                    known.isPresent() ? managedJob(slurmJob, step, known.get()) : unmanagedJob(slurmJob, step);
            boolean hasEnded = step.job().firstPid() != 0 && step.members().isEmpty();
            if (!hasEnded) {
                jobs.add(job);
            }
        }
        return jobs;
    }

    private JobReadiness managedJob(SlurmJob slurmJob, BatchStep step, JobInspection inspection) throws IOException {
        Optional<BatchProxy> proxy = BatchProxy.find(settings.node(), inspection.job());
        if (proxy.isEmpty()) { // the script itself has called `fulcrum run`
            return unmanagedJob(slurmJob, step);
        }
        RequeueForecast forecast = new RequeueForecast(
                settings.node(),
                SystemWork.INSTANCE,
                slurm,
                slurm.settings(),
                slurmJob,
                inspection.job(),
                proxy,
                inspection.members());
        return readiness(slurmJob, step, false, check(forecast, inspection), examinerOf(inspection));
    }

    private JobReadiness unmanagedJob(SlurmJob slurmJob, BatchStep step) throws IOException {
        boolean hasProxy = step.proxy().isPresent();
        SlurmSettings site = hasProxy ? slurm.settings() : slurm.settings().afterEnable(settings.node());
        RequeueForecast forecast = new RequeueForecast(
                settings.node(), SystemWork.INSTANCE, slurm, site, slurmJob, step.job(), step.task(), step::members);
        JobInspection inspection = inspectionOf(step, forecast);
        RequeueForecast.Result checks = check(forecast, inspection);
        Optional<String> noProxy = step.proxyObstacle(site.batchScript(settings.node(), slurmJob.id()));
        boolean usesSteps = slurmJob.demands().nodeCount() > 1 || step.groups().runningSteps() > 0;
        if (noProxy.isPresent()) {
            Prospect refused = Prospect.of(List.of(Obstacle.SLURM.blocker(noProxy.get())));
            checks = new RequeueForecast.Result(refused, refused, refused, false);
        } else if (step.needsDaemon()) {
            Prospect unknown = Prospect.unknown(
                    "it has moved, is protected, or has a job network, so only its daemon can examine it");
            checks = new RequeueForecast.Result(unknown, unknown, unknown, false);
        } else if (!hasProxy && usesSteps && slurmJob.isBatch() && forecast.wantsNetwork(settings.slurm())) {
            Prospect unknown = RequeueForecast.NEEDS_NETWORK;
            checks = new RequeueForecast.Result(unknown, unknown, checks.protect(), false);
        }
        boolean isHypothetical = hasDaemon || !hasProxy && !step.holdsPart();
        return readiness(slurmJob, step, isHypothetical, checks, examinerOf(inspection));
    }

    private RequeueForecast.Result check(RequeueForecast forecast, JobInspection inspection) {
        return forecast.check(
                settings.canStore(), settings.slurm(), Optional.of(inspection).filter(_ -> DefaultPaths.uid() == 0));
    }

    private JobReadiness readiness(
            SlurmJob job,
            BatchStep step,
            boolean isHypothetical,
            RequeueForecast.Result checks,
            JobAssessment.Examiner examiner) {
        return new JobReadiness(
                step.job().id(),
                step.job().user(),
                job.demands().processors(),
                job.demands().nodeCount(),
                isHypothetical,
                assessment.answer(Ability.MIGRATE, checks, examiner),
                assessment.answer(Ability.HIBERNATE, checks, examiner),
                assessment.answer(Ability.PROTECT, checks, examiner));
    }

    /** A job outside Slurm has no allocation, so each running process counts as one core. */
    private JobReadiness otherJob(JobInspection inspection) {
        Job job = inspection.job();
        long running = inspection.members().get().stream()
                .filter(pid -> ProcFs.state(pid).equals(Optional.of('R')))
                .count();
        int nodeCount = Math.max(1, job.parts().size());
        RequeueForecast.Result checks = JobAssessment.OUTSIDE_SLURM;
        JobAssessment.Examiner examiner = examinerOf(inspection);
        return new JobReadiness(
                Job.wholeId(job.id()),
                job.user(),
                (int) Math.max(1, running) * nodeCount,
                nodeCount,
                false,
                assessment.answer(Ability.MIGRATE, checks, examiner),
                assessment.answer(Ability.HIBERNATE, checks, examiner),
                assessment.answer(Ability.PROTECT, checks, examiner));
    }

    private JobAssessment.Examiner examinerOf(JobInspection inspection) {
        seenPids.addAll(inspection.members().get());
        return DefaultPaths.uid() == 0 ? assessment.examinerOf(inspection) : _ -> Prospect.unknown(NOT_ROOT);
    }

    private JobInspection inspectionOf(BatchStep step, RequeueForecast forecast) throws IOException {
        if (programs == null) {
            programs = Agent.Programs.unpack(workDirectory);
        }
        // No other node compares files, so no hash is ever computed.
        try (FileHashes hashes = new FileHashes(workDirectory)) {
            JobExaminer.Node node = new JobExaminer.Node(
                    programs,
                    hashes,
                    settings.scratchDirectories(),
                    settings.resetPeers(),
                    new WaitingCommands(),
                    () -> neighboursOf(step),
                    () -> JobRelays.NONE,
                    Optional.empty(),
                    Optional.empty(),
                    true);
            return new JobInspection(node, step.job(), forecast.batchSystem(), step::members, _ -> false);
        }
    }

    private List<ScratchClaims.Claimant> neighboursOf(BatchStep step) {
        return steps.stream()
                .filter(other -> other.job().uid() == step.job().uid()
                        && !other.job().id().equals(step.job().id())
                        && !other.needsDaemon())
                .map(other -> new ScratchClaims.Claimant(
                        other.job().id(),
                        other.job().startedMillis(),
                        true,
                        namesByJob.computeIfAbsent(
                                other.job().id(),
                                _ -> new NameSearch(settings.scratchDirectories()).inProcesses(other.members()))))
                .toList();
    }

    /** Processes that have started since the jobs were listed are recognized by their ancestors or their cgroups. */
    private boolean hasOtherUserProcesses() {
        Set<Integer> own =
                Set.copyOf(ProcFs.withAncestors((int) ProcessHandle.current().pid()));
        return ProcessHandle.allProcesses()
                .map(process -> (int) process.pid())
                .filter(pid -> !own.contains(pid) && ProcFs.realId(pid, "Uid").orElse(0) >= FIRST_USER_ID)
                .anyMatch(pid -> Collections.disjoint(seenPids, ProcFs.withAncestors(pid))
                        && JobGroups.of(pid).isEmpty()
                        && !ProcFs.status(pid, "Name").orElse("fulcrum-").startsWith("fulcrum-")
                        && ProcessId.of(pid).isAlive());
    }
}
