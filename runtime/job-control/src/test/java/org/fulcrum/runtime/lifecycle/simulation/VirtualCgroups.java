package org.fulcrum.runtime.lifecycle.simulation;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.allocation.LocalSlurm;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;

/** Slurm's processes on one node. {@code openFor} has the jobs for which the node must stay open in Slurm. */
record VirtualCgroups(VirtualMachine machine, Set<String> openFor) implements LocalSlurm {
    static List<JobCopy> detached(VirtualMachine machine, Job job) {
        return machine.copies.stream()
                .filter(copy -> copy.isAlive
                        && copy.hasBeenDetached
                        && copy.allocation.isEmpty()
                        && copy.job.slurmId().equals(job.slurmId()))
                .toList();
    }

    Optional<VirtualProxy> proxyOf(Job job) {
        return machine.proxies.stream()
                .filter(proxy -> proxy.isAlive()
                        && proxy.slurmId().equals(job.slurmId())
                        && (proxy.position == 0) == (job.position() == 0))
                .findFirst();
    }

    void passOnDrain() {
        if (openFor.isEmpty() && machine.cluster.slurm.isUp()) {
            machine.cluster.slurm.model.setDrained(machine.name, machine.drain.isPresent());
        }
    }

    @Override
    public boolean isInstalled() {
        return machine.cluster.hasSlurm;
    }

    @Override
    public boolean isPresent() {
        return isInstalled();
    }

    @Override
    public boolean awaitsShutdown() {
        return false;
    }

    @Override
    public void catchUpWith(SlurmNode node) {}

    @Override
    public void keepOpen(String jobId, boolean isNeeded) {
        if (isNeeded) {
            openFor.add(jobId);
        } else {
            openFor.remove(jobId);
        }
    }

    @Override
    public Optional<SlurmAllocation> allocationOf(Job job) {
        return proxyOf(job).map(proxy -> proxy);
    }

    @Override
    public Optional<SlurmAllocation> allocationOf(int pid) {
        return machine.proxies.stream()
                .filter(proxy -> proxy.pid == pid && proxy.isAlive())
                .findFirst()
                .map(proxy -> proxy);
    }

    @Override
    public void recordSteps(int pid) {}

    @Override
    public String script(SlurmSettings settings, String slurmId) {
        return "";
    }

    @Override
    public boolean isFrozen(Job job) {
        return machine.copyOf(job).filter(copy -> copy.isSuspended).isPresent();
    }

    @Override
    public boolean hasSrunOfSite(Set<Integer> pids) {
        return false;
    }

    @Override
    public Optional<String> handlerAmong(Set<Integer> pids) {
        return Optional.of("bash").filter(_ -> machine.cluster.jobsHandleSigterm);
    }

    @Override
    public boolean hasRdma() {
        return false;
    }

    @Override
    public long memoryBytes(Job job) {
        return VirtualMachine.JOB_BYTES;
    }

    @Override
    public boolean runsEpilog() {
        return false;
    }

    @Override
    public boolean isDetached(Job job) {
        return machine.leaving.contains(job.slurmId());
    }

    @Override
    public void setFrozen(Job job, boolean isFrozen) {
        detached(machine, job).forEach(copy -> copy.isSuspended = isFrozen);
    }

    @Override
    public void terminate(Job job) {
        detached(machine, job).forEach(copy -> copy.isSignalled = true);
        killDetached(job);
    }

    @Override
    public void killDetached(Job job) {
        detached(machine, job).forEach(JobCopy::exit);
    }

    @Override
    public void removeDetached(Job job) {
        killDetached(job);
        machine.leaving.remove(job.slurmId());
    }

    @Override
    public Path publishStatus(Path file) {
        return file;
    }
}
