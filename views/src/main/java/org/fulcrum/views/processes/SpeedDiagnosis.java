package org.fulcrum.views.processes;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Freshness;
import org.fulcrum.views.kit.data.LocalSite;
import org.fulcrum.views.kit.data.SnapshotIndex;

/**
 * Explains why a program is slow, and finds a node where the program would run faster. The estimate follows the model
 * with which nodes choose their moves. Does not use JavaFX.
 *
 * @param text the explanation as one sentence
 * @param betterNode node where the program would run clearly faster
 * @param computing part of the time in which the program computes, 0 to 1
 * @param processorWait part of the time in which the program waits for a processor, 0 to 1
 * @param homeWait part of the time in which the program waits for its home node, 0 to 1
 * @param memoryWait part of the time in which programs on the same node wait for memory, 0 to 1
 */
record SpeedDiagnosis(
        String text,
        Optional<String> betterNode,
        double computing,
        double processorWait,
        double homeWait,
        double memoryWait) {
    /** Smaller parts of the time, and smaller numbers of processors, count as noise. */
    private static final double NOTICEABLE = 0.1;

    /** Another node is suggested only if the program would run this many times as fast there. */
    private static final double MIN_SPEEDUP = 1.2;

    /** The previous suggestion stays unless another node is this many times as fast. */
    private static final double MIN_ADVANTAGE = 1.1;

    private static final double MAX_STALL = 0.99;
    private static final double MIN_PROCESSORS = 0.01;
    private static final List<String> NUMBERS =
            List.of("two", "three", "four", "five", "six", "seven", "eight", "nine");

    /**
     * Diagnoses a running program.
     *
     * @param suggested the node that was suggested before, so that the suggestion does not change between equal nodes
     */
    static SpeedDiagnosis of(SnapshotIndex cluster, ProcessSnapshot program, Optional<String> suggested) {
        double gets = gets(program);
        double wants = wants(program);
        double home = program.calls().waitPerSecond();
        double whole = Math.max(1, wants + home);
        String text = String.format(Locale.ROOT, "wants %.2f CPUs, gets %.2f", wants, gets);
        NodeSnapshot here = cluster.node(program.node()).orElse(null);
        Optional<NodeSnapshot> better = Optional.empty();
        if (here != null) {
            Optional<String> cause = cause(cluster, program, here, home / whole);
            boolean active = wants >= NOTICEABLE || cause.isPresent();
            better = active ? betterNode(cluster, program, here, suggested) : Optional.empty();
            text += ": " + cause.orElse(active ? "nothing slows it down" : "it mostly sleeps or waits for input");
            text += better.map(node -> "; " + promise(program, here, node))
                    .orElse(cause.isPresent() ? "; no other node would be clearly faster" : "");
        }
        return new SpeedDiagnosis(
                text,
                better.map(NodeSnapshot::name),
                gets / whole,
                (wants - gets) / whole,
                home / whole,
                here == null ? 0 : stall(here));
    }

    private static double gets(ProcessSnapshot program) {
        return Math.max(0, program.cpuPercent()) / 100;
    }

    /** The demand is a mean over a longer time, so the demand can be below the latest use. */
    private static double wants(ProcessSnapshot program) {
        return Math.max(program.demand(), gets(program));
    }

    private static double stall(NodeSnapshot node) {
        return Math.clamp(node.memoryStall(), 0, MAX_STALL);
    }

    /** Returns the largest noticeable cause of waiting. */
    private static Optional<String> cause(
            SnapshotIndex cluster, ProcessSnapshot program, NodeSnapshot here, double homeWait) {
        double processorWait = (wants(program) - gets(program)) / Math.max(NOTICEABLE, wants(program));
        double largest = Math.max(processorWait, Math.max(homeWait, stall(here)));
        if (largest < NOTICEABLE) {
            return Optional.empty();
        }
        if (stall(here) >= largest) {
            return Optional.of(
                    here.name() + " waits for memory " + Formats.percent(100 * stall(here)) + " of the time");
        }
        if (homeWait >= largest) {
            return Optional.of("it waits for its home node " + program.key().home() + " "
                    + Formats.percent(100 * homeWait) + " of the time");
        }
        return Optional.of(crowd(cluster, program, here));
    }

    private static String crowd(SnapshotIndex cluster, ProcessSnapshot program, NodeSnapshot here) {
        int busy = (int) cluster.programsOn(here.name()).stream()
                .filter(other -> other.key().equals(program.key()) || wants(other) >= NOTICEABLE)
                .count();
        if (busy > 1) {
            return (busy - 2 < NUMBERS.size() ? NUMBERS.get(busy - 2) : Formats.count(busy)) + " programs share "
                    + here.name();
        }
        return wants(program) > here.cpuCount()
                ? String.format(Locale.ROOT, "%s has only %.2f CPUs", here.name(), here.cpuCount())
                : "other work on the machine of " + here.name() + " uses the CPUs";
    }

    private static Optional<NodeSnapshot> betterNode(
            SnapshotIndex cluster, ProcessSnapshot program, NodeSnapshot here, Optional<String> suggested) {
        double needed = MIN_SPEEDUP * workPerSecond(program, here, here);
        NodeSnapshot best = null;
        double bestScore = 0;
        for (NodeSnapshot node : cluster.nodes()) {
            double work = workPerSecond(program, here, node);
            double score = node.name().equals(suggested.orElse("")) ? work * MIN_ADVANTAGE : work;
            if (work >= needed && score > bestScore && canTake(cluster, node, program)) {
                best = node;
                bestScore = score;
            }
        }
        return Optional.ofNullable(best);
    }

    private static boolean canTake(SnapshotIndex cluster, NodeSnapshot node, ProcessSnapshot program) {
        return !node.name().equals(program.node())
                && (node.availability().isOpen()
                        || (isHome(program, node) && !node.availability().isDrainOrdered()))
                && node.memoryAvailableBytes() > program.residentBytes()
                && Freshness.of(node.ageMillis()) == Freshness.FRESH
                && !cluster.isDown(node.name())
                && LocalSite.contains(cluster, node);
    }

    private static boolean isHome(ProcessSnapshot program, NodeSnapshot node) {
        return node.name().equals(program.key().home());
    }

    /** Returns the part of its demand that the program would get on a node, 0 to 1. */
    private static double share(ProcessSnapshot program, NodeSnapshot node) {
        double others = node.name().equals(program.node()) ? node.demand() - wants(program) : node.demand();
        double crowd = (wants(program) + Math.max(0, others)) / Math.max(MIN_PROCESSORS, node.cpuCount());
        return (1 - stall(node)) / Math.max(1, crowd);
    }

    /** Returns how fast the program would work on a node; 1 is the program alone on a processor of its current node. */
    private static double workPerSecond(ProcessSnapshot program, NodeSnapshot here, NodeSnapshot node) {
        double work = speedRatio(here, node) * share(program, node);
        double homeWaitPerWork = program.calls().waitPerSecond() / Math.max(MIN_PROCESSORS, gets(program));
        return isHome(program, node) ? work : 1 / (1 / work + homeWaitPerWork);
    }

    private static double speedRatio(NodeSnapshot here, NodeSnapshot node) {
        return here.speed() > 0 && node.speed() > 0 ? node.speed() / here.speed() : 1;
    }

    private static String promise(ProcessSnapshot program, NodeSnapshot here, NodeSnapshot node) {
        if (isHome(program, node) && program.calls().waitPerSecond() >= NOTICEABLE) {
            return String.format(
                    Locale.ROOT,
                    "at home on %s it would run about %.1f times as fast",
                    node.name(),
                    workPerSecond(program, here, node) / workPerSecond(program, here, here));
        }
        String text = String.format(
                Locale.ROOT, "on %s it would get %.2f", node.name(), wants(program) * share(program, node));
        if (speedRatio(here, node) >= MIN_ADVANTAGE) {
            return text + String.format(Locale.ROOT, ", on CPUs that are %.1f times as fast", speedRatio(here, node));
        }
        return stall(here) >= NOTICEABLE && stall(node) < NOTICEABLE ? text + " and enough memory" : text;
    }
}
