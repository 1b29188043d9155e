package org.fulcrum.runtime.linux.journald;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LevelToSyslogSeverity;
import ch.qos.logback.core.ConsoleAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.linux.net.LocalDatagram;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Writes the log. If journald reads the standard error of this process, each event becomes an entry with fields
 * (systemd.journal-fields(7)). Otherwise it becomes a line on standard error.
 */
public final class JournaldAppender extends ConsoleAppender<ILoggingEvent> {
    private static final String SOCKET = "/run/systemd/journal/socket";
    private static final String LINE_START = "%d{\"yyyy-MM-dd'T'HH:mm:ss.SSSXXX\"} %-5level %logger{0}: ";

    private final PatternLayout message = new PatternLayout();
    private final boolean usesJournald = isStandardError(System.getenv("JOURNAL_STREAM"));

    /** Creates the appender. Logback calls this constructor. */
    public JournaldAppender() {}

    /** Sets the pattern of the message. Its result must not contain line breaks. */
    public void setMessage(String pattern) {
        message.setPattern(pattern);
    }

    @Override
    public void start() {
        message.setContext(context);
        message.start();
        PatternLayoutEncoder line = new PatternLayoutEncoder();
        line.setContext(context);
        line.setPattern(LINE_START + message.getPattern() + "%n");
        line.start();
        setEncoder(line);
        setTarget("System.err");
        super.start();
    }

    /** All descendants of a service inherit the variable, even if their output goes elsewhere (systemd.exec(5)). */
    private static boolean isStandardError(@Nullable String journalStream) {
        if (journalStream == null) {
            return false;
        }
        try {
            Map<String, Object> file = Files.readAttributes(Path.of("/proc/self/fd/2"), "unix:dev,ino");
            return journalStream.equals(file.get("dev") + ":" + file.get("ino"));
        } catch (IOException closed) {
            return false;
        }
    }

    @Override
    protected void subAppend(ILoggingEvent event) {
        if (!usesJournald || !LocalDatagram.send(SOCKET, entry(event))) {
            super.subAppend(event);
        }
    }

    private String entry(ILoggingEvent event) {
        List<Marker> markers = event.getMarkerList();
        StringJoiner fields = new StringJoiner("\n", "", "\n")
                .add("SYSLOG_IDENTIFIER=fulcrum")
                .add("PRIORITY=" + LevelToSyslogSeverity.convert(event))
                .add("FULCRUM_EVENT="
                        + (markers == null || markers.isEmpty()
                                ? "library"
                                : markers.getFirst().getName()))
                .add("FULCRUM_LOGGER=" + event.getLoggerName())
                .add("MESSAGE=" + message.doLayout(event));
        Stream.ofNullable(event.getArgumentArray())
                .flatMap(Arrays::stream)
                .filter(ProcessKey.class::isInstance)
                .forEach(process -> fields.add("FULCRUM_PROCESS=" + PlainText.of(process.toString())));
        return fields.toString();
    }
}
