package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.platform.Numbered;

/** An eventfd. */
@Numbered(8)
public record EventCounter(
        @Numbered(1) long count, @Numbered(2) boolean isSemaphore) implements Holding {
    static EventCounter read(Description file, HoldingReader job) throws Unmovable {
        long count = file.first().info("eventfd-count", 16);
        if (!job.scope().isFrozen() || !file.first().info("eventfd-semaphore").isEmpty()) {
            return new EventCounter(count, file.first().info("eventfd-semaphore", 10) != 0);
        }
        if (count < 0) {
            throw new Unmovable(Obstacle.BUSY, "has a count that is too high to be examined");
        }
        return new EventCounter(count, FileCalls.isSemaphore(file.fd(), count));
    }

    @Override
    public int create(int flags, HoldingBuilder job) {
        int fd = job.createBy("creating an eventfd", Nr.EVENTFD2, 0, isSemaphore ? 1 : 0);
        RUNTIME.require("setting an eventfd", Nr.WRITE, fd, longs(count), Long.BYTES);
        return fd;
    }
}
