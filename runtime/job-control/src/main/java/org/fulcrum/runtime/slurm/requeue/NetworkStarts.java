package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.net.PeerCredentials;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.remotestart.CallerRights;
import org.fulcrum.runtime.slurm.InnerSlurm;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.allocation.HandoverWarnings;
import org.fulcrum.runtime.slurm.allocation.NetworkChoice;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;

/**
 * Starts the jobs of Slurm that get a job network. The proxy first asks for the job's id, starts the holders with it,
 * and then asks for the parts. Thread-safe.
 */
public final class NetworkStarts {
    /** The beginning of each warning about a job that must start without its network. */
    private static final String WITHOUT = "the job runs without a job network: ";

    private final SlurmContext context;
    private final Map<ProcessId, Job> planned = new ConcurrentHashMap<>();

    /** The answer to a proxy that has started the holders. */
    public record Result(boolean hasStarted, Optional<String> warning) {}

    NetworkStarts(SlurmContext context) {
        this.context = context;
    }

    /** Returns whether the job of a proxy gets a job network. */
    NetworkChoice choiceFor(SlurmAllocation proxy) {
        return NetworkChoice.of(
                proxy::variable,
                context.slurmPorts().rules().get().movablePartitions(),
                () -> !proxy.variable(SlurmProtection.VARIABLE).isEmpty()
                        && (!proxy.variable("SLURM_JOB_NUM_NODES").equals("1")
                                || HandoverWarnings.containsSrun(scriptOf(proxy))),
                context.local().hasRdma());
    }

    /** Returns the batch script of a proxy; empty if Slurm does not say where it is. */
    private String scriptOf(SlurmAllocation proxy) {
        try {
            return context.script(context.cluster().settings().get(SlurmProtection.SETTINGS_AGE), proxy.slurmId());
        } catch (IOException noAnswer) {
            return "";
        }
    }

    /** Stores the job that a proxy will start, and returns its id. */
    String plan(int proxyPid, Job job) {
        planned.keySet().removeIf(other -> !other.isAlive());
        planned.put(ProcessId.of(proxyPid), job);
        return job.id();
    }

    /** Starts the parts of the job that the calling proxy has planned. */
    public Result start(PeerCredentials caller) {
        Job job = planned.remove(ProcessId.of(caller.pid()));
        try {
            if (job == null) {
                throw new IOException("the daemon of this node has just restarted");
            }
            SlurmJob slurmJob = context.slurm()
                    .job(job.slurmId())
                    .filter(found -> found.owner().uid() == job.uid())
                    .orElseThrow(() -> new IOException("the controller does not know the job"));
            if (slurmJob.demands().hasDevices() || slurmJob.demands().isHeterogeneous()) {
                throw new IOException("it is heterogeneous, or has generic resources, such as GPUs");
            }
            InnerSlurm inner = InnerSlurm.of(context.cluster().settings().get(Duration.ZERO));
            List<String> nodes = context.peers().nodesOf(slurmJob);
            if (nodes.size() > Part.MAX_COUNT || !nodes.getFirst().equals(context.self())) {
                throw new IOException(
                        "it has more than " + Part.MAX_COUNT + " nodes, or its script does not run on the first one");
            }
            List<Integer> processors = InnerSlurm.processorsPerNode(context.local()
                    .allocationOf(caller.pid())
                    .map(proxy -> proxy.variable("SLURM_JOB_CPUS_PER_NODE"))
                    .orElse(""));
            if (processors.size() != nodes.size()) {
                throw new IOException("SLURM_JOB_CPUS_PER_NODE does not describe its nodes");
            }
            return new Result(
                    true,
                    context
                            .moves()
                            .parts()
                            .startScript(
                                    job,
                                    nodes,
                                    CallerRights.of(caller),
                                    parts -> inner.allocate(parts, processors),
                                    first -> inner.variables(first, slurmJob.demands()))
                            .stream()
                            .findFirst());
        } catch (IOException | OperatorException e) {
            return new Result(false, Optional.of(WITHOUT + Failures.describe(e)));
        }
    }
}
