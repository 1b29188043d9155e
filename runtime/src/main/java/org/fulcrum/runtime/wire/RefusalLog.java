package org.fulcrum.runtime.wire;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs refused connections: the same line once per minute, and at most 32 lines per minute. Thread-safe. */
final class RefusalLog {
    private static final Logger LOG = LoggerFactory.getLogger(StreamServer.class);
    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_LINES = 32;

    private final Set<String> logged = new HashSet<>();
    private long periodStart = System.nanoTime();

    synchronized void refused(String address, String cause) {
        if (System.nanoTime() - periodStart > PERIOD_NANOS) {
            periodStart = System.nanoTime();
            logged.clear();
        }
        if (logged.size() < MAX_LINES && logged.add(address + " " + cause)) {
            LOG.warn("stream port: refused a connection from {}: {}", address, cause);
        }
    }
}
