package org.fulcrum.runtime.jobmanager;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.scratch.ReturnState;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.fulcrum.runtime.jobmanager.survey.SiteJobs;
import org.fulcrum.runtime.lifecycle.JobController;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.linux.proc.CommandLine;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.WaitStatus;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.runtime.slurm.node.AwayUsage;
import org.jspecify.annotations.Nullable;

/**
 * Describes the jobs that this node knows. Thread-safe.
 *
 * @param managed returns the managed processes of this node
 * @param usageAway returns the usage of a Slurm job on hosts
 * @param waits returns what a job waits for
 */
record JobListing(
        String self,
        JobController controller,
        JobRegistry registry,
        JobMoves moves,
        Supplier<List<ProcessStatus>> managed,
        Function<String, AwayUsage> usageAway,
        Function<Job, Optional<String>> waits,
        Function<Job, ProtectionState> protections) {

    /** Returns the jobs that a reader may see: the job with this id, or all jobs if the id is empty. */
    List<JobRow> rows(String id, Visibility view) {
        if (id.equals(SiteJobs.UNPROTECTED)) {
            return registry.running().stream()
                    .filter(job -> view.seesProgramsOf(job.uid())
                            && protections.apply(job).problem().isPresent()
                            && ProcFs.isAlive(job.firstPid(), job.firstStartTicks()))
                    .map(job -> living(job, Optional.empty(), List.of(), view))
                    .filter(row -> row.state().equals(JobRow.RUNNING))
                    .toList();
        }
        // An arriving job gets its entry before its move ends. So the moves are read first.
        Map<String, JobMoves.OpenMove> open = new HashMap<>();
        moves.openMoves().stream()
                .filter(move -> id.isEmpty() || id.equals(move.job().id()))
                .forEach(move -> open.put(move.job().id(), move));
        List<JobEntry> entries =
                id.isEmpty() ? registry.entries() : registry.entry(id).stream().toList();
        Map<String, Set<Integer>> members = registry.members(
                entries.stream().filter(JobEntry::isRunning).map(JobEntry::job).toList());
        Map<Integer, ProcessStatus> away = new HashMap<>();
        managed.get().stream()
                .filter(process -> !process.node().equals(self))
                .forEach(process -> away.put(process.key().pid(), process));
        List<JobRow> rows = new ArrayList<>();
        for (JobEntry entry : entries) {
            Job job = entry.job();
            if (entry.isRunning()) {
                List<JobRow.Member> processes = members.getOrDefault(job.id(), Set.of()).stream()
                        .map(pid -> member(pid, away.get(pid), view))
                        .toList();
                rows.add(living(job, Optional.ofNullable(open.remove(job.id())), processes, view));
            } else if (entry.stage() == JobEntry.Stage.LEFT || !open.containsKey(job.id())) {
                rows.add(closed(entry, view));
            }
        }
        open.values().forEach(move -> rows.add(living(move.job(), Optional.of(move), List.of(), view)));
        rows.removeIf(row -> !view.seesProgramsOf(row.uid()));
        return rows;
    }

    private JobRow.Member member(int pid, @Nullable ProcessStatus away, Visibility view) {
        String command = away == null ? CommandLine.of(pid) : away.command();
        return new JobRow.Member(
                pid,
                ProcFs.parent(pid).orElse(0),
                away == null ? self : away.node(),
                view.command(ProcFs.realId(pid, "Uid").orElse(0), command));
    }

    private JobRow living(Job job, Optional<JobMoves.OpenMove> move, List<JobRow.Member> processes, Visibility view) {
        ProtectionState protection = protections.apply(job);
        Optional<String> doubt = move.flatMap(JobMoves.OpenMove::doubt);
        String state = doubt.isPresent()
                ? JobRow.IN_DOUBT
                : move.isPresent() || controller.status(job.id()).has(JobOperation.ORDER)
                        ? JobRow.MOVING
                        : JobRow.RUNNING;
        return new JobRow(
                job.id(),
                name(job, view),
                state,
                self,
                job.user(),
                job.uid(),
                view.command(job.uid(), job.command()),
                job.epoch(),
                job.firstPid(),
                processes,
                time(job.startedMillis()),
                null,
                null,
                doubt.or(() -> waits.apply(job).map(text -> "it " + text))
                        .or(() -> protection
                                .problem()
                                .filter(_ -> state.equals(JobRow.RUNNING))
                                .map(text -> view.reader().seesArgumentsOf(job.uid()) ? text : "its checkpoints fail"))
                        .orElse(""),
                scratch(job),
                slurm(job),
                scratchReturn(job, view),
                null,
                JobRow.partsOf(job),
                protection.checkpoint().orElse(null));
    }

    private JobRow closed(JobEntry entry, Visibility view) {
        Job job = entry.job();
        String command = view.command(job.uid(), job.command());
        if (entry.stage() == JobEntry.Stage.LEFT) {
            return new JobRow(
                    job.id(),
                    name(job, view),
                    JobRow.UNREACHABLE,
                    entry.successor(),
                    job.user(),
                    job.uid(),
                    command,
                    job.epoch() + 1,
                    0,
                    List.of(),
                    time(job.startedMillis()),
                    null,
                    null,
                    entry.successor().equals(Job.STORAGE)
                            ? job.isProtected()
                                    ? "it has died on " + self + ", and restarts from its checkpoint"
                                    : "it was stored, but neither the checkpoint directory nor a node that answers has it now"
                            : "its home " + entry.successor() + " does not answer",
                    List.of(),
                    slurm(job),
                    scratchReturn(job, view),
                    null,
                    JobRow.partsOf(job),
                    null);
        }
        Integer raw = entry.waitStatus();
        String detail = switch (entry.stage()) {
            case LOST -> job.parts().size() > 1 ? "one of its parts has died" : "died with its machine or its keeper";
            case MERGED -> "is now a part of job " + entry.successor();
            default -> raw == null ? "status unknown" : "";
        };
        return new JobRow(
                job.id(),
                name(job, view),
                entry.stage().name().toLowerCase(Locale.ROOT),
                self,
                job.user(),
                job.uid(),
                command,
                job.epoch(),
                job.firstPid(),
                List.of(),
                time(job.startedMillis()),
                time(entry.changedMillis()),
                raw == null ? null : shellStatus(raw),
                detail,
                scratch(job),
                slurm(job),
                scratchReturn(job, view),
                null,
                JobRow.partsOf(job),
                null);
    }

    /** A name can reveal as much as an argument. */
    static String name(Job job, Visibility view) {
        return view.reader().seesArgumentsOf(job.uid()) ? job.name() : "";
    }

    private JobRow.@Nullable Slurm slurm(Job job) {
        return job.isOfSlurm() ? new JobRow.Slurm(job.slurmId(), usageAway.apply(job.slurmId())) : null;
    }

    /** The names of files can reveal as much as an argument. */
    private @Nullable ReturnState scratchReturn(Job job, Visibility view) {
        return moves.returnOf(job.id())
                .map(report -> view.reader().seesArgumentsOf(job.uid())
                        ? report
                        : new ReturnState(report.state(), report.node(), ""))
                .orElse(null);
    }

    private List<String> scratch(Job job) {
        return List.copyOf(moves.scratchDirectories(job).values());
    }

    private static int shellStatus(int raw) {
        WaitStatus status = new WaitStatus(0, raw);
        return status.exited() ? (raw >> 8) & 0xff : 128 + status.killedBy();
    }

    static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
