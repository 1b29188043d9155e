package org.fulcrum.runtime.api.job;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A job, as its home node reports it.
 *
 * @param name name that the user has given; may be empty
 * @param state {@code running}, {@code moving}, {@code stored}, {@code in-doubt}, {@code ended}, {@code lost} or
 *     {@code merged}
 * @param members the processes, the first process first; empty after the end
 * @param end how the job has ended; empty while it lives
 * @param obstacle why the job cannot get a new home; empty if nothing is known to prevent this
 * @param warnings what the job may notice at a new home
 * @param image empty unless the job is in the checkpoint directory
 * @param slurmId empty if the job is no job of Slurm
 * @param waiting empty unless the job waits for Slurm while it has processes
 * @param parts empty unless this is one of several parts of a job
 * @param checkpoints empty unless the job runs and its user has asked for protection
 */
public record JobSnapshot(
        JobKey key,
        String name,
        String state,
        String user,
        String command,
        List<Member> members,
        Instant started,
        Optional<End> end,
        String obstacle,
        List<String> warnings,
        Optional<Image> image,
        String slurmId,
        Optional<JobWait> waiting,
        Optional<Parts> parts,
        Optional<Checkpoints> checkpoints) {

    /**
     * The protection of a running job.
     *
     * @param intervalMillis the time between two checkpoints; 0 if the protection has failed at the job's start
     * @param latest the time of the last usable checkpoint; empty if the job would not survive a crash now
     * @param problem why there is no checkpoint, or only an old one; may be empty
     */
    public record Checkpoints(long intervalMillis, Optional<Instant> latest, String problem) {}

    /**
     * The parts of a job with a job network, as one part knows them.
     *
     * @param wholeId the id of the whole job, which is also the id of its first part
     * @param known all parts in their order, if the first part reports now; otherwise, and in the past, only the
     *     reporting part
     */
    public record Parts(String wholeId, List<Part> known) {
        /** Copies the list. */
        public Parts {
            known = List.copyOf(known);
        }
    }

    /** One part of a job. {@code name} is its first node, and {@code id} names the part in an order. */
    public record Part(String name, String id) {}

    /**
     * A process of a job.
     *
     * @param pid process id on the home node
     * @param node node on which the process runs
     * @param rank rank in its MPI job; -1 for other processes
     * @param usesDicom whether the rank sends its messages through DiCOM
     */
    public record Member(int pid, String node, String command, int rank, boolean usesDicom) {
        /** Creates a member without DiCOM. */
        public Member(int pid, String node, String command, int rank) {
            this(pid, node, command, rank, false);
        }
    }

    /** The end of a job. {@code text} is its status or the cause, such as {@code status 0}. */
    public record End(Instant time, String text) {}

    /** A job in the checkpoint directory. An {@code automatic} one resumes as soon as a node has room. */
    public record Image(Instant since, long bytes, boolean automatic) {}

    /** Copies the lists. */
    public JobSnapshot {
        members = List.copyOf(members);
        warnings = List.copyOf(warnings);
    }

    /** Returns this Slurm job under the id that squeue shows, such as {@code 20_1} for the task of an array. */
    public JobSnapshot withHandle(String handle) {
        String prefix = "slurm/" + slurmId;
        return !name.equals(prefix) && !name.startsWith(prefix + " ")
                ? this
                : new JobSnapshot(
                        key,
                        "slurm/" + handle + name.substring(prefix.length()),
                        state,
                        user,
                        command,
                        members,
                        started,
                        end,
                        obstacle,
                        warnings,
                        image,
                        slurmId,
                        waiting,
                        parts,
                        checkpoints);
    }

    /** Returns this job with a protection. */
    public JobSnapshot with(Checkpoints protection) {
        return new JobSnapshot(
                key,
                name,
                state,
                user,
                command,
                members,
                started,
                end,
                obstacle,
                warnings,
                image,
                slurmId,
                waiting,
                parts,
                Optional.of(protection));
    }
}
