package org.fulcrum.runtime.job.ipc;

import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.platform.Vma;

/**
 * Finds the System V objects of a job. A process needs only the id of an object, and the kernel does not list the ids
 * that a process knows. So the creator and the last users of an object must show whether it belongs to the job.
 */
public final class SystemVObjects {
    private final UserAgent agent;
    private final Set<Integer> members;
    private final long sinceSeconds;
    private final JobFindings findings;
    private final List<IpcObject> all = new ArrayList<>();
    private final List<IpcObject> own = new ArrayList<>();

    /**
     * Lists the objects of a job, and adds the findings.
     *
     * @param attachments the job's mappings of segments
     * @param sinceMillis an object that has not changed since this time belongs to the job only if the job has used it
     */
    public SystemVObjects(
            UserAgent agent, Set<Integer> members, List<Vma> attachments, long sinceMillis, JobFindings findings) {
        this.agent = agent;
        this.members = members;
        this.findings = findings;
        sinceSeconds = sinceMillis / 1000;
        for (IpcRow row : IpcRow.table(agent, "shm")) {
            addSegment(
                    row,
                    attachments.stream()
                            .filter(v -> v.inode() == row.id("shmid"))
                            .map(Vma::length)
                            .toList());
        }
        for (IpcRow row : IpcRow.table(agent, "sem")) {
            add(
                    row,
                    "semaphore set " + row.id("semid"),
                    SemaphoreSet.lastUsers(agent, row),
                    () -> SemaphoreSet.read(agent, row));
        }
        if (all.stream().anyMatch(SemaphoreSet.class::isInstance)) {
            members.stream()
                    .filter(pid -> SemaphoreSet.mayHaveAdjustments(pid, agent))
                    .forEach(
                            pid -> findings.warn(
                                    Obstacle.MAPPING,
                                    pid,
                                    "if it holds a System V semaphore with SEM_UNDO, its end no longer releases that semaphore"));
        }
        for (IpcRow row : IpcRow.table(agent, "msg")) {
            add(
                    row,
                    "message queue " + row.id("msqid"),
                    List.of(row.id("lspid"), row.id("lrpid")),
                    () -> MessageQueue.read(agent, row));
        }
    }

    /** An object keeps the pid of a process that has ended. A process of another namespace may have this pid by now. */
    private boolean isOutsider(int pid) {
        return !members.contains(pid) && namespaceOf(pid).equals(namespaceOf(agent.localPid()));
    }

    private static String namespaceOf(int pid) {
        return FileCalls.link(RUNTIME, "/proc/" + pid + "/ns/ipc");
    }

    /** A process that has ended may have belonged to the job. */
    private boolean mayBeUsed(IpcRow row, List<Integer> users) {
        return users.stream().anyMatch(members::contains)
                || row.id("cuid") == agent.user().uid()
                        && row.number("ctime") >= sinceSeconds
                        && users.stream().noneMatch(this::isOutsider);
    }

    private void addSegment(IpcRow row, List<Long> attachedLengths) {
        int creator = row.id("cpid");
        boolean hasOtherUsers = row.number("nattch") > attachedLengths.size() || isOutsider(creator);
        boolean isUsed = !attachedLengths.isEmpty() || members.contains(creator) || members.contains(row.id("lpid"));
        if (!isUsed && (hasOtherUsers || !mayBeUsed(row, List.of(row.id("lpid"))))) {
            return;
        }
        Segment segment = Segment.read(row);
        String name = "segment " + segment.id();
        if (hasOtherUsers || row.id("uid") != agent.user().uid()) {
            refuseShared(name);
        } else if (attachedLengths.stream().anyMatch(length -> length != segment.mappedLength())) {
            findings.block(
                    Obstacle.MAPPING,
                    0,
                    "only a part of System V " + name + " is mapped; wait until the job has detached it");
        }
        all.add(segment);
        if (members.contains(creator)) {
            own.add(segment);
        }
    }

    private void refuseShared(String name) {
        findings.block(
                Obstacle.OUTSIDER,
                0,
                "a process outside the job owns or uses System V " + name + " too; start both with one `fulcrum run`");
    }

    /** Another job can find an object with a key at any time. So the old home keeps such an object. */
    private void add(IpcRow row, String name, List<Integer> users, Supplier<Optional<? extends IpcObject>> reading) {
        if (!mayBeUsed(row, users)) {
            return;
        }
        if (row.id("uid") != agent.user().uid()
                || row.number("ctime") < sinceSeconds
                || users.stream().anyMatch(this::isOutsider)) {
            refuseShared(name);
            return;
        }
        Optional<? extends IpcObject> object = reading.get();
        if (object.isEmpty()) {
            findings.block(
                    Obstacle.MAPPING,
                    0,
                    "the job may use System V " + name
                            + ", which its user cannot copy; if nothing uses it, remove it with ipcrm");
            return;
        }
        all.add(object.get());
        if (row.id("key") != 0) {
            findings.warn(
                    Obstacle.MAPPING,
                    0,
                    "the job gets its own copy of System V " + name + ", which other programs do not find by its key");
        } else if (users.stream().anyMatch(members::contains)) {
            own.add(object.get());
        }
    }

    /** Returns the objects that the job uses, or may use later. */
    public List<IpcObject> all() {
        return all;
    }

    /** Returns the size of the segments. */
    public long usedBytes() {
        return all.stream()
                .mapToLong(object -> object instanceof Segment segment ? segment.usedBytes() : 0)
                .sum();
    }

    /** Removes those objects that surely belong to the job, after the job has left. */
    public void removeOwn() {
        own.forEach(object -> object.remove(agent));
    }
}
