package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.measure.CgroupDirectories;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/**
 * The control groups of a Slurm job on this node: one directory per hierarchy of cgroup v1, or one of cgroup v2. The
 * {@link InterimGroup} of a job counts too.
 *
 * @param id the id of the job in Slurm
 */
public record JobGroups(String id, List<Path> directories) {
    private static final List<String> CONTROLLERS =
            List.of("freezer", "cpuset", "memory", "cpuacct", "cpu", "devices", "");

    /** Only root can create these paths. From Slurm 26.05, the name in cgroup v2 is no job id. */
    private static final Pattern JOB_PATH = Pattern.compile("(?:slurm[^/]*/uid_\\d+/job_(\\d+)"
            + "|[^/]+\\.slice/[^/]*slurmstepd\\.scope/(?:job_(\\d+)|s[0-9A-Z]{13})"
            + "|fulcrum-slurm-\\d+-\\d+-(\\d+))");

    private static final Pattern STEP_TITLE = Pattern.compile("^slurmstepd: \\[(\\d+)\\.");

    /** cgroup v1 shows no limit as a number above this one. */
    private static final long NO_LIMIT_BYTES = 1L << 60;

    private static final String MOUNTS = KernelFiles.read(Path.of("/proc/self/mountinfo"))
            .lines()
            .filter(line -> line.contains(" - cgroup"))
            .collect(Collectors.joining("\n"));

    /** Returns the groups of the job to which a process belongs. */
    public static Optional<JobGroups> of(int pid) {
        return of(ProcFs.text(pid, "cgroup").orElse(""), MOUNTS);
    }

    /** Reads the texts of /proc/PID/cgroup and /proc/self/mountinfo. */
    static Optional<JobGroups> of(String groups, String mounts) {
        return groups.contains("slurm")
                ? merged(lines(groups, mounts)
                                .flatMap(line -> line.stream().flatMap(group -> at(line.getLast(), group).stream())))
                        .stream()
                        .findFirst()
                : Optional.empty();
    }

    /** Returns one list per hierarchy, from a process's own group up to the root. */
    private static Stream<List<Path>> lines(String groups, String mounts) {
        return CONTROLLERS.stream()
                .map(controller -> CgroupDirectories.directoriesOf(groups, mounts, controller))
                .filter(line -> !line.isEmpty())
                .distinct();
    }

    private static Stream<List<Path>> linesOf(int pid) {
        return lines(ProcFs.text(pid, "cgroup").orElse(""), MOUNTS);
    }

    /** Returns the mount points of the hierarchies. */
    static List<Path> roots() {
        return linesOf((int) ProcessHandle.current().pid()).map(List::getLast).toList();
    }

    /** Returns the innermost group of a process in each hierarchy. */
    public static List<Path> groupsOf(int pid) {
        return linesOf(pid).map(List::getFirst).toList();
    }

    /** Returns the jobs that Slurm runs on a node. A machine can have the groups of several nodes. */
    public static List<JobGroups> onNode(String node) {
        return onNode(SlurmController.slurmName(node), roots());
    }

    static List<JobGroups> onNode(String name, List<Path> roots) {
        return merged(roots.stream().flatMap(root -> {
            Stream<Path> version1 =
                    Stream.of("slurm", "slurm_" + name).flatMap(top -> children(root.resolve(top), "uid_*"));
            Stream<Path> version2 = children(root, "*.slice")
                    .flatMap(slice ->
                            Stream.of(slice.resolve("slurmstepd.scope"), slice.resolve(name + "_slurmstepd.scope")));
            return Stream.concat(version1, version2)
                    .flatMap(parent -> children(parent, "{job_,s}*"))
                    .flatMap(group -> at(root, group).stream());
        }));
    }

    private static Optional<JobGroups> at(Path root, Path group) {
        Matcher path = JOB_PATH.matcher(root.relativize(group).toString());
        if (!path.matches()) {
            return Optional.empty();
        }
        return IntStream.rangeClosed(1, path.groupCount())
                .mapToObj(path::group)
                .filter(Objects::nonNull)
                .findFirst()
                .or(() -> idInTitles(group))
                .map(id -> new JobGroups(id, List.of(group)));
    }

    /** Each step has a slurmstepd, in a group of its own. */
    private static Optional<String> idInTitles(Path group) {
        return children(group, "step_*")
                .flatMap(step -> processesIn(step.resolve("slurm")))
                .flatMap(pid -> STEP_TITLE
                        .matcher(ProcFs.text(pid, "cmdline").orElse(""))
                        .results())
                .map(title -> title.group(1))
                .findFirst();
    }

    private static List<JobGroups> merged(Stream<JobGroups> parts) {
        Map<String, List<Path>> byId = new TreeMap<>();
        parts.forEach(
                part -> byId.computeIfAbsent(part.id, _ -> new ArrayList<>()).addAll(part.directories));
        return byId.entrySet().stream()
                .map(job -> new JobGroups(job.getKey(), List.copyOf(job.getValue())))
                .toList();
    }

    private static Stream<Path> children(Path directory, String pattern) {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, pattern)) {
            entries.forEach(found::add);
        } catch (IOException | DirectoryIteratorException removed) {
            return Stream.empty();
        }
        return found.stream().filter(Files::isDirectory);
    }

    /** Returns the processes of a group and of the groups below it. */
    static Stream<Integer> processesIn(Path group) {
        return Stream.concat(
                KernelFiles.read(group.resolve("cgroup.procs"))
                        .lines()
                        .map(Integer::valueOf)
                        .filter(pid -> pid > 0),
                children(group, "*").flatMap(JobGroups::processesIn));
    }

    /** Moves a process into groups. A process that has ended is skipped. */
    public static void move(int pid, List<Path> groups) throws IOException {
        for (Path group : groups) {
            try {
                Files.writeString(group.resolve("cgroup.procs"), Integer.toString(pid), StandardOpenOption.WRITE);
            } catch (IOException failed) {
                if (ProcessId.of(pid).isAlive()) {
                    throw new IOException(
                            "cannot move process " + pid + " into " + group + ": " + failed.getMessage(), failed);
                }
            }
        }
    }

    /** Returns whether Slurm has frozen a process, as for {@code scontrol suspend}. */
    public static boolean isFrozen(int pid) {
        return groupsOf(pid).stream()
                .anyMatch(group -> KernelFiles.read(group.resolve("freezer.state"))
                                .matches("F\\w+\\s*")
                        || KernelFiles.read(group.resolve("cgroup.events")).contains("frozen 1"));
    }

    private Stream<String> read(String... files) {
        return directories.stream()
                .flatMap(directory -> Stream.of(files).map(directory::resolve))
                .map(KernelFiles::read)
                .map(String::strip)
                .filter(text -> !text.isEmpty());
    }

    /** Returns the processors of the job; none if Slurm does not constrain them. */
    public BitSet processors() {
        return KernelText.numbers(read("cpuset.cpus").collect(Collectors.joining(",")));
    }

    /** Returns the memory limit of the job; 0 if it has none. */
    public long limitBytes() {
        return read("memory.max", "memory.limit_in_bytes")
                .mapToLong(text -> KernelText.number(text).orElse(0))
                .filter(bytes -> bytes < NO_LIMIT_BYTES)
                .findFirst()
                .orElse(0);
    }

    /** Returns the memory of the job that belongs to no file. */
    public long anonymousBytes() {
        return read("memory.stat")
                .mapToLong(text -> KernelText.field(text, "total_rss")
                        .orElse(KernelText.field(text, "anon").orElse(0)))
                .sum();
    }

    /** Returns the processes of the steps whose names match, such as {@code step_batch}. */
    public Set<Integer> processes(String stepPattern) {
        return directories.stream()
                .flatMap(directory -> children(directory, stepPattern))
                .flatMap(JobGroups::processesIn)
                .collect(Collectors.toSet());
    }

    /** Returns the number of steps of {@code srun} that run on this node. */
    public long runningSteps() {
        return directories.stream()
                .flatMap(directory -> children(directory, "step_[0-9]*"))
                .filter(step -> processesIn(step).findAny().isPresent())
                .map(Path::getFileName)
                .distinct()
                .count();
    }
}
