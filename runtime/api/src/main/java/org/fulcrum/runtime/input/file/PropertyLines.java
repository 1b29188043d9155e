package org.fulcrum.runtime.input.file;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.input.NearestWord;
import org.fulcrum.runtime.input.YesNo;

/** The entries of a properties file, with their lines. Of several entries with one key, the last one counts. */
public record PropertyLines(Path file, List<Entry> all) {
    private static final int MAX_SHOWN_CHARS = 100;

    /** A line, with its continuation lines. An odd number of backslashes at its end continues a line. */
    private static final Pattern CONTINUED = Pattern.compile("(?<!\\\\)(?:\\\\\\\\)*+\\\\$");

    /** A backslash that begins no escape in a name such as {@code CAMPUS\\ann}, or one that does. */
    private static final Pattern BACKSLASH = Pattern.compile("\\\\(\\\\|u\\p{XDigit}{4}|[ :=#!]|\\n)?");

    private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*\"|[^\\s,])++");

    /** An entry and its first line. */
    public record Entry(int line, String key, String value) {}

    /** Reads a file that Fulcrum has written. All errors name the file. */
    public static PropertyLines read(Path file) throws InvalidFileException {
        return parse(file, text(file));
    }

    /** Reads the configuration of a node or a console. */
    public static PropertyLines readConfiguration(Path file) throws InvalidFileException {
        return ofConfiguration(file, text(file));
    }

    /** Parses a configuration. There, a {@code #} at the start of a value or after a space begins a comment. */
    public static PropertyLines ofConfiguration(Path file, String text) throws InvalidFileException {
        return new PropertyLines(
                file,
                parse(file, text).all.stream()
                        .map(entry -> new Entry(entry.line, entry.key.toLowerCase(Locale.ROOT), plainValue(entry)))
                        .toList());
    }

    /** Removes a comment, and quotes around the whole value. Commands and lists of people have their own quoting. */
    private static String plainValue(Entry entry) {
        String value = entry.value.replaceFirst("(?s)(^|\\s)#.*", "").strip();
        return entry.key.matches("(?i)people\\..*|.*\\.(command|check)")
                ? value
                : value.replaceFirst("^(?:\"([^\"]*)\"|'([^']*)')$", "$1$2");
    }

    private static String text(Path file) throws InvalidFileException {
        try {
            return TextFile.read(file);
        } catch (IOException unreadable) {
            throw new InvalidFileException(file, "cannot be read: " + TextFile.cause(unreadable));
        }
    }

    private static PropertyLines parse(Path file, String text) throws InvalidFileException {
        List<Entry> entries = new ArrayList<>();
        List<String> lines = text.lines().toList();
        int next = 0;
        while (next < lines.size()) {
            int first = next + 1;
            String start = lines.get(next++).stripLeading();
            if (start.isEmpty() || start.startsWith("#") || start.startsWith("!")) {
                continue;
            }
            StringBuilder entry = new StringBuilder(start);
            while (next < lines.size() && CONTINUED.matcher(lines.get(next - 1)).find()) {
                entry.append('\n').append(lines.get(next++));
            }
            entries.addAll(entryOf(file, first, entry.toString()));
        }
        return new PropertyLines(file, entries);
    }

    private static List<Entry> entryOf(Path file, int line, String text) throws InvalidFileException {
        String escaped = text.toLowerCase(Locale.ROOT).startsWith("people.")
                ? BACKSLASH
                        .matcher(text)
                        .replaceAll(found -> Matcher.quoteReplacement(found.group(1) == null ? "\\\\" : found.group()))
                : text;
        Properties one = new Properties();
        try {
            one.load(new StringReader(escaped));
        } catch (IOException | IllegalArgumentException malformed) {
            throw new InvalidFileException(
                    file,
                    line,
                    shown(text.split("[\\s=:]", 2)[0])
                            + ": \\u must be followed by 4 hexadecimal digits; write \\\\ for a backslash");
        }
        return one.stringPropertyNames().stream()
                .map(key -> new Entry(line, key, one.getProperty(key)))
                .toList();
    }

    /** Returns the entry that counts for a key, in any letter case. */
    public Optional<Entry> get(String key) {
        return all.reversed().stream()
                .filter(entry -> entry.key.equalsIgnoreCase(key))
                .findFirst();
    }

    /** Returns the value of a key that the file must have. */
    public String require(String key) throws InvalidFileException {
        return get(key).map(Entry::value).orElseThrow(() -> error(key, "the line is missing"));
    }

    /** Returns an error in the line of a key. */
    public InvalidFileException error(String key, String problem) {
        return get(key).map(entry -> new InvalidFileException(file, entry.line, key + ": " + problem))
                .orElseGet(() -> new InvalidFileException(file, key + ": " + problem));
    }

    /** Returns the error for a value, or a part of it, that is not what is {@code expected}. */
    public InvalidFileException wrong(String key, String value, String expected) {
        return error(
                key,
                (value.isEmpty() ? "the value is missing" : "'" + shown(value) + "' is not allowed") + "; it must be "
                        + expected);
    }

    /** Returns an error for each entry whose key is not known. */
    public Stream<InvalidFileException> unknownKeys(Collection<String> known) {
        return all.stream()
                .filter(entry -> !known.contains(entry.key))
                .map(entry -> new InvalidFileException(
                        file,
                        entry.line,
                        shown(entry.key) + ": unknown key; " + NearestWord.advice(known, entry.key, "keys")));
    }

    /** Returns a line for each entry that replaces an earlier one. */
    public List<String> repeatedKeys() {
        Map<String, Entry> earlier = new HashMap<>();
        List<String> lines = new ArrayList<>();
        for (Entry entry : all) {
            Entry replaced = earlier.put(entry.key, entry);
            if (replaced != null) {
                lines.add(file + ":" + entry.line + ": " + shown(entry.key) + ": this line replaces line "
                        + replaced.line);
            }
        }
        return lines;
    }

    private static String shown(String text) {
        return PlainText.shortened(text, MAX_SHOWN_CHARS);
    }

    /** Returns the words of a value. Spaces or commas separate them, except between double quotes. */
    public static List<String> words(String value) {
        return WORD.matcher(value)
                .results()
                .map(word -> word.group().replaceFirst("^(@?)\"(.*)\"$", "$1$2"))
                .toList();
    }

    /** Returns the path of a key; empty if there is no value. */
    public Optional<Path> path(String key) throws InvalidFileException {
        String text = get(key).map(Entry::value).orElse("");
        if (text.matches("(?s)[~$\"'].*")) {
            throw wrong(key, text, "a full path; Fulcrum expands neither ~ nor variables");
        }
        try {
            return text.isEmpty() || text.equalsIgnoreCase("none") ? Optional.empty() : Optional.of(Path.of(text));
        } catch (InvalidPathException unusable) {
            throw wrong(key, text, "a path whose characters the locale has; set LC_ALL=C.UTF-8");
        }
    }

    /** Reads the text of a key as a TCP port. */
    public int port(String key, String text) throws InvalidFileException {
        if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) > 65_535) {
            throw wrong(key, text, "a TCP port, 1 to 65535, or 0 for a free one");
        }
        return Integer.parseInt(text);
    }

    /** Returns the value of a switch. */
    public boolean isOn(String key, boolean byDefault) throws InvalidFileException {
        String word = get(key).map(Entry::value).orElse(Boolean.toString(byDefault));
        return YesNo.parse(word).orElseThrow(() -> wrong(key, word, "yes or no, on or off"));
    }
}
