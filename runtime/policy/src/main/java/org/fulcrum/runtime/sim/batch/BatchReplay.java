package org.fulcrum.runtime.sim.batch;

import static org.fulcrum.runtime.core.room.QueueState.NEVER;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.core.room.Demand;
import org.fulcrum.runtime.core.room.QueueState;
import org.fulcrum.runtime.core.room.RoomPlan;
import org.fulcrum.runtime.core.room.RoomPlanner;

/**
 * Runs a workload under EASY backfilling: jobs start in the order of their arrival, and a later job may start earlier
 * if it does not delay the first one. As in Slurm, the planner only makes room, and the scheduler decides who gets it.
 */
public final class BatchReplay {
    /** Slurm's defaults of {@code bf_interval} and {@code bf_max_job_test}. */
    private static final long BACKFILL_SECONDS = 30;

    private static final int BACKFILL_JOBS = 500;

    /**
     * A large workload gets longer intervals, so that its replay takes seconds. These are the max numbers of passes,
     * multiplied by the number of nodes.
     */
    private static final long MAX_BACKFILL_WORK = 30_000_000;

    private static final long MAX_PLANNING_WORK = 10_000_000;

    /** The assumed duration of a migration, which counts as a wait of the migrated job. */
    private static final long HANDOVER_SECONDS = 30;

    private static final long MEBIBYTES_PER_SECOND = 500;

    /** The waits of all jobs, in the order of the workload. {@code usedPlans} have started their jobs. */
    public record Result(List<Long> waitSeconds, int moves, int plans, int usedPlans) {}

    private final List<Workload.Job> jobs;
    private final BatchNodes nodes;
    private final Optional<RoomPlanner> planner;
    private final long backfillSeconds;
    private final long planningSeconds;
    private final Deque<Integer> queue = new ArrayDeque<>();
    private final List<Long> waits;
    private final BitSet reserved = new BitSet();
    private int arrived;
    private long now = Long.MIN_VALUE;
    private long nextBackfill = Long.MIN_VALUE;
    private long nextPlan = Long.MIN_VALUE;
    private boolean hasChanged;
    private int helpedJob;
    private long reservedUntil = NEVER;
    private int moves;
    private int plans;
    private int usedPlans;

    private BatchReplay(Workload workload, Optional<RoomPlanner> planner) {
        this.planner = planner;
        jobs = workload.jobs();
        nodes = new BatchNodes(workload.nodes());
        waits = new ArrayList<>(Collections.nCopies(jobs.size(), 0L));
        long work = workload.spanSeconds() * Math.max(50, workload.nodes().size());
        backfillSeconds = Math.max(BACKFILL_SECONDS, work / MAX_BACKFILL_WORK);
        planningSeconds = Math.max(planner.map(RoomPlanner::intervalSeconds).orElse(0L), work / MAX_PLANNING_WORK);
    }

    /** Replays a workload until its last job has ended. */
    public static Result run(Workload workload, Optional<RoomPlanner> planner) {
        BatchReplay replay = new BatchReplay(workload, planner);
        while (replay.arrived < replay.jobs.size() || !replay.queue.isEmpty()) {
            replay.step();
        }
        return new Result(replay.waits, replay.moves, replay.plans, replay.usedPlans);
    }

    private void step() {
        now = nextEvent();
        boolean mayStart = queue.isEmpty();
        while (nodes.firstToEnd().filter(first -> first.end() <= now).isPresent()) {
            BatchNodes.Allocation ended = nodes.firstToEnd().orElseThrow();
            nodes.remove(ended);
            mayStart |= !queue.isEmpty()
                    && nodes.fitsOneOf(ended.nodes(), jobs.get(queue.getFirst()).demand());
            hasChanged = true;
        }
        while (arrived < jobs.size() && jobs.get(arrived).arrival() <= now) {
            queue.add(arrived++);
            hasChanged = true;
        }
        boolean endsPlan = now >= reservedUntil;
        if (endsPlan) {
            reserved.clear();
            reservedUntil = NEVER;
        }
        while ((mayStart || endsPlan) && !queue.isEmpty() && tryStart(queue.getFirst(), reserved)) {
            queue.removeFirst();
        }
        if (!queue.isEmpty() && (endsPlan || hasChanged && now >= nextBackfill)) {
            backfill();
        }
        if (endsPlan) {
            judgePlan(planner.orElseThrow());
        }
        if (wantsPlan() && now >= nextPlan) {
            nextPlan = now + planningSeconds;
            planner.orElseThrow().plan(state()).ifPresent(this::carryOut);
        }
    }

    private boolean wantsPlan() {
        return planner.isPresent() && !queue.isEmpty() && reserved.isEmpty();
    }

    private long nextEvent() {
        long next = Math.min(
                reservedUntil,
                nodes.firstToEnd().map(BatchNodes.Allocation::end).orElse(NEVER));
        next = Math.min(next, arrived < jobs.size() ? jobs.get(arrived).arrival() : NEVER);
        if (next == NEVER) {
            throw new IllegalArgumentException("job " + queue.getFirst() + " does not fit the empty cluster");
        }
        next = Math.min(next, hasChanged && !queue.isEmpty() ? nextBackfill : NEVER);
        return Math.max(now, Math.min(next, wantsPlan() ? nextPlan : NEVER));
    }

    private boolean tryStart(int index, BitSet closed) {
        Workload.Job job = jobs.get(index);
        Optional<List<Integer>> room = nodes.findRoom(job.demand(), closed);
        if (room.isPresent()) {
            QueueState.Running running = new QueueState.Running(
                    Integer.toString(index), job.demand(), now, now + job.limitSeconds(), false, job.canMigrate());
            nodes.add(new BatchNodes.Allocation(index, running, room.get(), now + job.runSeconds()));
            waits.set(index, now - job.arrival());
        }
        return room.isPresent();
    }

    private void backfill() {
        hasChanged = false;
        nextBackfill = now + backfillSeconds;
        Deque<Integer> skipped = new ArrayDeque<>(List.of(queue.removeFirst()));
        BatchNodes.Forecast first = nodes.forecast(jobs.get(skipped.getFirst()).demand(), now);
        first.nodes().or(reserved);
        List<Demand> failedShort = new ArrayList<>();
        List<Demand> failedLong = new ArrayList<>();
        while (!queue.isEmpty() && skipped.size() < BACKFILL_JOBS) {
            Integer index = queue.removeFirst();
            Workload.Job job = jobs.get(index);
            boolean isShort = now + job.limitSeconds() <= first.start();
            List<Demand> failed = isShort ? failedShort : failedLong;
            if (!nodes.mayFit(job.demand()) || exceedsOneOf(failed, job.demand())) {
                skipped.push(index);
            } else if (!tryStart(index, isShort ? reserved : first.nodes())) {
                failed.add(job.demand());
                skipped.push(index);
            }
        }
        skipped.forEach(queue::addFirst);
    }

    private static boolean exceedsOneOf(List<Demand> failed, Demand demand) {
        for (Demand smaller : failed.reversed()) {
            if (demand.nodeCount() >= smaller.nodeCount()
                    && demand.perNode().covers(smaller.perNode())
                    && (demand.isExclusive() || !smaller.isExclusive())
                    && demand.allowedNodes().equals(smaller.allowedNodes())) {
                return true;
            }
        }
        return false;
    }

    private QueueState state() {
        int first = queue.getFirst();
        BatchNodes.Forecast forecast = nodes.forecast(jobs.get(first).demand(), now);
        return new QueueState(
                now,
                nodes.describe(first, forecast),
                queue.stream()
                        .limit(BACKFILL_JOBS)
                        .map(index -> waiting(index, index == first ? forecast.start() : NEVER))
                        .toList());
    }

    private QueueState.Waiting waiting(int index, long expectedStart) {
        Workload.Job job = jobs.get(index);
        return new QueueState.Waiting(
                Integer.toString(index),
                index,
                job.user(),
                job.demand(),
                job.arrival(),
                expectedStart,
                job.limitSeconds());
    }

    /** The jobs take their targets at once. The room stays reserved until the last of them would have arrived. */
    private void carryOut(RoomPlan plan) {
        helpedJob = Integer.parseInt(plan.job().id());
        plan.nodes().forEach(reserved::set);
        reservedUntil = now;
        for (RoomPlan.Move move : plan.moves()) {
            QueueState.Running job = move.job();
            int index = Integer.parseInt(job.id());
            long seconds = HANDOVER_SECONDS + job.demand().perNode().mebibytes() / MEBIBYTES_PER_SECOND;
            BatchNodes.Allocation old = nodes.allocationOf(job, index);
            nodes.remove(old);
            nodes.add(new BatchNodes.Allocation(
                    index,
                    new QueueState.Running(job.id(), job.demand(), now, job.end() + seconds, true, true),
                    List.of(move.to()),
                    old.end() + seconds));
            waits.set(index, waits.get(index) + seconds);
            reservedUntil += seconds;
        }
        moves += plan.moves().size();
        plans++;
    }

    private void judgePlan(RoomPlanner judged) {
        if (queue.stream().limit(BACKFILL_JOBS).anyMatch(index -> index == helpedJob)) {
            judged.noteUnusedRoom(Integer.toString(helpedJob), now);
        } else {
            judged.noteStart();
            usedPlans++;
        }
    }
}
