package org.fulcrum.runtime.cluster.request;

import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.Envelope;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Identity;

/** Checks the requests that a member sends and receives, and audits them. The methods may block. */
public interface AccessControl {
    /** For a console. It answers no requests, and the nodes check and audit its own. */
    AccessControl CONSOLE = new AccessControl() {
        @Override
        public Caller verify(Identity peer, Caller claimed) {
            throw new IllegalStateException("a console answers no requests");
        }

        @Override
        public void check(String node, Envelope request) {}

        @Override
        public void audit(Identity origin, String node, Envelope request, ControlMessage.Answer answer) {}
    };

    /** Returns the caller of a request that a peer has sent. */
    Caller verify(Identity peer, Caller claimed);

    /** Refuses a request for a node if the caller lacks the role, or is known not to control the process. */
    void check(String node, Envelope request) throws OperatorException;

    /**
     * Records the end of a request, if the request was an order or was refused.
     *
     * @param origin the member that has sent the request
     * @param node the node that was asked
     */
    void audit(Identity origin, String node, Envelope request, ControlMessage.Answer answer);
}
