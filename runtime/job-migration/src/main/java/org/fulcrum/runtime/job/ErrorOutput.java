package org.fulcrum.runtime.job;

import static org.fulcrum.runtime.abi.PollEvents.POLLOUT;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Descriptors;

/** The standard error of a job's process. Writes with the rights of the job's user. */
public final class ErrorOutput implements AutoCloseable {
    private static final int STANDARD_ERROR = 2;

    private final DescriptorPool pool = new DescriptorPool();
    private final UserAgent agent;
    private final int fd;

    /** Takes over the agent. */
    public ErrorOutput(UserAgent agent, ProcessId process) {
        this.agent = agent;
        fd = pool.add(Descriptors.copyFromProcess(pool.add(process.open()), STANDARD_ERROR));
    }

    /** Returns whether a line would have to wait for a reader. */
    public boolean isFull() {
        return fd >= 0 && RUNTIME.call(Nr.POLL, ints(fd, POLLOUT), 1, 0) == 0;
    }

    /** Writes a text, unless the stream is closed. */
    public void write(String text) {
        if (fd >= 0) {
            agent.call(Nr.WRITE, agent.give(fd), text, text.length());
        }
    }

    @Override
    public void close() {
        pool.close();
        agent.close();
    }
}
