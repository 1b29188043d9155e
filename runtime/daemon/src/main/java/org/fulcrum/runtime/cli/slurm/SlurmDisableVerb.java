package org.fulcrum.runtime.cli.slurm;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmLeftovers;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.requeue.ticket.JobDependence;
import org.fulcrum.runtime.slurm.setup.FileChange;
import org.fulcrum.runtime.slurm.setup.SlurmSetup;
import picocli.CommandLine.Command;

@Command(
        name = "disable",
        description = "Prints the changes that take Fulcrum out of Slurm, and names the jobs that still need Fulcrum.",
        footer = {
            "",
            "Run it on Slurm's controller. It needs no daemon. The standard output has only the diff, for `patch -d / -p1`.",
            "It takes back `fulcrum slurm enable`, and the manual setup of release 0.3.",
            "",
            "Exit status 3: jobs, nodes, reservations or scripts still need attention before you remove the package.",
            "",
            "Examples:",
            "  fulcrum slurm disable",
            "  fulcrum slurm disable --apply"
        })
final class SlurmDisableVerb extends SlurmChangeVerb {
    /** Each script costs one request to the controller. */
    private static final int MAX_READ_SCRIPTS = 1_000;

    @Override
    void check(SlurmSettings settings) throws IOException {
        SlurmLeftovers leftovers = new SlurmLeftovers(SlurmController.INSTALLED);
        List<SlurmJob> jobs = SlurmController.INSTALLED.jobs();
        for (JobDependence kind : JobDependence.values()) {
            List<String> ids = jobs.stream()
                    .filter(job -> JobDependence.of(job).equals(Optional.of(kind)))
                    .map(SlurmJob::handle)
                    .toList();
            switch (kind) {
                case STORED ->
                    warn(
                            "jobs",
                            "the ids of stored jobs",
                            ids,
                            "run `fulcrum resume` and let them end, or cancel them");
                case IN_HANDOVER ->
                    warn(
                            "jobs",
                            "jobs in a handover",
                            ids,
                            "wait until they run again; they need the guards in the Epilogs");
                case PROTECTED ->
                    warn("jobs", "protected jobs", ids, "let them end; they depend on the daemon of their node");
            }
        }
        warn(
                "jobs",
                "jobs that have moved, or that Slurm has requeued",
                movedJobs(leftovers, jobs),
                "let them end; a moved job runs below Fulcrum's helper processes");
        warn("jobs", "jobs with a job network", leftovers.jobsWithNetwork(), "let them end");
        checkWaitingJobs(leftovers, jobs);
        warn(
                "jobs",
                "Fulcrum's placeholder jobs",
                leftovers.placeholders(),
                "end the drain with `fulcrum undrain`, or cancel them");
        warn(
                "nodes",
                "nodes that Fulcrum has drained",
                leftovers.drainedNodes(),
                "run `fulcrum undrain NODE`, or `scontrol update NodeName=NODE State=RESUME`");
        warn(
                "reservations",
                "Fulcrum's reservations",
                leftovers.reservations(),
                "if no handover or reboot is in progress, run `scontrol delete ReservationName=NAME`");
        if (DefaultPaths.uid() != 0) {
            report(Level.WARNING.of("jobs", "only root can check the jobs of all users", "run this command as root"));
        }
    }

    /** Slurm shows a move only as a requeue. */
    private static List<String> movedJobs(SlurmLeftovers leftovers, List<SlurmJob> jobs) throws IOException {
        List<String> moved = new ArrayList<>();
        for (SlurmJob job : jobs) {
            if (job.isAllocated()
                    && job.isBatch()
                    && job.restarts() > 0
                    && JobDependence.of(job).isEmpty()
                    && leftovers.hasProxy(job)) {
                moved.add(job.handle());
            }
        }
        return moved;
    }

    private void checkWaitingJobs(SlurmLeftovers leftovers, List<SlurmJob> jobs) {
        List<SlurmJob> waiting = jobs.stream()
                .filter(job -> job.isPending()
                        && job.isBatch()
                        && JobDependence.of(job).isEmpty())
                .sorted(Comparator.comparingLong(job -> Long.parseLong(job.id())))
                .toList();
        List<String> dependent = new ArrayList<>();
        int read = 0;
        try {
            for (; read < Math.min(MAX_READ_SCRIPTS, waiting.size()); read++) {
                if (leftovers.needsProxy(waiting.get(read))) {
                    dependent.add(waiting.get(read).handle());
                }
            }
        } catch (IOException e) {
            report(Level.NOTE.of("jobs", Failures.describe(e), ""));
        }
        warn(
                "jobs",
                "queued jobs that would fail without the package",
                dependent,
                "keep the package until they have run");
        if (read < waiting.size()) {
            report(Level.WARNING.of(
                    "jobs",
                    "the scripts of the " + (waiting.size() - read) + " newest queued jobs were not checked",
                    "run this command again when the queue is shorter"));
        }
    }

    private void warn(String check, String subject, List<String> names, String fix) {
        if (!names.isEmpty()) {
            report(Level.WARNING.of(check, subject + ": " + String.join(" ", names), fix));
        }
    }

    @Override
    Diagnosis withoutController(String cause) {
        return Level.WARNING.of(
                "controller",
                "the jobs that need Fulcrum cannot be listed: " + cause,
                "run this command again when slurmctld answers");
    }

    @Override
    List<FileChange> plan(SlurmSetup setup) throws IOException {
        return setup.disable(mayHaveStoredJobs());
    }

    @Override
    List<String> lastSteps() {
        return List.of("Remove the package when `fulcrum slurm disable` shows neither a change nor a warning.");
    }
}
