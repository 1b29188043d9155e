package org.fulcrum.runtime.slurm.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.slurm.SlurmSettings;

/** Reads and changes the settings in slurm.conf and in the files that it includes. */
record SlurmConf(Path file, FileDrafts drafts) {
    private static final int MAX_INCLUDE_DEPTH = 20;
    private static final Pattern LINE = Pattern.compile("(?md)^.*$");
    private static final Pattern COMMENT = Pattern.compile("(?s)(?<!\\\\)#.*");
    private static final Pattern INCLUDE = Pattern.compile("(?i)\\s*include\\s+(\\S+)\\s*");
    private static final Pattern PAIR = Pattern.compile("(?<!\\S)(\\w+)[ \\t]*=[ \\t]*(?:\"([^\"]*)\"|([^\\s\\\\]*))");

    /**
     * One {@code KEY=VALUE}. The offsets are valid until the next change of the file.
     *
     * @param isContinued whether a backslash joins its line with another one
     */
    record Setting(
            Path file, String key, String value, int lineStart, int start, int end, int lineEnd, boolean isContinued) {}

    /** Returns all files, slurm.conf first. */
    List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        read(file, 0, files, new ArrayList<>());
        return files;
    }

    /** Returns the settings whose keys match a pattern, in the order in which Slurm reads them. */
    List<Setting> all(String keyPattern) throws IOException {
        List<Setting> settings = new ArrayList<>();
        read(file, 0, new ArrayList<>(), settings);
        Predicate<String> isWanted =
                Pattern.compile(keyPattern, Pattern.CASE_INSENSITIVE).asMatchPredicate();
        return settings.stream().filter(setting -> isWanted.test(setting.key)).toList();
    }

    /** Returns the setting that counts. */
    Optional<Setting> last(String key) throws IOException {
        return all(key).stream().reduce((_, later) -> later);
    }

    private void read(Path current, int depth, List<Path> files, List<Setting> settings) throws IOException {
        if (depth > MAX_INCLUDE_DEPTH) {
            throw new IOException(current + " includes itself");
        }
        String text =
                drafts.text(current).orElseThrow(() -> new IOException("cannot read " + current + ": no such file"));
        files.add(current);
        boolean continues = false;
        for (Matcher line = LINE.matcher(text); line.find(); ) {
            String code = COMMENT.matcher(line.group()).replaceFirst("");
            boolean isContinuation = continues;
            continues = code.stripTrailing().endsWith("\\");
            Matcher include = INCLUDE.matcher(code);
            if (include.matches()) {
                for (Path included : expand(include.group(1).replace("%c", clusterName(settings)))) {
                    read(included, depth + 1, files, settings);
                }
            }
            for (Matcher pair = PAIR.matcher(code); pair.find(); ) {
                settings.add(new Setting(
                        current,
                        pair.group(1),
                        Objects.requireNonNullElse(pair.group(2), Objects.requireNonNullElse(pair.group(3), "")),
                        line.start(),
                        line.start() + pair.start(),
                        line.start() + pair.end(),
                        line.end(),
                        continues || isContinuation));
            }
        }
    }

    private static String clusterName(List<Setting> settings) {
        return settings.stream()
                .filter(setting -> setting.key.equalsIgnoreCase("ClusterName"))
                .map(setting -> setting.value.toLowerCase(Locale.ROOT))
                .findFirst()
                .orElse("%c");
    }

    /** Returns the files that a name in slurm.conf stands for. A relative name starts beside slurm.conf. */
    List<Path> expand(String name) {
        return SlurmSettings.matches(
                file.resolveSibling(new String(name.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8)));
    }

    /** Gives a key a value, with a marked line. */
    void set(String key, String value) throws IOException {
        Optional<Setting> present = last(key);
        if (present.isEmpty()) {
            // A last line without a line break stays the last line.
            drafts.edit(
                    file,
                    text -> MarkedLines.insert(
                            text,
                            text.endsWith("\n") && !text.stripTrailing().endsWith("\\") ? text.length() : 0,
                            key + "=" + value));
            return;
        }
        Setting old = editable(present.get());
        drafts.edit(
                old.file,
                text -> MarkedLines.replace(text, old.lineStart, old.lineEnd, lineWith(text, old, key + "=" + value)));
    }

    /** Changes a setting for good. The empty value removes the setting. */
    void overwrite(Setting setting, String value) throws IOException {
        Setting old = editable(setting);
        drafts.edit(old.file, text -> {
            String line = lineWith(text, old, value.isEmpty() ? "" : old.key + "=" + value);
            boolean isEmpty = COMMENT.matcher(line).replaceFirst("").isBlank();
            return text.substring(0, old.lineStart)
                    + (isEmpty ? "" : line)
                    + text.substring(isEmpty ? Math.min(text.length(), old.lineEnd + 1) : old.lineEnd);
        });
    }

    private static String lineWith(String text, Setting old, String replacement) {
        return text.substring(old.lineStart, old.start) + replacement + text.substring(old.end, old.lineEnd);
    }

    private static Setting editable(Setting setting) throws IOException {
        if (setting.isContinued) {
            throw new IOException("cannot change " + setting.key + " in " + setting.file
                    + ", because a backslash continues its line; put it on a line of its own");
        }
        return setting;
    }
}
