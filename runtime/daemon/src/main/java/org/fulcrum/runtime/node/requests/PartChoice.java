package org.fulcrum.runtime.node.requests;

import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.input.node.NodeIndex;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.jobmanager.JobStarts;
import org.fulcrum.runtime.linux.net.PeerCredentials;
import org.fulcrum.runtime.node.operator.ClusterOperator;
import org.fulcrum.runtime.remotestart.CallerRights;

/** Chooses the nodes for {@code fulcrum run --nodes}. */
final class PartChoice {
    private PartChoice() {}

    /** Returns the node of the first part, with the ticket for its start. */
    static HomeChoice of(ClusterOperator.NodeParts node, NodeIndex index, RequestFields fields, PeerCredentials caller)
            throws OperatorException {
        JobStarts starts = node.jobs().starts();
        if (starts.isInNetwork(caller.pid()) || node.slurm().isBound(caller.pid())) {
            throw new OperatorException(
                    "bad-request", "the caller belongs to a job that has its nodes already; leave out --nodes");
        }
        String text = fields.optionalText("nodes").orElse("");
        List<String> names = text.matches("[0-9]{1,9}")
                ? node.jobHosts().selectNodes(count(Integer.parseInt(text)))
                : named(index, text);
        return new HomeChoice.OtherNode(
                names.getFirst(),
                starts.prepareParts(fields.optionalText("name").orElse(""), names, CallerRights.of(caller)));
    }

    private static int count(int count) throws OperatorException {
        if (count < 1 || count > Part.MAX_COUNT) {
            throw new OperatorException("bad-request", "--nodes takes 1 to " + Part.MAX_COUNT + " nodes, not " + count);
        }
        return count;
    }

    private static List<String> named(NodeIndex index, String text) throws OperatorException {
        List<String> names;
        try {
            names = index.expand(text);
        } catch (IllegalArgumentException wrong) {
            throw new OperatorException("bad-request", "--nodes: " + wrong.getMessage());
        }
        if (Set.copyOf(names).size() < count(names.size())) {
            throw new OperatorException(
                    "bad-request", "--nodes names a node twice; a job has one part per node at its start");
        }
        return names;
    }
}
