package org.fulcrum.views;

import java.util.Optional;
import org.fulcrum.runtime.api.CpuSnapshot;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.NodeSnapshot;

/** Builds the snapshot of a node. By default, the node belongs to site a, takes processes, and is half busy. */
public final class NodeBuilder {
    private static final long GIB = 1L << 30;

    private final String name;
    private boolean observer;
    private NodeAvailability availability = NodeAvailability.OPEN;
    private String site = "a";
    private long ageMillis = 300;
    private double cpuCount = 4;
    private double demand = 2.5;
    private double memoryStall;
    private double load = 2;
    private double memoryUse = 0.25;
    private int guests;
    private int omittedProcesses;
    private String automation = "";

    public NodeBuilder(String name) {
        this.name = name;
    }

    /** Makes the node the observer that takes the snapshot. An observer runs no processes and measures nothing. */
    public NodeBuilder observer() {
        observer = true;
        ageMillis = 0;
        return this;
    }

    public NodeBuilder availability(NodeAvailability value) {
        availability = value;
        return this;
    }

    public NodeBuilder site(String value) {
        site = value;
        return this;
    }

    public NodeBuilder ageMillis(long value) {
        ageMillis = value;
        return this;
    }

    /** Sets the number of processors, and the number of processors that the programs of the node want. */
    public NodeBuilder processors(double count, double wanted) {
        cpuCount = count;
        demand = wanted;
        return this;
    }

    public NodeBuilder memoryStall(double value) {
        memoryStall = value;
        return this;
    }

    public NodeBuilder load(double value) {
        load = value;
        return this;
    }

    public NodeBuilder memoryUse(double value) {
        memoryUse = value;
        return this;
    }

    public NodeBuilder guests(int value) {
        guests = value;
        return this;
    }

    public NodeBuilder omittedProcesses(int value) {
        omittedProcesses = value;
        return this;
    }

    public NodeBuilder automation(String value) {
        automation = value;
        return this;
    }

    public NodeSnapshot build() {
        return new NodeSnapshot(
                name,
                observer ? "10.0.0.9:7801" : "10.0.0.1:7801",
                observer,
                observer,
                figure(cpuCount),
                figure(2600),
                figure(0.9),
                figure(load),
                figure(demand),
                (long) figure(16 * GIB),
                (long) figure(16 * GIB * (1 - memoryUse)),
                pressure(1),
                pressure(2),
                -1,
                observer ? -1 : memoryStall,
                guests,
                omittedProcesses,
                CpuSnapshot.NONE,
                availability,
                site,
                automation,
                Optional.of(NodeRelease.CURRENT),
                ageMillis);
    }

    private double figure(double value) {
        return observer ? 0 : value;
    }

    private double pressure(double percent) {
        return observer ? -1 : percent;
    }
}
