package org.fulcrum.runtime.slurm.allocation;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.JobUnits;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.InterimGroup;
import org.fulcrum.runtime.slurm.JobGroups;
import org.fulcrum.runtime.slurm.StepHistory;

/** An allocation on a real node. */
record ProxyAllocation(BatchProxy proxy) implements SlurmAllocation {
    @Override
    public String slurmId() {
        return proxy.job().id();
    }

    @Override
    public String variable(String name) {
        return proxy.variable(name);
    }

    @Override
    public boolean awaits(String jobId) {
        return proxy.awaits(jobId);
    }

    @Override
    public boolean hasSeparateErrors() {
        return SlurmOutput.hasSeparateErrors(proxy);
    }

    @Override
    public String errorFile() {
        return SlurmOutput.errorFile(proxy);
    }

    @Override
    public boolean survivesStoring() {
        return proxy.survivesStoring();
    }

    @Override
    public boolean wasWarned() {
        return proxy.wasWarned();
    }

    @Override
    public boolean hasOwnIds() {
        return proxy.hasOwnIds(JobUnits.parent());
    }

    @Override
    public boolean isSuspended() {
        return JobGroups.isFrozen(proxy.pid());
    }

    @Override
    public boolean hasPrivateDirectories() {
        return proxy.hasOwnMounts(JobUnits.parent());
    }

    @Override
    public boolean hasRunningStep(Job job) {
        return proxy.hasRunningStep(job);
    }

    @Override
    public long lastStepSeconds() {
        return new StepHistory(proxy.job()).lastChangeSeconds();
    }

    /** Processes start and end meanwhile, so each suspect is checked twice. */
    @Override
    public Optional<Integer> strayProcess(Supplier<Set<Integer>> members) {
        Set<Integer> others = proxy.followers();
        others.removeAll(members.get());
        return others.stream()
                .filter(pid -> ProcessId.of(pid).isAlive()
                        && !ProcFs.status(pid, "Name").orElse("fulcrum-").startsWith("fulcrum-")
                        && !members.get().contains(pid)
                        && ProcessId.of(pid).isAlive())
                .findFirst();
    }

    @Override
    public List<String> bindingWarnings() {
        return HandoverWarnings.ofBindings(proxy);
    }

    @Override
    public Set<String> sharedOutputs() throws IOException {
        return SlurmOutput.ofWholeArray(proxy);
    }

    @Override
    public void detach(Job job) throws IOException {
        MachineSlurm.interimOf(job).takeFrom(proxy);
    }

    @Override
    public void end() {
        ProcessId.of(proxy.pid()).signal(SIGKILL);
    }

    @Override
    public void attach(Job job, boolean isNew) throws IOException {
        InterimGroup interim = MachineSlurm.interimOf(job);
        Set<Integer> processes = isNew ? interim.processes() : Set.of();
        interim.giveTo(proxy);
        processes.forEach(proxy::shareProcessors);
    }
}
