package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.caller.Pumps;
import org.fulcrum.runtime.job.copy.ConnectionResets;
import org.fulcrum.runtime.job.copy.FrozenCopy;
import org.fulcrum.runtime.job.copy.KeptFiles;
import org.fulcrum.runtime.job.examination.ProvenDirectories;
import org.fulcrum.runtime.job.increment.NodeIncrements;
import org.fulcrum.runtime.job.network.PartNetwork;
import org.fulcrum.runtime.job.network.PartNetworks;
import org.fulcrum.runtime.job.network.PartPeers;
import org.fulcrum.runtime.job.protection.Guards;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.store.JobStore;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.mailbox.JobMailboxes;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.ManagedProcesses;
import org.fulcrum.runtime.move.rules.Admission;
import org.fulcrum.runtime.move.rules.EngineSettings;
import org.fulcrum.runtime.move.rules.MoveEstimate;
import org.fulcrum.runtime.move.steps.DeputyChanges;
import org.fulcrum.runtime.move.steps.MoveActivities;
import org.fulcrum.runtime.move.steps.MoveContext;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.wire.Frames;

/**
 * The parts of a node that all moves of jobs use.
 *
 * @param bringHome starts the homecoming of a process
 */
public record JobContext(
        EngineSettings settings,
        MoveContext moves,
        Admission admission,
        ManagedProcesses processes,
        IntFunction<CompletableFuture<MoveResult>> bringHome,
        DeputyChanges deputies,
        Agent.Programs programs,
        Pumps pumps,
        Guards guards,
        NodeIncrements increments,
        KeptFiles keptFiles,
        ProvenDirectories provenDirectories,
        PartNetworks networks,
        Supplier<PartPeers> parts,
        MoveEstimate estimate,
        MoveActivities activities,
        NeighbourJobs neighbours,
        JobHome home) {

    public String self() {
        return settings.nodeName();
    }

    InetSocketAddress streamPort(String node) throws IOException {
        return home.streamPort(node).orElseThrow(() -> new IOException(node + " is not present in this site"));
    }

    public JobLink connect(String node) throws IOException {
        InetSocketAddress port = streamPort(node);
        return new JobLink(moves.server()
                .client()
                .open(
                        port.getHostString(),
                        port.getPort(),
                        Identity.node(settings.site(), node),
                        Frames.PURPOSE_JOB_MOVE));
    }

    /** Starts an agent that sees the files of this node, or with a keeper those of its job. */
    public UserAgent agentOf(JobUser user, int keeperPid) {
        return new UserAgent(Agent.start(programs), user, keeperPid);
    }

    /** Returns the job network of a part that has run on this node. */
    Optional<PartNetwork> networkOf(Job job) {
        return networks.ofRunning(job.id()).filter(network -> network.job().epoch() == job.epoch());
    }

    FrozenCopy copyOf(MoveRecord record) {
        return new FrozenCopy(settings.runDirectory().resolve("frozen-jobs").resolve(record.moveId()));
    }

    ConnectionResets resetsOf(MoveRecord record) {
        return new ConnectionResets(record.job(), copyOf(record), () -> agentOf(record.user(), 0));
    }

    JobMailboxes mailboxesOf(MoveRecord record) {
        return new JobMailboxes(moves.mailboxes(), record.user());
    }

    Optional<ManagedProcess> managed(int pid) {
        try {
            return Optional.of(processes.get(pid)).filter(ManagedProcess::exists);
        } catch (OperatorException unmanaged) {
            return Optional.empty();
        }
    }

    /** Returns why this node can neither send nor receive jobs. */
    public Optional<Reason> rootBlocker() {
        return DefaultPaths.uid() == 0
                ? Optional.empty()
                : Optional.of(Obstacle.REFUSED.blocker(self() + " runs without root, so it cannot move whole jobs"));
    }

    /** Returns whether the job's first process on this node has become a stub, which may have ended since. */
    public boolean hasStub(MoveRecord record) {
        return record.leavesFirstHome() && !home.batchSystemOf(record.job()).standsInForJob();
    }

    /** Returns the checkpoint directory. */
    public JobStore store() throws JobRefused {
        return home.store()
                .orElseThrow(() -> new JobRefused(
                        Obstacle.STORAGE,
                        self() + " has no checkpoint.directory; an administrator must set it on all nodes"));
    }

    /** Connects to the other side of a move, reports the state of this node, and returns the state there. */
    public JobHandover report(MoveRecord record) throws IOException {
        if (record.image().isEmpty()) {
            try (JobLink link = connect(record.peer())) {
                return link.report(record);
            }
        }
        if (record.state() == JobHandover.FROZEN) {
            return JobHandover.DISCARDED; // only the commit of this node makes a draft a stored job
        }
        try (UserAgent agent = agentOf(record.user(), 0)) {
            return ImageLease.report(
                    store().open(agent, record.image()).follow(record.state(), record.moveId()),
                    record.state(),
                    record.moveId());
        }
    }

    void reached(JobFaultPoint point) {
        moves.faults().reached(point);
    }
}
