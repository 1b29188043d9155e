package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.util.regex.Pattern;

/** A command of Slurm has failed. */
public final class SlurmException extends IOException {
    private static final long serialVersionUID = 1;
    private static final Pattern REFUSAL = Pattern.compile("(?i)disabled|denied|only batch jobs");

    /** Takes the command's own words for the cause. */
    public SlurmException(String message) {
        super(message);
    }

    /** Returns whether the controller has forbidden the command. After other failures, it may still carry it out. */
    public boolean isRefusal() {
        return REFUSAL.matcher(String.valueOf(getMessage())).find();
    }

    /** Returns whether the command has named a reservation that does not exist. */
    public boolean lacksReservation() {
        return mentions("reservation is invalid");
    }

    /** Returns whether the command has come too late, because its job has ended. */
    public boolean hasJobEnded() {
        return mentions("has already finished");
    }

    /** Returns whether the controller has not answered. */
    public boolean isTimeout() {
        return mentions("timed out") || mentions("Unable to contact");
    }

    boolean mentions(String text) {
        return String.valueOf(getMessage()).contains(text);
    }
}
