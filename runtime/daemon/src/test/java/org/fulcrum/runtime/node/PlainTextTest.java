package org.fulcrum.runtime.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.PlainText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class PlainTextTest {
    private static final String TEXT = "ä😀\033[2J\n<b>" + (char) 0x9b + (char) 0x202e + (char) 0x2028;

    @Test
    void hiddenCharactersAreEscapedOnce() {
        String shown = "ä😀\\u001b[2J\\n<b>\\u009b\\u202e\\u2028";
        assertEquals(shown, PlainText.of(TEXT));
        assertEquals(shown, PlainText.of(shown));
    }

    @Test
    void jsonKeepsItsValues() {
        String json = PlainText.ofJson(new JsonPrimitive(TEXT).toString());
        assertEquals(TEXT, JsonParser.parseString(json).getAsString());
        assertEquals(json, PlainText.of(json));
        assertFalse(json.contains("<"));
    }

    @ParameterizedTest
    @CsvSource({"ROOT, line", "org.jgroups, short"})
    void logEventWithExceptionIsOneLineOfText(String loggerName, String appenderName) {
        Logger logger = (Logger) LoggerFactory.getLogger(loggerName);
        var appender = (OutputStreamAppender<ILoggingEvent>) logger.getAppender(appenderName);
        LoggingEvent event = new LoggingEvent("", logger, Level.WARN, TEXT, new IOException(TEXT), new Object[0]);
        String line = new String(appender.getEncoder().encode(event), StandardCharsets.UTF_8);
        assertEquals(PlainText.of(line.strip()) + "\n", line);
        assertTrue(line.contains("\\u001b[2J | <b>") && line.contains("IOException"), line);
    }

    @Test
    void shortenedTextFitsAnyLimit() {
        assertEquals(
                List.of("", "", "…", "a…", "abc"),
                IntStream.rangeClosed(-1, 3)
                        .mapToObj(max -> PlainText.shortened("abc", max))
                        .toList());
    }
}
