package org.fulcrum.runtime.job;

import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.platform.Numbered;

/**
 * A job on its present home node. Records of moves store these fields in this order.
 *
 * @param id stays the same for the life of the job; consists of letters, digits and hyphens
 * @param name name from {@code fulcrum run --name}, or empty
 * @param user name of the owner
 * @param startedMillis start of the first process, in milliseconds since 1970
 * @param epoch 1 at the first home; each job move adds 1
 * @param firstPid pid of the first process, as this node sees it
 * @param firstStartTicks start of that process on this node, in clock ticks since boot
 * @param keeperPid pid of the job's keeper on this node; 0 at the first home, and -1 if the job has ended in storage
 * @param slurmId id of the Slurm job in whose control groups the job has started; empty for other jobs
 * @param parts all parts, if this job is one part of a job with a job network; else empty
 * @param protection one element if the job must survive the crash of its node
 */
public record Job(
        @Numbered(1) String id,
        @Numbered(2) String name,
        @Numbered(3) String command,
        @Numbered(4) int uid,
        @Numbered(5) String user,
        @Numbered(6) long startedMillis,
        @Numbered(7) long epoch,
        @Numbered(8) int firstPid,
        @Numbered(9) long firstStartTicks,
        @Numbered(10) int keeperPid,
        @Numbered(11) String slurmId,
        @Numbered(12) List<Part> parts,
        @Numbered(13) List<Protection> protection) {
    /** The prefix of a job that is named by its id in Slurm. */
    public static final String SLURM_PREFIX = "slurm/";

    /** Stands for the checkpoint directory wherever a node is expected. No node can have this name. */
    public static final String STORAGE = MoveCost.STORAGE;

    /** The destination of a checkpoint, after which the job continues at its home. */
    public static final String CHECKPOINT = MoveCost.CHECKPOINT;

    private static final Pattern PART_ID = Pattern.compile("(j-[a-z0-9]{12})p[0-9]+");

    /** Entries of earlier runtimes lack the last fields. */
    public Job {
        slurmId = Objects.requireNonNullElse(slurmId, "");
        parts = List.copyOf(Objects.requireNonNullElse(parts, List.of()));
        protection = List.copyOf(Objects.requireNonNullElse(protection, List.of()));
    }

    /** Creates a job without a job network. */
    public Job(
            String id,
            String name,
            String command,
            int uid,
            String user,
            long startedMillis,
            long epoch,
            int firstPid,
            long firstStartTicks,
            int keeperPid,
            String slurmId) {
        this(
                id,
                name,
                command,
                uid,
                user,
                startedMillis,
                epoch,
                firstPid,
                firstStartTicks,
                keeperPid,
                slurmId,
                List.of(),
                List.of());
    }

    /** Returns whether this job is one part of a job with a job network. */
    public boolean isPart() {
        return !parts.isEmpty();
    }

    /**
     * Returns the id of the whole job, which is also that of its first part. A further part has "p" and its position
     * behind that id.
     */
    public static String wholeId(String id) {
        Matcher part = PART_ID.matcher(id);
        return part.matches() ? part.group(1) : id;
    }

    /** Returns the position of this part among the parts. */
    public int position() {
        return id.equals(wholeId(id))
                ? 0
                : Integer.parseInt(id.substring(wholeId(id).length() + 1));
    }

    /** Returns the id of the part at a position of the same job. */
    public String idOfPart(int position) {
        return wholeId(id) + (position == 0 ? "" : "p" + position);
    }

    /** Returns another part of the same job, before it has processes. */
    public Job newPart(int position) {
        return new Job(
                idOfPart(position), name, command, uid, user, startedMillis, 1, 0, 0, 0, slurmId, parts, protection);
    }

    /** Returns whether the job has started in a job of Slurm. */
    public boolean isOfSlurm() {
        return !slurmId.isEmpty();
    }

    /** Returns the id that people see and type: {@code j-abc}, or {@code j-abc/n2} for one of several parts. */
    public String shownId() {
        return hasPeers() ? wholeId(id) + "/" + partName() : id;
    }

    /** Returns the name of this part; empty unless the job has several parts. */
    public String partName() {
        return hasPeers() ? parts.get(position()).name() : "";
    }

    /** Returns the id for messages, such as {@code j-abc} or {@code slurm/12 (j-abc)}. */
    public String label() {
        return isOfSlurm() ? SLURM_PREFIX + slurmId + " (" + shownId() + ")" : shownId();
    }

    /** Returns the name of a job for people. It begins with the id in Slurm, as in {@code slurm/12 render}. */
    public static String title(String slurmId, String name) {
        return slurmId.isEmpty() ? name : (SLURM_PREFIX + slurmId + " " + name).strip();
    }

    /** Returns this job as its next home sees it before the job has processes there. */
    public Job atNextHome() {
        return new Job(id, name, command, uid, user, startedMillis, epoch + 1, 0, 0, 0, slurmId, parts, protection);
    }

    /** Returns this job with its processes. */
    public Job withPids(int pid, long startTicks, int keeper) {
        return new Job(
                id,
                name,
                command,
                uid,
                user,
                startedMillis,
                epoch,
                pid,
                startTicks,
                keeper,
                slurmId,
                parts,
                protection);
    }

    /** Returns this job with another name of its owner. */
    public Job withUser(String userName) {
        return new Job(
                id,
                name,
                command,
                uid,
                userName,
                startedMillis,
                epoch,
                firstPid,
                firstStartTicks,
                keeperPid,
                slurmId,
                parts,
                protection);
    }

    /** Returns this job as a part of another Slurm job. */
    public Job withSlurmId(String next) {
        return new Job(
                id,
                name,
                command,
                uid,
                user,
                startedMillis,
                epoch,
                firstPid,
                firstStartTicks,
                keeperPid,
                next,
                parts,
                protection);
    }

    /** Returns this part in the Slurm job of another part. */
    public Job inBatchJobOf(Job other) {
        return withSlurmId(other.slurmId);
    }

    /** Returns the name of the file that receives the output after {@code --nohup}. */
    public String outputName() {
        return "fulcrum-" + id + ".out";
    }

    /** Returns this job, which has no processes yet, as the first of some parts. */
    public Job asFirstPart(String program, List<Part> all) {
        return new Job(id, name, program, uid, user, startedMillis, 1, 0, 0, 0, slurmId, all, protection);
    }

    /** Returns whether this job is one part of a job that has further parts. */
    public boolean hasPeers() {
        return parts.size() > 1;
    }

    /** Returns whether the job must survive the crash of its node. */
    public boolean isProtected() {
        return !protection.isEmpty();
    }

    /** Returns whether a stored job has hibernated only in order to resume below a guard. */
    public boolean awaitsFirstGuard() {
        return isProtected() && epoch == 1;
    }

    /** Returns this job with a protection. */
    public Job with(Protection wanted) {
        return new Job(
                id,
                name,
                command,
                uid,
                user,
                startedMillis,
                epoch,
                firstPid,
                firstStartTicks,
                keeperPid,
                slurmId,
                parts,
                List.of(wanted));
    }
}
