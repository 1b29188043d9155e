package org.fulcrum.views.kit.data;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Set;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OffNode;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.unit.ByteSize;

/** Formats numbers as text, always with their unit. The decimal separator is always a point. */
public final class Formats {
    /** Text for an unknown number. */
    public static final String UNKNOWN = "n/a";

    private static final int JOB_CHARACTERS = 48;
    private static final int SHORT_JOB_CHARACTERS = 32;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ENGLISH);
    private static final DateTimeFormatter DATE = DateTimeFormatter.ISO_LOCAL_DATE;
    private static final DateTimeFormatter ZONE = DateTimeFormatter.ofPattern("z", Locale.ENGLISH);
    private static final Set<String> INTERPRETERS = Set.of(
            "python", "pypy", "perl", "ruby", "node", "php", "lua", "julia", "Rscript", "java", "sh", "bash", "dash",
            "zsh", "tclsh", "octave");

    private Formats() {}

    /** Formats a number of bytes. A negative number means unknown. */
    public static String bytes(long bytes) {
        return bytes < 0 ? UNKNOWN : ByteSize.of(bytes);
    }

    /** Formats a part and its total, both in the unit of the total, for example {@code 5.10 of 15.6 GiB}. */
    public static String bytesOf(long part, long whole) {
        return part < 0 || whole <= 0 ? UNKNOWN : ByteSize.partOf(part, whole);
    }

    /** Formats a duration given in milliseconds. A negative duration means unknown. */
    public static String millis(double millis) {
        if (millis < 0 || Double.isNaN(millis)) {
            return UNKNOWN;
        }
        if (millis < 999.5) {
            return digits(millis) + " ms";
        }
        double seconds = millis / 1000;
        if (seconds < 59.95) {
            return String.format(Locale.ROOT, "%.1f s", seconds);
        }
        long whole = Math.round(seconds);
        return whole < 3600
                ? String.format(Locale.ROOT, "%d min %d s", whole / 60, whole % 60)
                : String.format(Locale.ROOT, "%d h %d min", whole / 3600, whole % 3600 / 60);
    }

    /**
     * Formats an age given in milliseconds. A higher age has a coarser unit, for example {@code 3.2 s}, {@code 45 s} or
     * {@code 7 min}.
     */
    public static String age(long millis) {
        if (millis < 9_950) {
            return String.format(Locale.ROOT, "%.1f s", Math.max(0, millis) / 1000.0);
        }
        long seconds = Math.round(millis / 1000.0);
        if (seconds < 120) {
            return seconds + " s";
        }
        return seconds < 7200 ? seconds / 60 + " min" : seconds / 3600 + " h";
    }

    /** Returns the name of a job, or else its program with the arguments, but without launchers and interpreters. */
    public static String job(String name, String command) {
        return name.isEmpty() ? program(ProgramName.of(command), JOB_CHARACTERS) : PlainText.of(name);
    }

    /** Returns the name of a job with its user, such as {@code job slurm/12 render (ann)}. */
    public static String jobOf(String name, String user) {
        return "job " + PlainText.shortened(name, SHORT_JOB_CHARACTERS) + " (" + PlainText.of(user) + ")";
    }

    /** Describes a node that is off, such as {@code off for maintenance since … by root@n1: new memory}. */
    public static String off(OffNode node, ZoneId zone) {
        return PlainText.of("off for maintenance since " + time(node.since(), zone)
                + (node.orderedBy().isEmpty() ? "" : " by " + node.orderedBy())
                + (node.reason().isEmpty() ? "" : ": " + node.reason()));
    }

    /** Formats a percentage. A negative value means unknown. */
    public static String percent(double percent) {
        return percent < 0 || Double.isNaN(percent) ? UNKNOWN : fixed(percent, percent < 9.95 ? 1 : 0) + " %";
    }

    /** Formats a count with commas between thousands. */
    public static String count(long count) {
        StringBuilder text = new StringBuilder(Long.toString(count));
        for (int at = text.length() - 3; at > (count < 0 ? 1 : 0); at -= 3) {
            text.insert(at, ',');
        }
        return text.toString();
    }

    /** Formats a count and its noun. Adds an "s" to the noun, unless the count is 1. */
    public static String quantity(long count, String noun) {
        return quantity(count, noun, noun + "s");
    }

    /** Formats a count and the singular or plural form of its noun. */
    public static String quantity(long count, String singular, String plural) {
        return count(count) + " " + (count == 1 ? singular : plural);
    }

    /**
     * Formats a number of processors and their clock rate, for example {@code 4 CPUs at 2600 MHz}. Omits a clock rate
     * of 0.
     */
    public static String processors(double count, double megahertz) {
        String number = count == Math.rint(count)
                ? String.format(Locale.ROOT, "%.0f", count)
                : String.format(Locale.ROOT, "%.1f", count);
        String cpus = number + (count == 1 ? " CPU" : " CPUs");
        return megahertz > 0 ? String.format(Locale.ROOT, "%s at %.0f MHz", cpus, megahertz) : cpus;
    }

    /**
     * Formats the speed of one processor, relative to the reference core with speed 1.00. The speed 0 means unknown.
     */
    public static String speed(double speed) {
        return "speed " + (speed > 0 ? String.format(Locale.ROOT, "%.2f", speed) : UNKNOWN);
    }

    /** Describes the availability of a node. During a drain, adds how many programs still have to leave. */
    public static String availability(NodeAvailability availability) {
        return availability.state() == NodeAvailability.State.DRAINING
                ? "draining, " + count(availability.remaining()) + " left"
                : availability.word();
    }

    /** Describes the state of a node with its order, such as {@code drained since … by root@n1: new memory}. */
    public static String order(NodeAvailability availability, ZoneId zone) {
        if (availability.isOpen() || availability.since().equals(Instant.EPOCH)) {
            return availability.word();
        }
        return PlainText.of(availability.word() + " since " + time(availability.since(), zone) + " by "
                + availability.orderedBy()
                + (availability.reason().isEmpty() ? "" : ": " + availability.reason()));
    }

    /**
     * Describes whether another site is attached. For a detached site, adds how many processes still have to return
     * home.
     */
    public static String attachment(boolean attached, int remaining) {
        if (attached) {
            return "attached";
        }
        return remaining == 0 ? "detached" : "detached, " + count(remaining) + " left";
    }

    /** Formats a time with its date and zone, for example {@code 2026-01-02 04:04:05 CET}. */
    public static String time(Instant time, ZoneId zone) {
        return DATE.format(time.atZone(zone)) + " " + timeOfDay(time, zone);
    }

    /** Formats a time with its zone but without its date, for example {@code 04:04:05 CET}. */
    public static String timeOfDay(Instant time, ZoneId zone) {
        return TIME.format(time.atZone(zone)) + " " + zone(time, zone);
    }

    /** Returns the short name that a zone has at a time, for example {@code CEST} in summer. */
    public static String zone(Instant time, ZoneId zone) {
        return zone.equals(ZoneOffset.UTC) ? "UTC" : ZONE.format(time.atZone(zone));
    }

    /**
     * Shortens a command line to at most {@code limit} characters, and removes the directory of the program. If the
     * program is an interpreter, also removes the directory of its script.
     */
    public static String shortCommand(String command, int limit) {
        String line = withoutDirectory(command.strip(), 0);
        int end = line.indexOf(' ');
        if (end > 0 && isInterpreter(line.substring(0, end))) {
            line = withoutScriptDirectory(line, end + 1);
        }
        // Escaping never shortens a text, so the part after the limit is not needed.
        String plain = PlainText.of(line.length() - 2 > limit ? line.substring(0, limit + 2) : line);
        return plain.length() <= limit ? plain : plain.substring(0, Math.max(1, limit - 1)) + "…";
    }

    /** Returns whether a word is the name of an interpreter, with or without a version. */
    static boolean isInterpreter(String line) {
        int nameEnd = line.length();
        while (nameEnd > 0 && (Character.isDigit(line.charAt(nameEnd - 1)) || line.charAt(nameEnd - 1) == '.')) {
            nameEnd--;
        }
        return INTERPRETERS.contains(line.substring(0, nameEnd));
    }

    /** Skips the options of an interpreter, and removes the directory of the next word. Leaves program text as is. */
    private static String withoutScriptDirectory(String line, int firstArgument) {
        int start = firstArgument;
        while (line.startsWith("-", start)) {
            int end = line.indexOf(' ', start);
            if (end < 0 || "ceE".indexOf(line.charAt(end - 1)) >= 0) {
                return line;
            }
            start = end + 1;
        }
        return withoutDirectory(line, start);
    }

    /** Removes the directory of the word that begins at {@code start}. */
    private static String withoutDirectory(String line, int start) {
        int end = line.indexOf(' ', start);
        int slash = line.lastIndexOf('/', end < 0 ? line.length() : end);
        return slash < start ? line : line.substring(0, start) + line.substring(slash + 1);
    }

    /** Shortens a command line like {@link #shortCommand}. An ended program has no command line. */
    public static String program(String command, int limit) {
        String text = shortCommand(command, limit);
        return text.isBlank() ? "(ended)" : text;
    }

    /** Returns the short command of a running process, or the cause for which its command is unknown. */
    public static String program(ProcessSnapshot process, int limit) {
        if (!process.command().isBlank()) {
            return shortCommand(process.command(), limit);
        }
        if (process.user().isEmpty()) {
            return "(guest of another site)";
        }
        return process.threads() == 0 ? "(new)" : "(ended)"; // a node measures its processes once per second
    }

    /** Returns the text for a step of a move. */
    public static String phase(MovePhase phase) {
        return switch (phase) {
            case PREFLIGHT -> "checking";
            case BUILD -> "preparing";
            case FREEZE -> "freezing";
            case STREAM -> "streaming";
            case COMMIT -> "committing";
            case RESUME -> "resuming";
            case DONE -> "done";
        };
    }

    /** Returns the text for the residency of a process. */
    public static String residency(Residency residency) {
        return switch (residency) {
            case AT_HOME -> "at home";
            case DEPARTING -> "departing";
            case AWAY -> "away";
            case RETURNING -> "returning";
            case LOST -> "lost";
        };
    }

    /** Describes the cost of a move: the memory sent, the total time, and the time that the process was frozen. */
    public static String cost(MoveCost move) {
        return String.format(
                Locale.ROOT,
                "%s in %s, frozen %s",
                bytes(move.bytes()),
                millis(move.totalMillis()),
                millis(move.frozenMillis()));
    }

    /** Describes the result of a move, with the same units as the rest of the console. */
    public static String result(MoveResult result) {
        return result instanceof MoveResult.Moved moved
                ? "moved: " + cost(moved.cost())
                : result instanceof MoveResult.Refused
                        ? "refused: " + NodeWords.cause(result.describe())
                        : NodeWords.of(result.describe());
    }

    private static String digits(double value) {
        return fixed(value, value < 9.995 ? 2 : value < 99.95 ? 1 : 0);
    }

    /** Rounds a number. Tables call this for each visible cell, where {@link String#format} would be too slow. */
    private static String fixed(double value, int decimals) {
        return BigDecimal.valueOf(Math.round(value * Math.pow(10, decimals)), decimals)
                .toPlainString();
    }
}
