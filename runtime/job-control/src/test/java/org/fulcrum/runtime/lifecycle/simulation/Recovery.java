package org.fulcrum.runtime.lifecycle.simulation;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.slurm.SlurmJob;

/**
 * Checks that a cluster without further faults comes to rest, with all its jobs. A person resumes the jobs that are
 * held.
 */
record Recovery(VirtualCluster cluster, BooleanSupplier hasRebootEnded) {
    private static final long TIMEOUT_MILLIS = 20 * 60_000;

    void await() {
        long end = cluster.time.millis() + TIMEOUT_MILLIS;
        while (!cluster.time.runUntil(2_000, () -> problem().isEmpty())) {
            if (cluster.time.millis() > end) {
                throw new AssertionError(problem().orElseThrow());
            }
            if (cluster.orders.stream().allMatch(CompletableFuture::isDone)) {
                resumeHeldJobs();
            }
        }
    }

    private void resumeHeldJobs() {
        for (VirtualStore.Image image : cluster.store.of("")) {
            image.label
                    .filter(label -> image.isStored() && awaitsPerson(label))
                    .ifPresent(label -> cluster.machines.stream()
                            .filter(VirtualMachine::answers)
                            .findFirst()
                            .ifPresent(machine -> cluster.resume(label.job().id(), machine)));
        }
    }

    private boolean awaitsPerson(StoredJob label) {
        if (!cluster.hasSlurm) {
            return !label.resumesAutomatically();
        }
        SlurmJob job = cluster.slurm.model.report(label.job().slurmId());
        return label.job().position() == 0
                && job.isPending()
                && job.adminComment().contains("state=held");
    }

    private Optional<String> problem() {
        for (UserJob job : cluster.jobs.values()) {
            Optional<String> problem = job.isExcused ? Optional.empty() : problemOf(job);
            if (problem.isPresent()) {
                return problem.map(text -> text + ": " + job.id);
            }
        }
        for (VirtualMachine machine : cluster.machines) {
            if (!machine.answers()) {
                return Optional.of("a node does not answer");
            }
            if (!machine.requeues.byName().isEmpty()) {
                return Optional.of("a handover does not end: " + machine.name);
            }
        }
        if (!cluster.orders.stream().allMatch(CompletableFuture::isDone)) {
            return Optional.of("an order gets no answer");
        }
        if (!hasRebootEnded.getAsBoolean()) {
            return Optional.of("the rolling reboot does not end");
        }
        return cluster.jobs.values().stream().anyMatch(job -> job.isExcused)
                ? Optional.empty()
                : cluster.slurm.model.leftovers().stream().findFirst().map("something stays behind in Slurm: "::concat);
    }

    private Optional<String> problemOf(UserJob job) {
        boolean isStored = job.partIds().stream().anyMatch(cluster.store::has);
        if (job.isCancelled) {
            return Optional.of("a cancelled job stays")
                    .filter(_ -> isStored || job.copies.stream().anyMatch(copy -> copy.isAlive));
        }
        if (job.isFinished) {
            return Optional.of("a finished job stays")
                    .filter(_ -> isStored
                            || job.copies.stream().anyMatch(copy -> copy.isAlive)
                            || cluster.hasSlurm
                                    && !cluster.slurm.model.report(job.slurmId).isOver());
        }
        List<JobCopy> running = job.running();
        if (running.size() < job.parts) {
            return Optional.of(isStored ? "a job stays stored" : "a job is lost");
        }
        if (running.stream().anyMatch(copy -> copy.isSuspended || copy.isSignalled)) {
            return Optional.of("a job stays frozen, or has got SIGTERM");
        }
        if (running.stream()
                .filter(copy -> copy.job.position() == 0)
                .flatMap(copy -> copy.guard.stream())
                .anyMatch(guard -> !guard.isUsable)) {
            return Optional.of("a protected job gets no checkpoint");
        }
        return cluster.hasSlurm ? problemInSlurm(job, cluster.slurm.model.report(job.slurmId)) : Optional.empty();
    }

    private Optional<String> problemInSlurm(UserJob job, SlurmJob found) {
        if (!found.isRunning()
                || found.isPreempted()
                || job.running().stream().anyMatch(copy -> copy.allocation.isEmpty())) {
            return Optional.of("a job runs without an allocation");
        }
        String comment = found.adminComment();
        if (!comment.isEmpty() && !comment.contains("state=running") && !comment.contains("state=protected")) {
            return Optional.of("a ticket stays open");
        }
        // Each requeue may round the job's time by some seconds.
        long promisedSeconds = (cluster.time.epochMillis() - cluster.time.millis()) / 1000
                + 60L * (UserJob.LIMIT_MINUTES + job.addedMinutes - found.restarts());
        return Optional.of("a job has lost some of its time")
                .filter(_ -> found.times().endSeconds() < promisedSeconds);
    }
}
