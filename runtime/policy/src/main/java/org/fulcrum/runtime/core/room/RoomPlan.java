package org.fulcrum.runtime.core.room;

import java.util.List;

/**
 * The migrations after which a waiting job fits.
 *
 * @param nodes the indexes of the nodes on which the job then fits
 */
public record RoomPlan(QueueState.Waiting job, List<Integer> nodes, List<Move> moves) {
    /** One migration, between the nodes with these indexes. */
    public record Move(QueueState.Running job, int from, int to) {}
}
