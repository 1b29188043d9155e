package org.fulcrum.runtime.jobmanager;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobCheckpoints;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.job.store.StoreEntry;

/** The checkpoints of a node whose jobs have no guards. */
final class NoCheckpoints implements JobCheckpoints {
    @Override
    public MoveResult take(Job job) {
        return new MoveResult.Refused(List.of(Obstacle.UNPROTECTED.blocker("the job has no guard")));
    }

    @Override
    public MoveResult join(Job part, CheckpointPeers peers) {
        return take(part);
    }

    @Override
    public MoveResult guardFurtherParts(Job first, boolean isLate) {
        return take(first);
    }

    @Override
    public Optional<Status> statusOf(Job job) {
        return Optional.empty();
    }

    @Override
    public boolean restarts(Job job) {
        return false;
    }

    @Override
    public void withdraw(Job job, String cause) {}

    @Override
    public void abort(Job job) {}

    @Override
    public boolean tendGuards() {
        return false;
    }

    @Override
    public void settle(List<StoreEntry> entries) {}

    @Override
    public boolean expire(StoreEntry entry) {
        return false;
    }

    @Override
    public void noteNodeOff(StoreEntry entry, int position) {}

    @Override
    public void removeRolledBackFiles() {}
}
