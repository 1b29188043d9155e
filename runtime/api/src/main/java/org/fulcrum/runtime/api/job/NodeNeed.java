package org.fulcrum.runtime.api.job;

/**
 * Something that would notice if the machine of a node was switched off.
 *
 * @param subject id of a job, or {@code NODE:PID}; empty for a need of the whole node, and for a guest that is still
 *     arriving
 * @param text why the node is needed
 * @param underWay whether the need will end without help
 * @param shownId the subject as people see it; a part of a job is {@code JOB/NODE}, and a Slurm job begins with its id
 *     there
 */
public record NodeNeed(Kind kind, String subject, String text, boolean underWay, String shownId) {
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

    /** The only need of a node that has just begun a drain of its jobs. */
    public static final NodeNeed UNCHECKED = new NodeNeed(Kind.JOB, "", "the jobs have not been checked yet", true);

    /** Creates a need that shows its subject unchanged. */
    public NodeNeed(Kind kind, String subject, String text, boolean underWay) {
        this(kind, subject, text, underWay, subject);
    }

    /** Creates a need that stays until somebody acts, or until the job ends. */
    public NodeNeed(Kind kind, String subject, String text) {
        this(kind, subject, text, false);
    }

    /** Returns the need of a job or guest that waits for its turn in a drain. */
    public static NodeNeed waiting(Kind kind, String subject) {
        return new NodeNeed(kind, subject, "has not left yet", true);
    }

    /** Returns the need of a job that is moving. */
    public static NodeNeed moving(String jobId) {
        return new NodeNeed(Kind.JOB, jobId, "is moving", true);
    }

    /** Returns this need with another shown id. */
    public NodeNeed shownAs(String id) {
        return new NodeNeed(kind, subject, text, underWay, id);
    }

    /** Returns the need as one line for people. */
    public String describe() {
        String noun = switch (kind) {
            case JOB -> "job ";
            case STREAM -> subject.contains(":") ? "job of process " : "job ";
            case PROCESS -> "process ";
            case GUEST -> "guest ";
        };
        return subject.isEmpty() ? text : noun + shownId + ": " + text;
    }
}
