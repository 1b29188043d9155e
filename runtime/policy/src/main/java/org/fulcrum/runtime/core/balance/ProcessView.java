package org.fulcrum.runtime.core.balance;

/**
 * The knowledge of a node about a process that runs on it.
 *
 * @param id name of the process, {@code home:pid}
 * @param home home node of the process
 * @param homeSite site of the home node
 * @param user owner of the process
 * @param kind class of the process: urgent, normal or overdue
 * @param cpuDemand number of runnable threads, in cores: what the process would use if it was alone, not what it gets
 * @param bytes memory to transfer in a move, in bytes
 * @param homeSecondsPerSecond time that system calls to the home node take when the process is away, in seconds per
 *     second of its work
 * @param workedSeconds work done so far, in seconds on a processor of speed 1; the remaining work is assumed to be the
 *     same
 * @param residentMillis time since the process arrived at this node, in milliseconds
 * @param stayReason reason why the process may not be moved automatically; empty if it may
 * @param mayLeaveSite whether the process may move to other sites
 */
public record ProcessView(
        String id,
        String home,
        String homeSite,
        String user,
        ProcessClass kind,
        double cpuDemand,
        long bytes,
        double homeSecondsPerSecond,
        double workedSeconds,
        long residentMillis,
        String stayReason,
        boolean mayLeaveSite) {
    /** A process with a lower demand, in cores, counts as waiting. */
    public static final double MIN_DEMAND = 0.1;

    /**
     * Returns whether the process only waits, for example for its child, a pipe or a terminal. Moving such a process
     * frees no processor. A guest that is busy with calls to its home node does not count as waiting.
     */
    boolean waitsOn(NodeView node) {
        return cpuDemand < MIN_DEMAND && (home.equals(node.name()) || homeSecondsPerSecond < MIN_DEMAND);
    }

    /** Returns whether the balance may move the process. */
    public boolean isMovable() {
        return stayReason.isEmpty() && hasValidFigures();
    }

    /** Returns whether all figures are finite and not negative. Processes with invalid figures are not moved. */
    boolean hasValidFigures() {
        return cpuDemand >= 0
                && bytes >= 0
                && homeSecondsPerSecond >= 0
                && workedSeconds >= 0
                && Double.isFinite(cpuDemand + homeSecondsPerSecond + workedSeconds);
    }
}
