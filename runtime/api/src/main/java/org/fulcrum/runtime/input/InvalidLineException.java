package org.fulcrum.runtime.input;

/** Reports an invalid line of a text, in the form {@code KEY: what is wrong; what is allowed}. */
public final class InvalidLineException extends Exception {
    private static final long serialVersionUID = 2;
    private static final int MAX_CHARS = 600;

    private final int line;
    private final String problem;

    /** Creates the exception for a line, counted from 1. */
    public InvalidLineException(int line, String problem) {
        this.line = line;
        this.problem = shortened(problem);
    }

    /** Creates the exception for a key. If the reason begins with the key, the message names the key only once. */
    public InvalidLineException(int line, String key, String why) {
        this(line, key + ": " + (why.startsWith(key + " ") ? "the value" + why.substring(key.length()) : why));
    }

    /** Cuts out the middle, where a message quotes the input. */
    private static String shortened(String text) {
        return text.length() <= MAX_CHARS
                ? text
                : text.substring(0, MAX_CHARS / 4) + "…" + text.substring(text.length() - MAX_CHARS * 3 / 4);
    }

    /** Returns the error without its place. */
    public String problem() {
        return problem;
    }

    /** Returns the error as {@code FILE:LINE: KEY: what is wrong; what is allowed}. */
    public String messageIn(Object file) {
        return file + ":" + line + ": " + problem;
    }

    @Override
    public String getMessage() {
        return "line " + line + ": " + problem;
    }
}
