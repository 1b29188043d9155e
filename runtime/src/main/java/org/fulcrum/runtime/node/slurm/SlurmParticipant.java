package org.fulcrum.runtime.node.slurm;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobParticipant;
import org.fulcrum.runtime.linux.proc.ProcessorMasks;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.JobGroups;

/** Slurm in the move of one job, on one node. The job's processes live in the control groups of its allocation. */
final class SlurmParticipant implements JobParticipant {
    private static final long PROXY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long PROXY_POLL_NANOS = 100_000_000;

    private final String self;
    private final Job job;
    private List<Path> keeperGroups = List.of();

    SlurmParticipant(String self, Job job) {
        this.self = self;
        this.job = job;
    }

    /** The proxy of the batch script does that. */
    @Override
    public boolean standsInForJob() {
        return true;
    }

    @Override
    public boolean keepsLimits() {
        return true;
    }

    @Override
    public long memoryLimitBytes() {
        return JobGroups.of(job.firstPid()).map(JobGroups::limitBytes).orElse(0L);
    }

    /** The kernel charges memory to the group that a process has when it gets the memory. So this must come first. */
    @Override
    public void beforeBuild(int ancestorPid) throws IOException {
        BatchProxy proxy = awaitProxy();
        keeperGroups = JobGroups.groupsOf(ancestorPid);
        proxy.admit(ancestorPid);
        proxy.shareProcessors(ancestorPid);
    }

    /** Returns the proxy that waits for a job on this node. Waits up to 20 s for its start. */
    private BatchProxy awaitProxy() throws IOException {
        long deadline = System.nanoTime() + PROXY_TIMEOUT_NANOS;
        do {
            Optional<BatchProxy> proxy =
                    BatchProxy.find(self, job.slurmId(), job.uid()).filter(found -> found.awaits(job.id()));
            if (proxy.isPresent()) {
                return proxy.get();
            }
            LockSupport.parkNanos(PROXY_POLL_NANOS);
        } while (System.nanoTime() - deadline < 0);
        throw new IOException("Slurm has not started job " + job.slurmId() + " on " + self + " within 20 s");
    }

    /** The numbers of the processors in the new allocation differ, so each thread gets all of them. */
    @Override
    public CapturedProcess adapt(CapturedProcess sent) {
        return sent.with(sent.image().mapThreads(thread -> ProcessorMasks.withMask(thread, new byte[0])));
    }

    /** The keeper must store the status of a job that Slurm kills. */
    @Override
    public void afterBuild(int keeperPid) throws IOException {
        JobGroups.move(keeperPid, keeperGroups);
    }
}
