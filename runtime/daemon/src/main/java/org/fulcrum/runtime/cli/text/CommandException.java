package org.fulcrum.runtime.cli.text;

/** Ends a verb with a message and an exit status. */
public final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;

    public CommandException(int status, String message) {
        super(message);
        this.status = status;
    }

    /** Returns the error for a wrong command line. */
    public static CommandException usage(String message) {
        return new CommandException(ExitStatus.USAGE, message);
    }

    public int status() {
        return status;
    }
}
