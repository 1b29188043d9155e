package org.fulcrum.runtime.job.scratch;

/**
 * How far a job's scratch files have returned to its first home. The names of the components are keys of {@code fulcrum
 * jobs --json}, and records of moves store them in this order.
 *
 * @param node the first home
 * @param detail names the files that have failed or have got a suffix
 */
public record ReturnState(String state, String node, String detail) {
    /** The stub still waits for the job or its files. */
    public static final String PENDING = "pending";

    /** All files have returned, but some under another name. */
    public static final String RENAMED = "renamed";

    /** The files have returned, but a removal or a change after the job's end is missing. The status stays. */
    public static final String INCOMPLETE = "incomplete";

    /** Some files are only at the last home. */
    public static final String FAILED = "failed";

    /** The exit status of a successful job whose files have not returned, as for output that cannot be written. */
    public static final int FAILED_STATUS = 74;
}
