package org.fulcrum.runtime.archive;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.member.membership.Visibility;

/**
 * The jobs of one node with their managed processes. Reports name no jobs, so each node sends its roster to the
 * archivists. The names of the components are keys of the stored snapshots.
 *
 * @param others the managed processes without a job
 */
record Roster(String node, long incarnation, List<Entry> jobs, Set<Integer> others) {
    /**
     * A job and its managed processes.
     *
     * @param part the name of the part, if the job has several; else empty, also in the rosters of earlier releases
     */
    record Entry(JobLabel job, Set<Integer> pids, String part) {
        Entry {
            PackedJson.requireFields(job);
            pids = Set.copyOf(pids);
            part = Objects.requireNonNullElse(part, "");
        }

        Optional<JobSnapshot.Parts> parts() {
            return part.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new JobSnapshot.Parts(
                            Job.wholeId(job.id()), List.of(new JobSnapshot.Part(part, job.id()))));
        }
    }

    Roster {
        PackedJson.requireFields(node);
        jobs = List.copyOf(jobs);
        others = Set.copyOf(others);
    }

    /** Returns the job of a process. A process that is newer than this roster belongs to one of its user's jobs. */
    Optional<JobLabel> jobOf(int pid, int uid) {
        return jobs.stream()
                .filter(entry -> entry.pids.contains(pid))
                .map(Entry::job)
                .findFirst()
                .or(() -> jobs.stream()
                        .map(Entry::job)
                        .filter(job -> job.uid() == uid && !others.contains(pid))
                        .findFirst()
                        .map(job -> new JobLabel("", "", "", "", uid, job.user(), 0, job.isProtected())));
    }

    boolean knows(int pid) {
        return others.contains(pid) || jobs.stream().anyMatch(entry -> entry.pids.contains(pid));
    }

    Roster visibleTo(Visibility view) {
        return new Roster(
                node,
                incarnation,
                jobs.stream()
                        .filter(entry -> view.seesProgramsOf(entry.job.uid()))
                        .map(entry -> new Entry(entry.job.visibleTo(view), entry.pids, entry.part))
                        .toList(),
                others);
    }

    /** Returns the jobs with those of their processes that a snapshot has. */
    Stream<JobSnapshot> jobsIn(ClusterSnapshot snapshot) {
        return jobs.stream().flatMap(entry -> {
            JobLabel job = entry.job;
            List<ProcessSnapshot> processes = entry.pids.stream()
                    .filter(pid -> pid > 0)
                    .sorted(Comparator.comparing((Integer pid) -> pid != job.firstPid())
                            .thenComparing(pid -> pid))
                    .flatMap(pid -> snapshot.process(new ProcessKey(node, pid)).stream())
                    .toList();
            return processes.stream()
                    .limit(1)
                    .map(first -> new JobSnapshot(
                            new JobKey(job.id(), node, job.firstPid()),
                            job.toName().name(),
                            "running",
                            job.user(),
                            job.command(),
                            processes.stream()
                                    .map(process -> new JobSnapshot.Member(
                                            process.key().pid(), process.node(), process.command(), -1))
                                    .toList(),
                            snapshot.takenAt().minusMillis(first.aliveMillis()),
                            Optional.empty(),
                            "",
                            List.of(),
                            Optional.empty(),
                            "",
                            Optional.empty(),
                            entry.parts(),
                            Optional.empty()));
        });
    }
}
