package org.fulcrum.runtime.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/**
 * Limits the log output of JGroups to {@value #MAX_LINES} lines per minute. Otherwise, invalid data from an unknown
 * sender could fill the log. The file logback.xml applies this filter to the loggers of JGroups.
 */
public final class LogFlood extends Filter<ILoggingEvent> {
    private static final int MAX_LINES = 20;
    private static final long WINDOW_MILLIS = 60_000;

    private long windowStart;
    private int linesInWindow;

    /** Creates the filter. Logback calls this constructor. */
    public LogFlood() {}

    @Override
    public synchronized FilterReply decide(ILoggingEvent event) {

        if (isHarmless(event.getFormattedMessage())) {
            return FilterReply.DENY;
        }
        if (event.getTimeStamp() - windowStart >= WINDOW_MILLIS) {
            windowStart = event.getTimeStamp();
            linesInWindow = 0;
        }
        return ++linesInWindow <= MAX_LINES ? FilterReply.NEUTRAL : FilterReply.DENY;
    }

    /**
     * Returns whether a message reports only normal behaviour. Before a member joins, it connects to a seed and
     * disconnects at once, to test whether the seed listens. Two members that leave at the same time may fail to close
     * their connection.
     */
    private static boolean isHarmless(String text) {
        boolean isSeedTest = text.startsWith("JGRP000006") && text.endsWith("java.io.EOFException");
        return isSeedTest || text.contains("failed sending graceful close");
    }
}
