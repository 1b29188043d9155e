package org.fulcrum.runtime.api;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.IntPredicate;

/** Makes text that users control safe to show. Terminals, logs, the console and exports all use this class. */
public final class PlainText {
    private PlainText() {}

    /**
     * Returns text as one line in which no character has a hidden effect. Control codes, line breaks and format
     * characters, such as bidi controls, become escape sequences as in JSON. A second call changes nothing.
     */
    public static String of(String text) {
        return escape(text, PlainText::isHidden);
    }

    /** Like {@link #of}, for UTF-8 that has one character per byte, as paths have. */
    public static String ofBytes(String bytes) {
        return of(new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));
    }

    /** Returns JSON with the same values that is safe in a terminal and inside HTML. Keeps its line breaks. */
    public static String ofJson(String json) {
        return escape(json, c -> c >= ' ' && (isHidden(c) || c == '<' || c == '>' || c == '&'));
    }

    /** Returns at most {@code maxChars} characters of a text. A text that was cut ends with an ellipsis. */
    public static String shortened(String text, int maxChars) {
        if (maxChars < 1) {
            return "";
        }
        return text.length() <= maxChars ? text : text.substring(0, maxChars - 1) + "…";
    }

    private static boolean isHidden(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE -> true;
            default -> false;
        };
    }

    private static String escape(String text, IntPredicate unsafe) {
        StringBuilder shown = new StringBuilder(text.length());
        text.codePoints().forEach(c -> {
            if (!unsafe.test(c)) {
                shown.appendCodePoint(c);
            } else if (c == '\n') {
                shown.append("\\n");
            } else {
                for (char unit : Character.toChars(c)) {
                    shown.append("\\u").append(HexFormat.of().toHexDigits(unit));
                }
            }
        });
        return shown.toString();
    }
}
