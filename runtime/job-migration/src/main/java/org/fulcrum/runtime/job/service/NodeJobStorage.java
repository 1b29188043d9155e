package org.fulcrum.runtime.job.service;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.barrier.NodeBarrierPorts;
import org.fulcrum.runtime.job.barrier.RestartFollower;
import org.fulcrum.runtime.job.barrier.RestartLeader;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.job.move.Handovers;
import org.fulcrum.runtime.job.move.JobContext;
import org.fulcrum.runtime.job.move.JobLink;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.move.JobResume;
import org.fulcrum.runtime.job.move.JobStorage;
import org.fulcrum.runtime.job.move.StoreCleanup;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.job.store.ImageDirectory;
import org.fulcrum.runtime.job.store.RestartPeers;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.security.SealKeys;

/** The stored jobs, as a real node handles them. */
final class NodeJobStorage implements JobStorage {
    /** A job has no process before its commit. So its move is listed under a number that is no pid. */
    private static final int FIRST_MOVE_NUMBER = 1 << 23;

    private final JobContext context;
    private final Handovers handovers;
    private final MoveRecords records;
    private final AtomicInteger count = new AtomicInteger();

    NodeJobStorage(JobContext context, Handovers handovers, MoveRecords records) {
        this.context = context;
        this.handovers = handovers;
        this.records = records;
    }

    @Override
    public MoveResult resume(StoreEntry entry, ResumeOptions options) throws OperatorException {
        Optional<StoredJob> common =
                entry.label().filter(label -> !label.parts().isEmpty());
        if (common.isEmpty()) {
            return resume(entry, options, RestartPeers.NONE);
        }
        try (RestartLeader peers = new RestartLeader(new NodeBarrierPorts(context), common.get(), options)) {
            MoveResult result = resume(entry, options, peers);
            if (result.succeeded()) {
                peers.release();
            }
            return result;
        }
    }

    /** Builds a further part for the node that restarts its job. That node has checked the part's files. */
    void restartPart(JobLink link, JobMessage.RestartPart request) throws IOException {
        StoredJob label = NumberedCodec.decode(StoredJob.class, request.label());
        RestartFollower peers = new RestartFollower(
                new NodeBarrierPorts(context),
                NodeBarrierPorts.linkOf(link),
                label.job().atNextHome(),
                request.home());
        try {
            peers.report(resume(
                    StoreEntry.ofPart(label),
                    new ResumeOptions(true, request.allowsCpuMismatch(), MoveCause.DRAIN),
                    peers));
        } catch (OperatorException e) {
            throw new IOException(Failures.describe(e), e);
        }
    }

    private MoveResult resume(StoreEntry entry, ResumeOptions options, RestartPeers peers) throws OperatorException {
        int number = FIRST_MOVE_NUMBER + Math.floorMod(count.incrementAndGet(), FIRST_MOVE_NUMBER);
        MoveProgress progress = context.activities()
                .beginJob(
                        entry.jobId(),
                        new ProcessKey(context.self(), number),
                        Job.STORAGE,
                        context.self(),
                        options.cause(),
                        MoveTiming.DEFAULT);
        MoveResult result = new MoveResult.Ended();
        try {
            result = new JobResume(context, handovers, records, entry, peers).resume(options, progress);
        } catch (IOException | RuntimeException e) {
            result = new MoveResult.Refused(List.of(JobRefused.reasonOf(e, Obstacle.TARGET)));
        } finally {
            if (!result.succeeded()) {
                context.activities().forget(progress);
            }
            progress.finish(result);
        }
        return result;
    }

    @Override
    public void cancelResume(String jobId, String by, boolean isOperator) throws OperatorException {
        String unusedTarget =
                context.activities().cancel(context.activities().numberOf(jobId, context.self()), by, isOperator);
    }

    @Override
    public void end(StoreEntry entry, int signal) throws OperatorException {
        if (entry.label().isEmpty()) { // anybody could have made such a directory, so it must not end a job of that id
            change(entry, ImageDirectory::remove);
            return;
        }
        Optional<Reason> failure;
        try {
            failure = new JobResume(context, handovers, records, entry, RestartPeers.NONE).end(signal);
        } catch (IOException | RuntimeException e) {
            failure = Optional.of(JobRefused.reasonOf(e, Obstacle.TARGET));
        }
        if (failure.isPresent()) {
            throw new OperatorException(failure.get().code(), failure.get().text());
        }
    }

    @Override
    public void release(StoreEntry entry) throws OperatorException {
        change(entry, directory -> {
            if (!directory.change(entry.lease().orElseThrow(), ImageLease.STORED)) {
                throw new IllegalStateException("its lease has just changed");
            }
        });
    }

    @Override
    public void setCancelled(StoreEntry entry, boolean isCancelled) throws OperatorException {
        change(entry, directory -> directory.setCancelled(isCancelled));
    }

    @Override
    public void relabel(StoreEntry entry, StoredJob label) throws OperatorException, IOException {
        SealKeys.Key key = context.store().keys().current();
        change(
                entry,
                directory -> directory.writeLabel(label, key, () -> {
                    if (!directory.lease().equals(entry.lease())) {
                        throw new IllegalStateException("its lease has just changed");
                    }
                }));
    }

    private void change(StoreEntry entry, Consumer<ImageDirectory> work) throws OperatorException {
        try (UserAgent agent = context.agentOf(entry.user(), 0)) {
            work.accept(context.store().open(agent, entry.name()));
        } catch (IOException | RuntimeException e) {
            throw new OperatorException(
                    Obstacle.STORAGE.code(),
                    "cannot change the image of job " + entry.jobId() + ": " + Failures.describe(e));
        }
    }

    @Override
    public List<String> tidy(List<StoreEntry> entries) throws IOException {
        StoreCleanup cleanup = new StoreCleanup(context);
        cleanup.tidyAll(entries, records);
        return cleanup.reseal(entries);
    }
}
