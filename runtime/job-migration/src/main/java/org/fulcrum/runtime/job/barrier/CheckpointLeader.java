package org.fulcrum.runtime.job.barrier;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.store.CheckpointHome;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.job.store.StoredJob;

/** The first part's side of a common checkpoint. After it is closed, all further parts continue. */
public final class CheckpointLeader implements CheckpointPeers, AutoCloseable {

    private final Job first;
    private final PartLinks links;
    private boolean mayHaveCommitted;

    /** Asks all further parts to begin their checkpoints. */
    public CheckpointLeader(BarrierPorts ports, Job first, CheckpointHome home) throws IOException {
        this.first = first;
        links = PartLinks.toRunningParts(
                ports, first, position -> new JobMessage.JoinCheckpoint(first.idOfPart(position), home));
        try {
            SortedMap<Integer, JobMessage.Done> unusedAnswers = links.receive(JobMessage.Done.class, true);
        } catch (JobRefused e) {
            links.close();
            throw e;
        }
    }

    @Override
    public List<Reason> meet(List<Reason> blockers, boolean isPaused) throws IOException {
        List<Reason> all = new ArrayList<>(blockers);
        links.receive(JobMessage.Barrier.class, isPaused)
                .forEach((position, barrier) ->
                        barrier.blockers().forEach(blocker -> all.add(PartLinks.about(first, position, blocker))));
        links.send(new JobMessage.Barrier(all));
        return all;
    }

    @Override
    public void commit(StoredJob own, LabelWriter writer) throws IOException {
        List<StoredJob> parts = new ArrayList<>();
        for (JobMessage.PartLabel part :
                links.receive(JobMessage.PartLabel.class, false).values()) {
            parts.add(NumberedCodec.decode(StoredJob.class, part.label()));
        }
        mayHaveCommitted = true;
        try {
            writer.write(own.withParts(parts));
        } catch (NotCommitted e) {
            mayHaveCommitted = false;
            throw e;
        }
        links.send(new JobMessage.Done());
    }

    /** A refusal lets the parts remove their files, so it must not follow a commit. */
    @Override
    public void close() {
        if (!mayHaveCommitted) {
            links.send(new JobMessage.PartRefused(Obstacle.BUSY.blocker("another part has ended the checkpoint")));
        }
        links.close();
    }
}
