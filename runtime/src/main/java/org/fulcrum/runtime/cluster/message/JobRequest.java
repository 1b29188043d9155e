package org.fulcrum.runtime.cluster.message;

import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.security.Caller;

/**
 * A question or an order about the jobs of one node.
 *
 * @param job id of the job, or empty
 * @param pid a process of the asked node, or 0. In an order, the first process of the job
 * @param text target of a move, or reason of a drain; may be empty
 * @param number a signal, the wanted pause of a move in milliseconds, or the seconds until the deadline of a drain; 0
 *     for none
 */
public record JobRequest(
        Kind kind, String job, int pid, String text, int number, boolean nohup, boolean allowsCpuMismatch) {
    /** The kinds of requests. The order is part of the wire format. */
    public enum Kind {
        /** Lists all jobs, or the job with an id. */
        LIST,
        /** Returns the id of the job of a process. */
        IDENTIFY,
        EXPLAIN,
        MIGRATE,
        KILL,
        RESUME,
        DISCARD,
        DRAIN,
        DRAIN_PLAN,
        DRAIN_STATE,
        /** Lists the processes of users that Fulcrum does not manage. */
        UNMANAGED,
        /** Lists the jobs as a console needs them. */
        OVERVIEW,
        /** Frees the job that {@code text} names from the streams of a drained node. */
        FREE,
        /** Sends a host the limits of a Slurm job, as JSON in {@code text}. The answer has the usage of its guests. */
        SLURM_LIMITS;

        /** Returns whether the answer may take longer than the timeout of a question. */
        public boolean isSlow() {
            return this == EXPLAIN || this == MIGRATE || this == DRAIN_PLAN || this == RESUME || this == DISCARD;
        }
    }

    /** Answers requests about jobs. Runs on virtual threads, and may block. */
    @FunctionalInterface
    public interface Handler {
        /** Carries out a request whose caller has the necessary role. */
        ControlMessage.Answer answer(ControlMessage.JobControlQuestion question, Caller caller)
                throws OperatorException;
    }

    /** Returns a request without options. */
    public static JobRequest of(Kind kind, String job, int pid) {
        return new JobRequest(kind, job, pid, "", 0, false, false);
    }
}
