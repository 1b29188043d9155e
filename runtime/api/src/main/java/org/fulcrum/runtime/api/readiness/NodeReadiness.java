package org.fulcrum.runtime.api.readiness;

import java.util.List;
import java.util.Objects;

/**
 * The survey of one node.
 *
 * @param surveyedMillis the time of the survey, in milliseconds since 1970
 * @param limits what the survey has assumed, or could not see
 */
public record NodeReadiness(String name, long surveyedMillis, List<JobReadiness> jobs, List<String> limits) {
    /** Copies the lists. Rejects missing values, because the record may come from a file. */
    public NodeReadiness {
        Objects.requireNonNull(name);
        jobs = List.copyOf(jobs);
        limits = List.copyOf(limits);
    }
}
