package org.fulcrum.runtime.core.mpi;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.fulcrum.runtime.api.mpi.RankSample;

/**
 * A job and its possible nodes in the form that the search needs. Ranks and nodes are indices. All amounts are those of
 * the steps that the job now makes in one second.
 */
final class JobModel {
    final JobProfile profile;
    final List<PlanNode> nodes;

    /** The node on which each rank runs now. */
    final int[] current;

    /** The work of each rank, in seconds on a CPU of speed 1. */
    final double[] work;

    final double[] threads;

    /** The ranks with which each rank exchanges messages, in ascending order. */
    final int[][] peers;

    /** The bytes between a rank and each of its peers. Links are duplex, so the direction with more counts. */
    final double[][] bytes;

    final double[][] messages;

    private final BiPredicate<RankSample, String> mayMove;

    /** Creates the model. {@code mayMove} returns whether a rank may migrate to the node with a name. */
    JobModel(JobProfile profile, List<PlanNode> nodes, BiPredicate<RankSample, String> mayMove) {
        this.profile = profile;
        this.nodes = nodes;
        this.mayMove = mayMove;
        List<String> names = nodes.stream().map(PlanNode::name).toList();
        List<RankSample> ranks = profile.ranks();
        current = ranks.stream().mapToInt(rank -> names.indexOf(rank.node())).toArray();
        work = ranks.stream()
                .mapToDouble(rank -> rank.times().computing()
                        * nodes.get(current[rank.rank()]).speed())
                .toArray();
        threads = ranks.stream()
                .mapToDouble(rank -> Math.max(1, Math.rint(rank.demand())))
                .toArray();
        peers = new int[ranks.size()][];
        bytes = new double[ranks.size()][];
        messages = new double[ranks.size()][];
        List<Map<Integer, RankSample.Peer>> edges = edgesOf(ranks);
        for (int rank = 0; rank < ranks.size(); rank++) {
            Collection<RankSample.Peer> own = edges.get(rank).values();
            peers[rank] = own.stream().mapToInt(RankSample.Peer::rank).toArray();
            bytes[rank] = own.stream().mapToDouble(RankSample.Peer::bytes).toArray();
            messages[rank] = own.stream().mapToDouble(RankSample.Peer::messages).toArray();
        }
    }

    private static List<Map<Integer, RankSample.Peer>> edgesOf(List<RankSample> ranks) {
        List<Map<Integer, RankSample.Peer>> edges = new ArrayList<>();
        ranks.forEach(_ -> edges.add(new TreeMap<>()));
        for (RankSample from : ranks) {
            for (RankSample.Peer to : from.peers()) {
                if (to.rank() < ranks.size() && to.rank() != from.rank()) {
                    RankSample.Peer back = new RankSample.Peer(from.rank(), to.messages(), to.bytes());
                    edges.get(from.rank()).merge(to.rank(), to, JobModel::larger);
                    edges.get(to.rank()).merge(from.rank(), back, JobModel::larger);
                }
            }
        }
        return edges;
    }

    private static RankSample.Peer larger(RankSample.Peer a, RankSample.Peer b) {
        return new RankSample.Peer(a.rank(), Math.max(a.messages(), b.messages()), Math.max(a.bytes(), b.bytes()));
    }

    /** Returns the model of a profile on the same nodes, with the other load that {@code latest} has measured. */
    JobModel with(JobProfile otherProfile, JobProfile latest) {
        return new JobModel(otherProfile, PlanNodes.withOtherLoadsOf(latest, nodes), mayMove);
    }

    /** Returns the time that the job needs in a placement for what it now does in one second. */
    double secondsIn(List<String> placement) {
        List<String> names = nodes.stream().map(PlanNode::name).toList();
        return new RankMapping(this, placement.stream().mapToInt(names::indexOf).toArray()).seconds();
    }

    int size() {
        return current.length;
    }

    RankSample rank(int rank) {
        return profile.ranks().get(rank);
    }

    /** Returns the memory that a rank would newly take on a node. Leaving ranks free theirs too late to count. */
    double arrivingBytes(int rank, int node) {
        return node == current[rank] ? 0 : (double) rank(rank).bytes();
    }

    /** Returns whether a rank may run on a node to which other ranks already bring {@code takenBytes}. */
    boolean mayRun(int rank, int node, double takenBytes) {
        return node == current[rank]
                || takenBytes + rank(rank).bytes() <= nodes.get(node).roomBytes()
                        && mayMove.test(rank(rank), nodes.get(node).name());
    }
}
