package org.fulcrum.runtime.jobmanager;

import java.util.Comparator;
import java.util.Optional;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOptions;
import org.fulcrum.runtime.api.request.PartStep;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.container.ApptainerProcesses;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.jobmanager.survey.SiteJobs;
import org.fulcrum.runtime.lifecycle.JobController;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.linux.proc.Privileges;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;

/** Carries out the orders of people for single jobs of this node, after checking their rights. Thread-safe. */
record JobOrders(String self, JobRegistry registry, JobMoves moves, JobMover mover, JobEvents events, SiteJobs site) {
    private static final int MAX_SIGNAL = 64;

    Verdict explain(Job job, JobAction.Explain action) throws OperatorException {
        JobMoves.Options options = options(action.options());
        Optional<Destination> to = action.to();
        if (to.isEmpty()
                || to.get() instanceof Destination.Storage
                || !target(job, to.get()).equals(JobMover.BEST)) {
            return mover.transports().apply(job).explain(job, to.map(Destination::word), options);
        }
        JobMover.Preview best = mover.explainBest(job, options, mover.targets().preview());
        return best.verdict().possible()
                ? best.verdict().withNote("best", best.target() + " is the best other node")
                : best.verdict();
    }

    MoveResult migrate(Job job, JobAction.Migrate action, Caller caller) throws OperatorException {
        return mover.move(new JobMover.Order(
                job,
                target(job, action.to()),
                options(action.options()),
                caller.toString(),
                JobMover.Origin.PERSON,
                ""));
    }

    MoveResult hibernate(Job job, JobAction.Hibernate action, Caller caller) throws OperatorException {
        return mover.move(new JobMover.Order(
                job, Job.STORAGE, options(action.options()), caller.toString(), JobMover.Origin.PERSON, ""));
    }

    /**
     * Signals each member that the job's user could signal; for an administrator, all members. Returns their number.
     */
    int kill(Job job, int signal, Caller caller) throws OperatorException {
        if (signal < 0 || signal > MAX_SIGNAL) {
            throw new OperatorException("bad-request", "there is no signal " + signal);
        }
        Optional<Integer> duringCopy = moves.beforeFreeze(job, () -> signal(job, signal, caller));
        if (duringCopy.isPresent()) {
            return duringCopy.get();
        }
        // A frozen copy may be dropped with its pending signals.
        JobController controller = mover.ports().controller();
        if (!controller.claim(
                job.id(),
                JobOperation.ORDER,
                status -> status.runningAs(job).isPresent() && status.copy().isEmpty())) {
            throw new OperatorException(Jobs.BUSY_CODE, "job " + job.label() + " is moving; try again later");
        }
        try {
            return signal(job, signal, caller);
        } finally {
            controller.release(job.id(), JobOperation.ORDER);
        }
    }

    private int signal(Job job, int signal, Caller caller) {
        int count = 0;
        // The first process is first, so that a script does not continue after the death of its child.
        for (int pid : registry.members(job).stream()
                .sorted(Comparator.comparing(member -> member != job.firstPid()))
                .toList()) {
            boolean allowed =
                    caller.role() == Role.ADMIN || ProcFs.realId(pid, "Uid").equals(Optional.of(job.uid()));
            count += allowed && Signals.send(pid, signal) == 0 ? 1 : 0;
        }
        return count;
    }

    /** Resumes or discards the frozen copy of a job, and returns the name of this node. */
    String resolve(String id, boolean resumes, Caller caller) throws OperatorException {
        Optional<JobMoves.OpenMove> move = openMove(id);
        moves.resolve(id, resumes);
        move.ifPresent(open -> events.resolved(open, resumes, caller));
        return self;
    }

    Optional<JobMoves.OpenMove> openMove(String id) {
        return moves.openMoves().stream()
                .filter(move -> move.job().id().equals(id))
                .findFirst();
    }

    /** Returns a running job that the caller controls. */
    Job controlledJob(PartStep<?> part, Caller caller) throws OperatorException {
        String id = part.job();
        Job job = registry.entry(id)
                .filter(JobEntry::isRunning)
                .map(JobEntry::job)
                .filter(found -> found.firstPid() == part.pid())
                .orElseThrow(() ->
                        new OperatorException(Jobs.BUSY_CODE, "job " + id + " has just moved or ended; try again"));
        caller.requireControlOf(new ProcessKey(self, job.firstPid()), job.uid());
        return job;
    }

    /** Returns a running job that the caller may stop and read. */
    Job movableJob(PartStep<?> part, Caller caller) throws OperatorException {
        Job job = controlledJob(part, caller);
        if (caller.role() != Role.ADMIN
                && registry.members(job).stream()
                        .anyMatch(
                                pid -> Privileges.exceedOwner(pid, job.uid()) && !ApptainerProcesses.isStarter(pid))) {
            throw new OperatorException(
                    "privileged",
                    "a process of job " + job.id() + " has more rights than its user; ask an administrator");
        }
        return job;
    }

    private String target(Job job, Destination destination) throws OperatorException {
        String to = destination.word();
        if (to.equals(self) || destination instanceof Destination.Home) {
            throw new OperatorException("there-already", self + " is already the home of job " + job.id());
        }
        if (!to.equals(JobMover.BEST) && !site.contains(to)) {
            throw new OperatorException("unknown-node", to + " is no node of this site; see `fulcrum nodes`");
        }
        return to;
    }

    private static JobMoves.Options options(JobOptions options) {
        return new JobMoves.Options(
                        options.nohup(),
                        options.allowsCpuMismatch(),
                        MoveTiming.ofPause(options.pauseMillis()),
                        MoveCause.ORDER)
                .withResets(options.resetsConnections());
    }
}
