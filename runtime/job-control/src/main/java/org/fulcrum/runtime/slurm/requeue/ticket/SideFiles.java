package org.fulcrum.runtime.slurm.requeue.ticket;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import org.fulcrum.runtime.slurm.JobStreams;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmException;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;

/**
 * Saves the output of a job that Slurm would truncate at its next start. No plugin can change a job's open mode, so
 * Slurm gets other files to open, beside the job's own. The proxy knows their suffix (native-btl/slurm/output.c).
 */
public final class SideFiles {
    private static final String SUFFIX = ".requeued";

    /** From this release on, scontrol can change the standard error of a job. */
    private static final int RELEASE_WITH_STDERR = 2302;

    private SideFiles() {}

    /** Returns why the output of a job cannot be saved. */
    public static Optional<String> obstacle(SlurmAllocation proxy, SlurmSettings settings) {
        return Optional.of(
                        "would lose its output in a requeue, because it has --error, and Slurm is older than 23.02; submit it with --open-mode=append")
                .filter(_ -> settings.release() < RELEASE_WITH_STDERR && proxy.hasSeparateErrors());
    }

    /** Must precede the release of a job that waits. Throws if Slurm would still truncate one of the job's files. */
    public static void redirect(SlurmController slurm, SlurmJob job, Ticket ticket) throws IOException {
        if (!ticket.flags().contains(Ticket.Flag.TRUNCATES)) {
            return;
        }
        // A standard error without a name of its own follows the standard output, so it is read after that change.
        redirect(slurm, job, "StdOut=", JobStreams::outputOrDefault);
        redirect(slurm, job, "StdErr=", JobStreams::errorOrOutput);
    }

    private static void redirect(SlurmController slurm, SlurmJob job, String key, Function<JobStreams, String> stream)
            throws IOException {
        String name = slurm.job(job.id())
                .map(SlurmJob::streams)
                .map(stream)
                .orElseThrow(() -> new SlurmException("the controller no longer has job " + job.handle()));
        if (!nameFor(name).equals(name)) {
            slurm.update(job, key + nameFor(name));
        }
    }

    /** Returns the name that Slurm must open instead of an output of the job. */
    public static String nameFor(String name) {
        return name.endsWith(SUFFIX) || name.startsWith("/dev/") ? name : name + SUFFIX;
    }
}
