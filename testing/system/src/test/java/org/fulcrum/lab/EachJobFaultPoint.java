package org.fulcrum.lab;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs a test for each fault point in the move of a job from n1 to n2. The arguments are the point, the node that
 * reaches it, and the home of the job after a fault there.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest
@CsvSource({
    "JOB_FROZEN, n1, n1",
    "JOB_FILES_CREATED, n2, n1",
    "JOB_SENT, n1, n1",
    "JOB_PREPARED, n2, n1",
    "JOB_HANDED_OVER, n1, n2",
    "JOB_RUNNING, n2, n2",
    "JOB_LEFT, n1, n2"
})
public @interface EachJobFaultPoint {}
