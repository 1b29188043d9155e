package org.fulcrum.runtime.job.barrier;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.fulcrum.runtime.job.move.JobMessage;

/** A connection between the nodes of two parts. Used by one thread, but any thread may close it. */
public interface BarrierLink extends AutoCloseable {
    /** Sends a message. */
    void send(JobMessage message) throws IOException;

    /** Waits at most 30 s for a message. */
    JobMessage receive() throws IOException;

    /** Waits for a message without a timeout. Checks a condition every second, and fails if it is false. */
    JobMessage receiveWhile(BooleanSupplier isWanted) throws IOException;

    @Override
    void close();
}
