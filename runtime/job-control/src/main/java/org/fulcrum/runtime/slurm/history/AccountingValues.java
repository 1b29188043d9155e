package org.fulcrum.runtime.slurm.history;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.input.Durations;

/** Reads the values that sacct prints. Each method throws an {@link IllegalArgumentException} for a wrong text. */
final class AccountingValues {
    private static final Set<String> NO_VALUE =
            Set.of("", "unknown", "none", "n/a", "invalid", "unlimited", "infinite", "partition_limit");
    private static final Pattern TIME = Pattern.compile(
            "(\\d{4})-(\\d\\d)-(\\d\\d)[T ](\\d\\d):(\\d\\d)(?::(\\d\\d))?(?:\\.\\d+)? ?(Z|[+-]\\d\\d:?\\d\\d)?");
    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,15}(?:\\.\\d{1,9})?)([KMGTP]?)");
    private static final Pattern DIGITS = Pattern.compile("\\d{1,11}");

    private AccountingValues() {}

    private static boolean isAbsent(String text) {
        return (text.isEmpty() || !Character.isDigit(text.charAt(0)))
                && NO_VALUE.contains(text.toLowerCase(Locale.ROOT));
    }

    /** Returns seconds since 1970. A time without an offset counts as local. */
    static OptionalLong time(String text, ZoneId zone) {
        Matcher time = TIME.matcher(text);
        if (!time.matches()) {
            return isAbsent(text)
                    ? OptionalLong.empty()
                    : OptionalLong.of(
                            digits(text, "a time such as 2026-03-01T12:00:00; run sacct without SLURM_TIME_FORMAT"));
        }
        try {
            return OptionalLong.of(LocalDateTime.of(
                            part(time, 1), part(time, 2), part(time, 3), part(time, 4), part(time, 5), part(time, 6))
                    .atZone(time.group(7) == null ? zone : ZoneOffset.of(time.group(7)))
                    .toEpochSecond());
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("\"" + text + "\" is no date of the calendar", e);
        }
    }

    private static int part(Matcher time, int group) {
        return time.group(group) == null ? 0 : Integer.parseInt(time.group(group));
    }

    /** Returns seconds. A bare number counts in units of {@code unitSeconds}. */
    static OptionalLong length(String text, int unitSeconds) {
        if (isAbsent(text)) {
            return OptionalLong.empty();
        }
        int fraction = text.indexOf(':') < 0 ? -1 : text.indexOf('.');
        return OptionalLong.of(Durations.parse(fraction < 0 ? text : text.substring(0, fraction))
                .map(Duration::toSeconds)
                .orElseGet(() -> unitSeconds * digits(text, "a length of time such as 1-12:00:00")));
    }

    private static long digits(String text, String expected) {
        if (!DIGITS.matcher(text).matches()) {
            throw new IllegalArgumentException("\"" + text + "\" must be " + expected);
        }
        return Long.parseLong(text);
    }

    /** Returns a count such as {@code 12} or {@code 1.50K}. */
    static int count(String text) {
        return (int) Math.min(Integer.MAX_VALUE, amount(text, " KMGTP"));
    }

    /** Returns the mebibytes of a size such as {@code 4G}. A bare number counts as mebibytes. */
    static long mebibytes(String text) {
        return text.endsWith("K") ? Math.ceilDiv(amount(text, " K"), 1 << 20) : amount(text, "MGTP");
    }

    /** {@code units} has the suffixes for the powers of 1,024. */
    private static long amount(String text, String units) {
        Matcher amount = AMOUNT.matcher(text);
        if (isAbsent(text)) {
            return 0;
        }
        if (!amount.matches()) {
            throw new IllegalArgumentException("\"" + text + "\" must be a number, such as 16 or 4G");
        }
        return (long)
                Math.min(1e15, Double.parseDouble(amount.group(1)) * Math.pow(1024, units.indexOf(amount.group(2))));
    }

    /** Returns the memory of a job from ReqMem. Before release 21.08, that has a suffix for a CPU or a node. */
    static long requestedMebibytes(String text, int cpus, int nodes) {
        boolean hasSuffix = text.endsWith("c") || text.endsWith("n") || text.endsWith("?");
        long size = isAbsent(text) ? 0 : mebibytes(hasSuffix ? text.substring(0, text.length() - 1) : text);
        return size * (text.endsWith("c") ? cpus : text.endsWith("n") ? nodes : 1);
    }

    /** Returns one value from a list such as {@code cpu=4,mem=8G}, or the empty text. */
    static String resource(String list, String name) {
        int start = ("," + list).indexOf("," + name + "=");
        int end = list.indexOf(',', start + 1);
        return start < 0 ? "" : list.substring(start + name.length() + 1, end < 0 ? list.length() : end);
    }
}
