package org.fulcrum.runtime.log;

/** Describes failures for people. */
public final class Failures {
    private Failures() {}

    /** Returns the message of a failure. Adds its kind if the message alone would not be understood. */
    public static String describe(Throwable failure) {
        String message = failure.getMessage();
        return message == null || failure instanceof Error ? failure.toString() : message;
    }
}
