package org.fulcrum.runtime.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.pattern.CompositeConverter;
import java.util.regex.Pattern;
import org.fulcrum.runtime.api.PlainText;

/** The conversion {@code %plain(…)} of logback.xml. Keeps an event on one line, so that no text can forge an event. */
public final class LogText extends CompositeConverter<ILoggingEvent> {
    private static final Pattern LINE_BREAKS = Pattern.compile("[\r\n]+\t*");

    @Override
    protected String transform(ILoggingEvent event, String text) {
        return PlainText.of(LINE_BREAKS.matcher(text.stripTrailing()).replaceAll(" | "));
    }
}
