package org.fulcrum.runtime.slurm.requeue;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.JobParticipant;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.PartLink;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.network.TcpTable;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.ProcessorMasks;
import org.fulcrum.runtime.linux.proc.Scheduling;
import org.fulcrum.runtime.linux.sys.ChildProcesses;
import org.fulcrum.runtime.linux.sys.JobUnits;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.InnerSlurm;
import org.fulcrum.runtime.slurm.InnerSlurmChecks;
import org.fulcrum.runtime.slurm.JobGroups;
import org.fulcrum.runtime.slurm.allocation.SlurmOutput;

/** Slurm in the move of one job, on one node. The job's processes live in the control groups of its allocation. */
final class SlurmParticipant implements BatchSystem, JobParticipant {
    private static final long PROXY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long PROXY_POLL_NANOS = 100_000_000;

    /** See ioctl_ns(2). */
    private static final int NS_GET_USERNS = 0xb701;

    private final String self;
    private final Job job;
    private final Supplier<Optional<BatchProxy>> task;
    private List<Path> keeperGroups = List.of();
    private BitSet processors = new BitSet();

    SlurmParticipant(String self, Job job) {
        this(self, job, () -> BatchProxy.find(self, job));
    }

    /** {@code task} returns the proxy, or the process that a survey takes for it. */
    SlurmParticipant(String self, Job job, Supplier<Optional<BatchProxy>> task) {
        this.task = task;
        this.self = self;
        this.job = job;
    }

    @Override
    public JobParticipant participant() {
        return this;
    }

    /** The proxy of the batch script does that. */
    @Override
    public boolean standsInForJob() {
        return true;
    }

    /** The proxy and its parent, which is slurmstepd. */
    @Override
    public Set<Integer> standIns() {
        return task.get().stream()
                .flatMap(proxy -> Stream.concat(Stream.of(proxy.pid()), ProcFs.parent(proxy.pid()).stream()))
                .collect(Collectors.toSet());
    }

    @Override
    public boolean keepsLimits() {
        return true;
    }

    @Override
    public long memoryLimitBytes() {
        return JobGroups.of(job.firstPid()).map(JobGroups::limitBytes).orElse(0L);
    }

    @Override
    public OptionalInt mountModel() {
        return task.get().filter(proxy -> proxy.hasOwnMounts(JobUnits.parent())).stream()
                .mapToInt(BatchProxy::pid)
                .findFirst();
    }

    /** Slurm puts the batch script at the same path on each node. */
    @Override
    public boolean provides(String path) {
        return path.matches(".*/job0*" + job.slurmId() + "/slurm_script");
    }

    @Override
    public Predicate<String> directoriesOfOtherJobs() {
        return PrologDirectories.ofOtherJobs(
                ProcFs.environment(job.firstPid()).getOrDefault("TMPDIR", ""), job.slurmId());
    }

    /**
     * The kernel charges memory to the group that a process has when it gets the memory. So this must come first. With
     * the proxy's mounts, the job's files lie in the private directories that Slurm removes at the job's end.
     */
    @Override
    public void beforeBuild(Agent ancestor) throws IOException {
        BatchProxy proxy = awaitProxy(found -> found.awaits(job.id()));
        keeperGroups = JobGroups.groupsOf(ancestor.localPid());
        proxy.admit(ancestor.localPid());
        proxy.shareProcessors(ancestor.localPid());
        processors = BitSet.valueOf(Scheduling.processorsOf(proxy.pid()));
        enterMounts(proxy, ancestor);
    }

    @Override
    public void enterMounts(Agent root) throws IOException {
        enterMounts(awaitProxyOfPart(), root);
    }

    private static void enterMounts(BatchProxy proxy, Agent ancestor) throws IOException {
        int mounts = ancestor.require("finding the proxy", Nr.OPEN, "/proc/" + proxy.pid() + "/ns/mnt", O_RDONLY);
        if (proxy.hasOwnMounts(JobUnits.parent()) && isOfNode(ancestor, mounts)) {
            ancestor.require("entering the mounts of the allocation", Nr.SETNS, mounts, CLONE_NEWNS);
        }
        ancestor.call(Nr.CLOSE, mounts);
    }

    /**
     * Root must not build in mounts that a user has made. The proxy belongs to the user, so its pid alone proves
     * nothing.
     */
    private static boolean isOfNode(Agent ancestor, int mounts) throws IOException {
        int owner = ancestor.require("finding the owner of the proxy's mounts", Nr.IOCTL, mounts, NS_GET_USERNS);
        try {
            return Files.isSameFile(
                    Path.of("/proc/" + ancestor.localPid() + "/fd/" + owner),
                    Path.of("/proc/" + JobUnits.parent() + "/ns/user"));
        } finally {
            ancestor.call(Nr.CLOSE, owner);
        }
    }

    private BatchProxy awaitProxyOfPart() throws IOException {
        return awaitProxy(found -> job.position() == 0 || found.awaits(job.id()));
    }

    /** Returns the proxy that waits for a job on this node. Waits up to 20 s for its start. */
    private BatchProxy awaitProxy(Predicate<BatchProxy> isMeant) throws IOException {
        long deadline = System.nanoTime() + PROXY_TIMEOUT_NANOS;
        do {
            Optional<BatchProxy> proxy = BatchProxy.find(self, job).filter(isMeant);
            if (proxy.isPresent()) {
                return proxy.get();
            }
            LockSupport.parkNanos(PROXY_POLL_NANOS);
        } while (System.nanoTime() - deadline < 0);
        throw new IOException("Slurm has not started job " + job.slurmId() + " on " + self + " within 20 s");
    }

    /** The numbers of the CPUs in the new allocation differ. If the old ones are unknown, a thread gets all CPUs. */
    @Override
    public CapturedProcess adapt(CapturedProcess sent, BitSet oldProcessors) {
        return sent.with(sent.image()
                .mapThreads(thread -> ProcessorMasks.withMask(
                        thread,
                        ProcessorMasks.translate(thread.scheduling().processorMask(), oldProcessors, processors))));
    }

    /**
     * The keeper must store the status of a job that Slurm kills. The guard must renew the lease of a job that Slurm
     * suspends.
     */
    @Override
    public void afterBuild(int helperPid) throws IOException {
        JobGroups.move(helperPid, keeperGroups);
    }

    @Override
    public boolean mayRestartJob() {
        return true;
    }

    @Override
    public boolean storesFirstPartLast() {
        return true;
    }

    @Override
    public boolean hasWrittenLast(UserAgent agent, String path, long end) {
        return BatchProxy.find(self, job)
                .filter(proxy -> SlurmOutput.hasNoOtherWriter(proxy, agent, path, end))
                .isPresent();
    }

    /** The parent of the first part is its witness, which must end with the allocation. */
    @Override
    public void afterStart(int firstPid) throws IOException {
        BatchProxy proxy = awaitProxyOfPart();
        if (job.position() == 0) {
            proxy.admit(ProcFs.parent(firstPid).orElseThrow(() -> new IOException("the script has ended")));
        }
        proxy.admit(firstPid);
        proxy.shareProcessors(firstPid);
    }

    @Override
    public void checkRestart(List<FrozenProcess> processes, PartLink link, JobFindings findings) {
        InnerSlurmChecks.check(processes, TcpTable.of(link.namespace()), findings);
    }

    /** The inner slurmstepd overwrites its environment with its title. */
    @Override
    public boolean hasUnmarkedOrphans() {
        return true;
    }

    @Override
    public String withoutNetwork() {
        return "submit the job with FULCRUM_NETWORK=off";
    }

    @Override
    public Optional<Tools> tools() throws IOException {
        if (ChildProcesses.find("srun").isEmpty()) {
            throw new JobRefused(Obstacle.SLURM, self + " has no srun");
        }
        return Optional.of(InnerSlurm.tools());
    }
}
