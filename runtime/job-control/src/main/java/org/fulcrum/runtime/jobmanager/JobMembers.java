package org.fulcrum.runtime.jobmanager;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.container.ApptainerProcesses;
import org.fulcrum.runtime.lifecycle.JobSize;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.ProcStat;

/**
 * Finds the processes of jobs in /proc. Thread-safe.
 *
 * <p>The kernel gives an orphan to pid 1 or to another ancestor of the job. So only the children of these processes can
 * be orphans of a job. An orphan belongs to a job if it has the job's variable or {@link JobMark}, or was seen before.
 */
final class JobMembers {
    /** Environment variable with the id of the job. */
    static final String VARIABLE = "FULCRUM_JOB";

    /** Start times of the known members, by job and pid. */
    private final Map<String, Map<Integer, Long>> known = new ConcurrentHashMap<>();

    /** Starts to store the members of a job, so that an orphan needs no variable. */
    void track(String id, Map<Integer, Long> startTicksByPid) {
        known.computeIfAbsent(id, _ -> new ConcurrentHashMap<>()).putAll(startTicksByPid);
    }

    /** Stops to store the members of a job, and returns their start times. */
    Map<Integer, Long> forget(String id) {
        return Objects.requireNonNullElse(known.remove(id), Map.of());
    }

    /** Returns the stored members of a job that still run, without a search. */
    List<Integer> known(Job job) {
        return known.getOrDefault(job.id(), Map.of()).entrySet().stream()
                .filter(member -> ProcFs.isAlive(member.getKey(), member.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    Set<Integer> of(Job job) {
        return of(List.of(job)).getOrDefault(job.id(), Set.of());
    }

    /** Returns the present members by the id of their job. The first process of a job at its first home is first. */
    Map<String, Set<Integer>> of(List<Job> jobs) {
        Map<String, List<Integer>> marked =
                markedOrphans(jobs.stream().filter(job -> job.keeperPid() == 0).toList());
        return jobs.stream()
                .collect(Collectors.toMap(
                        Job::id,
                        job -> job.keeperPid() == 0
                                ? atFirstHome(job, marked.getOrDefault(job.id(), List.of()))
                                : belowKeeper(job)));
    }

    Map<Job, JobSize> sizes(List<Job> jobs) {
        Map<String, Set<Integer>> members = of(jobs);
        return jobs.stream()
                .collect(Collectors.toMap(job -> job, job -> sizeOf(job, members.getOrDefault(job.id(), Set.of()))));
    }

    private static JobSize sizeOf(Job job, Set<Integer> members) {
        List<ProcStat> stats =
                members.stream().flatMap(pid -> ProcStat.of(pid).stream()).toList();
        double seconds = (double) stats.stream()
                        .mapToLong(stat -> stat.cpuTicks() + stat.childTicks())
                        .sum()
                / ProcFs.TICKS_PER_SECOND;
        // The kernel does not know the time used at earlier homes, so the age of a moved job stands for that time.
        double ageSeconds = job.keeperPid() == 0 ? 0 : (System.currentTimeMillis() - job.startedMillis()) / 1000.0;
        return new JobSize(
                members.stream().mapToLong(ProcFs::privateBytes).sum(),
                Math.max(1, stats.stream().filter(ProcStat::isRunnable).count()),
                Math.max(seconds, ageSeconds));
    }

    private Set<Integer> atFirstHome(Job job, List<Integer> marked) {
        Map<Integer, Long> earlier = known.getOrDefault(job.id(), new HashMap<>());
        earlier.entrySet().removeIf(member -> !ProcFs.isAlive(member.getKey(), member.getValue()));
        List<Integer> roots = new ArrayList<>(hasFirstProcess(job) ? List.of(job.firstPid()) : List.of());
        roots.addAll(earlier.keySet());
        marked.stream()
                .filter(pid -> ProcFs.realId(pid, "Uid").equals(Optional.of(job.uid())))
                .forEach(roots::add);
        Set<Integer> members = withDescendants(roots);
        members.forEach(
                pid -> earlier.computeIfAbsent(pid, _ -> ProcFs.startTime(pid).orElse(-1L)));
        return members;
    }

    private static Set<Integer> belowKeeper(Job job) {
        // A process that is younger than the job has only got the pid of the keeper.
        if (ProcFs.startTime(job.keeperPid()).orElse(Long.MAX_VALUE) > job.firstStartTicks()) {
            return Set.of();
        }
        Set<Integer> members = withDescendants(ProcFs.children(job.keeperPid()));
        members.removeIf(pid -> pid != job.firstPid()
                && haveSameProgram(pid, job.keeperPid())
                && !ApptainerProcesses.isReplacement(pid));
        return members;
    }

    /** Uses cached attributes, because the file server of a program may not answer. */
    private static boolean haveSameProgram(int pid, int other) {
        Optional<String> program = FileStatus.ofTarget("/proc/" + pid + "/exe").map(FileStatus::key);
        return program.isPresent()
                && program.equals(FileStatus.ofTarget("/proc/" + other + "/exe").map(FileStatus::key));
    }

    private static Map<String, List<Integer>> markedOrphans(List<Job> jobs) {
        Set<Integer> firstPids = jobs.stream().map(Job::firstPid).collect(Collectors.toSet());
        Set<Integer> reapers = new HashSet<>(jobs.isEmpty() ? Set.of() : Set.of(1));
        firstPids.stream()
                .flatMap(pid -> ProcFs.parent(pid).stream())
                .distinct()
                .forEach(parent -> reapers.addAll(ProcFs.withAncestors(parent)));
        long oldestTicks = jobs.stream().mapToLong(Job::firstStartTicks).min().orElse(0);
        Map<JobMark, String> idsByMark = idsByMark(jobs);
        // The kernel may skip a child in its list while a sibling ends. So each list is read twice.
        return Stream.concat(reapers.stream(), reapers.stream())
                .flatMap(reaper -> ProcFs.possibleOrphansOf(reaper).stream())
                .distinct()
                .filter(pid -> !firstPids.contains(pid) && ProcFs.startTime(pid).orElse(-1L) >= oldestTicks)
                .collect(Collectors.groupingBy(pid -> jobIdOf(pid, idsByMark)));
    }

    private static Map<JobMark, String> idsByMark(List<Job> jobs) {
        return jobs.stream()
                .filter(job -> job.keeperPid() == 0)
                .collect(Collectors.toMap(job -> JobMark.ofJob(job.id()), Job::id, (first, _) -> first));
    }

    /** The mark comes first, because a program can overwrite or replace its environment. */
    private static String jobIdOf(int pid, Map<JobMark, String> idsByMark) {
        return Optional.ofNullable(idsByMark.get(JobMark.ofProcess(pid)))
                .orElseGet(() -> ProcFs.environment(pid).getOrDefault(VARIABLE, ""));
    }

    /** Returns the job that has a process as its member. Reads only the ancestors of the process, if possible. */
    Optional<Job> jobOf(int pid, List<Job> jobs) {
        if (jobs.isEmpty()) {
            return Optional.empty();
        }
        List<Integer> line = ProcFs.withAncestors(pid);
        Map<JobMark, String> idsByMark = idsByMark(jobs);
        Set<String> marks = line.stream().map(next -> jobIdOf(next, idsByMark)).collect(Collectors.toSet());
        for (Job job : jobs) {
            boolean isBelow = line.contains(job.firstPid()) || line.contains(job.keeperPid());
            boolean mayBeOrphan = marks.contains(job.id())
                    || line.stream().anyMatch(known.getOrDefault(job.id(), Map.of())::containsKey);
            if ((isBelow || (mayBeOrphan && of(job).contains(pid)))
                    && ProcFs.isAlive(job.firstPid(), job.firstStartTicks())) {
                return Optional.of(job);
            }
        }
        return Optional.empty();
    }

    /** Returns the start times of the known members whose parent is no member, without the first process. */
    Map<Integer, Long> orphans(Job job) {
        Map<Integer, Long> members = known.getOrDefault(job.id(), Map.of());
        Map<Integer, Long> orphans = new HashMap<>(members);
        orphans.keySet()
                .removeIf(pid -> pid == job.firstPid()
                        || ProcFs.parent(pid).map(members::containsKey).orElse(true));
        return orphans;
    }

    private static boolean hasFirstProcess(Job job) {
        return ProcFs.startTime(job.firstPid()).equals(Optional.of(job.firstStartTicks()));
    }

    static Set<Integer> withDescendants(List<Integer> roots) {
        Set<Integer> found = new LinkedHashSet<>();
        visitWithDescendants(roots, found::add);
        return found;
    }

    /** Visits each process before it lists the children of that process. */
    static void visitWithDescendants(List<Integer> roots, Consumer<Integer> visitor) {
        Set<Integer> found = new HashSet<>();
        Deque<Integer> open = new ArrayDeque<>(roots);
        while (!open.isEmpty()) {
            int pid = open.remove();
            if (found.add(pid)) {
                visitor.accept(pid);
                open.addAll(ProcFs.children(pid));
            }
        }
    }
}
