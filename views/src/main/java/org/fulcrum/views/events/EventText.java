package org.fulcrum.views.events;

import java.time.ZoneId;
import java.util.Optional;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.views.decisions.ReasonText;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.RowMark;

/** Texts that describe an event. */
public final class EventText {
    private static final int COMMAND_CHARACTERS = 80;

    private EventText() {}

    /** Returns the node of an event; for a move, both nodes. */
    static String node(ClusterEvent event) {
        if (event.to().isEmpty()) {
            return event.node().isEmpty() ? "all" : PlainText.of(event.node());
        }
        // A resume is recorded by its target.
        boolean isResume = !event.job().isEmpty()
                && event.result() == ClusterEvent.Result.DONE
                && event.to().equals(event.node());
        return PlainText.of(
                event.kind() == ClusterEvent.Kind.SITE
                        ? "site " + event.to()
                        : (isResume ? MoveCost.STORAGE : event.node()) + " → " + event.to());
    }

    /** Returns the job of an event with its user. An event of release 0.2 names none. */
    static Optional<String> job(ClusterEvent event) {
        return event.jobName().map(job -> Formats.jobOf(Formats.job(job.name(), job.command()), event.user()));
    }

    /** Returns the job that an event is about, or else its program. */
    private static String program(ClusterEvent event) {
        if (!event.job().isEmpty() && event.jobName().isPresent()) {
            return job(event).orElseThrow();
        }
        return process(event)
                + job(event)
                        .filter(_ -> !event.jobName().orElseThrow().name().isEmpty())
                        .map(job -> "  of " + job)
                        .orElse("");
    }

    /** Returns the short command and the key of the program; empty if the event is about no program. */
    private static String process(ClusterEvent event) {
        String key =
                event.process().map(process -> PlainText.of(process.toString())).orElse("");
        return event.command().isBlank()
                ? (event.user().isEmpty() && event.kind() == ClusterEvent.Kind.MOVE ? "guest " : "") + key
                : Formats.shortCommand(event.command(), COMMAND_CHARACTERS) + "  " + key;
    }

    /** Returns the program of an event. For an event about no program, returns what happened. */
    static String subject(ClusterEvent event) {
        return event.process().isPresent() || event.jobName().isPresent()
                ? program(event)
                : PlainText.of(event.detail());
    }

    /** Returns what happened, without repeating the result. */
    static String detail(ClusterEvent event) {
        return NodeWords.cause(event.detailWithWarnings());
    }

    /** Returns the person or the node that gave the order; empty if nobody did. */
    static String askedBy(ClusterEvent event) {
        return PlainText.of(
                event.automatic() && !event.askedBy().isEmpty() ? "node " + event.askedBy() : event.askedBy());
    }

    /** Returns the reason of the order. Reasons that people have typed stay as they are. */
    static String reason(ClusterEvent event) {
        return event.automatic() ? ReasonText.of(event.reason()) : PlainText.of(event.reason());
    }

    /** Returns what happened, in one short line. */
    public static String summary(ClusterEvent event) {
        String what;
        if (event.restart().isPresent()) {
            what = "restarted on " + PlainText.of(event.to());
        } else if (event.kind() == ClusterEvent.Kind.MOVE) {
            what = node(event)
                    + (event.result() == ClusterEvent.Result.DONE
                            ? (event.warnings().isEmpty() ? "" : " with a warning")
                            : " " + event.result().word());
        } else if (event.kind() == ClusterEvent.Kind.LOSS) {
            what = "lost";
        } else {
            return event.detail().isEmpty() ? event.kind().word() + " " + node(event) : PlainText.of(event.detail());
        }
        return what + ": " + program(event);
    }

    /** Returns everything that is known about an event, in two lines. */
    public static String full(ClusterEvent event, ZoneId zone) {
        return Formats.time(event.time().toInstant(), zone) + "  "
                + event.kind().word() + " " + node(event) + ", "
                + event.result().word()
                + (event.detail().isEmpty() ? "" : ": " + detail(event))
                + "\n"
                + (part(
                                        "Job",
                                        event.jobName()
                                                .map(job -> (job.id() + " " + job.name()))
                                                .orElse(""))
                                + part(
                                        "Program",
                                        event.process().map(key -> key + " ").orElse("") + event.command())
                                + part("Owner", event.user())
                                + part("Asked by", askedBy(event))
                                + part("Reason", reason(event)))
                        .strip();
    }

    private static String part(String name, String value) {
        return value.isBlank() ? "" : name + ": " + PlainText.of(value.strip()) + "    ";
    }

    /** Returns how a table marks an event. */
    public static RowMark mark(ClusterEvent event) {
        return switch (event.result()) {
            case DONE -> event.warnings().isEmpty() ? RowMark.NONE : RowMark.WARNING;
            case REFUSED, FAILED -> RowMark.WARNING;
            case LOST -> RowMark.LOST;
        };
    }
}
