package org.fulcrum.runtime.scheduling;

import java.util.List;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.balancing.NodeLoad;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.Availability;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.ProcessClass;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.platform.NodeReading;

/** Converts the reports of members into the data types of the balance. This class has no side effects. */
public final class NodeViews {
    /** A node without measurements. No process can run on it. */
    static final NodeView NO_NODE = new NodeView("", "", 0, 0, 0, 0, 0, 0, 0, 0, Availability.OPEN);

    /** Min assumed memory of a process, in bytes. Also used while the process has not been measured yet. */
    static final long UNMEASURED_BYTES = 16L << 20;

    /**
     * Max part of its time that a process counts as waiting for its home node. Even a process that almost always waits
     * does some work.
     */
    private static final double MAX_WAITING_PART = 0.95;

    /** A process with this demand, in cores, computes even if it gets almost no CPU time. */
    private static final double ALWAYS_RUNNABLE = 0.75;

    /** A process with a lower demand computes only if it uses this much of a core, in percent. */
    private static final double MIN_CPU_PERCENT = 3;

    private NodeViews() {}

    /**
     * Returns the data about a node from its report. The throughput to the node is assumed, because it has not been
     * measured.
     */
    public static KnownNode knownNode(MemberTable.Row<NodeReport> row) {
        return knownNode(row, Throughput.ASSUMED_BYTES_PER_SECOND);
    }

    /** Returns the data about a node from its report and the throughput of moves to it. */
    static KnownNode knownNode(MemberTable.Row<NodeReport> row, double bytesPerSecond) {
        return new KnownNode(nodeView(row.report()), row.ageMillis(), bytesPerSecond);
    }

    /** Returns the latest report of a member; empty if there is none. */
    static Optional<NodeReport> reportOf(String node, List<MemberTable.Row<NodeReport>> rows) {
        return rows.stream().filter(row -> row.name().equals(node)).findFirst().map(MemberTable.Row::report);
    }

    /** Returns the figures of a node from its report. */
    public static NodeView nodeView(NodeReport report) {
        NodeReading reading = report.reading();
        return new NodeView(
                report.name(),
                report.site(),
                reading.cpuCount(),
                reading.speed() > 0 ? reading.speed() : 1,
                reading.demand(),
                report.foreignDemand(),
                reading.memoryTotalBytes(),
                reading.memoryTotalBytes() - reading.memoryAvailableBytes(),
                Math.max(0, reading.memoryStall()),
                report.guests().stream()
                        .mapToDouble(g -> g.calls().waitPerSecond())
                        .sum(),
                availability(report));
    }

    /**
     * Returns whether a member accepts processes and its processor has all needed features. Memory and load are not
     * checked.
     */
    public static boolean accepts(NodeReport report, CpuFeatures needs) {
        return !report.observer()
                && report.availability().isOpen()
                && needs.without(report.cpu()).isEmpty();
    }

    private static Availability availability(NodeReport report) {
        return switch (report.availability().state()) {
            case OPEN -> Availability.OPEN;
            case CORDONED -> Availability.CORDONED;
            case DRAINING, DRAINED -> Availability.DRAINING;
        };
    }

    /**
     * Returns the data about a process that runs on this node.
     *
     * @param key the process
     * @param site site of its home node
     * @param home the process in the report of its home node
     * @param guest the process as measured on this node; empty if this node is its home
     * @param residentMillis time since the process arrived, in milliseconds
     * @param stayReason reason why the process may not be moved; empty if it may
     * @param missingFileBytes size of the mapped files that a move would transfer too, in bytes
     */
    static ProcessView processView(
            ProcessKey key,
            String site,
            Optional<HomeReport> home,
            Optional<GuestReport> guest,
            long residentMillis,
            String stayReason,
            long missingFileBytes) {
        double demand = guest.map(g -> usefulDemand(g.demand(), g.cpuPercent()))
                .or(() -> home.map(h -> usefulDemand(h.demand(), h.cpuPercent())))
                .orElse(0.0);
        double workedSeconds = guest.map(GuestReport::cpuSeconds).orElse(0.0)
                + home.map(HomeReport::cpuSeconds).orElse(0.0);
        long bytes = guest.map(GuestReport::residentBytes)
                .or(() -> home.map(HomeReport::residentBytes))
                .orElse(0L);
        return new ProcessView(
                key.toString(),
                key.home(),
                site,
                home.map(h -> Integer.toString(h.uid())).orElse(""),
                processClass(home.map(HomeReport::terms).orElse(ProcessTerms.DEFAULT)),
                demand,
                Math.max(UNMEASURED_BYTES, bytes + missingFileBytes),
                guest.map(NodeViews::homeSecondsPerSecond).orElse(0.0),
                workedSeconds,
                residentMillis,
                stayReason,
                home.map(h -> h.terms().otherSites()).orElse(false));
    }

    /**
     * Returns the demand of a process without the waits that only wake-ups cause. On a crowded node, the reader of a
     * pipe waits for a processor after each line, but then hardly uses it.
     */
    private static double usefulDemand(double demand, double cpuPercent) {
        return demand < ALWAYS_RUNNABLE && cpuPercent < MIN_CPU_PERCENT ? Math.min(demand, cpuPercent / 100) : demand;
    }

    /** Returns the work that a process does per second on a node; 0 if the node does not report running the process. */
    static double speedOf(ProcessKey process, NodeReport host) {
        DoubleStream percents = process.home().equals(host.name())
                ? host.homes().stream()
                        .filter(home ->
                                home.pid() == process.pid() && home.node().equals(host.name()))
                        .mapToDouble(HomeReport::cpuPercent)
                : host.guests().stream()
                        .filter(guest -> guest.key().equals(process))
                        .mapToDouble(GuestReport::cpuPercent);
        double speed = host.reading().speed() > 0 ? host.reading().speed() : 1;
        return speed * Math.max(0, percents.findFirst().orElse(0)) / 100;
    }

    static NodeLoad loadOf(NodeView node) {
        return new NodeLoad(node.name(), node.load(), node.memoryUse());
    }

    /** Returns the key of the process with an id from the balance. */
    static ProcessKey processKey(String id) {
        return ProcessKey.parse(id, "").orElseThrow(() -> new IllegalStateException("no process key: " + id));
    }

    static ProcessClass processClass(ProcessTerms terms) {
        return switch (terms.kind()) {
            case URGENT -> ProcessClass.URGENT;
            case NORMAL -> ProcessClass.NORMAL;
            case OVERDUE -> ProcessClass.OVERDUE;
        };
    }

    /**
     * Returns how long a guest waits for its home node, in seconds per second of its work. The report has this time per
     * second of real time instead.
     */
    private static double homeSecondsPerSecond(GuestReport guest) {
        double waiting = Math.clamp(guest.calls().waitPerSecond(), 0, MAX_WAITING_PART);
        return waiting / (1 - waiting);
    }

    /** Returns the same process without a reason that forbids moves. */
    static ProcessView withoutStayReason(ProcessView p) {
        return new ProcessView(
                p.id(),
                p.home(),
                p.homeSite(),
                p.user(),
                p.kind(),
                p.cpuDemand(),
                p.bytes(),
                p.homeSecondsPerSecond(),
                p.workedSeconds(),
                p.residentMillis(),
                "",
                p.mayLeaveSite());
    }

    /**
     * Returns the data about a process that has not been measured. Missing figures get default values.
     *
     * @param leavesSite whether the process may move to other sites
     */
    public static ProcessView processView(
            ProcessKey key, String site, int uid, long bytes, double cpuDemand, boolean leavesSite) {
        return new ProcessView(
                key.toString(),
                key.home(),
                site,
                Integer.toString(uid),
                ProcessClass.NORMAL,
                cpuDemand,
                Math.max(UNMEASURED_BYTES, bytes),
                0,
                0,
                0,
                "",
                leavesSite);
    }
}
