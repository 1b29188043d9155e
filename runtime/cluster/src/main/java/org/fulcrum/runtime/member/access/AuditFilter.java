package org.fulcrum.runtime.member.access;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Selects lines of the audit log. An empty set selects everything.
 *
 * @param users callers, or owners of the programs
 * @param nodes in lower case: origins of the requests, their nodes, or homes of their programs
 * @param actions actions as the log spells them
 */
public record AuditFilter(Instant since, Instant until, Set<String> users, Set<String> nodes, Set<String> actions) {
    boolean selects(JsonObject event) {
        return has(actions, Stream.of(text(event, "action")))
                && has(users, Stream.of(text(event, "caller"), text(event, "owner")))
                && has(
                        nodes,
                        Stream.of(
                                        text(event, "origin"),
                                        text(event, "node"),
                                        text(event, "process").split(":", 2)[0])
                                .map(name -> name.toLowerCase(Locale.ROOT)))
                && isInTime(text(event, "time"));
    }

    private static boolean has(Set<String> wanted, Stream<String> values) {
        return wanted.isEmpty() || values.filter(value -> !value.isEmpty()).anyMatch(wanted::contains);
    }

    /** A line with a damaged time is shown, because it may belong to the period. */
    private boolean isInTime(String text) {
        try {
            Instant time = OffsetDateTime.parse(text).toInstant();
            return !time.isBefore(since) && time.isBefore(until);
        } catch (DateTimeException damaged) {
            return true;
        }
    }

    static String text(JsonObject event, String key) {
        return event.get(key) instanceof JsonPrimitive value ? value.getAsString() : "";
    }
}
