package org.fulcrum.runtime.slurm.room;

import static org.fulcrum.runtime.core.room.QueueState.NEVER;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.fulcrum.runtime.core.room.Demand;
import org.fulcrum.runtime.core.room.QueueState;
import org.fulcrum.runtime.core.room.Resources;
import org.fulcrum.runtime.input.NodeList;
import org.fulcrum.runtime.slurm.SiteReservations;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;

/** Translates the answers of Slurm's controller for the planner. Jobs get their handles as ids. Does no I/O. */
final class SlurmState {
    /** Slurm's backfill scheduler also considers this many jobs by default. */
    private static final int MAX_WAITING = 500;

    /** The reservation of a handover lasts a few minutes longer than its job. */
    private static final long RESERVATION_MARGIN_SECONDS = 300;

    private final List<SlurmNode> nodes;
    private final Map<String, QueueState.Node> byName = new HashMap<>();
    private final Set<String> targets;
    private final Map<List<Object>, BitSet> suitableByRequest = new HashMap<>();

    /** {@code targets} are the nodes that accept migrating jobs. */
    SlurmState(List<SlurmNode> all, Set<String> targets) {
        this.targets = targets;
        nodes = all.stream()
                .filter(node -> !node.isClosed() && node.responds() && !node.awaitsShutdown() && !node.isExclusive())
                .toList();
        nodes.forEach(node -> byName.put(
                node.name(),
                new QueueState.Node(
                        node.name(),
                        new Resources(node.processors(), node.memoryBytes() >> 20),
                        new Resources(node.processors() - node.allocatedProcessors(), node.freeBytes() >> 20),
                        new ArrayList<>(),
                        new ArrayList<>())));
    }

    /** Returns the state. Must be called once. {@code fixed} has the handles of jobs that cannot migrate. */
    QueueState describe(long now, List<SlurmJob> jobs, SiteReservations reservations, Set<String> fixed) {
        for (SiteReservations.Entry entry : reservations.entries()) {
            if (entry.endSeconds() > now) {
                entry.nodes()
                        .forEach(node -> book(
                                node, new QueueState.Booking(-1, entry.startSeconds() - RESERVATION_MARGIN_SECONDS)));
            }
        }
        for (SlurmJob job : jobs) {
            if (mayMigrate(job) && !fixed.contains(job.handle())) {
                Optional.ofNullable(byName.get(job.nodeList()))
                        .ifPresent(node -> node.jobs().add(running(job)));
            }
        }
        List<SlurmJob> queue = jobs.stream()
                .filter(SlurmJob::isPending)
                .sorted(Comparator.comparingLong(
                                (SlurmJob job) -> -job.queueing().priority())
                        .thenComparingLong(job -> Long.parseLong(job.id())))
                .toList();
        List<QueueState.Waiting> waiting = new ArrayList<>();
        for (int place = 0; place < queue.size() && waiting.size() < MAX_WAITING; place++) {
            SlurmJob job = queue.get(place);
            if (job.times().startSeconds() != 0) {
                QueueState.Booking booking =
                        new QueueState.Booking(place, job.times().startSeconds());
                names(job.queueing().plannedNodes()).forEach(node -> book(node, booking));
            }
            if (isPlain(job) && job.reason().matches("Resources|Priority")) {
                waiting.add(waiting(job, place));
            }
        }
        return new QueueState(
                now, nodes.stream().map(node -> byName.get(node.name())).toList(), waiting);
    }

    private void book(String node, QueueState.Booking booking) {
        Optional.ofNullable(byName.get(node))
                .ifPresent(found -> found.bookings().add(booking));
    }

    private static List<String> names(String list) {
        return list.isEmpty() ? List.of() : NodeList.expand(list);
    }

    /** A user who has named a node wants the job there. The job's home decides about all other obstacles. */
    private static boolean mayMigrate(SlurmJob job) {
        return job.isRunning()
                && job.isBatch()
                && isPlain(job)
                && job.demands().nodeCount() == 1
                && !job.isPreempted()
                && job.queueing().requestedNodes().isEmpty()
                && Ticket.of(job).filter(Ticket::isOpen).isEmpty();
    }

    private static boolean isPlain(SlurmJob job) {
        return job.reservation().isEmpty()
                && !job.demands().hasDevices()
                && !job.demands().isHeterogeneous();
    }

    private QueueState.Running running(SlurmJob job) {
        long end = job.times().endSeconds();
        return new QueueState.Running(
                job.handle(),
                demandOf(job),
                job.times().startSeconds(),
                end == 0 ? NEVER : end,
                job.restarts() > 0,
                true);
    }

    private QueueState.Waiting waiting(SlurmJob job, int place) {
        SlurmJob.Times times = job.times();
        return new QueueState.Waiting(
                job.handle(),
                place,
                job.owner().uid(),
                demandOf(job),
                times.eligibleSeconds(),
                times.startSeconds() == 0 ? NEVER : times.startSeconds(),
                times.limitMinutes() == 0 ? NEVER : 60 * times.limitMinutes());
    }

    private Demand demandOf(SlurmJob job) {
        SlurmJob.Demands share = job.demands().perNode();
        int count = Math.max(1, job.demands().nodeCount());
        List<String> requested = names(job.queueing().requestedNodes());
        List<String> only = requested.size() >= count ? requested : List.of();
        return new Demand(
                count,
                new Resources(share.processors(), share.memoryBytes() >> 20),
                share.isExclusive(),
                suitableByRequest.computeIfAbsent(
                        List.of(share.partition(), share.constraint(), share.excludedNodes(), only, job.isPending()),
                        _ -> suitableNodes(share, only, job.isPending())));
    }

    private BitSet suitableNodes(SlurmJob.Demands demands, List<String> only, boolean isPending) {
        List<String> partitions = List.of(demands.partition().split(","));
        Set<String> excluded = Set.copyOf(names(demands.excludedNodes()));
        BitSet suitable = new BitSet();
        for (int index = 0; index < nodes.size(); index++) {
            SlurmNode node = nodes.get(index);
            suitable.set(
                    index,
                    partitions.stream().anyMatch(node.partitions()::contains)
                            && !excluded.contains(node.name())
                            && (only.isEmpty() || only.contains(node.name()))
                            && (isPending || targets.contains(node.name()))
                            && meets(node, demands.constraint()));
        }
        return suitable;
    }

    /** Ignores brackets and counts. Slurm has the last word about each job anyway. */
    private static boolean meets(SlurmNode node, String constraint) {
        return Pattern.compile("\\|")
                .splitAsStream(constraint.replaceAll("\\*\\d+", ""))
                .anyMatch(choice -> node.features().containsAll(SlurmNode.words(choice)));
    }
}
