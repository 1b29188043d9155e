package org.fulcrum.runtime.api.readiness;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Reason;

/** A frequent cause of blockers, without their pids and paths. The survey groups jobs by it. */
public enum ObstacleKind {
    NO_JOB_NETWORK("job-slurm", "multi-node job without a job network", Remedies.NETWORK),
    RUNNING_SRUN("job-slurm", "running srun without a job network", Remedies.NETWORK),
    SCRIPT_WITH_SRUN("job-slurm", "script with srun", Remedies.NETWORK),
    MULTI_NODE("job-slurm", "multi-node job", Remedies.NETWORK),
    INTERACTIVE("job-slurm", "interactive job", "submit long work with sbatch"),
    GENERIC_RESOURCES("job-slurm", "GPUs or other generic resources", Remedies.WAIT),
    HETEROGENEOUS("job-slurm", "heterogeneous job", Remedies.WAIT),
    RESERVATION("job-slurm", "job in a reservation", Remedies.WAIT),
    SUSPENDED("job-slurm", "suspended job", "run `scontrol resume`"),
    NO_REQUEUE("job-slurm", "job that must not be requeued", "submit with --requeue, or set JobRequeue=1"),
    HELD("job-slurm", "held job", "run `scontrol release`"),
    CLOSED_PARTITION("job-slurm", "closed partition", "open the partition"),
    PARTITION_LIMIT("job-slurm", "partition that no longer admits the job", Remedies.WAIT),
    ACCOUNT_LIMIT("job-slurm", "job above a limit of its account or QOS", "raise the limit"),
    RESERVATION_AHEAD("job-slurm", "job that would run into a reservation", Remedies.WAIT),
    DEADLINE("job-slurm", "job close to its deadline", Remedies.WAIT),
    LOST_TURN("job-slurm", "job that would lose its turn at a limit or licence", Remedies.WAIT),
    CLOSED_STREAM("job-slurm", "input or output that Slurm cannot open again", "restore its path"),
    DROPPED_LICENCES("job-slurm", "licences that a requeue would drop", "upgrade to Slurm 25.11.7 or later"),
    NO_STORAGE("job-storage", "no checkpoint directory", "set checkpoint.directory"),
    OUTSIDE_CONNECTION(
            "job-outsider",
            "TCP connection that leaves the job",
            "if the program reconnects, list its peer in network.reset or FULCRUM_RESET"),
    OUTSIDER(
            "job-outsider",
            "file, socket or memory that another process uses too",
            "start that process inside the job, or keep the file on shared storage"),
    SQLITE(
            "job-local-file",
            "SQLite database in a scratch directory",
            "keep it on shared storage, or use journal_mode=WAL"),
    LOCAL_DISK(
            "job-local-file",
            "file or directory on a local disk",
            "use shared storage, or add the disk to run.scratch"),
    OTHER_SOCKET("job-descriptor", "socket that depends on its node", "let the program close the socket between uses"),
    DEVICE("job-descriptor", "open device", Remedies.WAIT),
    IO_URING("job-mapping", "io_uring", "turn io_uring off in the program"),
    KERNEL_MAPPING("job-mapping", "mapped device, huge pages or native AIO", Remedies.WAIT),
    SECCOMP("job-confined", "seccomp filter", "start the program without the filter"),
    NAMESPACE(
            "job-confined",
            "container or namespace that cannot be rebuilt",
            "see docs/users/what-moves.md for the containers that can migrate"),
    STOPPED("stopped", "process that a signal has stopped", "resume it with `kill -CONT`"),
    TRACED("traced", "process under a debugger or tracer", "end the tracing");

    private static final class Remedies {
        static final String WAIT = "let these jobs end; a drain waits for them";
        static final String NETWORK = "submit with FULCRUM_NETWORK=on, or list the partition in slurm.movable";
    }

    private final String code;
    private final String title;
    private final String remedy;

    ObstacleKind(String code, String title, String remedy) {
        this.code = code;
        this.title = title;
        this.remedy = remedy;
    }

    /** Returns a blocker of this kind. */
    public Reason blocker(String text) {
        return new Reason(Reason.Severity.BLOCKER, code, text, word());
    }

    /** Returns the kind that a blocker names, or that follows from its code. Rare blockers have none. */
    public static Optional<ObstacleKind> of(Reason blocker) {
        return named(blocker.kind()).or(() -> switch (blocker.code()) {
            case "job-outsider" -> Optional.of(OUTSIDER);
            case "own-filter" -> Optional.of(SECCOMP);
            case "stopped" -> Optional.of(STOPPED);
            case "traced" -> Optional.of(TRACED);
            default -> Optional.empty();
        });
    }

    /** Returns the kind with a {@link #word}; empty for the word of a later release. */
    public static Optional<ObstacleKind> named(String word) {
        return Stream.of(values()).filter(kind -> kind.word().equals(word)).findFirst();
    }

    /** Returns the name in JSON and between nodes. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String code() {
        return code;
    }

    /** Returns the obstacle in a few words. */
    public String title() {
        return title;
    }

    /** Returns what an administrator or a user can do about the obstacle. */
    public String remedy() {
        return remedy;
    }
}
