package org.fulcrum.runtime.api.job;

/**
 * Something that would notice if the machine of a node was switched off.
 *
 * @param subject id of a job, or {@code NODE:PID}; empty for a guest that is still arriving
 * @param text why the node is needed
 */
public record NodeNeed(Kind kind, String subject, String text) {
    /** The kinds of needs. */
    public enum Kind {
        /** A job has its home on the node. */
        JOB,
        /** A job on another node uses a terminal, a pipe or a caller of the node. The job can be freed. */
        STREAM,
        /** A process of the node belongs to no job. */
        PROCESS,
        /** A process of another node runs on the node. */
        GUEST
    }

    /** The text of a job or guest that no attempt to move has failed for. */
    public static final String WAITING = "has not left yet";

    /** The text of a job that is leaving. */
    public static final String MOVING = "is moving";

    /** The text of a drained node that Slurm has not drained yet. */
    public static final String SLURM_OPEN = "Slurm may still start jobs on this node";

    /** The only need of a node that has just begun a drain of its jobs. */
    public static final NodeNeed UNCHECKED = new NodeNeed(Kind.JOB, "", "the jobs have not been checked yet");

    /** Returns whether a result of {@link #describe} stands for a need that ends without help. */
    public static boolean isUnderWay(String line) {
        return line.endsWith(": " + WAITING)
                || line.endsWith(": " + MOVING)
                || line.equals(UNCHECKED.text)
                || line.equals(SLURM_OPEN);
    }

    /** Returns the need as one line for people. */
    public String describe() {
        String noun = switch (kind) {
            case JOB -> "job ";
            case STREAM -> subject.contains(":") ? "job of process " : "job ";
            case PROCESS -> "process ";
            case GUEST -> "guest ";
        };
        return subject.isEmpty() ? text : noun + subject + ": " + text;
    }
}
