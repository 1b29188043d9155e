package org.fulcrum.runtime.member.socket;

import com.google.gson.JsonObject;
import java.io.IOException;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.linux.net.PeerCredentials;

/** Handles the requests of local callers. Called by one thread per connection. */
@FunctionalInterface
public interface VerbHandler {
    /** Sends progress lines to the caller before the answer. */
    interface Progress {
        /**
         * Sends a line.
         *
         * @throws IOException if the caller has disconnected
         */
        void send(JsonObject line) throws IOException;
    }

    /**
     * Handles a request and returns the answer.
     *
     * @throws OperatorException if the request is not possible or not allowed. The caller receives the error.
     * @throws IOException if the caller has disconnected
     */
    JsonObject handle(JsonObject request, PeerCredentials caller, Progress progress)
            throws OperatorException, IOException;
}
