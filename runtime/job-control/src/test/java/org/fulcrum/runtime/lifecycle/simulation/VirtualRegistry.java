package org.fulcrum.runtime.lifecycle.simulation;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.lifecycle.JobController;
import org.fulcrum.runtime.lifecycle.JobSize;
import org.fulcrum.runtime.lifecycle.RunningJob;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;

/** A node's list of jobs. */
record VirtualRegistry(VirtualMachine machine, JobController controller) implements JobProcesses {
    record Entry(Job job, Fate fate) {}

    void put(Job job, Fate fate) {
        machine.note(job.id() + " of epoch " + job.epoch() + " " + fate);
        machine.jobList.put(job.id(), new Entry(job, fate));
        if (fate == Fate.RUNS_HERE) {
            controller.noteRunning(job);
        } else {
            controller.noteGone(job);
        }
    }

    void noticeExits() {
        for (Job job : running()) {
            if (isAlive(job)) {
                continue;
            }
            if (job.isOfSlurm() && job.isProtected()) {
                controller.observe(job, running -> running.with(RunningJob.Mark.EXITED, true));
            } else {
                recordEnd(job);
            }
        }
    }

    @Override
    public void recordEnd(Job job) {
        if (fateOf(job) == Fate.RUNS_HERE) {
            put(
                    job,
                    machine.copyOf(job)
                                    .flatMap(copy -> copy.guard)
                                    .filter(guard -> guard.isUsable)
                                    .isPresent()
                            ? Fate.IS_STORED
                            : Fate.HAS_ENDED);
        }
    }

    @Override
    public Fate fateOf(Job job) {
        Entry entry = Objects.requireNonNull(machine.jobList.get(job.id()));
        return entry.job.epoch() > job.epoch() ? Fate.HAS_LEFT : entry.fate;
    }

    @Override
    public List<Job> running() {
        return machine.jobList.values().stream()
                .filter(entry -> entry.fate == Fate.RUNS_HERE)
                .map(Entry::job)
                .toList();
    }

    @Override
    public Set<Integer> members(Job job) {
        return Set.of(job.firstPid());
    }

    @Override
    public Optional<Job> jobOf(int pid) {
        return running().stream().filter(job -> job.firstPid() == pid).findFirst();
    }

    @Override
    public Map<Job, JobSize> sizes(List<Job> jobs) {
        return jobs.stream().collect(Collectors.toMap(job -> job, _ -> new JobSize(VirtualMachine.JOB_BYTES, 1, 1)));
    }

    @Override
    public boolean isAlive(Job job) {
        return machine.copyOf(job).filter(copy -> copy.isAlive).isPresent();
    }

    @Override
    public boolean awaitsSignal(Job job) {
        return true;
    }

    @Override
    public void signalFirst(Job job, int signal) {
        machine.note(job.id() + " gets signal " + signal);
    }
}
