package org.fulcrum.runtime.slurm.model;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.fulcrum.runtime.slurm.JobStreams;
import org.fulcrum.runtime.slurm.SlurmJob;

/** The controller's record of a job with the same CPUs on each of its nodes. Times are in seconds since 1970. */
final class ModelJob {
    static final long USUAL_PRIORITY = 1_000;

    final String id;
    final Set<String> excluded = new TreeSet<>();
    String name = "";
    int uid;
    int nodeCount = 1;
    int cpusPerNode = 1;

    /** The value of FULCRUM_RESUME. */
    String resumes = "";

    String state = "PENDING";

    /** The state that follows COMPLETING. */
    String nextState = "";

    List<String> nodes = List.of();
    int restarts;
    boolean isRequeueable = true;
    long priority = USUAL_PRIORITY;
    long limitMinutes;
    long beginSeconds;
    long startSeconds;
    long endSeconds;
    long preemptSeconds;

    /** The length of a script that only sleeps; 0 if the simulation runs the script. */
    long sleepSeconds;

    String reservation = "";
    String comment = "";

    /** Empty outside of an array. The record with this id stands for all tasks that have never started. */
    String arrayId = "";

    int firstTask;
    int lastTask;

    /** Max number of the array's tasks that run at once. */
    int throttle;

    ModelJob(String id) {
        this.id = id;
    }

    /** Returns the name in commands. */
    String handle() {
        return arrayId.isEmpty()
                ? id
                : arrayId + "_" + (firstTask == lastTask ? firstTask : "[" + firstTask + "-" + lastTask + "]");
    }

    /** Gives the first waiting task of an array a record of its own. */
    ModelJob splitOff(String newId) {
        ModelJob task = new ModelJob(newId);
        task.uid = uid;
        task.nodeCount = nodeCount;
        task.limitMinutes = limitMinutes;
        task.sleepSeconds = sleepSeconds;
        task.arrayId = arrayId;
        task.throttle = throttle;
        task.firstTask = firstTask;
        task.lastTask = firstTask++;
        return task;
    }

    boolean is(String wanted) {
        return state.equals(wanted);
    }

    /** Returns whether the job waits, or will wait when its last allocation has ended. */
    boolean isQueued() {
        return is("PENDING") || is("COMPLETING") && nextState.equals("PENDING");
    }

    /** {@code obstacle} is the reason of a job that is due. */
    SlurmJob report(long nowSeconds, String obstacle, boolean hasAccounting) {
        String reason = !is("PENDING")
                ? "None"
                : priority == 0 ? "JobHeldUser" : beginSeconds > nowSeconds ? "BeginTime" : obstacle;
        return new SlurmJob(
                id,
                handle(),
                arrayId,
                id.equals(arrayId) && is("PENDING") || reason.equals("JobArrayTaskLimit"),
                new SlurmJob.Owner(uid, uid, hasAccounting ? "lab" : "", hasAccounting ? "normal" : ""),
                state,
                reason,
                restarts,
                true,
                isRequeueable,
                priority == 0,
                0,
                String.join(",", nodes),
                new SlurmJob.Demands(
                        "all",
                        nodeCount,
                        nodeCount * cpusPerNode,
                        0,
                        false,
                        false,
                        false,
                        "",
                        "",
                        String.join(",", excluded)),
                new SlurmJob.Times(limitMinutes, 0, beginSeconds, startSeconds, endSeconds, preemptSeconds, 0),
                new JobStreams("/", "", "", ""),
                reservation,
                comment,
                new SlurmJob.Queueing(priority, "", ""));
    }
}
