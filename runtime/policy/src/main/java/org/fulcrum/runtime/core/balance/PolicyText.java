package org.fulcrum.runtime.core.balance;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.runtime.input.InvalidLineException;

/** Checks the settings of a policy, and applies them to the parameters of the balance. */
final class PolicyText {
    static final Pattern SITE_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final Map<String, BiFunction<Parameters, Double, Parameters>> NUMBER_SETTERS = numberSetters();

    /** The names of all settings. */
    static final List<String> NAMES = Stream.concat(
                    Stream.of(
                            "automation", "aggressiveness", "detached", "forbidden", "jobMoves", "partners", "public"),
                    NUMBER_SETTERS.keySet().stream())
            .toList();

    /** Handles a line that has no comment and is not empty. */
    interface LineHandler {
        void accept(String line, int number) throws InvalidLineException;
    }

    private PolicyText() {}

    static void forEachLine(String text, LineHandler handler) throws InvalidLineException {
        int number = 0;
        for (String raw : text.lines().toList()) {
            number++;
            String line = raw.split("#", 2)[0].replaceAll("\\h", " ").strip();
            if (!line.isEmpty()) {
                handler.accept(line, number);
            }
        }
    }

    /** Returns the parameters after one setting has been applied. The line's number is only used in error messages. */
    static Parameters set(Parameters parameters, Setting setting, int number) throws InvalidLineException {
        try {
            return set(parameters, setting.name(), setting.value());
        } catch (NumberFormatException notANumber) {
            throw new InvalidLineException(
                    number, setting.name(), "the value must be a number, not '" + setting.value() + "'");
        } catch (IllegalArgumentException invalid) {
            throw new InvalidLineException(number, setting.name(), String.valueOf(invalid.getMessage()));
        }
    }

    private static Parameters set(Parameters p, String name, String value) {
        if (name.equals("aggressiveness")) {
            return Parameters.of(p.automation(), Aggressiveness.ofLevel(Integer.parseInt(value)))
                    .with(p.jobMoves(), p.limits());
        }
        if (name.equals("jobMoves")) {
            return p.with(JobAutomation.parse(value), p.limits());
        }
        if (name.equals("automation")) {
            return withAutomation(p, automation(value));
        }
        if (name.equals("detached")) {
            return checkDetached(p, value);
        }
        if (PartnerSettings.isKey(name)) {
            PartnerSettings.check(name, value);
            return p;
        }
        if (name.equals("forbidden")) {
            return checkForbidden(p, value);
        }
        if (value.matches("(?s).*[dDfF]")) { // Java would take the d of 1d for the type of the number
            throw new NumberFormatException();
        }
        return Objects.requireNonNull(NUMBER_SETTERS.get(name)).apply(p, Double.valueOf(value));
    }

    /**
     * Checks the names of the detached sites and returns the parameters unchanged. The balance does not need these
     * names, because it never gets data about detached sites.
     */
    private static Parameters checkDetached(Parameters p, String names) {
        Set<String> all = new HashSet<>();
        for (String name : names.split(",", -1)) {
            if (!SITE_NAME.matcher(name).matches() || !all.add(name)) {
                throw new IllegalArgumentException(
                        "detached must be 'none', 'all' or site names separated by commas, not '" + names + "'");
            }
        }
        return p;
    }

    /** Checks the names of the forbidden nodes and persons, which the balance does not need either. */
    private static Parameters checkForbidden(Parameters p, String names) {
        if (!Stream.of(names.split(",", -1)).allMatch(name -> name.matches("[A-Za-z0-9._-]{1,63}"))) {
            throw new IllegalArgumentException(
                    "forbidden must be 'none' or names of nodes and persons separated by commas, not '" + names + "'");
        }
        return p;
    }

    private static Automation automation(String word) {
        for (Automation level : Automation.values()) {
            if (level.word().equals(word)) {
                return level;
            }
        }
        throw new IllegalArgumentException("automation must be manual, partial or full, not '" + word + "'");
    }

    private static Parameters withAutomation(Parameters p, Automation level) {
        return withMoveSettings(
                level, p, p.hysteresis(), p.margin(), p.payback(), p.residencyMillis(), p.movesInFlight());
    }

    private static Parameters withMoveSettings(
            Automation level, Parameters p, double hysteresis, double margin, double payback, long stay, int moves) {
        return new Parameters(
                level,
                hysteresis,
                margin,
                payback,
                stay,
                moves,
                p.memoryThreshold(),
                p.memoryStall(),
                p.room(),
                p.freshMillis(),
                p.jobMoves(),
                p.limits());
    }

    private static Parameters withMemorySettings(
            Parameters p, double threshold, double stall, double room, long fresh) {
        return new Parameters(
                p.automation(),
                p.hysteresis(),
                p.margin(),
                p.payback(),
                p.residencyMillis(),
                p.movesInFlight(),
                threshold,
                stall,
                room,
                fresh,
                p.jobMoves(),
                p.limits());
    }

    /** Converts a value to a whole number and refuses all others. A simple cast would change NaN to 0, and 2.7 to 2. */
    private static long wholeNumber(String name, double value) {
        if (value != Math.rint(value) || Math.abs(value) > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(name + " must be a whole number, not " + value);
        }
        return (long) value;
    }

    private static Map<String, BiFunction<Parameters, Double, Parameters>> numberSetters() {
        Map<String, BiFunction<Parameters, Double, Parameters>> m = new TreeMap<>();
        m.put(
                "hysteresis",
                (p, v) -> withMoveSettings(
                        p.automation(), p, v, p.margin(), p.payback(), p.residencyMillis(), p.movesInFlight()));
        m.put(
                "margin",
                (p, v) -> withMoveSettings(
                        p.automation(), p, p.hysteresis(), v, p.payback(), p.residencyMillis(), p.movesInFlight()));
        m.put(
                "payback",
                (p, v) -> withMoveSettings(
                        p.automation(), p, p.hysteresis(), p.margin(), v, p.residencyMillis(), p.movesInFlight()));
        m.put(
                "residencyMillis",
                (p, v) -> withMoveSettings(
                        p.automation(),
                        p,
                        p.hysteresis(),
                        p.margin(),
                        p.payback(),
                        wholeNumber("residencyMillis", v),
                        p.movesInFlight()));
        m.put(
                "movesInFlight",
                (p, v) -> withMoveSettings(
                        p.automation(), p, p.hysteresis(), p.margin(), p.payback(), p.residencyMillis(), (int)
                                wholeNumber("movesInFlight", v)));
        m.put(
                "memoryThreshold",
                (p, v) -> withMemorySettings(p, v, p.memoryStall(), Math.min(p.room(), v), p.freshMillis()));
        m.put("memoryStall", (p, v) -> withMemorySettings(p, p.memoryThreshold(), v, p.room(), p.freshMillis()));
        m.put("room", (p, v) -> withMemorySettings(p, p.memoryThreshold(), p.memoryStall(), v, p.freshMillis()));
        m.put(
                "freshMillis",
                (p, v) -> withMemorySettings(
                        p, p.memoryThreshold(), p.memoryStall(), p.room(), wholeNumber("freshMillis", v)));
        m.put(
                "pauseMillis",
                (p, v) -> p.with(
                        p.jobMoves(),
                        new MoveLimits(wholeNumber("pauseMillis", v), p.limits().megabytesPerSecond())));
        m.put(
                "megabytesPerSecond",
                (p, v) -> p.with(
                        p.jobMoves(), new MoveLimits(p.limits().pauseMillis(), wholeNumber("megabytesPerSecond", v))));
        return Collections.unmodifiableMap(m);
    }
}
