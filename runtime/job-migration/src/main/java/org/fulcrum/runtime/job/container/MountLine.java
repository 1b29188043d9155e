package org.fulcrum.runtime.job.container;

import static org.fulcrum.runtime.abi.ProcessFlags.MS_NODEV;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NOEXEC;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NOSUID;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_RDONLY;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A line of /proc/PID/mountinfo. The path of a root directory is empty. */
record MountLine(int id, int parent, String device, String root, String point, int flags, String type, String options) {
    private static final Map<String, Integer> FLAGS =
            Map.of("ro", MS_RDONLY, "nosuid", MS_NOSUID, "nodev", MS_NODEV, "noexec", MS_NOEXEC);
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    static MountLine parse(String text) {
        List<String> words = List.of(text.split(" ", -1));
        return new MountLine(
                Integer.parseInt(words.get(0)),
                Integer.parseInt(words.get(1)),
                words.get(2),
                path(words.get(3)),
                path(words.get(4)),
                Stream.of(words.get(5).split(","))
                        .mapToInt(flag -> FLAGS.getOrDefault(flag, 0))
                        .sum(),
                words.get(words.indexOf("-") + 1),
                words.getLast());
    }

    private static String path(String word) {
        return word.equals("/")
                ? ""
                : ESCAPE.matcher(word)
                        .replaceAll(code ->
                                Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
    }
}
