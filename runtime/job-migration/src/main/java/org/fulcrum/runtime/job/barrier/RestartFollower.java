package org.fulcrum.runtime.job.barrier;

import java.io.IOException;
import java.util.Optional;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.store.CheckpointHome;
import org.fulcrum.runtime.job.store.RestartPeers;

/** A further part's side of a restart. {@code part} has no processes yet. */
public record RestartFollower(BarrierPorts ports, BarrierLink link, Job part, CheckpointHome home)
        implements RestartPeers {

    @Override
    public Optional<CheckpointHome> leader() {
        return Optional.of(home);
    }

    @Override
    public void meet(String moveId, Cancellation cancellation) throws IOException {
        RestartedCopy own = ports.restartedCopy(moveId);
        link.send(new JobMessage.PartBuilt(own.route()));
        own.connect(PartLinks.receive(ports, link, JobMessage.Routes.class, false, part)
                .routes());
        own.follow(home);
        own.beginLog(home.epoch());
        link.send(new JobMessage.Done());
        JobMessage.Done unusedCommit = PartLinks.receive(ports, link, JobMessage.Done.class, false, part);
        own.requireLease();
    }

    /** Reports the result of the part's resume. */
    public void report(MoveResult result) throws IOException {
        link.send(result.succeeded() ? new JobMessage.Done() : PartLinks.refusalOf(result));
    }
}
