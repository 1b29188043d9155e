package org.fulcrum.runtime.node;

import java.io.IOException;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.move.rules.Peers;
import org.fulcrum.runtime.remotestart.JobConnections;
import org.fulcrum.runtime.remotestart.JobTickets;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.wire.StreamServer;

/**
 * Starts the engine of a node. The node must have joined the cluster, because the engine sends requests to other nodes.
 */
@FunctionalInterface
public interface EngineOpener {
    /**
     * A running engine.
     *
     * @param engine the engine
     * @param streamPort port at which the engine accepts streams from other nodes
     * @param cpu processor features of the node that programs may use
     * @param jobTickets opens the stream port for one job of an owner, whose caller is on the given node
     * @param jobConnections the connections of jobs with other nodes
     * @param jobMoves moves whole jobs
     */
    record RunningEngine(
            Engine engine,
            StreamServer streamPort,
            CpuFeatures cpu,
            JobTickets jobTickets,
            JobConnections jobConnections,
            JobMoves jobMoves) {}

    /**
     * Starts the engine.
     *
     * @throws IOException if the stream port cannot be opened, or if the kernel lacks a feature that moves need
     */
    RunningEngine open(NodeConfig config, Credentials credentials, Peers peers) throws IOException;
}
