package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/** The settings of a Slurm cluster, as {@code scontrol show config} prints them. */
public record SlurmSettings(Map<String, String> values) {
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

    /** Returns whether the controller runs a job_submit.lua. A node cannot see whether that loads Fulcrum's plugin. */
    public boolean hasLuaPlugin() {
        return get("JobSubmitPlugins").contains("lua");
    }

    /** Returns the values of a key that later releases allow several times, as in {@code Epilog[0]}. */
    private List<String> all(String key) {
        return values.entrySet().stream()
                .filter(entry -> entry.getKey().matches(key + "(\\[\\d+])?"))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns whether {@code PrivateData} hides {@code jobs} or {@code nodes} from ordinary users. */
    public boolean hides(String subject) {
        return SlurmNode.words(get("PrivateData").toLowerCase(Locale.ROOT)).contains(subject);
    }

    /** Returns the release of the controller, such as 2205; 0 if it is unknown. */
    public int release() {
        return SlurmCommands.releaseIn(get("SLURM_VERSION"));
    }

    /** Returns whether a requeued job loses its licences, as in Slurm 25.05 to 25.11.6. */
    public boolean dropsLicences() {
        return get("SLURM_VERSION").matches("25\\.(05\\..*|11\\.[0-6](\\D.*)?)");
    }

    /** Returns whether a job that starts again appends to its output, unless the job asks for something else. */
    public boolean appendsOutput() {
        return get("JobFileAppend").matches("(?i)1|yes|true");
    }

    /** Returns a setting that may give each job private directories, which a requeue removes. */
    public Optional<String> privateDirectories() {
        Optional<String> plugins = Optional.of(Path.of(get("SLURM_CONF"))
                        .resolveSibling(get("PlugStackConfig").isEmpty() ? "plugstack.conf" : get("PlugStackConfig")))
                .filter(file ->
                        KernelFiles.read(file).lines().anyMatch(line -> line.matches("\\s*(required|optional)\\b.*")))
                .map(file -> "the plugins in " + file);
        return Stream.of("JobContainerType", "NamespaceType")
                .filter(key -> !get(key).isEmpty() && !get(key).endsWith("none"))
                .map(key -> key + "=" + get(key))
                .findFirst()
                .or(() -> plugins)
                .or(() -> Optional.of("UsePAM=yes").filter(_ -> get("UsePam").matches("(?i)1|yes")));
    }

    /** Returns the setting that keeps all jobs from leaving their allocation. */
    public Optional<Problem> trackingObstacle() {
        return get("ProctrackType").equals("proctrack/cgroup")
                ? Optional.empty()
                : Optional.of(new Problem(
                        "with ProctrackType=" + get("ProctrackType") + ", a requeue kills all processes of a job",
                        "set ProctrackType=proctrack/cgroup"));
    }

    /** Returns the setting that gives jobs their own pids or user ids, as far as a node can read it. */
    public Optional<Problem> namespaceProblem(String node) {
        return configDirectories(node)
                .filter(_ -> get("NamespaceType").contains("linux"))
                .map(directory -> directory.resolve("namespace.yaml"))
                .filter(file ->
                        KernelFiles.read(file).lines().anyMatch(line -> line.matches("(?i)[^#]*CLONE_NEW(PID|USER).*")))
                .findFirst()
                .map(file -> new Problem(
                        "jobs with a PID or user namespace from " + file + " can neither migrate nor be protected",
                        "remove CLONE_NEWPID and CLONE_NEWUSER from clone_ns_flags"));
    }

    /** Returns whether {@code AccountingStorageEnforce} has a word such as {@code limits} or {@code safe}. */
    public boolean enforces(String word) {
        return SlurmNode.words(get("AccountingStorageEnforce")).contains(word);
    }

    /** Returns whether Slurm may requeue a job unless its user forbids that. */
    public boolean requeuesByDefault() {
        return get("JobRequeue").matches("(?i)1|yes|true");
    }

    /** Returns the setting that hides the resources of jobs from Fulcrum. */
    public Optional<Problem> taskPluginProblem() {
        return get("TaskPlugin").contains("cgroup")
                ? Optional.empty()
                : Optional.of(new Problem(
                        "without task/cgroup, Fulcrum sees neither the CPUs nor the memory limit of a job",
                        "add task/cgroup to TaskPlugin, with ConstrainCores=yes and ConstrainRAMSpace=yes"));
    }

    /** Returns the scripts that could harm a job that is still on its node after the requeue. Runs on that node. */
    public List<Problem> epilogObstacles(String node) {
        return Stream.of("Epilog", "TaskEpilog")
                .flatMap(key -> all(key).stream().flatMap(name -> epilogProblems(key, name, node).stream()))
                .toList();
    }

    /** Returns the settings that may harm a job, but that a node cannot check. */
    public List<Problem> handoverRisks() {
        return all("EpilogSlurmctld").stream()
                .map(script -> new Problem(
                        "the EpilogSlurmctld " + script + " also runs when a job changes its node",
                        "make sure that it removes no files of a job that is requeued"))
                .toList();
    }

    private List<Problem> epilogProblems(String key, String name, String node) {
        List<Path> scripts = scripts(name, node);
        if (scripts.isEmpty() && !name.startsWith("/")) {
            return List.of(new Problem(
                    "the " + key + " " + name
                            + " is neither beside slurm.conf nor in slurmd's conf-cache, so it cannot be checked",
                    "give its full path in slurm.conf"));
        }
        List<Problem> problems = new ArrayList<>();
        for (Path script : scripts) {
            try {
                EpilogScript.read(script)
                        .flaw()
                        .ifPresent(flaw -> problems.add(new Problem(
                                "the " + key + " " + script + " " + flaw
                                        + ", so it may remove the processes or files of a job that is leaving",
                                "write `/usr/bin/fulcrum-slurm leaving && exit 0` in front of such commands")));
            } catch (IOException | InvalidPathException unreadable) {
                problems.add(new Problem(
                        "the " + key + " " + script + " cannot be read, so it cannot be checked",
                        "let the daemon of this node read the file"));
            }
        }
        return problems;
    }

    /** Returns whether the Prolog of a node waits until guests have made room. */
    public boolean hasProlog(String node) {
        return all("Prolog").stream()
                .flatMap(name -> scripts(name, node).stream())
                .anyMatch(SlurmSettings::mentionsProxy);
    }

    private static boolean mentionsProxy(Path script) {
        try {
            return EpilogScript.read(script).mentionsProxy();
        } catch (IOException unreadable) {
            return false;
        }
    }

    /**
     * Returns the settings that matter after {@code fulcrum slurm enable}, which guards the Epilogs that are shell
     * scripts.
     */
    public SlurmSettings afterEnable(String node) {
        Map<String, String> next = new TreeMap<>(values);
        next.put("JobFileAppend", "1");
        next.entrySet().removeIf(entry -> {
            List<Path> scripts =
                    entry.getKey().matches("(Task)?Epilog(\\[\\d+])?") ? scripts(entry.getValue(), node) : List.of();
            return !scripts.isEmpty() && scripts.stream().allMatch(SlurmSettings::isShellScript);
        });
        return new SlurmSettings(next);
    }

    private static boolean isShellScript(Path script) {
        try {
            return EpilogScript.read(script).isShellScript();
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** Returns the text of a batch script that runs on a node; empty if it cannot be read. Runs on that node. */
    public String batchScript(String node, String slurmId) {
        return KernelFiles.read(
                spoolDirectory(node).resolve("job%05d".formatted(Long.parseLong(slurmId)), "slurm_script"));
    }

    /** Returns the directory in which the slurmd of a node stores its jobs. */
    public Path spoolDirectory(String node) {
        return Path.of(
                get("SlurmdSpoolDir").replaceAll("%[nh]", Matcher.quoteReplacement(SlurmController.slurmName(node))));
    }

    /** Returns the files that a name in slurm.conf may stand for. A relative name stands only for existing files. */
    private List<Path> scripts(String name, String node) {
        if (name.startsWith("/")) {
            return matches(Path.of(name));
        }
        return configDirectories(node)
                .flatMap(directory -> matches(directory.resolve(name)).stream())
                .filter(Files::exists)
                .distinct()
                .toList();
    }

    /** The controller reports the place of its own slurm.conf. A configless slurmd has a copy in its conf-cache. */
    private Stream<Path> configDirectories(String node) {
        return Stream.concat(
                        Stream.of(
                                        get("SLURM_CONF"),
                                        Objects.requireNonNullElse(
                                                System.getenv("SLURM_CONF"), "/etc/slurm/slurm.conf"))
                                .map(file -> Path.of(file).resolveSibling("")),
                        Stream.of(spoolDirectory(node).resolve("conf-cache"), Path.of("/run/slurm/conf")))
                .filter(Path::isAbsolute);
    }

    /**
     * Expands a pattern in the last part of a path. Returns the path itself if it is no pattern, or cannot be expanded.
     */
    public static List<Path> matches(Path pattern) {
        String name = String.valueOf(pattern.getFileName());
        if (!name.matches(".*[*?\\[].*")) {
            return List.of(pattern);
        }
        List<Path> scripts = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(pattern.resolveSibling(""), name)) {
            files.forEach(scripts::add);
        } catch (IOException | IllegalArgumentException unreadable) {
            return List.of(pattern);
        }
        return scripts.stream().sorted().toList();
    }
}
