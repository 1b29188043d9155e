package org.fulcrum.runtime.slurm.node;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.slurm.JobGroups;
import org.fulcrum.runtime.slurm.SlurmNode;

/**
 * The part of a node that Slurm has not allocated.
 *
 * @param closure why the node takes no guests at all
 * @param hasJobs whether Slurm has allocated anything
 */
record FreeRoom(BitSet processors, long memoryBytes, boolean hasJobs, Optional<String> closure) {
    /** Demand that may exceed the free processors, because measurements vary. */
    private static final double TOLERANCE = 0.5;

    /** A guest, or several together. {@code demand} is in processors. */
    record Load(double demand, long bytes) {
        static final Load NONE = new Load(0, 0);

        Load plus(Load other) {
            return new Load(demand + other.demand, bytes + other.bytes);
        }
    }

    /** Returns the room of a machine without Slurm. */
    static FreeRoom unlimited(BitSet online) {
        return new FreeRoom(online, Long.MAX_VALUE, false, Optional.empty());
    }

    /** Combines two sources: the control groups are current and exact, but lack allocations without a process. */
    static FreeRoom of(Optional<SlurmNode> state, List<JobGroups> jobs, BitSet online) {
        if (state.isEmpty()) {
            return new FreeRoom(online, 0, false, Optional.of("Slurm's controller has not answered yet"));
        }
        SlurmNode node = state.get();
        BitSet free = (BitSet) online.clone();
        jobs.forEach(job -> free.andNot(job.processors()));
        while (node.allocatedProcessors() > 0
                && !free.isEmpty()
                && free.cardinality() > node.processors() - node.allocatedProcessors()) {
            free.clear(free.nextSetBit(0)); // Slurm allocates low numbers first
        }
        // If Slurm does not allocate memory, each job has all memory as its limit.
        long limits = jobs.stream()
                .mapToLong(JobGroups::limitBytes)
                .filter(bytes -> bytes < node.memoryBytes())
                .sum();
        Optional<String> closure = node.isClosed()
                ? Optional.of("Slurm has closed the node" + (node.reason().isEmpty() ? "" : ": " + node.reason()))
                : Optional.of("Slurm has allocated the whole node").filter(_ -> node.isExclusive() || free.isEmpty());
        return new FreeRoom(
                free,
                Math.max(0, Math.min(node.freeBytes(), node.memoryBytes() - limits)),
                node.allocatedProcessors() > 0 || !jobs.isEmpty(),
                closure);
    }

    /** Returns why these guests do not fit. Without jobs, guests may share processors as on any other node. */
    Optional<String> refusal(Load guests) {
        if (closure.isPresent()) {
            return closure;
        }
        if (guests.bytes > memoryBytes) {
            return Optional.of("Slurm leaves %s for guests, and they would need %s"
                    .formatted(ByteSize.of(memoryBytes), ByteSize.of(guests.bytes)));
        }
        return hasJobs && guests.demand > processors.cardinality() + TOLERANCE
                ? Optional.of("Slurm leaves " + processors.cardinality() + " CPUs for guests, and they are in use")
                : Optional.empty();
    }

    /**
     * Returns at most {@code count} of the free processors; all for 0. Different jobs begin at different processors.
     */
    BitSet share(int count, String slurmId) {
        int[] all = processors.stream().toArray();
        if (count == 0 || count >= all.length) {
            return processors;
        }
        BitSet chosen = new BitSet();
        int first = Math.floorMod((long) slurmId.hashCode() * count, all.length);
        IntStream.range(first, first + count).forEach(index -> chosen.set(all[index % all.length]));
        return chosen;
    }
}
