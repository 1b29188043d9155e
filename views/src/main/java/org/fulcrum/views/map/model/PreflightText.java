package org.fulcrum.views.map.model;

import java.util.stream.Collectors;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.views.kit.data.Formats;

/** Texts about a preflight check. */
public final class PreflightText {
    private PreflightText() {}

    /** Returns one line that says whether a process can move to the node. */
    public static String headline(Preflight preflight, String node) {
        return switch (preflight) {
            case Preflight.SameNode here -> "The program already runs on " + node;
            case Preflight.Checking checking -> "Checking " + node + "…";
            case Preflight.Unanswered unanswered -> "No answer from " + node;
            case Preflight.Answered answered ->
                answered.verdict().possible() ? "Can move to " + node : "Cannot move to " + node;
        };
    }

    /** Returns one line with the estimated cost of the move, or why the check failed; can be empty. */
    public static String estimate(Preflight preflight) {
        return switch (preflight) {
            case Preflight.Answered answered -> answered.verdict().possible() ? cost(answered.verdict()) : "";
            case Preflight.Unanswered unanswered -> unanswered.why();
            case Preflight.SameNode here -> "";
            case Preflight.Checking checking -> "";
        };
    }

    private static String cost(Verdict verdict) {
        return "about %s to send, frozen for about %s"
                .formatted(Formats.bytes(verdict.estimatedBytes()), Formats.millis(verdict.estimatedPauseMillis()));
    }

    /** Returns the headline, the estimated cost and the reasons in one line. */
    public static String summary(Preflight preflight, String node) {
        String estimate = estimate(preflight);
        String reasons = preflight instanceof Preflight.Answered answered
                ? answered.verdict().reasons().stream()
                        .map(Reason::text)
                        .map(PlainText::of)
                        .collect(Collectors.joining("; "))
                : "";
        return headline(preflight, node)
                + (estimate.isEmpty() ? "" : ": " + estimate)
                + (reasons.isEmpty() ? "" : ": " + reasons);
    }
}
