package org.fulcrum.runtime.job.scratch;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The paths in scratch directories that a job names: in its memory, in its scripts, or by having them open. Texts have
 * one character per byte. Not thread-safe, but may be shared after the last addition.
 */
public final class PathNames {
    private static final int MAX_NAMES = 10_000;
    private static final int MAX_PATH_CHARS = 1_024;

    /** The fixed start of a name such as {@code part-$i} must have this length to count. */
    private static final int MIN_STEM_CHARS = 3;

    private static final String WORD_ENDS = " \"'`;:,|&<>()=\\]}";
    private static final String PLACEHOLDERS = "$%{*?[";

    private final NavigableSet<String> paths = new TreeSet<>();
    private final Set<String> stems = new HashSet<>();

    /** Returns the names that consist of these paths. */
    public static PathNames of(Collection<String> paths) {
        PathNames names = new PathNames();
        names.paths.addAll(paths);
        return names;
    }

    /** Adds the paths below a directory that occur in a text. */
    public void addFrom(String text, String directory) {
        addFrom(text, 0, text.length(), directory);
    }

    /** Adds the paths that begin in a part of a text. The rest of the text is their context. */
    void addFrom(String text, int from, int to, String directory) {
        String start = directory + "/";
        for (int at = text.indexOf(start, from);
                at >= 0 && at < to && paths.size() + stems.size() < MAX_NAMES;
                at = text.indexOf(start, at + start.length())) {
            if (beginsPath(text, at)) {
                addAt(text, at, start.length());
            }
        }
    }

    /** In {@code /var/tmp/a} or {@code $HOME/tmp/a}, no path begins at {@code /tmp}. In {@code -o/tmp/a}, one does. */
    private static boolean beginsPath(String text, int at) {
        int before = at - 1;
        while (before >= 0 && at - before < MAX_PATH_CHARS && isNameCharacter(text.charAt(before))) {
            before--;
        }
        boolean followsUrlScheme = text.startsWith("://", at - 3);
        return before < 0 || followsUrlScheme || "/${~".indexOf(text.charAt(before)) < 0;
    }

    private static boolean isNameCharacter(char c) {
        return c < 0x7f && (Character.isLetterOrDigit(c) || "._-}".indexOf(c) >= 0);
    }

    /** A name may contain spaces, so each possible end gives a path. */
    private void addAt(String text, int start, int directoryChars) {
        int limit = Math.min(text.length(), start + MAX_PATH_CHARS);
        int end = start + directoryChars;
        boolean isFirstWord = true;
        for (; end < limit && text.charAt(end) >= ' '; end++) {
            char c = text.charAt(end);
            if (PLACEHOLDERS.indexOf(c) >= 0) {
                if (isFirstWord) {
                    addStem(text.substring(start, end), directoryChars);
                }
                return;
            }
            if (WORD_ENDS.indexOf(c) >= 0) {
                add(text.substring(start, end), directoryChars);
                isFirstWord = false;
                if (c != ' ' || text.startsWith("/", end + 1)) {
                    return;
                }
            }
        }
        add(text.substring(start, end), directoryChars);
    }

    private void addStem(String stem, int directoryChars) {
        int slash = stem.lastIndexOf('/');
        if (stem.length() - slash > MIN_STEM_CHARS) {
            stems.add(stem);
        } else {
            add(stem.substring(0, slash), directoryChars);
        }
    }

    private void add(String text, int directoryChars) {
        String path = Arrays.stream(text.split("/"))
                .filter(name -> !name.isEmpty() && !name.equals("."))
                .collect(Collectors.joining("/", "/", ""));
        if (path.length() > directoryChars) {
            paths.add(path);
        }
    }

    /** Returns whether exactly this path is named. */
    public boolean names(String path) {
        return paths.contains(path);
    }

    /** Returns the named paths below a directory. */
    public Set<String> below(String directory) {
        return paths.subSet(directory + "/", directory + (char) ('/' + 1));
    }

    /** Returns whether a path, or a path below it, is named. */
    public boolean reaches(String path) {
        return names(path) || !below(path).isEmpty();
    }

    /** Returns whether a path fits a name with a placeholder, such as {@code /tmp/part-$i}. */
    public boolean fitsPattern(String path) {
        return !stems.isEmpty()
                && IntStream.rangeClosed(path.lastIndexOf('/') + MIN_STEM_CHARS + 1, path.length())
                        .anyMatch(end -> stems.contains(path.substring(0, end)));
    }
}
