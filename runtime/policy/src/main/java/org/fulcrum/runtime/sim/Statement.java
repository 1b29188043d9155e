package org.fulcrum.runtime.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.regex.Pattern;
import org.fulcrum.runtime.input.Durations;
import org.fulcrum.runtime.input.InvalidLineException;
import org.fulcrum.runtime.input.NearestWord;
import org.fulcrum.runtime.input.Sizes;

/** One line of a scenario. The methods read its words one after the other. Errors contain the line number. */
final class Statement {
    private static final Pattern NUMBER = Pattern.compile("[0-9.]{1,20}");

    private final int line;
    private final List<String> words = new ArrayList<>();
    private final Map<String, Double> variables;
    private final Set<String> properties = new HashSet<>();
    private int next;

    /** The statement or property that errors name. */
    private String key;

    /** The kind of a number. */
    enum Dimension {
        NUMBER,
        /** Seconds, unless there is a unit. */
        TIME,
        /** Bytes; the unit is required. */
        SIZE,
        ANY
    }

    Statement(int line, String text, Map<String, Double> variables) {
        this.line = line;
        this.variables = variables;
        for (String word : text.strip().split("\\s+", -1)) {
            if (words.size() > 1
                    && isUnit(word)
                    && NUMBER.matcher(words.getLast()).matches()
                    && !variables.containsKey(word)) {
                words.add(words.removeLast() + word);
            } else {
                words.add(word);
            }
        }
        key = words.getFirst().toLowerCase(Locale.ROOT);
    }

    /** In a list of sites, a word such as {@code b} is a name. */
    private boolean isUnit(String word) {
        return !words.getFirst().equalsIgnoreCase("site")
                && (word.equals("%")
                        || Durations.secondsPer(word).isPresent()
                        || Sizes.bytesPer(word).isPresent());
    }

    boolean hasMore() {
        return next < words.size();
    }

    int line() {
        return line;
    }

    InvalidLineException error(String why) {
        return new InvalidLineException(line, key, why);
    }

    String word(String name) throws InvalidLineException {
        if (!hasMore()) {
            throw error(name + " is missing at the end of the line");
        }
        return words.get(next++);
    }

    /** Reads one of some words, in any letter case. Further errors of this line name that word. */
    String keyword(String kind, List<String> known) throws InvalidLineException {
        key = word("a " + kind).toLowerCase(Locale.ROOT);
        if (!known.contains(key)) {
            throw error("unknown " + kind + "; " + NearestWord.advice(known, key, "words"));
        }
        return key;
    }

    /** Reads the name of a property that this line has not set yet. */
    String property(List<String> known) throws InvalidLineException {
        String name = keyword("property", known);
        if (!properties.add(name)) {
            throw error("the property stands twice in this line; remove one of them");
        }
        return name;
    }

    /** Lets further errors name the statement instead of its last property. */
    void endProperties() {
        key = words.getFirst().toLowerCase(Locale.ROOT);
    }

    /** Returns whether this line has set a property. */
    boolean has(String property) {
        return properties.contains(property);
    }

    /** Reads a value that must be one of some words, in any letter case. */
    String choice(List<String> allowed) throws InvalidLineException {
        String word = word("the value");
        if (!allowed.contains(word.toLowerCase(Locale.ROOT))) {
            throw error("'" + word + "' is not allowed; it must be " + String.join(" or ", allowed));
        }
        return word.toLowerCase(Locale.ROOT);
    }

    /** Returns all remaining words. */
    List<String> rest() {
        List<String> rest = List.copyOf(words.subList(next, words.size()));
        next = words.size();
        return rest;
    }

    void expect(String wanted) throws InvalidLineException {
        String word = word("'" + wanted + "'");
        if (!word.equalsIgnoreCase(wanted)) {
            throw error("expected '" + wanted + "', not '" + word + "'");
        }
    }

    void end() throws InvalidLineException {
        if (hasMore()) {
            throw error("unexpected '" + words.get(next) + "' at the end of the line");
        }
    }

    /**
     * Reads a number with an optional unit. The number can be multiplied and divided by others, as in {@code 1800s/p}.
     */
    double quantity(Dimension dimension, String name, double min, double max) throws InvalidLineException {
        String word = word(name);
        double value = evaluate(dimension, word, name);
        if (!(value >= min && value <= max)) {
            throw error("%s is %s; it must lie between %s and %s".formatted(name, word, format(min), format(max)));
        }
        return value;
    }

    int count(String name, int min, int max) throws InvalidLineException {
        double value = quantity(Dimension.NUMBER, name, min, max);
        if (value != Math.rint(value)) {
            throw error(name + " must be a whole number, not " + format(value));
        }
        return (int) value;
    }

    private double evaluate(Dimension wanted, String word, String name) throws InvalidLineException {
        double value = 1;
        int sizePower = 0;
        int timePower = 0;
        boolean hasVariable = false;
        for (String factor : word.split("(?=[*/](?![sS]))", -1)) {
            int power = factor.startsWith("/") ? -1 : 1;
            String literal = factor.startsWith("/") || factor.startsWith("*") ? factor.substring(1) : factor;
            Double variable = variables.get(literal);
            Factor next = variable != null
                    ? new Factor(variable, Dimension.ANY)
                    : factor(
                            literal,
                            name,
                            wanted == Dimension.SIZE && power > 0 || wanted == Dimension.ANY && literal.endsWith("M"));
            value = power < 0 ? value / next.value : value * next.value;
            sizePower += next.dimension == Dimension.SIZE ? power : 0;
            timePower += next.dimension == Dimension.TIME ? power : 0;
            hasVariable |= variable != null;
        }
        if (wanted == Dimension.SIZE && sizePower != 1 && !hasVariable && value != 0) {
            throw error("'%s' needs a unit of size, such as MB or GiB".formatted(word));
        }
        if (wanted != Dimension.SIZE && wanted != Dimension.ANY && sizePower != 0 && !hasVariable) {
            throw error("%s cannot be the size '%s'".formatted(name, word));
        }
        if (wanted == Dimension.NUMBER && timePower != 0 && !hasVariable) {
            throw error("%s cannot be the time '%s'".formatted(name, word));
        }
        return value;
    }

    /** A number in seconds, in bytes, or without a unit. */
    private record Factor(double value, Dimension dimension) {}

    /** The unit {@code m} means minutes, or with {@code prefersSize} mebibytes. */
    private Factor factor(String text, String name, boolean prefersSize) throws InvalidLineException {
        String unit = text.replaceFirst("^[^A-Za-z%]*", "");
        Optional<Duration> slurmTime = unit.isEmpty() ? Durations.parse(text) : Optional.empty();
        if (slurmTime.isPresent()) {
            return new Factor((double) slurmTime.get().toSeconds(), Dimension.TIME);
        }
        double number;
        try {
            number = Double.parseDouble(text.substring(0, text.length() - unit.length()));
        } catch (NumberFormatException notOne) {
            throw error("%s must be a number, not '%s'".formatted(name, text));
        }
        if (unit.isEmpty() || unit.equals("%")) {
            return new Factor(unit.isEmpty() ? number : number * 0.01, Dimension.NUMBER);
        }
        OptionalDouble bytes = Sizes.bytesPer(unit);
        OptionalDouble seconds = Durations.secondsPer(unit);
        if (bytes.isPresent() && (prefersSize || seconds.isEmpty())) {
            return new Factor(number * bytes.getAsDouble(), Dimension.SIZE);
        }
        if (seconds.isEmpty()) {
            throw error("'%s' has the unknown unit '%s'; known units are ms, s, m, h, d, %%, MB, GB, MiB, GiB"
                    .formatted(text, unit));
        }
        return new Factor(number * seconds.getAsDouble(), Dimension.TIME);
    }

    /** Reads a number, or the name of a distribution and its parameters. */
    Distribution distribution(Dimension dimension, String name, double min) throws InvalidLineException {
        double max = Double.MAX_VALUE;
        return switch (word(name).toLowerCase(Locale.ROOT)) {
            case "uniform" -> {
                double from = quantity(dimension, "min " + name, min, max);
                yield new Distribution.Uniform(from, quantity(dimension, "max " + name, from, max));
            }
            case "exponential" -> new Distribution.Exponential(quantity(dimension, "mean " + name, 1e-9, max));
            case "pareto" ->
                new Distribution.Pareto(
                        quantity(Dimension.NUMBER, "shape of " + name, 0.1, 100),
                        quantity(dimension, "min " + name, 1e-9, max));
            default -> {
                next--;
                yield new Distribution.Fixed(quantity(dimension, name, min, max));
            }
        };
    }

    static String format(double value) {
        return value == Math.rint(value) && Math.abs(value) < 1e15
                ? Long.toString((long) value)
                : Double.toString(value);
    }
}
