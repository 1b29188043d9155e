package org.fulcrum.runtime.lifecycle.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.fulcrum.runtime.log.LogEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/** Sends the log of simulated daemons to the trace. An internal error is a violation. */
final class TracedLog extends TurboFilter implements AutoCloseable {
    private final LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final VirtualTime time;

    TracedLog(VirtualTime time) {
        this.time = time;
        loggers.addTurboFilter(this);
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable failure) {
        Thread thread = Thread.currentThread();
        if (!thread.isVirtual() || !thread.getName().startsWith("n")) {
            return FilterReply.NEUTRAL;
        }
        FormattingTuple entry = MessageFormatter.arrayFormat(format, arguments);
        Throwable cause = failure != null ? failure : entry.getThrowable();
        if (LogEvent.INTERNAL_ERROR.equals(marker)) {
            time.fail(new AssertionError(entry.getMessage(), cause));
        } else if (marker != null) {
            time.note(thread.getName() + ": log: " + entry.getMessage());
        }
        return FilterReply.DENY;
    }

    @Override
    public void close() {
        loggers.getTurboFilterList().remove(this);
    }
}
