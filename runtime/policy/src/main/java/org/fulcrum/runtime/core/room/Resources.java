package org.fulcrum.runtime.core.room;

/** The CPUs and the memory of a node, or of a job on one node. */
public record Resources(int cpus, long mebibytes) {
    public Resources plus(Resources other) {
        return new Resources(cpus + other.cpus, mebibytes + other.mebibytes);
    }

    public Resources minus(Resources other) {
        return new Resources(cpus - other.cpus, mebibytes - other.mebibytes);
    }

    /** Returns whether there are at least as many CPUs and as much memory as {@code other} has. */
    public boolean covers(Resources other) {
        return cpus >= other.cpus && mebibytes >= other.mebibytes;
    }
}
