package org.fulcrum.runtime.cluster.request;

import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.security.Caller;

/** Answers the requests about jobs. Runs on virtual threads, and may block. */
public interface JobRequestHandler {
    /** Carries out a request whose caller has the necessary role, and returns a value of its result type. */
    Object answer(JobRequest<?> request, Caller caller) throws OperatorException;
}
