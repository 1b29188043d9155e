package org.fulcrum.runtime.core.residency;

import java.util.Map;
import java.util.Set;

/**
 * Decides whether this node may switch off another node on which a protected job has lost its lease. A user can end the
 * lease of an own job at any time. So the lease alone is never a reason.
 *
 * @param cause why the node is spared; empty for the other kinds
 */
public record FenceVerdict(Kind kind, String cause) {
    private static final FenceVerdict FENCE = new FenceVerdict(Kind.FENCE, "");

    /** The kinds of verdicts. */
    public enum Kind {
        FENCE,
        /** The site will soon know more. The restart of the jobs waits. */
        WAIT,
        /** The node answers, so nothing is wrong with it. */
        IGNORE,
        SPARE
    }

    /** The contact of the site with a node. */
    public enum Contact {
        ANSWERS,
        /** The node has been silent for a few seconds, but the site has not recorded that yet. */
        DOUBTFUL,
        /** The site has recorded the outage, with the last known programs of the node. */
        LOST,
        /** The node has stopped in order, or the site has no record of it. */
        UNKNOWN
    }

    /** The state of a protected job's copy on the node, according to the checkpoint directory. */
    public enum Copy {
        /** The lease has ended, or the job has continued elsewhere. */
        ENDED,
        /** Several renewals are missing, and the job has a usable checkpoint. */
        OVERDUE,
        /** The guard renews the lease, so the machine works and reaches the storage. */
        RENEWING,
        /** The job may run, and has no usable checkpoint. */
        UNPROTECTED
    }

    /**
     * The node that may be switched off.
     *
     * @param reportedJobs the ids of the jobs that the node has last reported, including those of its guests
     * @param hasOtherPrograms whether it has also reported programs without a job, or more programs than were recorded
     * @param copies the protected jobs by their ids
     */
    public record Suspect(
            Contact contact, Set<String> reportedJobs, boolean hasOtherPrograms, Map<String, Copy> copies) {}

    /**
     * Returns the verdict.
     *
     * @param answering the number of the site's nodes that answer, including this node
     * @param absent the number of its other nodes
     * @param sparesUnprotected whether a node is spared if unprotected programs may depend on it
     */
    public static FenceVerdict of(Suspect node, int answering, int absent, boolean sparesUnprotected) {
        return switch (node.contact) {
            case ANSWERS -> new FenceVerdict(Kind.IGNORE, "");
            case DOUBTFUL -> new FenceVerdict(Kind.WAIT, "");
            case UNKNOWN -> spare("the site has no record of its outage");
            case LOST -> {
                if (answering <= absent) {
                    yield spare("only " + answering + " of " + (answering + absent)
                            + " nodes answer, which is no majority");
                }
                if (node.copies.containsValue(Copy.RENEWING)) {
                    yield spare("another protected job there still renews its lease");
                }
                yield sparesUnprotected ? unlessUnprotected(node) : FENCE;
            }
        };
    }

    private static FenceVerdict unlessUnprotected(Suspect node) {
        if (node.hasOtherPrograms
                || node.copies.containsValue(Copy.UNPROTECTED)
                || !node.copies.keySet().containsAll(node.reportedJobs)) {
            return spare("unprotected programs may still run there");
        }
        return node.reportedJobs.isEmpty() ? spare("the site does not know its programs") : FENCE;
    }

    private static FenceVerdict spare(String cause) {
        return new FenceVerdict(Kind.SPARE, cause);
    }
}
