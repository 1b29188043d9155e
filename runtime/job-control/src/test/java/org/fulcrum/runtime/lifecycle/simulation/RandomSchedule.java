package org.fulcrum.runtime.lifecycle.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.slurm.SlurmJob;

/** Starts some jobs, mixes orders with faults for a while, and then lets the cluster recover. */
final class RandomSchedule {
    private final VirtualCluster cluster;
    private final VirtualTime time;
    private Optional<RebootWatch> reboot = Optional.empty();
    private boolean hasDrained;
    private int faultsLeft;

    private RandomSchedule(VirtualCluster cluster) {
        this.cluster = cluster;
        time = cluster.time;
    }

    /** Returns the trace of a schedule, or throws its first violation with that trace. */
    static List<String> run(long seed) {
        try (VirtualCluster cluster = new VirtualCluster(seed, 3 + Math.floorMod(seed / 3, 3), seed % 3 != 0)) {
            try {
                new RandomSchedule(cluster).run();
            } catch (AssertionError violation) {
                throw new AssertionError(
                        "schedule " + seed + ": " + violation.getMessage() + "\n"
                                + cluster.time.trace().stream().limit(500).collect(Collectors.joining("\n")),
                        violation);
            }
            return cluster.time.trace();
        }
    }

    private void run() {
        for (int count = cluster.between(1, 4); count > 0; count--) {
            submit();
        }
        faultsLeft = cluster.between(0, 4);
        if (oneIn(3)) {
            cluster.fenceRules = new NodeConfig.FenceRules("power off", oneIn(2), Duration.ofSeconds(20));
        }
        cluster.atFaultPoint = (machine, point) -> {
            if (oneIn(point == VirtualProxy.Point.SIGTERM ? 2 : 10)) {
                fault(oneIn(3) ? anyOf(cluster.machines) : machine);
            }
        };
        time.run(oneIn(3) ? 25_000 : 1_000); // after the longer time, protected jobs have checkpoints
        for (int count = cluster.between(2, 9); count > 0; count--) {
            if (oneIn(6)) {
                fault(anyOf(cluster.machines));
            } else {
                order(anyOf(List.copyOf(cluster.jobs.values())));
            }
            time.run(cluster.between(0, oneIn(2) ? 1_000 : 8_000));
        }
        faultsLeft = 0;
        cluster.jobs.values().forEach(job -> job.hasObstacle = false);
        if (hasDrained) {
            cluster.machines.forEach(machine -> machine.setDrain(Optional.empty()));
        }
        new Recovery(
                        cluster,
                        () -> reboot.filter(running -> !running.hasEnded()).isEmpty())
                .await();
    }

    private boolean oneIn(int count) {
        return cluster.between(0, count) == 0;
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(cluster.between(0, choices.size()));
    }

    /** One node can stay empty, so that a rolling reboot can end. */
    private void submit() {
        int used = cluster.jobs.values().stream().mapToInt(job -> job.parts).sum();
        int parts = used == cluster.jobs.size() && oneIn(3) ? cluster.between(2, cluster.machines.size()) : 1;
        UserJob job = cluster.submit(parts, oneIn(2), cluster.between(0, 3));
        if (cluster.hasSlurm && parts == 1 && oneIn(4)) {
            String unusedArrayId = cluster.slurm.model.addArrayTasks(
                    job.slurmId, cluster.between(1, 4), cluster.between(1, 3), cluster.between(5, 60));
        }
        job.hasObstacle = oneIn(8);
        if (oneIn(4)) {
            time.after(cluster.between(2_000, 60_000), () -> cluster.finish(job));
        }
        job.usesSrun = parts == 1 && !job.wantsProtection && oneIn(4);
    }

    private void fault(VirtualMachine machine) {
        if (faultsLeft-- <= 0) {
            return;
        }
        boolean isLong = oneIn(4) || !cluster.fenceRules.command().isEmpty();
        long millis = cluster.between(500, isLong ? 70_000 : 10_000);
        switch (cluster.between(0, cluster.hasSlurm ? 8 : 5)) {
            case 0, 1 -> machine.killDaemon(millis);
            case 2 -> machine.powerOff(millis);
            case 3 -> machine.cutOff(millis);
            case 4 -> {
                if (oneIn(2)) {
                    cluster.store.silentUntil = until("STORAGE SILENT", millis);
                } else {
                    machine.storeSilentUntil = until("STORAGE SILENT on " + machine.name, millis);
                }
            }
            case 5 -> cluster.slurm.downUntil = until("SLURM DOWN", millis);
            case 6 -> preempt(anyOf(List.copyOf(cluster.jobs.values())));
            default -> cluster.slurm.slowUntil = until("SLURM SLOW", millis);
        }
    }

    private long until(String fault, long millis) {
        time.note(fault + " for " + millis);
        return time.millis() + millis;
    }

    private void order(UserJob job) {
        if (job.running().isEmpty()) {
            orderForStored(job);
            return;
        }
        JobCopy copy = anyOf(job.running());
        VirtualMachine other = anyOf(cluster.machines);
        switch (cluster.between(0, cluster.hasSlurm ? 12 : 8)) {
            case 0, 1, 2 -> cluster.move(copy, other == copy.machine ? "best" : other.name);
            case 3, 4 -> cluster.move(copy, Job.STORAGE);
            case 5 ->
                cluster.order(copy.machine, "checkpoint " + job.id, daemon -> daemon.lifecycle.checkpoint(copy.job));
            case 6 -> drain(oneIn(3) ? other : copy.machine);
            case 7 -> {
                if (oneIn(2)) {
                    startReboot();
                }
            }
            case 8 -> preempt(job);
            case 9 ->
                IntStream.range(0, 2 * cluster.machines.size())
                        .forEach(_ -> cluster.slurm.type("sbatch", "--wrap=exec sleep " + cluster.between(2, 20)));
            case 10 ->
                cluster.order(
                        copy.machine,
                        "cancel the handover of " + job.id,
                        daemon -> daemon.lifecycle.slurm().cancel(copy.job, VirtualCluster.ADMINISTRATOR));
            default -> cancel(job);
        }
    }

    private void orderForStored(UserJob job) {
        if (!cluster.hasSlurm || oneIn(2)) {
            cluster.resume(job.id, anyOf(cluster.machines));
            return;
        }
        SlurmJob found = cluster.slurm.model.report(job.slurmId);
        if (found.isPending()
                && found.isHeld()
                && found.adminComment().contains(",set=")
                && cluster.orders.stream().allMatch(CompletableFuture::isDone)) {
            job.addedMinutes += 100;
            cluster.slurm.type(
                    "scontrol",
                    "update",
                    "JobId=" + job.slurmId,
                    "TimeLimit=" + (found.times().limitMinutes() + 100));
        } else {
            cancel(job);
        }
    }

    private void preempt(UserJob job) {
        time.note("PREEMPTION of " + job.slurmId);
        cluster.slurm.model.preempt(job.slurmId, cluster.between(0, oneIn(2) ? 3 : 30));
    }

    private void cancel(UserJob job) {
        if (oneIn(3)) {
            job.isCancelled = true;
            cluster.slurm.type("scancel", job.slurmId);
        }
    }

    private void drain(VirtualMachine machine) {
        if (reboot.isEmpty() && machine.answers()) {
            hasDrained = true;
            machine.setDrain(Optional.of(new JobDrainOrder(false, Optional.empty(), oneIn(2))));
        }
    }

    private void startReboot() {
        if (hasDrained || reboot.isPresent()) {
            return;
        }
        time.note("ROLLING REBOOT");
        // A job may never finish, so a part would wait for ever if the only other node is full.
        boolean mayLackRoom = cluster.jobs.values().stream().anyMatch(job -> job.parts == cluster.machines.size() - 1)
                && cluster.jobs.values().stream().mapToInt(job -> job.parts).sum() > cluster.machines.size();
        boolean hibernates = oneIn(2) || mayLackRoom;
        reboot = Optional.of(new RebootWatch(
                cluster,
                anyOf(cluster.machines),
                new RebootOrder(List.of("n1", "n2", "n3"), hibernates && oneIn(2) ? 2 : 1, hibernates, "")));
        // A drain gives a job up after two failed handovers, until a person orders the drain again.
        new VirtualProcess(time, "administrator")
                .every(300_000, () -> cluster.machines.forEach(machine -> machine.setDrain(machine.drain)));
    }
}
