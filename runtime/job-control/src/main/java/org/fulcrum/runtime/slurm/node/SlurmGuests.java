package org.fulcrum.runtime.slurm.node;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.guest.GuestRestraint;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.ProcStat;
import org.fulcrum.runtime.linux.proc.Scheduling;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.scheduling.HomeReturns;
import org.fulcrum.runtime.slurm.JobGroups;

/** Keeps the guests of this node within what Slurm allows: here, and in their jobs at home. Thread-safe. */
final class SlurmGuests {
    /** Limits arrive before their process, whose move can take long. */
    private static final long LIMITS_LIFE_NANOS = TimeUnit.HOURS.toNanos(6);

    /** Time for which an admitted guest counts, until reports contain it. */
    private static final long EXPECTED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private record Received(JobLimits limits, long atNanos) {}

    private record Expected(FreeRoom.Load load, long atNanos) {}

    private final String self;
    private final SlurmWatch watch;
    private final Engine engine;
    private final HomeReturns returns;
    private final BitSet online =
            BitSet.valueOf(Scheduling.processorsOf((int) ProcessHandle.current().pid()));
    private final Map<ProcessKey, Received> received = new HashMap<>();
    private final Map<ProcessKey, Expected> expected = new HashMap<>();
    private Map<ProcessKey, GuestReport> reports = Map.of();

    SlurmGuests(String self, SlurmWatch watch, Engine engine, HomeReturns returns) {
        this.self = self;
        this.watch = watch;
        this.engine = engine;
        this.returns = returns;
    }

    private FreeRoom room(List<JobGroups> jobs) {
        return watch.isPresent() ? FreeRoom.of(watch.node(), jobs, online) : FreeRoom.unlimited(online);
    }

    private Optional<JobLimits> limitsOf(ProcessKey guest) {
        return Optional.ofNullable(received.get(guest)).map(Received::limits);
    }

    private Optional<JobGroups> groupsOf(ProcessKey guest, List<JobGroups> jobs) {
        return limitsOf(guest)
                .flatMap(limits -> jobs.stream()
                        .filter(job -> job.id().equals(limits.slurmId()))
                        .findFirst());
    }

    /** Returns whether a guest has no allocation on this node. */
    private boolean isOutsider(ProcessKey guest, List<JobGroups> jobs) {
        return groupsOf(guest, jobs).isEmpty()
                && limitsOf(guest).filter(JobLimits::isAllocated).isEmpty();
    }

    /** A guest that has not been measured yet counts with the load of its admission. */
    private FreeRoom.Load loadOf(ProcessKey guest) {
        GuestReport report = reports.get(guest);
        int max = limitsOf(guest)
                .map(JobLimits::processors)
                .filter(count -> count > 0)
                .orElse(Integer.MAX_VALUE);
        return report == null || report.residentBytes() <= 0
                ? Optional.ofNullable(expected.get(guest)).map(Expected::load).orElse(FreeRoom.Load.NONE)
                : new FreeRoom.Load(Math.min(max, report.demand()), report.residentBytes());
    }

    /** Returns why a guest may not arrive. */
    synchronized Optional<String> refusal(Reservation.Request request) {
        List<JobGroups> jobs = watch.jobs();
        if (!watch.isPresent() || request.process().home().equals(self) || !isOutsider(request.process(), jobs)) {
            return Optional.empty();
        }
        long now = System.nanoTime();
        expected.values().removeIf(guest -> now - guest.atNanos > EXPECTED_NANOS);
        Map<ProcessKey, FreeRoom.Load> loads = new HashMap<>();
        engine.guests().stream()
                .map(Engine.GuestProcess::key)
                .filter(key -> isOutsider(key, jobs))
                .forEach(key -> loads.put(key, loadOf(key)));
        expected.forEach((key, guest) -> loads.put(key, guest.load));
        FreeRoom.Load load = new FreeRoom.Load(
                request.motive().map(MoveOrder.Motive::cpuDemand).orElse(1.0), request.bytes());
        loads.put(request.process(), load);
        Optional<String> refusal =
                room(jobs).refusal(loads.values().stream().reduce(FreeRoom.Load.NONE, FreeRoom.Load::plus));
        if (refusal.isEmpty() && request.moveId() != 0) {
            expected.put(request.process(), new Expected(load, now));
        }
        return refusal;
    }

    /** Returns why a job from outside Slurm may not get its home here. Such a job could not leave again. */
    Optional<String> homeRefusal() {
        FreeRoom room = room(watch.jobs());
        return room.closure()
                .or(() -> Optional.of("Slurm runs jobs on the node").filter(_ -> room.hasJobs()));
    }

    /** Stores and applies the limits that a home node has sent. Returns the usage of the processes that are here. */
    synchronized List<JobLimits.Usage> receive(String home, JobLimits limits) {
        limits.pids().forEach(pid -> received.put(new ProcessKey(home, pid), new Received(limits, System.nanoTime())));
        List<JobLimits.Usage> usage = new ArrayList<>();
        for (Engine.GuestProcess guest : engine.guests()) {
            int pid = guest.key().pid();
            if (guest.key().home().equals(home) && limits.pids().contains(pid)) {
                restrain(guest.key(), limits);
                ProcStat.of(guest.localPid())
                        .ifPresent(stat -> usage.add(new JobLimits.Usage(
                                pid,
                                stat.startTicks(),
                                (double) stat.cpuTicks() / ProcFs.TICKS_PER_SECOND,
                                ProcFs.privateBytes(guest.localPid()))));
            }
        }
        return usage;
    }

    private void restrain(ProcessKey guest, JobLimits limits) {
        engine.restrain(
                guest,
                new GuestRestraint(limits.memoryBytes(), limits.suspended().contains(guest.pid())));
    }

    /** Takes the figures of the guests from this node's report, and then enforces the rules. */
    synchronized void update(NodeReport own) {
        Map<ProcessKey, GuestReport> latest = new HashMap<>();
        own.guests().forEach(guest -> latest.put(guest.key(), guest));
        long now = System.nanoTime();
        for (ProcessKey gone : reports.keySet()) {
            if (!latest.containsKey(gone)) {
                received.remove(gone);
                expected.remove(gone);
            }
        }
        received.entrySet()
                .removeIf(entry ->
                        !latest.containsKey(entry.getKey()) && now - entry.getValue().atNanos > LIMITS_LIFE_NANOS);
        reports = latest;
        boolean unusedFits = enforce();
    }

    /**
     * Binds the guests to their processors, and sends those home that no longer fit. Returns whether all guests fit.
     */
    synchronized boolean enforce() {
        List<Engine.GuestProcess> guests = watch.isPresent() || !received.isEmpty() ? engine.guests() : List.of();
        if (guests.isEmpty()) {
            return true;
        }
        List<JobGroups> jobs = watch.jobs();
        FreeRoom room = room(jobs);
        FreeRoom.Load staying = FreeRoom.Load.NONE;
        boolean fit = true;
        for (Engine.GuestProcess guest : guests.stream()
                .sorted(Comparator.comparingLong(g -> loadOf(g.key()).bytes()))
                .toList()) {
            ProcessKey key = guest.key();
            Optional<JobLimits> limits = limitsOf(key);
            limits.ifPresent(known -> restrain(key, known));
            confine(guest, room, jobs);
            // A suspended guest cannot come home, because its deputy is frozen.
            if (isOutsider(key, jobs)
                    && limits.filter(known -> known.suspended().contains(key.pid()))
                            .isEmpty()) {
                Optional<String> refusal = room.refusal(staying.plus(loadOf(key)));
                refusal.ifPresent(
                        cause -> returns.order(key, MoveCause.PRIORITY, "goes home from " + self + ". " + cause));
                staying = refusal.isEmpty() ? staying.plus(loadOf(key)) : staying;
                fit &= refusal.isEmpty();
            }
        }
        return fit;
    }

    private void confine(Engine.GuestProcess guest, FreeRoom room, List<JobGroups> jobs) {
        Optional<JobLimits> limits = limitsOf(guest.key());
        BitSet wanted = groupsOf(guest.key(), jobs)
                .map(JobGroups::processors)
                .filter(own -> !own.isEmpty())
                .or(() -> limits.filter(JobLimits::isAllocated).map(_ -> unusedByOthers(jobs)))
                .orElseGet(() -> room.share(
                        limits.map(JobLimits::processors).orElse(0),
                        limits.map(JobLimits::slurmId).orElse("")));
        if (!wanted.isEmpty() && !wanted.equals(BitSet.valueOf(Scheduling.processorsOf(guest.localPid())))) {
            Scheduling.confine(guest.localPid(), wanted);
        }
    }

    /** Slurm shows the processors of an allocation only while one of its steps runs on the node. */
    private BitSet unusedByOthers(List<JobGroups> jobs) {
        BitSet unused = (BitSet) online.clone();
        jobs.forEach(job -> unused.andNot(job.processors()));
        return unused;
    }
}
