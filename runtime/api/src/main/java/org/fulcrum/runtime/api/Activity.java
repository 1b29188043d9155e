package org.fulcrum.runtime.api;

import java.util.Objects;
import java.util.Optional;
import org.fulcrum.runtime.api.compat.ReasonMarks;

/**
 * A move that is in progress or has ended recently.
 *
 * @param id number of the move, unique at the home node of the process
 * @param process process that moves
 * @param from node that the process leaves
 * @param to node that the process goes to
 * @param phase step that the move has reached
 * @param bytesDone memory transferred so far, bytes
 * @param bytesTotal memory to transfer, bytes; 0 while unknown
 * @param ageMillis time since the move was ordered, milliseconds
 * @param result outcome of the move; empty while the move is in progress
 * @param reason reason for which a node ordered the move, as the rest of a sentence about the process; empty when a
 *     person ordered the move itself. See {@link #askedBy}
 * @param copy progress of the copy while the program runs
 * @param job id of the job that moves as a whole; empty for the move of one process
 */
public record Activity(
        long id,
        ProcessKey process,
        String from,
        String to,
        MovePhase phase,
        long bytesDone,
        long bytesTotal,
        long ageMillis,
        Optional<MoveResult> result,
        String reason,
        Copy copy,
        Optional<String> job) {

    /**
     * The progress of the rounds that copy memory while the program runs.
     *
     * @param round number of the current or the last round; 0 if there was none
     * @param remainingMillis expected time until the end of the move
     * @param runPercent part of the time in which the program runs; below 100 if it is slowed down
     */
    public record Copy(int round, long remainingMillis, int runPercent) {
        /** The progress of a move without rounds. */
        public static final Copy NONE = new Copy(0, 0, 100);
    }

    /** Takes the job from the reason if a node of release 0.2 has sent the move, because it has no such field. */
    public Activity {
        if (Objects.requireNonNullElse(job, Optional.empty()).isEmpty()) {
            job = ReasonMarks.jobIn(reason);
        }
    }

    /** Creates a move without rounds. */
    public Activity(
            long id,
            ProcessKey process,
            String from,
            String to,
            MovePhase phase,
            long bytesDone,
            long bytesTotal,
            long ageMillis,
            Optional<MoveResult> result,
            String reason) {
        this(
                id,
                process,
                from,
                to,
                phase,
                bytesDone,
                bytesTotal,
                ageMillis,
                result,
                reason,
                Copy.NONE,
                Optional.empty());
    }

    /** Returns a copy of this move with another progress of its rounds. */
    public Activity with(Copy other) {
        return new Activity(id, process, from, to, phase, bytesDone, bytesTotal, ageMillis, result, reason, other, job);
    }

    /** Returns this move as that of a whole job, or of one process. */
    public Activity ofJob(Optional<String> jobId) {
        return new Activity(
                id, process, from, to, phase, bytesDone, bytesTotal, ageMillis, result, reason, copy, jobId);
    }

    /** Returns the person whose drain has caused this move, such as {@code root@n1}; empty for all other moves. */
    public String askedBy() {
        return ReasonMarks.personIn(reason);
    }

    /** Returns a copy of this move with an age increased by {@code millis}. */
    public Activity plusAge(long millis) {
        return new Activity(
                id, process, from, to, phase, bytesDone, bytesTotal, ageMillis + millis, result, reason, copy, job);
    }
}
