package org.fulcrum.runtime.wire;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs refused connections: the same line once per minute, and at most 32 lines per minute. Thread-safe. */
public final class RefusalLog {
    private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);
    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_LINES = 32;

    private final String port;
    private final Map<String, Long> loggedAtNanos = new HashMap<>();

    /** Creates the log of a port, such as "stream port". */
    public RefusalLog(String port) {
        this.port = port;
    }

    /** Logs that one of the two ends has refused a connection. */
    public synchronized void refused(String address, String cause) {
        long now = System.nanoTime();
        loggedAtNanos.values().removeIf(at -> now - at > PERIOD_NANOS);
        if (loggedAtNanos.size() < MAX_LINES && loggedAtNanos.putIfAbsent(address + " " + cause, now) == null) {
            LOG.warn(LogEvent.CONNECTION_REFUSED, "{}: refused a connection with {}: {}", port, address, cause);
        }
    }
}
