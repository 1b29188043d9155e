package org.fulcrum.runtime.job.socket;

import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.PollEvents.EPOLLET;
import static org.fulcrum.runtime.abi.PollEvents.EPOLL_CTL_ADD;
import static org.fulcrum.runtime.abi.PollEvents.POLLIN;
import static org.fulcrum.runtime.abi.PollEvents.POLLOUT;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.OutsidePeer;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.sys.Kernel;

/**
 * Watches Unix connections for data in either direction, because the kernel stores no time of their last use. An idle
 * socket is writable, so an edge-triggered epoll entry reports each wake-up, even if the job reads the data first.
 */
public final class UnixTraffic {
    private static final int SILENCE_MILLIS = 500;
    private static final int EVENT_BYTES = 12;
    private static final String ACTION = "watching a Unix connection";

    private UnixTraffic() {}

    /** Returns the first Unix connection that carries data within the next 0.5 s. Returns at once if there is none. */
    public static Optional<OutsideConnection> firstActive(List<OutsideConnection> connections) {
        List<OutsideConnection> watched = connections.stream()
                .filter(connection -> !(connection.peer() instanceof OutsidePeer.Tcp))
                .toList();
        if (watched.isEmpty()) {
            return Optional.empty();
        }
        try (DescriptorPool pool = new DescriptorPool()) {
            int epoll = pool.add(RUNTIME.require(ACTION, Nr.EPOLL_CREATE1, O_CLOEXEC));
            ByteBuffer event = struct(EVENT_BYTES);
            for (int i = 0; i < watched.size(); i++) {
                ByteBuffer entry = ints(POLLIN | POLLOUT | EPOLLET, i, 0);
                watched.get(i)
                        .copy(pool)
                        .ifPresent(fd -> RUNTIME.require(ACTION, Nr.EPOLL_CTL, epoll, EPOLL_CTL_ADD, fd, entry));
                RUNTIME.call(Nr.EPOLL_WAIT, epoll, event, 1, 0); // a new entry reports that it is writable
            }
            long ready;
            do {
                ready = RUNTIME.call(Nr.EPOLL_WAIT, epoll, event, 1, SILENCE_MILLIS);
            } while (ready == -Errno.EINTR);
            return Kernel.check(ready, ACTION) == 0
                    ? Optional.empty()
                    : Optional.of(watched.get(event.getInt(Integer.BYTES)));
        }
    }
}
