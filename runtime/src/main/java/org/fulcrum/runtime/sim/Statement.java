package org.fulcrum.runtime.sim;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.core.balance.InvalidLineException;
import org.jspecify.annotations.Nullable;

/** One line of a scenario. The methods read its words one after the other. Errors contain the line number. */
final class Statement {
    private static final Map<String, Double> UNITS =
            Map.of("ms", 1e-3, "s", 1.0, "m", 60.0, "min", 60.0, "h", 3600.0, "%", 0.01);

    /** A unit of bytes, or of bytes per second. A single letter is a power of 1024, as for Slurm and systemd. */
    private static final Pattern SIZE_UNIT = Pattern.compile("(?:([KMGT])|(?i:([kmgt])?(i)?b))(?:/s)?");

    private static final Pattern SPACE_BEFORE_UNIT =
            Pattern.compile("(?<=\\s[0-9.]{1,20})\\s(?=(?:ms|s|min|h|%|(?i:[kmgt]i?b)(?:/s)?)(?:\\s|$))");

    private final int line;
    private final List<String> words;
    private final Map<String, Double> variables;
    private final Set<String> properties = new HashSet<>();
    private int next;

    /** What the next number must be. */
    private Dimension dimension = Dimension.OTHER;

    private enum Dimension {
        SIZE,
        OTHER,
        ANY
    }

    Statement(int line, String text, Map<String, Double> variables) {
        this.line = line;
        this.words = Arrays.asList(
                SPACE_BEFORE_UNIT.matcher(text.strip()).replaceAll("").split("\\s+", -1));
        this.variables = variables;
    }

    boolean hasMore() {
        return next < words.size();
    }

    int line() {
        return line;
    }

    InvalidLineException error(String why) {
        return new InvalidLineException(line, why);
    }

    String word(String name) throws InvalidLineException {
        if (!hasMore()) {
            throw error(name + " is missing at the end of the line");
        }
        return words.get(next++);
    }

    /** Reads the name of a property that this line has not set yet. */
    String property() throws InvalidLineException {
        String name = word("a property");
        if (!properties.add(name)) {
            throw error("'" + name + "' stands twice in this line; remove one of them");
        }
        return name;
    }

    /** Reads a number of bytes, which needs a unit. */
    double size(String name, double min, double max) throws InvalidLineException {
        dimension = Dimension.SIZE;
        double bytes = quantity(name, min, max);
        dimension = Dimension.OTHER;
        return bytes;
    }

    /** Reads a distribution of sizes. */
    Distribution sizes(String name) throws InvalidLineException {
        dimension = Dimension.SIZE;
        Distribution bytes = distribution(name, 0);
        dimension = Dimension.OTHER;
        return bytes;
    }

    /** Reads the value of a variable, which may have any unit. */
    double anyQuantity(String name) throws InvalidLineException {
        dimension = Dimension.ANY;
        return quantity(name, 0, Double.MAX_VALUE);
    }

    /** Returns all remaining words. */
    List<String> rest() {
        List<String> rest = List.copyOf(words.subList(next, words.size()));
        next = words.size();
        return rest;
    }

    void expect(String wanted) throws InvalidLineException {
        String word = word("'" + wanted + "'");
        if (!word.equals(wanted)) {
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
    double quantity(String name, double min, double max) throws InvalidLineException {
        String word = word(name);
        double value = quantity(word, name);
        if (!(value >= min && value <= max)) {
            throw error("%s is %s; it must lie between %s and %s".formatted(name, word, format(min), format(max)));
        }
        return value;
    }

    int count(String name, int max) throws InvalidLineException {
        double value = quantity(name, 0, max);
        if (value != Math.rint(value)) {
            throw error(name + " must be a whole number, not " + format(value));
        }
        return (int) value;
    }

    private double quantity(String word, String name) throws InvalidLineException {
        double value = 1;
        boolean isSize = false;
        boolean hasVariable = false;
        for (String factor : word.split("(?=[*/](?!s))", -1)) {
            boolean divides = factor.startsWith("/");
            String literal = divides || factor.startsWith("*") ? factor.substring(1) : factor;
            double number = factor(literal, name);
            value = divides ? value / number : value * number;
            hasVariable |= variables.containsKey(literal);
            isSize |= !variables.containsKey(literal) && sizeScale(unitOf(literal)) != null;
        }
        if (dimension == Dimension.SIZE && !isSize && !hasVariable && value != 0) {
            throw error("%s: '%s' needs a unit of size, such as MB or GiB".formatted(name, word));
        }
        if (dimension == Dimension.OTHER && isSize) {
            throw error("%s cannot be the size '%s'".formatted(name, word));
        }
        return value;
    }

    private static String unitOf(String text) {
        return text.replaceFirst("^[^A-Za-z%]*", "");
    }

    private static @Nullable Double sizeScale(String unit) {
        Matcher size = SIZE_UNIT.matcher(unit);
        if (!size.matches()) {
            return null;
        }
        String prefix = size.group(1) != null ? size.group(1) : size.group(2);
        int power = prefix == null ? 0 : 1 + "KMGT".indexOf(prefix.toUpperCase(Locale.ROOT));
        return Math.pow(size.group(1) != null || size.group(3) != null ? 1024 : 1000, power);
    }

    private double factor(String text, String name) throws InvalidLineException {
        Double variable = variables.get(text);
        if (variable != null) {
            return variable;
        }
        String unit = unitOf(text);
        String number = text.substring(0, text.length() - unit.length());
        Double scale = unit.isEmpty() ? Double.valueOf(1) : UNITS.containsKey(unit) ? UNITS.get(unit) : sizeScale(unit);
        try {
            if (number.isEmpty()) {
                throw error("%s must be a number, not '%s'".formatted(name, text));
            }
            if (scale == null) {
                throw error("%s: '%s' has the unknown unit '%s'".formatted(name, text, unit));
            }
            return Double.parseDouble(number) * scale;
        } catch (NumberFormatException notOne) {
            throw error("%s must be a number, not '%s'".formatted(name, text));
        }
    }

    /** Reads a number, or the name of a distribution and its parameters. */
    Distribution distribution(String name, double min) throws InvalidLineException {
        if (!hasMore()) {
            throw error(name + " is missing at the end of the line");
        }
        double max = Double.MAX_VALUE;
        return switch (words.get(next)) {
            case "uniform" -> {
                next++;
                double from = quantity("min " + name, min, max);
                yield new Distribution.Uniform(from, quantity("max " + name, from, max));
            }
            case "exponential" -> {
                next++;
                yield new Distribution.Exponential(quantity("mean " + name, 1e-9, max));
            }
            case "pareto" -> {
                next++;
                Dimension ofValues = dimension;
                dimension = Dimension.OTHER;
                double shape = quantity("shape of " + name, 0.1, 100);
                dimension = ofValues;
                yield new Distribution.Pareto(shape, quantity("min " + name, 1e-9, max));
            }
            default -> new Distribution.Fixed(quantity(name, min, max));
        };
    }

    static String format(double value) {
        return value == Math.rint(value) && Math.abs(value) < 1e15
                ? Long.toString((long) value)
                : Double.toString(value);
    }
}
