package org.fulcrum.runtime.core.balance;

import java.util.List;
import java.util.Locale;

/** Describes in one sentence the situation that has led to a migration. */
public final class LoadText {
    /** A node with less demand counts as idle, in CPUs. */
    private static final double IDLE = 0.5;

    private LoadText() {}

    /** Returns a sentence such as {@code n1 had 4 busy programs on 2 CPUs, and n3 was idle}. */
    public static String ofLoad(NodeView from, List<ProcessView> processes, NodeView to) {
        long busy = processes.stream()
                .filter(process -> process.cpuDemand() >= IDLE)
                .count();
        return load(from, busy == Math.round(from.load()) ? "program" : "thread") + ", and " + load(to, "thread");
    }

    static String of(Cause cause, Situation situation, ProcessView process, NodeView to) {
        NodeView from = situation.self();
        return switch (cause) {
            case LOAD, OVERDUE, DRAIN -> ofLoad(from, situation.processes(), to);
            case PRIORITY ->
                from.name() + " had more work than its " + cpus(from.cores())
                        + " could do, and it was a guest from site " + process.homeSite();
            case MEMORY ->
                from.name() + " used " + percent(from.memoryUse()) + " of its memory"
                        + (from.memoryStall() < 0.01
                                ? ""
                                : " and waited for it " + percent(from.memoryStall()) + " of the time")
                        + ", and " + to.name() + " used " + percent(to.memoryUse());
            case HOME ->
                "on " + from.name() + ", it waited for its home node "
                        + percent(process.homeSecondsPerSecond() / (1 + process.homeSecondsPerSecond()))
                        + " of the time";
            case SPEED ->
                to.speed() >= 1.05 * from.speed()
                        ? String.format(
                                Locale.ROOT,
                                "the CPUs of %s were %.1f times as fast as those of %s",
                                to.name(),
                                to.speed() / from.speed(),
                                from.name())
                        : ofLoad(from, situation.processes(), to);
        };
    }

    private static String load(NodeView node, String noun) {
        boolean isWhole = Math.abs(node.load() - Math.rint(node.load())) < 0.2;
        String busy = String.format(Locale.ROOT, isWhole ? "%.0f" : "%.1f", node.load());
        return node.load() < IDLE
                ? node.name() + " was idle"
                : node.name() + " had " + busy + " busy " + noun + (busy.equals("1") ? "" : "s") + " on "
                        + cpus(node.cores());
    }

    /** Returns a number of CPUs, such as {@code 1 CPU} or {@code 0.5 CPUs}. */
    public static String cpus(double count) {
        return String.format(Locale.ROOT, count == Math.rint(count) ? "%.0f" : "%.1f", count)
                + (count == 1 ? " CPU" : " CPUs");
    }

    private static String percent(double part) {
        return Math.round(100 * part) + " %";
    }
}
