package org.fulcrum.runtime.api.job;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A plan that makes room for a waiting Slurm job. The names of the components are keys of {@code fulcrum decisions
 * --json}.
 *
 * @param job the waiting job, as squeue shows it
 * @param promise the gain, as one sentence
 * @param expectedStart the start that Slurm had expected without the plan
 * @param start the real start, in the state {@link State#STARTED}
 * @param outcome what has really happened; empty until the plan has ended
 */
public record RoomDecision(
        String job,
        Instant time,
        State state,
        String promise,
        List<Move> moves,
        Optional<Instant> expectedStart,
        Optional<Instant> start,
        String outcome) {
    /** The states of a plan, in their order. The last three are ends. */
    public enum State {
        RECOMMENDED,
        MOVING,
        /** The room is free, and Slurm decides who gets it. */
        WAITING,
        STARTED,
        /** The job still waits, although the room was free. */
        UNUSED,
        FAILED
    }

    /** Returns the state or the outcome for people. */
    public String status() {
        return switch (state) {
            case RECOMMENDED -> "recommended";
            case MOVING -> "the jobs are moving";
            case WAITING -> "the room is free, and Slurm decides who gets it";
            case STARTED, UNUSED, FAILED -> "result: " + outcome;
        };
    }

    /** The migration of a running job. */
    public record Move(String job, String from, String to) {}
}
