package org.fulcrum.runtime.cluster.message;

import org.fulcrum.runtime.security.Caller;

/**
 * A question with its caller.
 *
 * @param caller on a connection only a claim, until {@code AccessControl.verify} has checked it
 */
public record Envelope(Caller caller, ControlMessage.Question question) {}
