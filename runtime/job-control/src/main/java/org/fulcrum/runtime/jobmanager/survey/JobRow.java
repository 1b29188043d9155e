package org.fulcrum.runtime.jobmanager.survey;

import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.scratch.ReturnState;
import org.fulcrum.runtime.slurm.JobAccounting;
import org.fulcrum.runtime.slurm.node.AwayUsage;
import org.jspecify.annotations.Nullable;

/**
 * A job as one node reports it. The names of the components are the keys of {@code fulcrum jobs --json}, which
 * docs/reference/jobs.md explains.
 *
 * @param home the home node; for a job in doubt, the node with the frozen copy; empty for a stored job
 * @param pid the first process on the home node, or 0
 * @param status exit status as a shell reports it, if the job has ended and its status is known
 * @param detail explains the state; may be empty
 * @param slurm null if the job has not started in a job of Slurm
 * @param scratchReturn the report of the first home; null if the job has no stub, or its files have returned
 * @param stored null unless the job is in the checkpoint directory
 * @param parts empty without a job network. A node reports a further part as a job, with only its own entry
 * @param checkpoint null unless the job would restart after a crash of its home
 */
public record JobRow(
        String id,
        String name,
        String state,
        String home,
        String user,
        int uid,
        String command,
        long epoch,
        int pid,
        List<Member> processes,
        String started,
        @Nullable String ended,
        @Nullable Integer status,
        String detail,
        List<String> scratchDirectories,
        @Nullable Slurm slurm,
        @Nullable ReturnState scratchReturn,
        @Nullable Stored stored,
        List<PartRow> parts,
        @Nullable Checkpoint checkpoint) {
    public static final String RUNNING = "running";
    public static final String MOVING = "moving";
    public static final String IN_DOUBT = "in-doubt";
    public static final String STORED = "stored";
    public static final String ENDED = "ended";

    /** Only a former home has answered. */
    public static final String UNREACHABLE = "unreachable";

    /**
     * A process of a job, with the pids that its home node sees.
     *
     * @param node the node on which the process runs
     */
    public record Member(int pid, int parent, String node, String command) {}

    /** The last usable checkpoint of a protected job. */
    public record Checkpoint(String time, long bytes) {}

    /** One part of a job. {@code name} is its first node. */
    public record PartRow(String name, String id, String state, String home, int pid, List<Member> processes) {}

    /** Returns the parts as the node of one part knows them. Only the first part names the others. */
    public static List<PartRow> partsOf(Job job) {
        return partsOf(job, UNREACHABLE);
    }

    /** Like {@link #partsOf(Job)}, for parts whose state is known. */
    public static List<PartRow> partsOf(Job job, String state) {
        return IntStream.range(0, job.parts().size())
                .filter(position -> job.position() == 0 || position == job.position())
                .mapToObj(position ->
                        new PartRow(job.parts().get(position).name(), job.idOfPart(position), state, "", 0, List.of()))
                .toList();
    }

    /**
     * The Slurm job of a job, and what its processes have used on hosts. Only {@code fulcrum jobs} gets the last two.
     *
     * @param handle the id as squeue shows it, such as {@code 20_1}
     * @param total null unless the job has had several allocations, and the site has accounting
     */
    public record Slurm(String id, AwayUsage away, @Nullable String handle, JobAccounting.@Nullable Total total) {
        /** Creates the report of a node. */
        public Slurm(String id, AwayUsage away) {
            this(id, away, null, null);
        }

        /** Returns whether the job has this id, or is this task of an array. */
        public boolean isNamed(String name) {
            return name.equals(id) || name.equals(handle);
        }

        private String shownId() {
            return Objects.requireNonNullElse(handle, id);
        }
    }

    /**
     * The image of a stored job.
     *
     * @param node the last home; empty if the label cannot be read
     * @param automatic whether the job resumes as soon as a node has room
     * @param resumingOn the node that is resuming the job, or empty
     * @param expires null unless the job has timed out in Slurm
     */
    public record Stored(
            String since,
            String node,
            long bytes,
            boolean automatic,
            String resumingOn,
            @Nullable String expires) {}

    /** Returns whether the job runs, or is stored while no node resumes it. No other node has a newer report then. */
    boolean isSettled() {
        return state.equals(RUNNING) || stored != null && stored.resumingOn().isEmpty();
    }

    /** Returns whether this row is a checkpoint that has all parts of its job. No node reports these parts. */
    public boolean hasAllParts() {
        return stored != null
                && parts.size() > 1
                && parts.stream().allMatch(part -> part.state().equals(STORED));
    }

    /** Returns the name for people. It begins with the id in Slurm, as in {@code slurm/12 render}. */
    public String title() {
        return Job.title(slurm == null ? "" : slurm.shownId(), name);
    }

    /** Returns the id that the job's user knows, which is Slurm's for a Slurm job. */
    public String knownId() {
        return slurm == null ? id : Job.SLURM_PREFIX + slurm.shownId();
    }

    /**
     * Returns this row with the report of the job's first home. For its caller, a job has ended only when its files
     * have returned.
     */
    JobRow with(ReturnState report) {
        boolean isOver = ended != null;
        boolean isPending = isOver && report.state().equals(ReturnState.PENDING);
        boolean hasFailed = report.state().equals(ReturnState.FAILED) && Objects.equals(status, 0);
        Integer finalStatus = hasFailed ? Integer.valueOf(ReturnState.FAILED_STATUS) : status;
        String finalDetail = isOver && detail.isEmpty() ? report.detail() : detail;
        return new JobRow(
                id,
                name,
                isPending ? RUNNING : state,
                home,
                user,
                uid,
                command,
                epoch,
                pid,
                processes,
                started,
                isPending ? null : ended,
                isPending ? null : finalStatus,
                isPending ? "its output and its scratch files return to " + report.node() : finalDetail,
                scratchDirectories,
                slurm,
                report,
                stored,
                parts,
                checkpoint);
    }

    /** Returns the name of this job or part in a request. */
    public JobKey key() {
        return new JobKey(id, home, pid);
    }

    /** Returns whether the job has processes on the node that reports it. */
    public boolean isLiving() {
        return state.equals(RUNNING) || state.equals(MOVING);
    }
}
