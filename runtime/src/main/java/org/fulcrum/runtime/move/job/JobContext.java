package org.fulcrum.runtime.move.job;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.ManagedProcesses;
import org.fulcrum.runtime.move.rules.Admission;
import org.fulcrum.runtime.move.rules.EngineSettings;
import org.fulcrum.runtime.move.rules.MoveEstimate;
import org.fulcrum.runtime.move.steps.MoveActivities;
import org.fulcrum.runtime.move.steps.MoveContext;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.platform.job.JobUser;
import org.fulcrum.runtime.platform.job.Obstacle;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.wire.Frames;

/**
 * The parts of a node that all moves of jobs use.
 *
 * @param bringHome starts the homecoming of a process
 */
record JobContext(
        EngineSettings settings,
        MoveContext moves,
        Admission admission,
        ManagedProcesses processes,
        IntFunction<CompletableFuture<MoveResult>> bringHome,
        Agent.Programs programs,
        Pumps pumps,
        MoveEstimate estimate,
        MoveActivities activities,
        NeighbourJobs neighbours,
        JobHome home) {

    String self() {
        return settings.nodeName();
    }

    InetSocketAddress streamPort(String node) throws IOException {
        return home.streamPort(node).orElseThrow(() -> new IOException(node + " is not present in this site"));
    }

    JobLink connect(String node) throws IOException {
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
    UserAgent agentOf(JobUser user, int keeperPid) {
        return new UserAgent(Agent.start(programs), user, keeperPid);
    }

    Optional<ManagedProcess> managed(int pid) {
        try {
            return Optional.of(processes.get(pid)).filter(ManagedProcess::exists);
        } catch (OperatorException unmanaged) {
            return Optional.empty();
        }
    }

    /** Returns why this node can neither send nor receive jobs. */
    Optional<Reason> rootBlocker() {
        return DefaultPaths.uid() == 0
                ? Optional.empty()
                : Optional.of(Obstacle.REFUSED.blocker(self() + " runs without root, so it cannot move whole jobs"));
    }

    void reached(JobFaultPoint point) {
        moves.faults().reached(point);
    }
}
