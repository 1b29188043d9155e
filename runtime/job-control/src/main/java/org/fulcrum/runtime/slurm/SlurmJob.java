package org.fulcrum.runtime.slurm;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.runtime.input.Durations;
import org.fulcrum.runtime.input.NodeList;
import org.fulcrum.runtime.job.Part;

/**
 * A job, as Slurm's controller reports it.
 *
 * @param handle names the job in orders; the id of an array's last task would name the whole array
 * @param arrayId empty if the job is no task of an array
 * @param isThrottled whether the array of this task that waits has a limit such as {@code %4}
 * @param state such as {@code RUNNING}
 * @param reason why the job waits
 * @param restarts number of requeues
 * @param isHeld whether the job has the priority 0
 */
public record SlurmJob(
        String id,
        String handle,
        String arrayId,
        boolean isThrottled,
        Owner owner,
        String state,
        String reason,
        int restarts,
        boolean isBatch,
        boolean isRequeueable,
        boolean isHeld,
        int nice,
        String nodeList,
        Demands demands,
        Times times,
        JobStreams streams,
        String reservation,
        String adminComment,
        Queueing queueing) {
    /**
     * The job's place in the queue. The lists of nodes may be empty.
     *
     * @param requestedNodes the value of {@code --nodelist}
     * @param plannedNodes the nodes on which the backfill scheduler expects to start the job
     */
    public record Queueing(long priority, String requestedNodes, String plannedNodes) {}

    /** For whom the job runs. The account and the QOS are empty without accounting. */
    public record Owner(int uid, int gid, String account, String qos) {}

    /**
     * The resources that the job has or needs.
     *
     * @param hasDevices whether the job has generic resources, such as GPUs
     * @param constraint an expression of features
     * @param excludedNodes always empty before Slurm 24.05; use {@link SlurmController#excludedNodes}
     */
    public record Demands(
            String partition,
            int nodeCount,
            int processors,
            long memoryBytes,
            boolean isExclusive,
            boolean isHeterogeneous,
            boolean hasDevices,
            String constraint,
            String licences,
            String excludedNodes) {
        /** Returns the demands on each node of a job with equal shares. */
        public Demands perNode() {
            int count = Math.max(1, nodeCount);
            return new Demands(
                    partition,
                    1,
                    Math.ceilDiv(processors, count),
                    Math.ceilDiv(memoryBytes, count),
                    isExclusive,
                    isHeterogeneous,
                    hasDevices,
                    constraint,
                    licences,
                    excludedNodes);
        }
    }

    /**
     * The times of the job. Each is 0 if the job has none.
     *
     * @param minMinutes the value of {@code --time-min}
     * @param eligibleSeconds the earliest start, since 1970
     * @param startSeconds the real or the expected start, since 1970
     * @param endSeconds the end of the job's time, since 1970
     * @param preemptSeconds the start of the grace time of a preemption, since 1970
     * @param deadlineSeconds the value of {@code --deadline}, since 1970
     */
    public record Times(
            long limitMinutes,
            long minMinutes,
            long eligibleSeconds,
            long startSeconds,
            long endSeconds,
            long preemptSeconds,
            long deadlineSeconds) {}

    private static final List<String> FIELDS = List.of(
            "JobID",
            "ArrayJobID",
            "ArrayTaskID",
            "UserID",
            "GroupID",
            "Account",
            "QOS",
            "State",
            "Reason",
            "RestartCnt",
            "BatchFlag",
            "Requeue",
            "PreemptTime",
            "PriorityLong",
            "Nice",
            "HetJobID",
            "OverSubscribe",
            "NodeList",
            "NumNodes",
            "NumCPUs",
            "tres-alloc",
            "TimeLimit",
            "MinTime",
            "EligibleTime",
            "StartTime",
            "EndTime",
            "Deadline",
            "WorkDir",
            "STDIN",
            "STDOUT",
            "STDERR",
            "Partition",
            "Reservation",
            "Licenses",
            "ExcNodes",
            "ReqNodes",
            "SchedNodes",
            "Feature",
            "admin_comment");

    /** From this release on, {@code OverSubscribe=NO} no longer means that the job has whole nodes. */
    private static final int RELEASE_WITH_EXCLUSIVE = 2605;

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

    /** Returns the fields that {@link #of} needs from a release of squeue. */
    public static List<String> fields(int release) {
        return FIELDS.stream()
                .map(field -> field.equals("OverSubscribe") && release >= RELEASE_WITH_EXCLUSIVE ? "Exclusive" : field)
                .toList();
    }

    static String format(int release, String separator) {
        return fields(release).stream().map(field -> field + ":" + separator).collect(Collectors.joining(","));
    }

    /**
     * Returns the fields of each job in the output of {@code squeue}. Only the separator counts, because a user can put
     * line breaks into a field. Warnings in front of a job are skipped.
     */
    static List<Map<String, String>> rows(String output, int release, String separator) throws SlurmException {
        List<String> names = fields(release);
        String[] values = Pattern.compile(separator, Pattern.LITERAL).split(output, -1);
        if (values.length % names.size() != 1) {
            throw new SlurmException("the answer of `squeue` is incomplete");
        }
        List<Map<String, String>> jobs = new ArrayList<>();
        for (int first = 0; first < values.length - 1; first += names.size()) {
            values[first] = values[first].substring(values[first].lastIndexOf('\n') + 1);
            Map<String, String> row = new HashMap<>();
            for (int i = 0; i < names.size(); i++) {
                row.put(names.get(i), values[first + i]);
            }
            jobs.add(row);
        }
        return jobs;
    }

    /** Creates a job from the values of some {@link #fields}. */
    public static SlurmJob of(Map<String, String> values) {
        UnaryOperator<String> text =
                field -> values.getOrDefault(field, "").strip().replaceFirst("^(\\(null\\)|N/A)$", "");
        ToLongFunction<String> number =
                field -> text.apply(field).matches("-?\\d{1,18}") ? Long.parseLong(text.apply(field)) : 0;
        ToLongFunction<String> minutes = field -> Durations.parseMinutes(text.apply(field))
                .map(Duration::toMinutes)
                .orElse(0L);
        String task = text.apply("ArrayTaskID").replaceFirst("%.*", "");
        String arrayId = task.isEmpty() ? "" : text.apply("ArrayJobID");
        return new SlurmJob(
                text.apply("JobID"),
                task.isEmpty() ? text.apply("JobID") : arrayId + "_" + (task.matches("\\d+") ? task : "[" + task + "]"),
                arrayId,
                text.apply("ArrayTaskID").contains("%") || text.apply("Reason").equals("JobArrayTaskLimit"),
                new Owner(
                        (int) number.applyAsLong("UserID"),
                        (int) number.applyAsLong("GroupID"),
                        text.apply("Account"),
                        text.apply("QOS")),
                text.apply("State"),
                text.apply("Reason"),
                (int) number.applyAsLong("RestartCnt"),
                number.applyAsLong("BatchFlag") != 0,
                number.applyAsLong("Requeue") != 0,
                text.apply("PriorityLong").equals("0") || text.apply("Reason").startsWith("JobHeld"),
                (int) number.applyAsLong("Nice"),
                text.apply("NodeList"),
                new Demands(
                        text.apply("Partition"),
                        (int) number.applyAsLong("NumNodes"),
                        (int) number.applyAsLong("NumCPUs"),
                        memoryBytes(text.apply("tres-alloc")),
                        text.apply("OverSubscribe").equals("NO")
                                || text.apply("Exclusive").matches("NODE|TOPO"),
                        number.applyAsLong("HetJobID") != 0,
                        text.apply("tres-alloc").contains("gres/"),
                        text.apply("Feature"),
                        text.apply("Licenses"),
                        text.apply("ExcNodes")),
                new Times(
                        minutes.applyAsLong("TimeLimit"),
                        minutes.applyAsLong("MinTime"),
                        number.applyAsLong("EligibleTime"),
                        number.applyAsLong("StartTime"),
                        minutes.applyAsLong("TimeLimit") == 0 ? 0 : number.applyAsLong("EndTime"),
                        number.applyAsLong("PreemptTime"),
                        number.applyAsLong("Deadline")),
                new JobStreams(text.apply("WorkDir"), text.apply("STDIN"), text.apply("STDOUT"), text.apply("STDERR")),
                text.apply("Reservation"),
                text.apply("admin_comment"),
                new Queueing(number.applyAsLong("PriorityLong"), text.apply("ReqNodes"), text.apply("SchedNodes")));
    }

    private static long memoryBytes(String resources) {
        Matcher memory = MEMORY.matcher(resources);
        if (!memory.find()) {
            return 0;
        }
        int power = 1 + "KMGTP".indexOf(memory.group(2).isEmpty() ? "M" : memory.group(2));
        return (long) (Double.parseDouble(memory.group(1)) * Math.pow(1024, power));
    }

    /**
     * Returns this job with one node per part, each with the CPUs of the largest part, because a part may resume on any
     * node. Slurm shows only the min number of nodes for a job that waits.
     */
    public SlurmJob withRoomFor(List<Part> parts) {
        int largest = parts.stream().mapToInt(Part::allocatedProcessors).max().orElse(0);
        Demands even = new Demands(
                demands.partition,
                parts.size() > 1 ? parts.size() : demands.nodeCount,
                Math.max(demands.processors, largest * parts.size()),
                demands.memoryBytes,
                demands.isExclusive,
                demands.isHeterogeneous,
                demands.hasDevices,
                demands.constraint,
                demands.licences,
                demands.excludedNodes);
        return new SlurmJob(
                id,
                handle,
                arrayId,
                isThrottled,
                owner,
                state,
                reason,
                restarts,
                isBatch,
                isRequeueable,
                isHeld,
                nice,
                nodeList,
                even,
                times,
                streams,
                reservation,
                adminComment,
                queueing);
    }

    /** Returns the limit that the job needs after a requeue, in whole minutes; 0 if it has no limit. */
    public long leftMinutes(long nowMillis) {
        return times.endSeconds == 0 ? 0 : Math.max(1, Math.ceilDiv((times.endSeconds * 1000 - nowMillis) / 1000, 60));
    }

    /** Returns whether Slurm has chosen the running job for preemption. */
    public boolean isPreempted() {
        return times.preemptSeconds != 0;
    }

    /**
     * Returns whether Slurm shows an administrator's hold. After {@code scontrol requeuehold}, Slurm hides a later one.
     */
    public boolean showsAdminHold() {
        return reason.equals("JobHeldAdmin");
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

    /** Returns whether the job has an allocation. */
    public boolean isAllocated() {
        return isRunning() || state.equals("SUSPENDED");
    }

    /** Returns the names that Slurm has for the nodes of the allocation, in their order. */
    public List<String> nodes() {
        return isAllocated() && !nodeList.isEmpty() ? NodeList.expand(nodeList) : List.of();
    }

    /**
     * Returns whether the job's allocation has a node, which is given by its name in Fulcrum, or each of a list such as
     * {@code n1,n2}.
     */
    public boolean isOn(String node) {
        return nodes().containsAll(List.of(SlurmController.slurmName(node).split(",")));
    }

    /** Returns the final state with its reason, such as {@code FAILED (JobLaunchFailure)}. */
    public String describeEnd() {
        return reason.matches("|None") ? state : state + " (" + reason + ")";
    }

    /** Returns what the job waits for, in Slurm's words. */
    public String waitsFor() {
        return isPending() && !reason.isEmpty() && !reason.equals("None") ? reason : state;
    }
}
