package org.fulcrum.runtime.sim.batch;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.fulcrum.runtime.core.room.Demand;
import org.fulcrum.runtime.core.room.QueueState;
import org.fulcrum.runtime.core.room.Resources;

/** The nodes of a replay, with their allocations. */
final class BatchNodes {
    /** The nodes of a job with its index in the workload. {@code end} is its real end, which no scheduler knows. */
    record Allocation(int index, QueueState.Running job, List<Integer> nodes, long end) {}

    /** The nodes on which a waiting job starts at the latest, if all jobs run until their limits. */
    record Forecast(long start, BitSet nodes) {}

    private final List<Resources> sizes;
    private final Resources[] free;
    private final List<List<QueueState.Running>> jobs = new ArrayList<>();
    private final BitSet withFreeCpus = new BitSet();
    private final NavigableSet<Allocation> byEnd =
            new TreeSet<>(Comparator.comparingLong(Allocation::end).thenComparingInt(Allocation::index));
    private final NavigableSet<Allocation> byLimit = new TreeSet<>(
            Comparator.comparingLong((Allocation each) -> each.job.end()).thenComparingInt(Allocation::index));
    private long freeCpus;

    BatchNodes(List<Resources> sizes) {
        this.sizes = sizes;
        free = sizes.toArray(Resources[]::new);
        sizes.forEach(_ -> jobs.add(new ArrayList<>()));
        withFreeCpus.set(0, free.length);
        freeCpus = sizes.stream().mapToLong(Resources::cpus).sum();
    }

    /** Returns whether all nodes together have enough idle CPUs. */
    boolean mayFit(Demand demand) {
        return freeCpus >= (long) demand.nodeCount() * demand.perNode().cpus();
    }

    boolean fitsOneOf(List<Integer> nodes, Demand demand) {
        return nodes.stream().anyMatch(node -> demand.fits(node, sizes.get(node), free[node]));
    }

    /** Returns the first nodes with room. */
    Optional<List<Integer>> findRoom(Demand demand, BitSet closed) {
        if (!mayFit(demand)) {
            return Optional.empty();
        }
        BitSet open = (BitSet) withFreeCpus.clone();
        open.and(demand.allowedNodes());
        open.andNot(closed);
        List<Integer> nodes = new ArrayList<>(1);
        for (int node = open.nextSetBit(0); node >= 0; node = open.nextSetBit(node + 1)) {
            if (demand.fits(node, sizes.get(node), free[node])
                    && nodes.add(node)
                    && nodes.size() == demand.nodeCount()) {
                return Optional.of(nodes);
            }
        }
        return Optional.empty();
    }

    Forecast forecast(Demand demand, long now) {
        Resources[] later = free.clone();
        BitSet fitting = new BitSet();
        withFreeCpus.stream().forEach(node -> fitting.set(node, demand.fits(node, sizes.get(node), later[node])));
        int missing = demand.nodeCount() - fitting.cardinality();
        long start = now;
        for (Allocation ending : byLimit) {
            if (missing <= 0) {
                break;
            }
            start = ending.job.end();
            for (int node : ending.nodes) {
                later[node] = later[node].plus(ending.job.demand().shareOf(sizes.get(node)));
                if (missing > 0 && !fitting.get(node) && demand.fits(node, sizes.get(node), later[node])) {
                    fitting.set(node);
                    missing--;
                }
            }
        }
        return new Forecast(start, fitting);
    }

    void add(Allocation allocation) {
        byEnd.add(allocation);
        byLimit.add(allocation);
        for (int node : allocation.nodes) {
            setFree(node, free[node].minus(allocation.job.demand().shareOf(sizes.get(node))));
            if (allocation.job.canMigrate()) {
                jobs.get(node).add(allocation.job);
            }
        }
    }

    void remove(Allocation allocation) {
        byEnd.remove(allocation);
        byLimit.remove(allocation);
        for (int node : allocation.nodes) {
            setFree(node, free[node].plus(allocation.job.demand().shareOf(sizes.get(node))));
            jobs.get(node).removeIf(job -> job.id().equals(allocation.job.id()));
        }
    }

    private void setFree(int node, Resources resources) {
        freeCpus += resources.cpus() - free[node].cpus();
        free[node] = resources;
        withFreeCpus.set(node, resources.cpus() > 0);
    }

    /** Returns the allocation of a running job with its index. */
    Allocation allocationOf(QueueState.Running job, int index) {
        return byLimit.tailSet(new Allocation(index, job, List.of(), 0), true).first();
    }

    /** Returns the allocation that really ends first. */
    Optional<Allocation> firstToEnd() {
        return byEnd.isEmpty() ? Optional.empty() : Optional.of(byEnd.first());
    }

    /** Returns the nodes for the planner. They are valid until the next change. */
    List<QueueState.Node> describe(int firstJob, Forecast forecast) {
        List<QueueState.Booking> booked = List.of(new QueueState.Booking(firstJob, forecast.start));
        return IntStream.range(0, free.length)
                .mapToObj(node -> new QueueState.Node(
                        "", sizes.get(node), free[node], jobs.get(node), forecast.nodes.get(node) ? booked : List.of()))
                .toList();
    }
}
