package org.fulcrum.runtime.core.balance;

/**
 * Estimates the pace of a process and the duration of a move. The pace is how many seconds of work a process completes
 * per second; one second of work is what a processor of speed 1 does in one second.
 */
public final class Pace {
    /** Duration of a move without the transfer of memory, in seconds. */
    public static final double FIXED_MOVE_SECONDS = 0.06;

    /** Max stalled part of the time. Even a stalled node does some work. */
    private static final double MAX_STALL = 0.99;

    /** Assumed part of its speed that a process loses to page faults and to the sender while its memory is copied. */
    private static final double COPY_SLOWDOWN = 0.25;

    private Pace() {}

    /**
     * Returns the pace of a process on the node where it runs.
     *
     * @param node the node; its load includes the process
     * @param loadError assumed error of the reported load: with 0.1, the load counts as 10 % higher than reported, with
     *     -0.1 as 10 % lower
     */
    public static double current(NodeView node, ProcessView process, double loadError) {
        return withOtherLoad(Math.max(0, node.competingLoad(process) - process.cpuDemand()), node, process, loadError);
    }

    /** Returns the pace that a process would have on another node. The node's load does not include the process. */
    public static double afterMove(NodeView node, ProcessView process, double loadError) {
        return withOtherLoad(node.competingLoad(process), node, process, loadError);
    }

    /** Returns the part of the time in which work on the node waits for memory, from 0 to 0.99. */
    static double stall(NodeView node) {
        return Math.min(MAX_STALL, Math.max(0, node.memoryStall()));
    }

    /**
     * Returns an upper limit for the pace of any process that moves to the node. This is the pace of a process that
     * belongs to the node's own site and needs almost no CPU time.
     */
    static double upperLimit(NodeView node, double loadError) {
        double otherLoad = Math.max(0, node.load() - node.foreignLoad());
        return node.speed() / Math.max(1, otherLoad * (1 + loadError) / node.cores()) * (1 - stall(node));
    }

    private static double withOtherLoad(double otherLoad, NodeView node, ProcessView process, double loadError) {
        double crowd = Math.max(1, (process.cpuDemand() + otherLoad * (1 + loadError)) / node.cores());
        double pace = node.speed() / crowd * (1 - stall(node));
        return process.home().equals(node.name()) ? pace : 1 / (1 / pace + process.homeSecondsPerSecond());
    }

    /** Returns the time in which the memory of a process travels. */
    public static double copySeconds(ProcessView process, double bytesPerSecond) {
        return process.bytes() / (bytesPerSecond > 1 ? bytesPerSecond : 1);
    }

    /** Returns the part of a copy's time in which the process does no work: the pause, and the slowdown before it. */
    public static double lostCopySeconds(double copySeconds, MoveLimits limits) {
        double wantedPauseSeconds = limits.pauseMillis() / 1e3;
        return Math.min(copySeconds, wantedPauseSeconds / 2 + COPY_SLOWDOWN * copySeconds);
    }
}
