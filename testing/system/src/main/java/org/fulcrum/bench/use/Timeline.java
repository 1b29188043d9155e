package org.fulcrum.bench.use;

import java.util.List;

/**
 * The use of some nodes during one run.
 *
 * @param processors the capacity of each node
 * @param samples the first one is at second 0, and the last one at the end of the run
 */
public record Timeline(List<String> nodes, double processors, List<Sample> samples, List<Pause> pauses) {
    /** The counters of all nodes, in their order. */
    public record Sample(double second, List<NodeTimes> times) {}

    /** The pause of a move, which has ended at a second of the run. */
    public record Pause(String from, String to, double endSecond, double seconds) {}

    /** Returns the length of the run. */
    public double seconds() {
        return samples.getLast().second;
    }

    /** Returns the processor time of all nodes. */
    public NodeTimes used() {
        return sumOf(samples.getLast()).minus(sumOf(samples.getFirst()));
    }

    private static NodeTimes sumOf(Sample sample) {
        return sample.times.stream().reduce(NodeTimes.NONE, NodeTimes::plus);
    }

    /** Returns a processor time in percent of the capacity of all nodes during the run. */
    public double percentOf(double processorSeconds) {
        return 100 * processorSeconds / (nodes.size() * processors * seconds());
    }

    /** Returns the part of the capacity that nothing has used, in percent. */
    public double idlePercent() {
        return 100 - percentOf(used().all());
    }

    /** Returns the sum of all pauses. */
    public double pausedSeconds() {
        return pauses.stream().mapToDouble(Pause::seconds).sum();
    }
}
