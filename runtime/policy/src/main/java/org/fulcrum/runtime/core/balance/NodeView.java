package org.fulcrum.runtime.core.balance;

/**
 * The figures of a node, as the node reports them.
 *
 * @param name name of the node
 * @param site site that the node belongs to
 * @param cores number of processors that the node may use; can be fractional
 * @param speed speed of one processor; 1.0 is the reference core, 0 means that the node cannot run processes
 * @param load processor demand in cores: the number of runnable threads, not the CPU time that they get
 * @param foreignLoad the part of the load that comes from processes of other sites; these have a lower priority
 * @param memoryTotalBytes memory that the node may use, in bytes
 * @param memoryUsedBytes memory in use, in bytes; with swap, this can exceed the total
 * @param memoryStall part of the time in which work waits for memory (PSI "some"), from 0 to 1
 * @param homeTraffic time that the node's guests spend on system calls to their home nodes, in seconds per second
 * @param availability whether the node accepts processes
 */
public record NodeView(
        String name,
        String site,
        double cores,
        double speed,
        double load,
        double foreignLoad,
        long memoryTotalBytes,
        long memoryUsedBytes,
        double memoryStall,
        double homeTraffic,
        Availability availability) {
    private static final double NEAR_ZERO = 1e-3;

    /** Returns whether the node can run processes at all. */
    public boolean canRunProcesses() {
        return cores > 0 && speed > 0;
    }

    /** Returns whether all figures are finite and not negative. */
    boolean hasValidFigures() {
        return load >= 0
                && foreignLoad >= 0
                && memoryStall >= 0
                && homeTraffic >= 0
                && Double.isFinite(cores + speed + load + foreignLoad + memoryStall + homeTraffic);
    }

    /**
     * Returns this node with usable figures, so that moves away from it can be calculated. If the node cannot run
     * processes, its cores or speed become almost 0. Invalid figures become 0.
     */
    NodeView withUsableFigures() {
        return canRunProcesses() && hasValidFigures()
                ? this
                : new NodeView(
                        name,
                        site,
                        orElse(cores, NEAR_ZERO),
                        orElse(speed, NEAR_ZERO),
                        orElse(load, 0),
                        orElse(foreignLoad, 0),
                        memoryTotalBytes,
                        memoryUsedBytes,
                        orElse(memoryStall, 0),
                        orElse(homeTraffic, 0),
                        availability);
    }

    private static double orElse(double figure, double otherwise) {
        return figure > 0 && Double.isFinite(figure) ? figure : otherwise;
    }

    /** Returns the processor demand per core. */
    public double loadPerCore() {
        return load / cores;
    }

    /** Returns the part of the memory that is in use. This can be more than 1. */
    public double memoryUse() {
        return memoryTotalBytes <= 0 ? 1 : (double) memoryUsedBytes / memoryTotalBytes;
    }

    /**
     * Returns the load that competes with a process. For a process of the node's own site, guests from other sites do
     * not count, because they have a lower priority.
     */
    double competingLoad(ProcessView process) {
        return process.homeSite().equals(site) ? Math.max(0, load - foreignLoad) : load;
    }

    /** Returns this node without the load that has a lower priority than the process. */
    NodeView withCompetingLoad(ProcessView process) {
        double competing = competingLoad(process);
        return competing == load ? this : withLoad(competing, 0);
    }

    /** Returns this node with one more process. */
    public NodeView plus(ProcessView p) {
        return with(p, 1);
    }

    /** Returns this node with one process less. */
    public NodeView minus(ProcessView p) {
        return with(p, -1);
    }

    private NodeView with(ProcessView p, int sign) {
        boolean foreign = !p.homeSite().equals(site);
        double traffic = p.home().equals(name) ? 0 : p.homeSecondsPerSecond();
        return new NodeView(
                name,
                site,
                cores,
                speed,
                Math.max(0, load + sign * p.cpuDemand()),
                Math.max(0, foreignLoad + (foreign ? sign * p.cpuDemand() : 0)),
                memoryTotalBytes,
                Math.max(0, memoryUsedBytes + sign * p.bytes()),
                memoryStall,
                Math.max(0, homeTraffic + sign * traffic),
                availability);
    }

    /** Returns this node with another load. */
    NodeView withLoad(double newLoad) {
        return withLoad(newLoad, Math.min(foreignLoad, newLoad));
    }

    private NodeView withLoad(double newLoad, double newForeignLoad) {
        return new NodeView(
                name,
                site,
                cores,
                speed,
                newLoad,
                newForeignLoad,
                memoryTotalBytes,
                memoryUsedBytes,
                memoryStall,
                homeTraffic,
                availability);
    }
}
