package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.core.residency.LockRelease;
import org.fulcrum.runtime.core.residency.PauseState;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobParticipant;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.PartRoute;
import org.fulcrum.runtime.job.family.MemberChecks;
import org.fulcrum.runtime.job.family.MemberWorkers;
import org.fulcrum.runtime.job.network.PartNetwork;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.move.process.MoveFailed;

/** Pauses the other parts of a job while a moving part has released its file locks. Thread-safe. */
public record PartPauses(JobContext context, Handovers handovers) {
    /** The new home waits 30 s for the commit. */
    private static final Duration MIGRATION_TIMEOUT = Duration.ofSeconds(20);

    /** Another part may wait 60 s for its outside connections before its freeze. */
    private static final Duration HIBERNATION_TIMEOUT = Duration.ofMinutes(2);

    /** Timeout for a part that is not found, or whose hibernation has not begun. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(5);

    private static final long POLL_NANOS = 50_000_000;

    /** The answer of a node about a part that must pause. */
    public enum Answer {
        /** The part does not run before the end of the release. After a trial, nothing speaks against a pause. */
        PAUSED,
        /** The part is moving, and can pause soon. */
        MOVING,
        /** The part does not hibernate, and so cannot wait for a hibernation. */
        RUNNING,
        /** The part is not on this node. */
        ABSENT
    }

    /** Refuses the move of a running part with locks if another part could not pause. */
    void requirePossible(Job part, JobDestination destination) throws JobRefused {
        askAll(part, releaseOf(part, "", destination), true, deadlineFor(destination));
    }

    /**
     * Precedes the commit of a frozen part. Waits for the moves for which the part has paused. If it has locks, then
     * pauses all other parts.
     */
    void prepareCommit(Handover handover, JobDestination destination, boolean hasLocks) throws JobRefused {
        MoveRecord move = handover.record();
        long deadline = deadlineFor(destination);
        if (hasLocks) {
            await(handover, PauseState.Stage.ASKING, deadline);
            askAll(move.job(), releaseOf(move.job(), move.moveId(), destination), false, deadline);
        }
        await(handover, PauseState.Stage.COMMITTING, deadline);
    }

    private LockRelease releaseOf(Job part, String moveId, JobDestination destination) {
        return new LockRelease(
                part.position(), moveId, context.self(), destination.isStorage() ? "" : destination.name());
    }

    private static long deadlineFor(JobDestination destination) {
        return System.nanoTime() + (destination.isStorage() ? HIBERNATION_TIMEOUT : MIGRATION_TIMEOUT).toNanos();
    }

    private static void await(Handover handover, PauseState.Stage stage, long deadline) throws JobRefused {
        while (!handover.pause().checkAndEnter(stage)) {
            if (System.nanoTime() - deadline > 0) {
                throw new JobRefused(Obstacle.BUSY, "another part with file locks is moving; try again later");
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private void askAll(Job part, LockRelease release, boolean isTrial, long deadline) throws JobRefused {
        Optional<Reason> blocker = MemberWorkers.map(
                        PartNetwork.peersOf(part).boxed().toList(),
                        MemberWorkers.MAX_THREADS,
                        peer -> ask(part, peer, new JobMessage.Pause(part.idOfPart(peer), release, isTrial), deadline))
                .stream()
                .flatMap(Optional::stream)
                .findFirst();
        if (blocker.isPresent()) {
            throw new JobRefused(blocker.get());
        }
    }

    /** Repeats a request until the peer has paused. Returns the blocker if it does not. */
    private Optional<Reason> ask(Job part, int peer, JobMessage.Pause request, long deadline) {
        String start =
                "the part has file locks, which part " + part.parts().get(peer).name() + " could take";
        long startDeadline = System.nanoTime() + START_TIMEOUT.toNanos();
        String node = lastHomeOf(part, peer);
        while (true) {
            Answer answer = Answer.ABSENT;
            String cause = "it is stored, or was not found";
            try (JobLink link = context.connect(node)) {
                answer = link.ask(request, JobMessage.PauseAnswer.class).answer();
            } catch (IOException | RuntimeException e) {
                cause = Failures.describe(e);
            }
            if (answer == Answer.PAUSED
                    || answer == Answer.ABSENT && request.release().isHibernation() && isStored(part, peer)) {
                return Optional.empty();
            }
            if (answer == Answer.MOVING) {
                startDeadline = System.nanoTime() + START_TIMEOUT.toNanos();
            } else if (answer == Answer.ABSENT) {
                node = context.home().locate(request.jobId()).orElse(node);
            }
            // Such a first part begins its hibernation only after this refusal.
            boolean isLate = System.nanoTime() - startDeadline > 0
                    || answer == Answer.RUNNING
                            && peer == 0
                            && context.home().batchSystemOf(part).storesFirstPartLast();
            if (isLate) {
                return Optional.of(Obstacle.LOCK.blocker(start
                        + (answer == Answer.RUNNING
                                ? " while this part is stored; hibernate the whole job"
                                : ", and that part cannot be paused: " + cause + "; try again when all parts run")));
            }
            if (System.nanoTime() - deadline > 0) {
                return Optional.of(Obstacle.BUSY.blocker(start + ", and that part is moving; try again later"));
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private String lastHomeOf(Job part, int peer) {
        return context.networkOf(part).stream()
                .flatMap(network -> network.routes().stream())
                .filter(route -> route.part() == peer && !route.isSkipped())
                .map(PartRoute::node)
                .findFirst()
                .orElse(part.parts().get(peer).name());
    }

    /** A resume that takes the lease later finds the label of the asking part. */
    private boolean isStored(Job part, int peer) {
        try {
            return context.store().list(part.idOfPart(peer)).stream()
                    .anyMatch(
                            entry -> entry.label().isPresent() && entry.lease().equals(Optional.of(ImageLease.STORED)));
        } catch (IOException silent) {
            return false;
        }
    }

    /** Answers the request of another part. Freezes a running part, unless that part has begun a move. */
    public Answer answer(JobMessage.Pause request) throws IOException {
        LockRelease release = request.release();
        Optional<Job> running = context.home().runningJobs().stream()
                .filter(job -> job.id().equals(request.jobId()) && job.hasPeers())
                .findFirst();
        if (running.isEmpty()) {
            return Answer.ABSENT;
        }
        Job part = running.get();
        if (release.isHibernation() && context.activities().numberOf(part.id(), Job.STORAGE) == 0) {
            return Answer.RUNNING;
        }
        if (request.isTrial()) {
            return Answer.PAUSED;
        }
        Optional<Handover> open = handovers.ofJob(part.id());
        boolean isPaused = open.isPresent()
                ? open.get().pause().promise(release)
                : !release.isHibernation() && !isMoving(part) && pause(part, release);
        return isPaused ? Answer.PAUSED : Answer.MOVING;
    }

    private boolean isMoving(Job part) {
        return context.activities()
                .of(part.firstPid())
                .filter(move -> move.isOfJob(part.id()))
                .isPresent();
    }

    /** The pause has the record of a checkpoint, so that a later runtime resumes the part. */
    private boolean pause(Job part, LockRelease release) throws IOException {
        String id = MoveRecord.newId(part.id());
        Handover handover = handovers
                .beginNow(new MoveRecord(
                        id,
                        JobHandover.FROZEN,
                        Job.CHECKPOINT,
                        part,
                        MemberChecks.userOf(part.firstPid()),
                        ProcessTerms.DEFAULT,
                        MoveRecord.Copy.of(
                                part.keeperPid() == 0 ? ProcessId.NONE : ProcessId.of(part.keeperPid()), List.of()),
                        id))
                .orElse(null);
        if (handover == null) {
            return false;
        }
        try (JobFreeze freeze = new JobFreeze(context, handover)) {
            if (isMoving(part)) { // a move that has begun before the record does not wait for the pause
                return false;
            }
            freeze.gather();
            JobParticipants.of(context, handover.record()).run(JobParticipant::beforeFreeze);
            int unusedCount = freeze.freeze().size();
            freeze.leaveWaiting();
            handover.pause().noteFrozen(false);
            return handover.pause().promise(release);
        } catch (MoveFailed e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            handovers.finish(handover);
        }
    }
}
