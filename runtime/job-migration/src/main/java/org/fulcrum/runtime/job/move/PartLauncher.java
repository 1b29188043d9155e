package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.remotestart.JobOwner;
import org.fulcrum.runtime.remotestart.JobTicket;

/** Starts jobs with a job network. Thread-safe. */
public interface PartLauncher {
    /** The first part of a job, with the variables for its program and the warnings for its caller. */
    record FirstPart(Job job, List<String> variables, List<String> warnings) {}

    /** Returns the ticket for the first of some nodes. {@code job} has the id, the name and the user. */
    JobTicket prepare(Job job, List<String> nodes, JobOwner owner) throws IOException;

    /**
     * Starts the parts of a job of Slurm. The first one waits for the command of its proxy (native-btl/slurm/script.h),
     * and ends if none comes. Returns the warnings.
     *
     * @param allocation adds the facts of the allocation to the parts
     * @param variables returns further variables for the script of the job with its parts
     */
    List<String> startScript(
            Job job,
            List<String> nodes,
            JobOwner owner,
            UnaryOperator<List<Part>> allocation,
            Function<Job, List<String>> variables)
            throws IOException;

    /** Returns the last known homes of all parts of a job that has a part here. */
    Set<String> homesOf(Job part);

    /** Returns whether a process is in a job network. */
    boolean isInNetwork(int pid);

    /**
     * If a launcher is the first process of an expected job, starts that job's other parts. After a failure, the
     * launcher must end.
     */
    Optional<FirstPart> launched(int pid, String command, ProcessTerms terms) throws IOException;
}
