package org.fulcrum.views.job;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.mpi.MpiJobStatus;
import org.fulcrum.views.kit.data.NameOrder;

/**
 * The places of the bars of an MPI job. The bars of a node follow each other, and a large job fills several rows. Does
 * not use JavaFX.
 *
 * @param bars in the order of the nodes, and of the ranks on each node
 * @param step distance between two bars, in pixels
 */
record RankLayout(List<Bar> bars, double step, int rows) {
    private static final double MIN_STEP = 4;
    private static final double MAX_STEP = 90;
    private static final int MAX_ROWS = 5;

    /** The bar of a rank. {@code x} is its left edge. */
    record Bar(MpiJobStatus.Rank rank, int row, double x) {
        /** Returns the part of its time in which the rank waits. */
        double waiting() {
            return Math.min(1, rank.times().waiting());
        }

        /** Returns the part in which it computes. In the remaining time, it waits for a CPU or for its home node. */
        double computing() {
            return Math.min(1 - waiting(), rank.times().computing());
        }
    }

    static RankLayout of(List<MpiJobStatus.Rank> ranks, double width) {
        List<MpiJobStatus.Rank> sorted = ranks.stream()
                .sorted(Comparator.comparing(MpiJobStatus.Rank::node, NameOrder.INSTANCE)
                        .thenComparingInt(MpiJobStatus.Rank::rank))
                .toList();
        // One empty place follows each node.
        int places = Math.max(
                1,
                sorted.size()
                        + (int) sorted.stream()
                                .map(MpiJobStatus.Rank::node)
                                .distinct()
                                .count());
        int rows = Math.clamp((long) Math.ceil(places * MIN_STEP / Math.max(1, width)), 1, MAX_ROWS);
        int perRow = Math.ceilDiv(places, rows);
        double step = Math.min(MAX_STEP, width / perRow);
        List<Bar> bars = new ArrayList<>();
        int place = 0;
        for (MpiJobStatus.Rank rank : sorted) {
            place += bars.isEmpty() || bars.getLast().rank.node().equals(rank.node()) ? 0 : 1;
            bars.add(new Bar(rank, place / perRow, place % perRow * step));
            place++;
        }
        return new RankLayout(bars, step, rows);
    }

    /** Returns the bars of each node. */
    SequencedMap<String, List<Bar>> byNode() {
        return bars.stream()
                .collect(Collectors.groupingBy(bar -> bar.rank.node(), LinkedHashMap::new, Collectors.toList()));
    }
}
