package org.fulcrum.runtime.job.family;

import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import org.fulcrum.runtime.platform.Numbered;

/**
 * The memory policies of a process on a machine with several NUMA nodes, and the nodes of its pages. All masks have one
 * bit per NUMA node of the old home.
 */
public record NumaLayout(
        @Numbered(1) List<OfThread> threads, @Numbered(2) List<Range> ranges) {

    /** Marks a sample without a page. */
    static final byte NO_NODE = -1;

    /** A policy as get_mempolicy(2) reports it. The mode 0 is the default policy. */
    public record Policy(@Numbered(1) int mode, @Numbered(2) byte[] nodes) {}

    /** One thread. {@code nodes} has the NUMA nodes of the CPUs that it may use. */
    public record OfThread(
            @Numbered(1) int tid,
            @Numbered(2) byte[] nodes,
            @Numbered(3) Policy policy) {}

    /**
     * One mapping.
     *
     * @param samples the node of the first page in each {@code strideBytes}; empty if the mapping has no private pages
     */
    public record Range(
            @Numbered(1) long start,
            @Numbered(2) long end,
            @Numbered(3) Policy policy,
            @Numbered(4) long strideBytes,
            @Numbered(5) byte[] samples) {

        /** Returns the old node of an address in this range, or {@link #NO_NODE}. */
        int nodeAt(long address) {
            long index = strideBytes <= 0 ? samples.length : (address - start) / strideBytes;
            return index < samples.length ? samples[(int) index] : NO_NODE;
        }
    }

    /**
     * Returns the new NUMA node for each old one. Memory follows the threads, of which those with the fewest nodes
     * decide. The other old nodes get the remaining new ones, so that interleaved memory stays spread.
     *
     * @param nodesOfThread the NUMA nodes of the CPUs that a thread has now
     * @param allowed the nodes whose memory the process may use now; not empty
     */
    IntUnaryOperator translation(IntFunction<BitSet> nodesOfThread, BitSet allowed) {
        Map<Integer, Integer> next = new HashMap<>();
        threads.stream()
                .sorted(Comparator.comparingInt(
                        thread -> BitSet.valueOf(thread.nodes).cardinality()))
                .forEach(thread -> {
                    int[] from = BitSet.valueOf(thread.nodes).stream().toArray();
                    int[] to = nodesOfThread.apply(thread.tid).stream()
                            .filter(allowed::get)
                            .toArray();
                    for (int i = 0; i < from.length && to.length > 0; i++) {
                        next.putIfAbsent(from[i], to[i % to.length]);
                    }
                });
        int[] spare = allowed.stream().filter(node -> !next.containsValue(node)).toArray();
        int[] others = spare.length > 0 ? spare : allowed.stream().toArray();
        // The n-th old node without a thread becomes the n-th spare one.
        return old -> next.getOrDefault(
                old,
                others[
                        (old
                                        - (int) next.keySet().stream()
                                                .filter(node -> node < old)
                                                .count())
                                % others.length]);
    }
}
