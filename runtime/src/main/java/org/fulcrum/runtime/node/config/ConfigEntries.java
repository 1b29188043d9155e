package org.fulcrum.runtime.node.config;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.api.connection.ConnectionSettings;

/** The entries of a properties file, with their lines. Of several entries with one key, the last one counts. */
record ConfigEntries(List<Entry> all) {
    /** A line, with its continuation lines. An odd number of backslashes at its end continues a line. */
    private static final Pattern CONTINUED = Pattern.compile("(?<!\\\\)(?:\\\\\\\\)*+\\\\$");

    /** A backslash that begins no escape in a name such as {@code CAMPUS\\ann}, or one that does. */
    private static final Pattern BACKSLASH = Pattern.compile("\\\\(\\\\|u\\p{XDigit}{4}|[ :=#!]|\\n)?");

    private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*\"|[^\\s,])++");

    /** An entry. The value has no comment. */
    record Entry(int line, String key, String value) {}

    static ConfigEntries parse(Path file, String text) throws ConfigException {
        List<Entry> entries = new ArrayList<>();
        List<String> lines = text.lines().toList();
        int next = 0;
        while (next < lines.size()) {
            int first = next + 1;
            StringBuilder entry = new StringBuilder(lines.get(next++));
            if (entry.toString().stripLeading().matches("(?s)[#!].*|")) {
                continue;
            }
            while (next < lines.size() && CONTINUED.matcher(lines.get(next - 1)).find()) {
                entry.append('\n').append(lines.get(next++));
            }
            entries.addAll(entryOf(file, first, entry.toString()));
        }
        return new ConfigEntries(entries);
    }

    private static List<Entry> entryOf(Path file, int line, String text) throws ConfigException {
        String escaped = text.stripLeading().startsWith("people.")
                ? BACKSLASH
                        .matcher(text)
                        .replaceAll(found -> Matcher.quoteReplacement(found.group(1) == null ? "\\\\" : found.group()))
                : text;
        Properties one = new Properties();
        try {
            one.load(new StringReader(escaped));
        } catch (IOException | IllegalArgumentException malformed) {
            throw new ConfigException(
                    file, line, "\\u must be followed by 4 hexadecimal digits; write \\\\ for a backslash");
        }
        return one.stringPropertyNames().stream()
                .map(key -> new Entry(line, key, ConnectionSettings.withoutComment(one.getProperty(key))))
                .toList();
    }

    /** Returns the entry that counts for a key. */
    Optional<Entry> get(String key) {
        return all.reversed().stream().filter(entry -> entry.key.equals(key)).findFirst();
    }

    /** Returns the words of a value. Spaces or commas separate them, except between double quotes. */
    static List<String> words(String value) {
        return WORD.matcher(value)
                .results()
                .map(word -> word.group().replaceFirst("^(@?)\"(.*)\"$", "$1$2"))
                .toList();
    }
}
