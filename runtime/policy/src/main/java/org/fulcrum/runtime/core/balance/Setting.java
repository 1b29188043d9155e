package org.fulcrum.runtime.core.balance;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.input.Durations;
import org.fulcrum.runtime.input.InvalidLineException;
import org.fulcrum.runtime.input.NearestWord;
import org.fulcrum.runtime.input.Sizes;
import org.fulcrum.runtime.input.YesNo;

/** A setting of the policy, spelt as all releases read it. */
record Setting(String name, String value) {
    private static final Pattern QUANTITY = Pattern.compile("([0-9]{1,12}(?:\\.[0-9]{1,9})?) ?([A-Za-z%/]+)");

    /** Reads a line {@code NAME VALUE}. Accepts any letter case, units, and all words for yes and no. */
    static Setting parse(String line, int number) throws InvalidLineException {
        String[] words = line.strip().split("\\s*=\\s*|\\s++", 2);
        String name = nameOf(words[0]);
        if (!PolicyText.NAMES.contains(name) && !PartnerSettings.isKey(name)) {
            throw new InvalidLineException(
                    number, name, "unknown parameter; " + NearestWord.advice(PolicyText.NAMES, name, "parameters"));
        }
        String value = words.length == 1 ? "" : valueOf(name, words[1]);
        if (value.isEmpty()) {
            throw new InvalidLineException(number, name, "the value is missing; write NAME VALUE");
        }
        return new Setting(name, value);
    }

    /** Corrects the letter case of a name. The name of a node after the dot stays. */
    static String nameOf(String typed) {
        String start = typed.split("\\.", 2)[0];
        return PolicyText.NAMES.stream()
                        .filter(start::equalsIgnoreCase)
                        .findFirst()
                        .orElse(start)
                + typed.substring(start.length());
    }

    private static String valueOf(String name, String typed) {
        if (name.equals("automation") || name.equals("jobMoves")) {
            return typed.toLowerCase(Locale.ROOT);
        }
        if (name.startsWith("public")) {
            return YesNo.parse(typed).map(yes -> yes ? "yes" : "no").orElse(typed);
        }
        if (name.endsWith("Millis")) {
            return Durations.parse(typed)
                    .map(time -> Long.toString(time.toMillis()))
                    .orElse(typed);
        }
        Matcher quantity = QUANTITY.matcher(typed);
        if (!quantity.matches()) {
            return typed;
        }
        BigDecimal number = new BigDecimal(quantity.group(1));
        OptionalDouble bytes = Sizes.bytesPer(quantity.group(2));
        if (name.equals("megabytesPerSecond") && bytes.isPresent()) {
            // Rounding up keeps a small rate from becoming 0, which means no limit.
            return Long.toString((long) Math.ceil(number.doubleValue() * bytes.getAsDouble() / 1e6));
        }
        return name.matches("margin|room|memory.*") && quantity.group(2).equals("%")
                ? number.movePointLeft(2).toPlainString()
                : typed;
    }
}
