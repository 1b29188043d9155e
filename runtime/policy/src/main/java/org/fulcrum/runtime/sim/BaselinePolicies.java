package org.fulcrum.runtime.sim;

import java.util.SplittableRandom;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;

/**
 * Simple policies for comparison. They choose the node on which a job starts, and never move the job. They avoid nodes
 * that accept no processes.
 */
final class BaselinePolicies {
    private BaselinePolicies() {}

    /** Starts each job on its home node. */
    record Home() implements Policy {
        @Override
        public int place(Simulation cluster, JobGenerator.Job job) {
            return job.node();
        }
    }

    /** Gives jobs to all nodes in turn, regardless of their speed and load. */
    static final class RoundRobin implements Policy {
        private int next;

        @Override
        public int place(Simulation cluster, JobGenerator.Job job) {
            for (int i = 0; i < cluster.nodes().size(); i++) {
                int node = next++ % cluster.nodes().size();
                if (cluster.acceptsProcesses(node)) {
                    return node;
                }
            }
            return job.node();
        }
    }

    /** Chooses the node with the lowest processor demand per core, among the nodes that the home node knows. */
    record LeastLoaded() implements Policy {
        @Override
        public boolean needsGossip() {
            return true;
        }

        @Override
        public int place(Simulation cluster, JobGenerator.Job job) {
            NodeView home = cluster.measured(job.node());
            double lowest = home.canRunProcesses() ? home.loadPerCore() : Double.POSITIVE_INFINITY;
            int best = job.node();
            for (KnownNode known : cluster.knownNodes(job.node())) {
                int node = cluster.nodeNumber(known.node().name());
                if (cluster.acceptsProcesses(node) && known.node().loadPerCore() < lowest) {
                    lowest = known.node().loadPerCore();
                    best = node;
                }
            }
            return best;
        }
    }

    /** Chooses the less loaded of two random nodes, according to their current load. */
    record PowerOfTwo(SplittableRandom random) implements Policy {
        @Override
        public int place(Simulation cluster, JobGenerator.Job job) {
            int one = open(cluster, job.node());
            int other = open(cluster, job.node());
            return cluster.measured(one).loadPerCore()
                            <= cluster.measured(other).loadPerCore()
                    ? one
                    : other;
        }

        private int open(Simulation cluster, int home) {
            for (int tries = 0; tries < 100; tries++) {
                int node = random.nextInt(cluster.nodes().size());
                if (cluster.acceptsProcesses(node)) {
                    return node;
                }
            }
            return home;
        }
    }
}
