package org.fulcrum.runtime.api.readiness;

import java.util.List;
import java.util.regex.Pattern;
import org.fulcrum.runtime.api.Reason;

/**
 * The cause that the blockers of many jobs have in common, without their pids and paths.
 *
 * @param code the code of the blockers
 * @param remedy what an administrator or a user can do about it
 */
public record ObstacleKind(String code, String title, String remedy) {
    private static final String WAIT = "let these jobs end; a drain waits for them";
    private static final String NETWORK = "submit with FULCRUM_NETWORK=on, or list the partition in slurm.movable";
    private static final Pattern SUBJECT = Pattern.compile("^process \\d+ \\(.*?\\)( and \\d+ more)?: ");
    private static final Pattern DETAIL = Pattern.compile("(?<![\\w=])/[^\\s,;)]*|\\b\\d+\\b");

    /** The first match counts. Other blockers are grouped by their own text. */
    private static final List<Rule> RULES = List.of(
            new Rule("job-slurm", "no job network", "multi-node job without a job network", NETWORK),
            new Rule("job-slurm", "has a running srun", "running srun without a job network", NETWORK),
            new Rule(
                    "job-slurm",
                    "srun, whose tasks",
                    "script with srun",
                    "start the programs of a single-node job without srun"),
            new Rule("job-slurm", "it has several nodes", "multi-node job", "use the program's own checkpoints"),
            new Rule("job-slurm", "is interactive", "interactive job", "submit long work with sbatch"),
            new Rule("job-slurm", "generic resources", "GPUs or other generic resources", WAIT),
            new Rule("job-slurm", "is heterogeneous", "heterogeneous job", WAIT),
            new Rule("job-slurm", "in the reservation", "job in a reservation", WAIT),
            new Rule("job-slurm", "is suspended", "suspended job", "run `scontrol resume`"),
            new Rule(
                    "job-slurm",
                    "may not requeue",
                    "job that must not be requeued",
                    "submit with --requeue, or set JobRequeue=1"),
            new Rule("job-slurm", "an administrator holds", "held job", "run `scontrol release`"),
            new Rule("job-slurm", "partition .* is closed", "closed partition", "open the partition"),
            new Rule(
                    "job-outsider",
                    "is a connection from",
                    "TCP connection that leaves the job",
                    "let the program close its connections between uses"),
            new Rule(
                    "job-outsider",
                    "",
                    "file, socket or memory that another process uses too",
                    "start that process inside the job, or keep the file on shared storage"),
            new Rule(
                    "job-local-file",
                    "SQLite",
                    "SQLite database in a scratch directory",
                    "keep it on shared storage, or use journal_mode=WAL"),
            new Rule(
                    "job-local-file",
                    "only on this node",
                    "file or directory on a local disk",
                    "use shared storage, or add the disk to run.scratch"),
            new Rule(
                    "job-descriptor",
                    "UDP",
                    "connected UDP socket, or a socket of another protocol",
                    "let the program close the socket between uses"),
            new Rule("job-descriptor", "is a device", "open device", WAIT),
            new Rule("job-mapping", "the mapping of", "mapped device, huge pages or native AIO", WAIT),
            new Rule("job-confined", "seccomp", "seccomp filter", "start the program without the filter"),
            new Rule(
                    "job-confined",
                    "namespaces",
                    "container or namespace that cannot be rebuilt",
                    "see docs/users/what-moves.md for the containers that can migrate"),
            new Rule("stopped", "", "process that a signal has stopped", "resume it with `kill -CONT`"),
            new Rule("traced", "", "process under a debugger or tracer", "end the tracing"));

    private record Rule(String code, Pattern text, String title, String remedy) {
        Rule(String code, String text, String title, String remedy) {
            this(code, Pattern.compile(text), title, remedy);
        }
    }

    /** Returns the kind of a blocker. */
    public static ObstacleKind of(Reason blocker) {
        // Two checks report a seccomp filter, each with its own code.
        String code = blocker.code().equals("own-filter") ? "job-confined" : blocker.code();
        return RULES.stream()
                .filter(rule -> rule.code.equals(code)
                        && rule.text.matcher(blocker.text()).find())
                .findFirst()
                .map(rule -> new ObstacleKind(rule.code, rule.title, rule.remedy))
                .orElseGet(() -> ofText(blocker));
    }

    /** The text of a blocker has the form "cause; remedy". */
    private static ObstacleKind ofText(Reason blocker) {
        String[] parts = SUBJECT.matcher(blocker.text()).replaceFirst("").split("; ", 2);
        String cause = parts[0].replaceFirst("^Slurm job \\d+", "the job")
                .replaceFirst("^descriptor \\d+", "a descriptor")
                .replaceAll("\\b(socket|pipe):\\[\\d+]", "$1");
        return new ObstacleKind(
                blocker.code(),
                DETAIL.matcher(cause).replaceAll("…"),
                parts.length > 1 ? parts[1] : "see " + blocker.code() + " in docs/reference/reasons.md");
    }
}
