package org.fulcrum.runtime.slurm;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.runtime.linux.proc.KernelText;

/**
 * A job, as Slurm's controller reports it.
 *
 * @param handle names the job in orders; the id of an array's last task would name the whole array
 * @param state such as {@code RUNNING}
 * @param reason why the job waits
 * @param restarts number of requeues
 * @param timeLeft empty if the job has no time limit
 * @param hasDevices whether the job has generic resources, such as GPUs
 * @param features the features that the job's constraint names
 */
public record SlurmJob(
        String handle,
        int uid,
        String state,
        String reason,
        int restarts,
        boolean isBatch,
        boolean isRequeueable,
        boolean isHeterogeneous,
        boolean isExclusive,
        String nodeList,
        int nodeCount,
        int processors,
        long memoryBytes,
        boolean hasDevices,
        Optional<Duration> timeLeft,
        String partition,
        String reservation,
        String excludedNodes,
        String adminComment,
        Set<String> features) {
    /** The last field can contain the separator. No field has free text of the job's user. */
    private static final List<String> FIELDS = List.of(
            "JobID",
            "ArrayJobID",
            "ArrayTaskID",
            "UserID",
            "State",
            "Reason",
            "RestartCnt",
            "BatchFlag",
            "Requeue",
            "HetJobID",
            "OverSubscribe",
            "NodeList",
            "NumNodes",
            "NumCPUs",
            "tres-alloc",
            "TimeLeft",
            "Partition",
            "Reservation",
            "ExcNodes",
            "admin_comment",
            "Feature");

    static final String FORMAT = FIELDS.stream().map(field -> field + ":|").collect(Collectors.joining(","));

    private static final Set<String> FINAL_STATES = Set.of(
            "COMPLETED",
            "CANCELLED",
            "FAILED",
            "TIMEOUT",
            "NODE_FAIL",
            "PREEMPTED",
            "BOOT_FAIL",
            "DEADLINE",
            "OUT_OF_MEMORY",
            "REVOKED");
    private static final Pattern MEMORY = Pattern.compile("(?:^|,)mem=([0-9]{1,18}(?:\\.[0-9]{1,9})?)([KMGTP]?)");
    private static final Pattern TIME = Pattern.compile("(?:(\\d{1,9})-)?(?:(\\d{1,9}):)?(\\d{1,9}):(\\d{1,9})");

    /** Reads a line of {@code squeue}. */
    public static SlurmJob parse(String line) {
        List<String> values = List.of(line.split("\\|", FIELDS.size()));
        UnaryOperator<String> text = field -> FIELDS.indexOf(field) < values.size()
                ? values.get(FIELDS.indexOf(field)).strip().replaceFirst("^(\\(null\\)|N/A)\\|?$", "")
                : "";
        ToIntFunction<String> number =
                field -> (int) KernelText.number(text.apply(field)).orElse(0);
        String task = text.apply("ArrayTaskID");
        return new SlurmJob(
                task.isEmpty() ? text.apply("JobID") : text.apply("ArrayJobID") + "_" + task,
                number.applyAsInt("UserID"),
                text.apply("State"),
                text.apply("Reason"),
                number.applyAsInt("RestartCnt"),
                number.applyAsInt("BatchFlag") != 0,
                number.applyAsInt("Requeue") != 0,
                number.applyAsInt("HetJobID") != 0,
                text.apply("OverSubscribe").equals("NO"),
                text.apply("NodeList"),
                number.applyAsInt("NumNodes"),
                number.applyAsInt("NumCPUs"),
                memoryBytes(text.apply("tres-alloc")),
                text.apply("tres-alloc").contains("gres/"),
                duration(text.apply("TimeLeft")),
                text.apply("Partition"),
                text.apply("Reservation"),
                text.apply("ExcNodes"),
                text.apply("admin_comment"),
                SlurmNode.words(text.apply("Feature")));
    }

    private static long memoryBytes(String resources) {
        Matcher memory = MEMORY.matcher(resources);
        if (!memory.find()) {
            return 0;
        }
        int power = 1 + "KMGTP".indexOf(memory.group(2).isEmpty() ? "M" : memory.group(2));
        return (long) (Double.parseDouble(memory.group(1)) * Math.pow(1024, power));
    }

    /** Slurm prints {@code INVALID} for a job that has exceeded its limit. */
    private static Optional<Duration> duration(String text) {
        Matcher time = TIME.matcher(text);
        if (!time.matches()) {
            return text.equals("INVALID") ? Optional.of(Duration.ZERO) : Optional.empty();
        }
        IntToLongFunction part = group -> time.group(group) == null ? 0 : Long.parseLong(time.group(group));
        return Optional.of(Duration.ofDays(part.applyAsLong(1))
                .plusHours(part.applyAsLong(2))
                .plusMinutes(part.applyAsLong(3))
                .plusSeconds(part.applyAsLong(4)));
    }

    /** Returns whether the job has ended for good. */
    public boolean isOver() {
        return FINAL_STATES.contains(state);
    }

    /** Returns whether the job waits for an allocation, and its last one has ended completely. */
    public boolean isPending() {
        return state.equals("PENDING") || state.equals("REQUEUE_HOLD");
    }

    /** Returns whether the job has an allocation, and is not suspended. */
    public boolean isRunning() {
        return state.equals("RUNNING");
    }
}
