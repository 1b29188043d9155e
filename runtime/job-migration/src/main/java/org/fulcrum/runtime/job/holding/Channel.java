package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.PollEvents.POLLOUT;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;

import java.util.Arrays;
import org.fulcrum.runtime.abi.Nr;

/** Two descriptors of the runtime. Bytes that are written to {@code far} can be read from {@code near}. */
record Channel(int near, int far) {
    private static final int TIMEOUT_MILLIS = 500;
    private static final int PART_BYTES = 1 << 20;

    /** Queues bytes. {@code far} must not block. */
    void fill(byte[] bytes) {
        for (int done = 0; done < bytes.length; ) {
            RUNTIME.call(Nr.POLL, ints(far, POLLOUT), 1, TIMEOUT_MILLIS);
            byte[] part = Arrays.copyOfRange(bytes, done, Math.min(bytes.length, done + PART_BYTES));
            done += RUNTIME.require("queueing " + bytes.length + " unread bytes", Nr.WRITE, far, part, part.length);
        }
    }
}
