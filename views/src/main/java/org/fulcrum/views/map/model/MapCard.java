package org.fulcrum.views.map.model;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.OffNode;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.views.kit.data.SnapshotIndex;

/**
 * A node and the programs that run on the node, sorted by home node and process ID.
 *
 * @param node latest information about the node; without figures if a dead node has been forgotten
 * @param processes programs at home on the node, and guests from other nodes
 * @param loss death of the node that nobody has dismissed yet
 * @param trouble worst trouble of the node
 * @param off present while the node is off for maintenance
 * @param slurm the node as Slurm sees it
 */
public record MapCard(
        NodeSnapshot node,
        List<ProcessSnapshot> processes,
        Optional<NodeLoss> loss,
        Trouble trouble,
        Optional<OffNode> off,
        Optional<SlurmOverview.Node> slurm) {
    /** Returns the part of the processors that Slurm has allocated, 0 to 1. */
    public double allocatedProcessors() {
        return slurm.map(state -> (double) state.allocatedProcessors() / Math.max(1, state.processors()))
                .orElse(0.0);
    }

    /** Returns whether the node has no figures and no programs to show. */
    public boolean isAbsent() {
        return isDown() || off.isPresent();
    }

    public String name() {
        return node.name();
    }

    public boolean isDown() {
        return trouble == Trouble.DEAD || isNotResponding();
    }

    public boolean isNotResponding() {
        return trouble == Trouble.NOT_RESPONDING;
    }

    /** Returns the part of the memory that Slurm has allocated. */
    public double allocatedMemory() {
        return slurm.map(state -> (double) state.allocatedBytes() / Math.max(1, node.memoryTotalBytes()))
                .orElse(0.0);
    }

    /** Returns the state of a node that is down, for people. */
    public String downWord() {
        return loss.map(NodeLoss::word).orElse("");
    }

    static MapCard of(SnapshotIndex cluster, NodeSnapshot node) {
        Optional<NodeLoss> loss = cluster.loss(node.name());
        return new MapCard(
                node,
                cluster.programsOn(node.name()),
                loss,
                Trouble.of(node, cluster),
                cluster.off(node.name()),
                cluster.inSlurm(node));
    }
}
