package org.fulcrum.runtime.sim;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.core.balance.Availability;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.ProcessView;

/**
 * A simulated node. The processes share the processors in proportion to their demand. If they need more memory than the
 * node has, all of them become slower. Between two changes, each process works at a constant rate. Used only by the
 * simulation's thread.
 */
final class SimNode {
    /**
     * Factor of the slowdown by missing memory. If the processes need 10 % more memory than the node has, the node does
     * about one third of its normal work.
     */
    private static final double MEMORY_SLOWDOWN_FACTOR = 20;

    private static final double MAX_STALL = 0.97;

    final int number;
    final Scenario.Node spec;
    final List<SimProcess> running = new ArrayList<>();
    /** Processes that are moving to this node, which has accepted them. */
    final List<SimProcess> arriving = new ArrayList<>();

    double speed;
    double background;
    long backgroundBytes;
    Availability availability = Availability.OPEN;
    int movesInFlight;
    int version;
    private double advancedAt;
    private double demand;
    private double foreignCores;
    private double homeTraffic;
    private long usedBytes;
    private boolean guests;

    SimNode(int number, Scenario.Node spec) {
        this.number = number;
        this.spec = spec;
        speed = spec.speed();
    }

    /** Adds the work that the processes have done since the last call. */
    void advance(double now) {
        double passed = now - advancedAt;
        for (SimProcess p : running) {
            p.workDone += p.rate * passed;
        }
        advancedAt = now;
    }

    /**
     * Computes the new rates of the processes after a change. The caller must call {@link #advance} before the change.
     */
    void updateRates() {
        sumDemand();
        double crowd = Math.max(1, (demand + background) / Math.max(1e-9, spec.cores()));
        double pace = speed / crowd * (1 - stall());
        for (SimProcess p : running) {
            p.rate = p.isAway() && pace > 0 ? 1 / (1 / pace + p.job.homeSecondsPerSecond()) : pace;
        }
    }

    private void sumDemand() {
        demand = 0;
        foreignCores = 0;
        homeTraffic = 0;
        usedBytes = backgroundBytes;
        guests = false;
        for (SimProcess p : running) {
            demand += p.job.cpu();
            usedBytes += p.bytes;
            if (p.isAway()) {
                homeTraffic += p.job.homeSecondsPerSecond() * p.rate;
                guests = true;
            }
            foreignCores += p.home.site().equals(spec.site()) ? 0 : p.job.cpu();
        }
    }

    /** Returns when the first process will end or need its home node if nothing changes, in seconds. */
    double firstEnd() {
        double first = Double.POSITIVE_INFINITY;
        for (SimProcess p : running) {
            if (p.rate > 0) {
                first = Math.min(
                        first, advancedAt + Math.max(0, Math.min(p.job.length(), p.nextFork) - p.workDone) / p.rate);
            }
        }
        return first;
    }

    boolean hasGuests() {
        return guests;
    }

    private double stall() {
        double overload = usedBytes <= spec.memoryBytes()
                ? 0
                : MEMORY_SLOWDOWN_FACTOR * (usedBytes - spec.memoryBytes()) / Math.max(1, usedBytes);
        return Math.min(MAX_STALL, overload / (1 + overload));
    }

    /** Returns the state of the node as measured by itself. The load has the relative error {@code noise}. */
    NodeView view(double noise) {
        return view((demand + background) * (1 + noise), usedBytes);
    }

    /** Returns the state that the node reports to others. */
    NodeView reportedView(double noise) {
        return view(
                (demand + background) * (1 + noise) * spec.reportFactor(), (long) (usedBytes * spec.reportFactor()));
    }

    /**
     * Returns the state of the node, including the arriving processes. The node uses this state to decide whether to
     * accept another process.
     */
    NodeView viewWithArrivals(double now) {
        NodeView view = reportedView(0);
        for (SimProcess p : arriving) {
            view = view.plus(p.view(now));
        }
        return view;
    }

    /** Returns a state of this node without the processes that still run here while their memory is copied. */
    NodeView withoutLeaving(NodeView view, double now) {
        NodeView remaining = view;
        for (SimProcess p : movesInFlight == 0 ? List.<SimProcess>of() : running) {
            remaining = p.moving ? remaining.minus(p.view(now)) : remaining;
        }
        return remaining;
    }

    private NodeView view(double load, long memory) {
        return new NodeView(
                spec.name(),
                spec.site(),
                spec.cores(),
                speed,
                load,
                Math.min(load, foreignCores),
                spec.memoryBytes(),
                memory,
                stall(),
                homeTraffic,
                availability);
    }

    /** Returns the processes that stay on this node, with the work that they have done so far. */
    List<ProcessView> processes(double now) {
        advance(now);
        List<ProcessView> views = new ArrayList<>(running.size());
        for (SimProcess p : running) {
            if (!p.moving) {
                views.add(p.view(now));
            }
        }
        return views;
    }
}
