package org.fulcrum.runtime.api;

import java.time.OffsetDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.api.job.JobName;

/**
 * Something that happened in the cluster, as a node has stored it.
 *
 * @param time time of the event, with the zone of the node that stored the event
 * @param kind what happened
 * @param node node that the event is about; for a move, the node that the program left. Empty for the whole cluster
 * @param to target of a move, or the name of a site; else empty
 * @param process program that the event is about
 * @param command command line of the program; empty if there is none, or if the reader may not see it
 * @param user owner of the program; else empty
 * @param askedBy person who gave the order, such as {@code root@n1}, or the name of the node that decided; empty if
 *     nobody asked
 * @param automatic whether {@code askedBy} is a node
 * @param reason why the order was given; may be empty
 * @param result how the event ended
 * @param detail what happened, as one line for people
 * @param warnings what a job that has moved may notice at its new home, if the reader may see this
 * @param job id of the job that the event is about as a whole; else empty
 * @param jobName that job, or else the job of {@code process}
 */
public record ClusterEvent(
        OffsetDateTime time,
        Kind kind,
        String node,
        String to,
        Optional<ProcessKey> process,
        String command,
        String user,
        String askedBy,
        boolean automatic,
        String reason,
        Result result,
        String detail,
        List<String> warnings,
        String job,
        Optional<JobName> jobName) {

    /** Copies the warnings. */
    public ClusterEvent {
        warnings = List.copyOf(warnings);
    }

    /** Returns {@link #detail}, followed by the warnings. */
    public String detailWithWarnings() {
        return detail + warnings.stream().map(text -> "; warning: " + text).collect(Collectors.joining());
    }

    /** Returns where a protected job has died and how much work it repeats, if this event is its restart. */
    public Optional<String> restart() {
        return kind == Kind.MOVE ? ReasonMarks.restartIn(reason) : Optional.empty();
    }

    /** The kinds of events. */
    public enum Kind {
        /** A move has ended. */
        MOVE,
        /** A node has died, or has been silent until the timeouts expired. */
        DEATH,
        /** A program was lost with a node. */
        LOSS,
        /** A node has started, has stopped, does not respond or is back; or somebody has dismissed its outage. */
        NODE,
        /** A node was cordoned, drained or opened. */
        DRAIN,
        /** The policy was changed. */
        POLICY,
        /** A site was detached or attached. */
        SITE;

        /** Returns the name in lower case. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The ends of events. */
    public enum Result {
        /** The order was carried out, or the change took place. */
        DONE,
        /** The order was refused, and nothing was changed. */
        REFUSED,
        /** The order failed or a node does not respond, but nothing was lost. */
        FAILED,
        /** A node or a program is gone. */
        LOST;

        /** Returns the name in lower case. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
