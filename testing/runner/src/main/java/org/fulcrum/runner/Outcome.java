package org.fulcrum.runner;

/**
 * The result of one test, or the failure of a class's setup.
 *
 * @param test the name of the method, with the number of its invocation; empty for the class itself
 * @param cause why the test has failed or was skipped, in a few lines
 */
record Outcome(String test, Status status, String cause) {
    enum Status {
        PASSED,
        /** An assertion has failed. */
        FAILED,
        /** The test has thrown another exception. */
        ERROR,
        SKIPPED
    }

    boolean isFailure() {
        return status == Status.FAILED || status == Status.ERROR;
    }
}
