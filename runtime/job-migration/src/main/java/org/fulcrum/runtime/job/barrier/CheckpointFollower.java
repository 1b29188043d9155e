package org.fulcrum.runtime.job.barrier;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.store.CheckpointHome;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.log.Failures;

/** A further part's side of a common checkpoint. */
public record CheckpointFollower(BarrierPorts ports, BarrierLink link, Job part, CheckpointHome home)
        implements CheckpointPeers {

    /** Answers the request of the first part's node, and returns when the checkpoint has ended. */
    public static void serve(BarrierPorts ports, BarrierLink link, JobMessage.JoinCheckpoint request)
            throws IOException {
        Job part = runningPart(ports, request.jobId());
        link.send(new JobMessage.Done());
        MoveResult result = ports.joinCheckpoint(part, new CheckpointFollower(ports, link, part, request.home()));
        if (!result.succeeded()) {
            link.send(PartLinks.refusalOf(result));
        }
    }

    /** Answers the request that precedes the first checkpoint. */
    public static void serve(BarrierPorts ports, BarrierLink link, JobMessage.GuardPart request) throws IOException {
        MoveResult result = ports.guardPart(runningPart(ports, request.jobId()), request.wanted(), request.isLate());
        link.send(result.succeeded() ? new JobMessage.Done() : PartLinks.refusalOf(result));
    }

    private static Job runningPart(BarrierPorts ports, String id) throws IOException {
        return ports.runningJobs().stream()
                .filter(job -> job.id().equals(id) && job.position() != 0)
                .findFirst()
                .orElseThrow(() -> new IOException("it does not run on " + ports.self() + " now"));
    }

    @Override
    public Optional<CheckpointHome> leader() {
        return Optional.of(home);
    }

    @Override
    public List<Reason> meet(List<Reason> blockers, boolean isPaused) throws IOException {
        link.send(new JobMessage.Barrier(blockers));
        return PartLinks.receive(ports, link, JobMessage.Barrier.class, isPaused, part)
                .blockers();
    }

    @Override
    public void commit(StoredJob own, LabelWriter writer) throws IOException {
        try {
            link.send(new JobMessage.PartLabel(NumberedCodec.encode(own)));
        } catch (IOException e) {
            throw new NotCommitted(Failures.describe(e));
        }
        try {
            JobMessage.Done unusedAnswer = PartLinks.receive(ports, link, JobMessage.Done.class, false, part);
        } catch (JobRefused e) {
            throw new NotCommitted(e.reason().text());
        }
    }
}
