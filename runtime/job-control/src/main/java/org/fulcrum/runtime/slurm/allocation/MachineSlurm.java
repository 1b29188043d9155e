package org.fulcrum.runtime.slurm.allocation;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGTERM;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.network.PartMounts;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.InnerSlurm;
import org.fulcrum.runtime.slurm.InterimGroup;
import org.fulcrum.runtime.slurm.JobGroups;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.StatusLinks;
import org.fulcrum.runtime.slurm.StepHistory;
import org.fulcrum.runtime.slurm.node.SlurmWatch;

/** Slurm on a real node. */
public record MachineSlurm(String self, SlurmWatch watch, StatusLinks statusLinks) implements LocalSlurm {
    /** Time between SIGTERM and SIGKILL for a job that Slurm has ended, as Slurm's default. */
    private static final int KILL_WAIT_MILLIS = 30_000;

    static InterimGroup interimOf(Job job) {
        return new InterimGroup(job.uid(), job.slurmId());
    }

    @Override
    public boolean isInstalled() {
        return SlurmController.isInstalled();
    }

    @Override
    public boolean isPresent() {
        return watch.isPresent();
    }

    @Override
    public boolean awaitsShutdown() {
        return watch.node().filter(SlurmNode::awaitsShutdown).isPresent();
    }

    @Override
    public void catchUpWith(SlurmNode node) {
        if (node.awaitsShutdown() != awaitsShutdown()) {
            watch.awaitRefresh();
        }
    }

    @Override
    public void keepOpen(String jobId, boolean isNeeded) {
        if (isNeeded) {
            watch.undrainingJobs().add(jobId);
        } else {
            watch.undrainingJobs().remove(jobId);
        }
    }

    @Override
    public Optional<SlurmAllocation> allocationOf(Job job) {
        return BatchProxy.find(self, job).map(ProxyAllocation::new);
    }

    @Override
    public Optional<SlurmAllocation> allocationOf(int pid) {
        return BatchProxy.of(pid).map(ProxyAllocation::new);
    }

    @Override
    public void recordSteps(int pid) {
        JobGroups.of(pid).map(StepHistory::new).ifPresent(StepHistory::begin);
    }

    @Override
    public String script(SlurmSettings settings, String slurmId) {
        return settings.batchScript(self, slurmId);
    }

    @Override
    public boolean isFrozen(Job job) {
        return JobGroups.isFrozen(job.firstPid());
    }

    @Override
    public boolean hasSrunOfSite(Set<Integer> pids) {
        return pids.stream().anyMatch(InnerSlurm::isSrunOfSite);
    }

    @Override
    public Optional<String> handlerAmong(Set<Integer> pids) {
        return OwnHandlers.firstAmong(pids);
    }

    @Override
    public boolean hasRdma() {
        return PartMounts.hidesAdapters();
    }

    @Override
    public long memoryBytes(Job job) {
        return JobGroups.of(job.firstPid()).map(JobGroups::anonymousBytes).orElse(0L);
    }

    @Override
    public boolean runsEpilog() {
        return SlurmController.hasLocalProcess("fulcrum-epilog");
    }

    @Override
    public boolean isDetached(Job job) throws IOException {
        return interimOf(job).exists();
    }

    @Override
    public void setFrozen(Job job, boolean isFrozen) throws IOException {
        interimOf(job).setFrozen(isFrozen);
    }

    @Override
    public void terminate(Job job) throws IOException {
        setFrozen(job, false);
        if (interimOf(job).processes().contains(job.firstPid())) {
            ProcessId first = new ProcessId(job.firstPid(), job.firstStartTicks());
            first.signal(SIGTERM);
            first.awaitEnd(KILL_WAIT_MILLIS);
        }
    }

    @Override
    public void killDetached(Job job) throws IOException {
        interimOf(job).clear();
    }

    @Override
    public void removeDetached(Job job) throws IOException {
        interimOf(job).remove();
    }

    @Override
    public Path publishStatus(Path file) throws IOException {
        return statusLinks.publish(file);
    }
}
