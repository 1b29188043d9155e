package org.fulcrum.runtime.guest.running;

import java.io.IOException;
import org.fulcrum.runtime.abi.HostHandler;
import org.fulcrum.runtime.guest.pending.PendingCall;

/**
 * One feature's part in the system calls that the syscall table assigns to it ({@link HostHandler}). A method returns
 * true if it has answered the call or has arranged its answer. Otherwise, the next handler gets the call.
 */
interface CallHandler {
    /** Gets a call before it is forwarded. Runs on the thread of the {@link NotificationLoop}. */
    default boolean onCall(BodyCall call) throws IOException {
        return false;
    }

    /** Gets the home node's result, unless the call was cancelled. Runs on the thread that reads the stream. */
    default boolean onResult(PendingCall call, CallResult result) throws IOException {
        return false;
    }
}
