package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The settings of a Slurm cluster, as {@code scontrol show config} prints them. */
public record SlurmSettings(Map<String, String> values) {
    /** The name of the proxy. A script that contains this word takes care of jobs that are leaving. */
    private static final String PROGRAM = "fulcrum-slurm";

    private static final int MAX_SCRIPT_BYTES = 1 << 20;

    /** A setting that is wrong for Fulcrum, and how to correct it. */
    public record Problem(String text, String fix) {
        /** Returns both parts as one line. */
        public String describe() {
            return text + "; " + fix;
        }
    }

    /** Reads the output of the command. */
    public static SlurmSettings parse(String text) {
        Map<String, String> values = new TreeMap<>();
        Pattern.compile("(?m)^(\\S+) += (.*)$")
                .matcher(text)
                .results()
                .filter(line -> !line.group(2).isBlank() && !line.group(2).equals("(null)"))
                .forEach(line -> values.put(line.group(1), line.group(2).strip()));
        return new SlurmSettings(values);
    }

    /** Returns the value of a key, or the empty text. */
    public String get(String key) {
        return values.getOrDefault(key, "");
    }

    /** Returns the values of a key that later releases allow several times, as in {@code Epilog[0]}. */
    private List<String> all(String key) {
        return values.entrySet().stream()
                .filter(entry -> entry.getKey().matches(key + "(\\[\\d+])?"))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns whether a job that starts again appends to its output, unless the job asks for something else. */
    public boolean appendsOutput() {
        return get("JobFileAppend").matches("(?i)1|yes|true");
    }

    /** Returns the settings with which a requeue would harm the processes of a job on this node. */
    public List<Problem> handoverObstacles() {
        List<Problem> problems = new ArrayList<>();
        if (!get("ProctrackType").equals("proctrack/cgroup")) {
            problems.add(new Problem(
                    "with ProctrackType=" + get("ProctrackType") + ", a requeue kills all processes of a job",
                    "set ProctrackType=proctrack/cgroup"));
        }
        Stream.of("JobContainerType", "NamespaceType")
                .filter(key -> !get(key).isEmpty() && !get(key).endsWith("none"))
                .forEach(key -> problems.add(new Problem(
                        "with " + key + "=" + get(key) + ", a requeue removes the private directories of a job",
                        "remove this setting, or move processes one by one")));
        for (String key : List.of("Epilog", "TaskEpilog")) {
            scripts(key)
                    .filter(script -> !mentionsProxy(script))
                    .forEach(script -> problems.add(new Problem(
                            "the " + key + " " + script
                                    + " runs while a job is leaving, and may remove its processes or files",
                            "write `fulcrum-slurm leaving && exit 0` in front of such commands")));
        }
        return problems;
    }

    /** Returns the settings that may harm a job, but that a node cannot check. */
    public List<Problem> handoverRisks() {
        return all("EpilogSlurmctld").stream()
                .map(script -> new Problem(
                        "the EpilogSlurmctld " + script + " also runs when a job changes its node",
                        "make sure that it removes no files of a job that is requeued"))
                .toList();
    }

    /** Returns whether the Prolog waits until guests have made room. */
    public boolean hasProlog() {
        return scripts("Prolog").anyMatch(SlurmSettings::mentionsProxy);
    }

    /** Slurm allows a pattern in the last part of the path. */
    private Stream<Path> scripts(String key) {
        List<Path> scripts = new ArrayList<>();
        for (String value : all(key)) {
            Path pattern = Path.of(value);
            try (DirectoryStream<Path> files = Files.newDirectoryStream(
                    pattern.resolveSibling(".").normalize(), String.valueOf(pattern.getFileName()))) {
                files.forEach(scripts::add);
            } catch (IOException | IllegalArgumentException unreadable) {
                scripts.add(pattern);
            }
        }
        return scripts.stream().sorted();
    }

    private static boolean mentionsProxy(Path script) {
        try (InputStream in = Files.newInputStream(script)) {
            return new String(in.readNBytes(MAX_SCRIPT_BYTES), StandardCharsets.ISO_8859_1).contains(PROGRAM);
        } catch (IOException unreadable) {
            return false;
        }
    }
}
