package org.fulcrum.runtime.node.jobs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.proc.ExitWatch;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.move.job.Job;

/**
 * Finds the processes of jobs in /proc. Thread-safe.
 *
 * <p>The kernel gives an orphan to pid 1 or to another ancestor of the job. So only the children of these processes can
 * be orphans of a job.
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

    private Set<Integer> atFirstHome(Job job, List<Integer> marked) {
        Map<Integer, Long> earlier = known.getOrDefault(job.id(), new HashMap<>());
        earlier.entrySet().removeIf(member -> !ExitWatch.runs(member.getKey(), member.getValue()));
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
        members.removeIf(pid -> pid != job.firstPid() && haveSameProgram(pid, job.keeperPid()));
        return members;
    }

    private static boolean haveSameProgram(int pid, int other) {
        try {
            return Files.isSameFile(Path.of("/proc/" + pid + "/exe"), Path.of("/proc/" + other + "/exe"));
        } catch (IOException zombie) {
            return false;
        }
    }

    private static Map<String, List<Integer>> markedOrphans(List<Job> jobs) {
        Set<Integer> firstPids = jobs.stream().map(Job::firstPid).collect(Collectors.toSet());
        Set<Integer> reapers = new HashSet<>(jobs.isEmpty() ? Set.of() : Set.of(1));
        firstPids.stream()
                .flatMap(pid -> ProcFs.parent(pid).stream())
                .distinct()
                .forEach(parent -> reapers.addAll(ProcFs.withAncestors(parent)));
        long oldestTicks = jobs.stream().mapToLong(Job::firstStartTicks).min().orElse(0);
        // The kernel may skip a child in its list while a sibling ends. So each list is read twice.
        return Stream.concat(reapers.stream(), reapers.stream())
                .flatMap(reaper -> ProcFs.children(reaper).stream())
                .distinct()
                .filter(pid -> !firstPids.contains(pid) && ProcFs.startTime(pid).orElse(-1L) >= oldestTicks)
                .collect(Collectors.groupingBy(JobMembers::markOf));
    }

    private static String markOf(int pid) {
        return ProcFs.environment(pid).getOrDefault(VARIABLE, "");
    }

    /** Returns the job that has a process as its member. Reads only the ancestors of the process, if possible. */
    Optional<Job> jobOf(int pid, List<Job> jobs) {
        if (jobs.isEmpty()) {
            return Optional.empty();
        }
        List<Integer> line = ProcFs.withAncestors(pid);
        Set<String> marks = line.stream().map(JobMembers::markOf).collect(Collectors.toSet());
        for (Job job : jobs) {
            boolean isBelow = line.contains(job.firstPid()) || line.contains(job.keeperPid());
            boolean mayBeOrphan = marks.contains(job.id())
                    || line.stream().anyMatch(known.getOrDefault(job.id(), Map.of())::containsKey);
            if ((isBelow || (mayBeOrphan && of(job).contains(pid)))
                    && ExitWatch.runs(job.firstPid(), job.firstStartTicks())) {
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
        Deque<Integer> open = new ArrayDeque<>(roots);
        while (!open.isEmpty()) {
            int pid = open.remove();
            if (found.add(pid)) {
                open.addAll(ProcFs.children(pid));
            }
        }
        return found;
    }
}
