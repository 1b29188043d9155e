package org.fulcrum.runtime.core.mpi;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.mpi.RankSample;

/**
 * The means of all ranks over one period in one placement.
 *
 * @param ranks one mean per rank, in the order of the ranks
 */
record JobProfile(List<RankSample> ranks) {
    /**
     * Returns the messages per second. A step sends the same messages in each placement, so this rate measures the
     * job's progress.
     */
    double speed() {
        return ranks.stream().mapToDouble(RankSample::messages).sum();
    }

    /** Returns the node of each rank. */
    List<String> placement() {
        return ranks.stream().map(RankSample::node).toList();
    }

    Map<String, List<RankSample>> ranksByNode() {
        return ranks.stream().collect(Collectors.groupingBy(RankSample::node, TreeMap::new, Collectors.toList()));
    }

    /** Returns the bytes per second on each node's link, in the direction that has more. */
    Map<String, Double> linkTraffic() {
        Map<String, Double> sent = new HashMap<>();
        Map<String, Double> received = new HashMap<>();
        for (RankSample from : ranks) {
            for (RankSample.Peer peer : from.peers()) {
                String to = peer.rank() < ranks.size() ? ranks.get(peer.rank()).node() : from.node();
                if (!to.equals(from.node())) {
                    sent.merge(from.node(), peer.bytes(), Double::sum);
                    received.merge(to, peer.bytes(), Double::sum);
                }
            }
        }
        received.forEach((node, bytes) -> sent.merge(node, bytes, Math::max));
        return sent;
    }
}
