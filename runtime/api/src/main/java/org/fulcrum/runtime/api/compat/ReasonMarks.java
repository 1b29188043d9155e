package org.fulcrum.runtime.api.compat;

import java.util.Optional;

/**
 * Writes and reads the facts that reports and stored events carry inside the text of a reason. Releases 0.2 and 0.3 use
 * the same words, so these words must not change. A new fact needs a field instead.
 */
public final class ReasonMarks {
    /** The start of the reason of each move that a drain of the jobs orders. */
    public static final String OF_JOB_DRAIN = "its node is drained";

    /**
     * The answer of a node to the leader of a reboot that has a successor. It is a text, because a leader of release
     * 0.3 shows each answer as the reason to stop.
     */
    public static final String SUPERSEDED = "another node leads it now";

    /** The start of the reason of a guest that gives way to programs with a higher priority. */
    public static final String OF_PRIORITY = "makes room for processes with a higher priority";

    private static final String PERSON = " on the order of ";
    private static final String JOB = "begins job ";
    private static final String JOB_END = ", which gets a new home";
    private static final String RESTART = "restart: ";
    private static final String REBOOT = "reboot";

    private static final String REFUSAL = "refused: ";
    private static final String UNPROTECTED = "it is unprotected: ";

    private ReasonMarks() {}

    /** Returns the outcome of a refused move. */
    public static String ofRefusal(String causes) {
        return REFUSAL + causes;
    }

    /** Returns a text without the marks of {@link #ofRefusal}. */
    public static String withoutRefusal(String text) {
        return text.replaceAll("(?<=^|: )" + REFUSAL, "");
    }

    /** Returns the problem of a job that has no usable checkpoint. */
    public static String ofLostProtection(String cause) {
        return UNPROTECTED + cause;
    }

    /** Returns the cause of {@link #ofLostProtection}, or another problem as it is. */
    public static String causeIn(String problem) {
        return problem.startsWith(UNPROTECTED) ? problem.substring(UNPROTECTED.length()) : problem;
    }

    /** Returns a reason that also names the person on whose order a node acts. */
    public static String withPerson(String reason, String person) {
        return reason + PERSON + person;
    }

    /** Returns the person of {@link #withPerson}; empty for other reasons. */
    public static String personIn(String reason) {
        int mark = reason.indexOf(PERSON);
        return mark < 0 ? "" : reason.substring(mark + PERSON.length());
    }

    /** Returns the reason of a job migration. */
    public static String ofJob(String id) {
        return JOB + id + JOB_END;
    }

    /** Returns the id of {@link #ofJob}. */
    public static Optional<String> jobIn(String reason) {
        return reason.startsWith(JOB) && reason.endsWith(JOB_END)
                ? Optional.of(reason.substring(JOB.length(), reason.length() - JOB_END.length()))
                : Optional.empty();
    }

    /** Returns the reason of a restart from a checkpoint. */
    public static String ofRestart(String description) {
        return RESTART + description;
    }

    /** Returns the description of {@link #ofRestart}. */
    public static Optional<String> restartIn(String reason) {
        return reason.startsWith(RESTART) ? Optional.of(reason.substring(RESTART.length())) : Optional.empty();
    }

    /** Returns the reason for the requests of a rolling reboot. The administrator's comment may be empty. */
    public static String ofReboot(String comment) {
        return comment.isEmpty() ? REBOOT : REBOOT + ": " + comment;
    }

    /** Returns whether a reason has the form of {@link #ofReboot}. */
    public static boolean isOfReboot(String reason) {
        return reason.equals(REBOOT) || reason.startsWith(REBOOT + ": ");
    }
}
