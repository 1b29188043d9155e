package org.fulcrum.runtime.node.jobs;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGTERM;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.part.WholeJob;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.node.requeue.LocalJobs;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;

/**
 * The jobs of this node, as the handover of Slurm jobs sees them. Thread-safe.
 *
 * @param mover the mover needs the handover, so it exists only later
 * @param stored exists only later, too
 */
record JobsForSlurm(
        String self,
        NodeJobs.Parts parts,
        JobRegistry registry,
        SiteJobs site,
        Supplier<JobMover> mover,
        Supplier<StoredJobs> stored)
        implements LocalJobs {
    @Override
    public Fate fateOf(Job job) {
        return registry.fateOf(job);
    }

    @Override
    public Set<Integer> members(Job job) {
        return registry.members(job);
    }

    @Override
    public List<Job> runningJobs() {
        return registry.running();
    }

    @Override
    public List<Activity> transfers() {
        return parts.engine().activities().stream()
                .filter(move -> move.result().isEmpty()
                        && (move.from().equals(Job.STORAGE) || move.to().equals(Job.STORAGE)))
                .toList();
    }

    @Override
    public boolean areLeaving() {
        return parts.nodeDrain().jobOrder().isPresent();
    }

    @Override
    public boolean canStore() {
        return parts.store().isPresent();
    }

    @Override
    public List<Job> storedJobs() throws OperatorException {
        return StoredJobs.slurmJobs(stored.get().entries(""));
    }

    @Override
    public List<StoreEntry> storeEntries(String jobId) throws OperatorException {
        return stored.get().entries(jobId);
    }

    @Override
    public Optional<String> livingHome(String jobId) {
        return site.survey(jobId, Caller.runtimeOf(self)).latest().stream()
                .filter(row -> !row.processes().isEmpty())
                .map(JobRow::home)
                .findFirst();
    }

    @Override
    public MoveResult hibernate(Job job, MoveCause cause, String reason) throws OperatorException {
        return mover.get()
                .move(new JobMover.Order(
                        job,
                        Job.STORAGE,
                        new JobMoves.Options(false, false, MoveTiming.DEFAULT, cause),
                        self,
                        JobMover.Origin.AUTOMATIC,
                        reason));
    }

    @Override
    public MoveResult resumeHere(String jobId, boolean acceptsChangedFiles) throws OperatorException {
        return stored.get().resumeInAllocation(jobId, acceptsChangedFiles);
    }

    @Override
    public void endStored(String jobId) throws OperatorException {
        int unusedCount = stored.get().kill(new JobRequest.KillStored(jobId, SIGTERM), Caller.runtimeOf(self));
    }

    @Override
    public Map<String, String> privateDirectories(Job job) {
        return parts.moves().scratchDirectories(job);
    }

    @Override
    public void removeTree(Job job, String path) {
        parts.moves().removeTree(job, path);
    }

    @Override
    public void reportPreemption(String node, String slurmId) {
        site.storingNodes().stream()
                .filter(name -> SlurmController.slurmName(name).equals(node))
                .forEach(name -> {
                    CompletableFuture<String> unusedAnswer = site.membership()
                            .controlPlane()
                            .requests()
                            .askAboutJobs(name, new JobRequest.Preempt(slurmId), Caller.runtimeOf(self));
                });
    }

    @Override
    public boolean isFirstNode() {
        return canStore() && site.isFirstStoringNode();
    }

    @Override
    public List<String> nodesOf(SlurmJob job) throws IOException {
        Map<String, String> present = site.storingNodes().stream()
                .collect(Collectors.toMap(SlurmController::slurmName, name -> name, (first, _) -> first));
        List<String> nodes = new ArrayList<>();
        for (String name : job.nodes()) {
            nodes.add(Optional.ofNullable(present.get(name))
                    .orElseThrow(() -> new IOException("Fulcrum does not answer on " + name)));
        }
        if (nodes.isEmpty()) {
            throw new IOException("the job has no allocation");
        }
        return nodes;
    }

    @Override
    public MoveResult askLeader(JobRequest.HandOver order) throws OperatorException {
        String leader = site.survey(order.job(), Caller.runtimeOf(self)).latest().stream()
                .filter(row -> row.state().equals(JobRow.RUNNING))
                .map(JobRow::home)
                .findFirst()
                .orElseThrow(() -> new OperatorException(
                        "not-now", "the first part of job " + order.job() + " does not run now; try again"));
        return Answers.await(send(leader, order));
    }

    @Override
    public MoveResult askAll(List<String> nodes, JobRequest.StoreParts order) throws OperatorException {
        return Answers.await(
                WholeJob.together(nodes.stream().map(node -> send(node, order)).toList()));
    }

    private CompletableFuture<MoveResult> send(String node, JobRequest order) {
        return site.membership().controlPlane().requests().moveJob(node, order, Caller.runtimeOf(self));
    }
}
