package org.fulcrum.runtime.sim;

import java.util.List;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.balance.ProcessClass;
import org.fulcrum.runtime.core.balance.SiteRules;

/**
 * A simulated cluster and its jobs.
 *
 * @param label value of the variable in this scenario; empty if there is no variable
 * @param nodes nodes in the order of their numbers
 * @param jobGroups groups of jobs
 * @param changes changes of the nodes during the simulation
 * @param settings all other settings
 */
record Scenario(String label, List<Node> nodes, List<JobGroup> jobGroups, List<Change> changes, Settings settings) {
    Scenario {
        nodes = List.copyOf(nodes);
        jobGroups = List.copyOf(jobGroups);
        changes = List.copyOf(changes);
    }

    Scenario with(Settings other) {
        return new Scenario(label, nodes, jobGroups, changes, other);
    }

    /**
     * A node.
     *
     * @param name name of the node
     * @param site site of the node
     * @param cores number of processors
     * @param speed speed of each processor; 0 if the node cannot compute
     * @param memoryBytes memory in bytes
     * @param reportFactor load that the node reports, divided by its real load; 1 for an honest node
     */
    record Node(String name, String site, double cores, double speed, long memoryBytes, double reportFactor) {}

    /**
     * A group of jobs. The jobs either all start at {@code first} ({@code every} is {@link #NEVER}), or arrive one
     * after the other.
     *
     * @param count number of jobs per node; for arrivals, the max number of jobs in total
     * @param nodes numbers of the home nodes; each arrival uses one of these nodes at random
     * @param placedByPolicy whether the policy chooses the node on which a job starts; otherwise, a job starts on its
     *     home node
     * @param first time of the first arrival in seconds; if {@code every} is {@link #NEVER}, the start time of each job
     * @param every time between two arrivals in seconds
     * @param until time after which no job arrives, in seconds
     * @param length work of a job, as the time in seconds alone on a processor of speed 1
     * @param cpu processor demand of a job in cores
     * @param memory full memory size of a job in bytes
     * @param homeSecondsPerSecond time for calls to the home node while a job is away, in seconds per second of work
     * @param user name of the owner
     * @param kind class of the jobs: urgent, normal or overdue
     * @param mayLeaveSite whether the jobs may leave their site
     * @param behavior forks, libraries and choice of the home node
     */
    record JobGroup(
            int count,
            List<Integer> nodes,
            boolean placedByPolicy,
            Distribution first,
            Distribution every,
            double until,
            Distribution length,
            Distribution cpu,
            Distribution memory,
            Distribution homeSecondsPerSecond,
            String user,
            ProcessClass kind,
            boolean mayLeaveSite,
            JobBehavior behavior) {
        static final Distribution NEVER = new Distribution.Fixed(Double.POSITIVE_INFINITY);

        JobGroup {
            nodes = List.copyOf(nodes);
        }
    }

    /** Kinds of changes of a node. */
    enum ChangeKind {
        DRAIN,
        CORDON,
        OPEN,
        /** The speed of the processors changes to the value. */
        SPEED,
        /** Work that does not belong to the scenario's jobs demands the given number of cores. */
        BACKGROUND,
        /** Work that does not belong to the scenario's jobs uses the given number of bytes. */
        MEMORY
    }

    /**
     * A change of a node during the simulation.
     *
     * @param atSeconds time of the change in seconds
     * @param kind kind of change
     * @param node number of the node
     * @param value new value, if this kind of change has a value
     * @param toggleSeconds interval in seconds at which the value switches between 0 and {@code value}; 0 if the value
     *     changes only once
     */
    record Change(double atSeconds, ChangeKind kind, int node, double value, double toggleSeconds) {}

    /**
     * Settings of a simulation.
     *
     * @param untilSeconds time at which the simulation ends even if jobs are left, in seconds
     * @param linkBytesPerSecond network throughput of each node in bytes per second, shared by its current moves
     * @param noise max relative error of a measured load, 0 to 1
     * @param beatSeconds time between two heartbeats of a node in seconds; at each heartbeat, the node measures itself,
     *     sends gossip and decides
     * @param window number of entries that a node sends at a heartbeat
     * @param realTables whether gossip uses the real tables of {@code core/gossip} instead of a faster model
     * @param rules which sites accept guests from each other
     * @param parameters parameters of the policy {@code ours}
     */
    record Settings(
            double untilSeconds,
            double linkBytesPerSecond,
            double noise,
            double beatSeconds,
            int window,
            boolean realTables,
            SiteRules rules,
            Parameters parameters) {
        static final Settings DEFAULT =
                new Settings(86_400, 400e6, 0, 1, 32, false, SiteRules.NO_PARTNERS, Parameters.DEFAULT);

        Settings until(double seconds) {
            return new Settings(seconds, linkBytesPerSecond, noise, beatSeconds, window, realTables, rules, parameters);
        }

        Settings with(Parameters other) {
            return new Settings(untilSeconds, linkBytesPerSecond, noise, beatSeconds, window, realTables, rules, other);
        }

        Settings withRealTables() {
            return new Settings(untilSeconds, linkBytesPerSecond, noise, beatSeconds, window, true, rules, parameters);
        }
    }
}
