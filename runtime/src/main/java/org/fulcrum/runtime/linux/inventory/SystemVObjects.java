package org.fulcrum.runtime.linux.inventory;

import static org.fulcrum.runtime.abi.IpcFlags.GETPID;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.platform.job.Obstacle;
import org.fulcrum.runtime.platform.job.Segment;

/**
 * Finds the System V objects of a job. A process needs only the id of an object, and the kernel does not list the ids
 * that a process knows. So the creator and the last users of an object must show whether it belongs to the job.
 */
public final class SystemVObjects {
    private static final int MAX_CHECKED_SEMAPHORES = 64;

    private final UserAgent agent;
    private final Set<Integer> members;
    private final long sinceSeconds;
    private final JobFindings findings;
    private final List<Segment> segments = new ArrayList<>();
    private final List<Segment> created = new ArrayList<>();

    /** A line of a table in /proc/sysvipc. */
    private record Row(Map<String, String> columns) {
        long number(String column) {
            return Long.parseLong(columns.getOrDefault(column, "0"));
        }

        int id(String column) {
            return (int) number(column);
        }
    }

    /**
     * Lists the segments of a job, and adds a blocker for each other object.
     *
     * @param sinceMillis an object that has not changed since this time belongs to the job only if the job has used it
     */
    public SystemVObjects(UserAgent agent, JobInventory inventory, Set<Integer> members, long sinceMillis) {
        this.agent = agent;
        this.members = members;
        sinceSeconds = sinceMillis / 1000;
        findings = inventory.findings();
        table("shm").forEach(row -> addSegment(row, inventory.attachmentsOf(row.id("shmid"))));
        table("sem").forEach(row -> refuse(row, "semaphore set", row.id("semid"), lastUsersOfSemaphores(row)));
        table("msg")
                .forEach(row ->
                        refuse(row, "message queue", row.id("msqid"), List.of(row.id("lspid"), row.id("lrpid"))));
    }

    private List<Row> table(String kind) {
        List<String[]> lines = agent.read("/proc/sysvipc/" + kind)
                .lines()
                .map(line -> line.strip().split("\\s+"))
                .toList();
        List<Row> rows = new ArrayList<>();
        for (int line = 1; line < lines.size(); line++) {
            Map<String, String> columns = new HashMap<>();
            for (int i = 0; i < lines.getFirst().length; i++) {
                columns.put(lines.getFirst()[i], lines.get(line)[i]);
            }
            rows.add(new Row(columns));
        }
        return rows;
    }

    private List<Integer> lastUsersOfSemaphores(Row row) {
        return IntStream.range(0, Math.min(row.id("nsems"), MAX_CHECKED_SEMAPHORES))
                .mapToObj(i -> (int) agent.call(Nr.SEMCTL, row.id("semid"), i, GETPID))
                .toList();
    }

    /** An object keeps the pid of a process that has ended. A process of another namespace may have this pid by now. */
    private boolean isOutsider(int pid) {
        return !members.contains(pid) && namespaceOf(pid).equals(namespaceOf(agent.localPid()));
    }

    private static String namespaceOf(int pid) {
        return FileCalls.link(RUNTIME, "/proc/" + pid + "/ns/ipc");
    }

    /** A process that has ended may have belonged to the job. */
    private boolean mayBeUsed(Row row, List<Integer> users) {
        return users.stream().anyMatch(members::contains)
                || row.id("cuid") == agent.user().uid()
                        && row.number("ctime") >= sinceSeconds
                        && users.stream().noneMatch(this::isOutsider);
    }

    private void addSegment(Row row, List<Long> attachedLengths) {
        int creator = row.id("cpid");
        boolean hasOtherUsers = row.number("nattch") > attachedLengths.size() || isOutsider(creator);
        boolean isUsed = !attachedLengths.isEmpty() || members.contains(creator) || members.contains(row.id("lpid"));
        if (!isUsed && (hasOtherUsers || !mayBeUsed(row, List.of(row.id("lpid"))))) {
            return;
        }
        Segment segment = new Segment(
                row.id("shmid"),
                row.id("key"),
                row.number("size"),
                Integer.parseInt(row.columns().getOrDefault("perms", "0"), 8),
                row.number("rss") + row.number("swap"));
        String name = "System V segment " + segment.id();
        if (hasOtherUsers || row.id("uid") != agent.user().uid()) {
            findings.block(
                    Obstacle.OUTSIDER,
                    0,
                    "a process outside the job owns or uses " + name + " too; start both with one `fulcrum run`");
        } else if (attachedLengths.stream().anyMatch(length -> length != segment.mappedLength())) {
            findings.block(
                    Obstacle.MAPPING, 0, "only a part of " + name + " is mapped; wait until the job has detached it");
        }
        segments.add(segment);
        if (members.contains(creator)) {
            created.add(segment);
        }
    }

    private void refuse(Row row, String kind, int id, List<Integer> users) {
        if (mayBeUsed(row, users)) {
            findings.block(
                    Obstacle.MAPPING,
                    0,
                    "the job may use the System V " + kind + " " + id
                            + ", which cannot move; if nothing uses it, remove it with ipcrm");
        }
    }

    /** Returns the segments that the job has attached, or may attach later. */
    public List<Segment> segments() {
        return segments;
    }

    /** Returns those segments that a living process of the job has created. */
    public List<Segment> created() {
        return created;
    }
}
