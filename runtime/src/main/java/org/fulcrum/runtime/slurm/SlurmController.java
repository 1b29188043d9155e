package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.ChildProcesses;

/** Asks and orders Slurm's controller, through {@code scontrol} and {@code squeue} in the runtime's PATH. */
public final class SlurmController {
    private static final long TIMEOUT_SECONDS = 20;

    /** Slurm removes a reservation that has had no job for this time. */
    private static final String PURGE = "PURGE_COMP=00:05:00";

    private SlurmController() {}

    /** Returns whether Slurm's commands are installed. */
    public static boolean isInstalled() {
        return Stream.of(Objects.requireNonNullElse(System.getenv("PATH"), "").split(":"))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "scontrol")));
    }

    /** Returns whether a slurmd runs on this machine. */
    public static boolean hasLocalDaemon() {
        return ProcessHandle.allProcesses()
                .anyMatch(process ->
                        ProcFs.text((int) process.pid(), "comm").orElse("").matches("slurmd(-wlm)?\\s"));
    }

    /**
     * Returns whether a step of any Slurm job runs on this machine. Needs neither the controller nor the node's name.
     */
    public static boolean hasLocalStep() {
        return ProcessHandle.allProcesses()
                .map(process -> (int) process.pid())
                .filter(pid -> ProcFs.text(pid, "comm").orElse("").startsWith("slurmstepd"))
                .anyMatch(pid -> ProcFs.text(pid, "cmdline").orElse("").startsWith("slurmstepd: ["));
    }

    /** Returns the name that Slurm has for a node of Fulcrum: the part before the first dot. */
    public static String slurmName(String node) {
        return node.split("\\.", 2)[0];
    }

    /** Returns the state of a node; empty if Slurm has no such node. */
    public static Optional<SlurmNode> node(String name) throws IOException {
        return unless("not found", "scontrol", "--all", "--oneliner", "show", "node", slurmName(name))
                .map(SlurmNode::parse);
    }

    /** Returns the states of all nodes. */
    public static List<SlurmNode> nodes() throws IOException {
        return run("scontrol", "--all", "--oneliner", "show", "node")
                .lines()
                .filter(line -> line.startsWith("NodeName="))
                .map(SlurmNode::parse)
                .toList();
    }

    /** Returns one line of settings per partition. */
    static List<String> partitions() throws IOException {
        return run("scontrol", "--all", "--oneliner", "show", "partition")
                .lines()
                .toList();
    }

    /** Returns the state of a job; empty if Slurm has forgotten the job. */
    public static Optional<SlurmJob> job(String id) throws IOException {
        // For the last task of an array, squeue also lists the other tasks.
        return unless(
                        "Invalid job id",
                        "squeue",
                        "--noheader",
                        "--states=all",
                        "--jobs=" + id,
                        "--Format=" + SlurmJob.FORMAT)
                .flatMap(text ->
                        text.lines().filter(line -> line.startsWith(id + "|")).findFirst())
                .map(SlurmJob::parse);
    }

    /** Returns the settings of the cluster. */
    public static SlurmSettings settings() throws IOException {
        return SlurmSettings.parse(run("scontrol", "show", "config"));
    }

    /** Returns the names in a list such as {@code n[1-3]}. */
    public static Set<String> names(String list) throws IOException {
        return list.isEmpty()
                ? Set.of()
                : run("scontrol", "show", "hostnames", list).lines().collect(Collectors.toSet());
    }

    /** Changes a job. Each setting has the form {@code KEY=VALUE}. */
    public static void update(SlurmJob job, String... settings) throws IOException {
        run(Stream.concat(Stream.of("scontrol", "update", "JobId=" + job.handle()), Stream.of(settings))
                .toArray(String[]::new));
    }

    /** Ends the allocation of a job and holds the job. A job that has just ended stays ended. */
    public static void requeue(SlurmJob job) throws IOException {
        if (!job.isRequeueable()) {
            update(job, "Requeue=1");
        }
        run("scontrol", "requeuehold", "Incomplete", job.handle());
    }

    /** Keeps a waiting job from starting, or allows its start. */
    public static void setHeld(SlurmJob job, boolean isHeld) throws IOException {
        run("scontrol", isHeld ? "hold" : "release", job.handle());
    }

    /**
     * Reserves idle cores of a node for a user.
     *
     * @param cores 0 for the whole node
     * @param duration minutes, or {@code UNLIMITED}
     * @param overlaps whether the reservation may contain running jobs and other reservations
     */
    public static void reserve(String name, String node, int cores, int uid, String duration, boolean overlaps)
            throws IOException {
        List<String> words = new ArrayList<>(List.of(
                "scontrol",
                "create",
                "reservation",
                "ReservationName=" + name,
                "Nodes=" + slurmName(node),
                "Users=" + Integer.toUnsignedString(uid),
                "StartTime=now",
                "Duration=" + duration,
                "Flags=" + (overlaps ? "IGNORE_JOBS,OVERLAP," : "") + PURGE));
        if (cores > 0) {
            words.add("CoreCnt=" + cores);
        }
        run(words.toArray(String[]::new));
    }

    /** Removes a reservation if it exists. */
    public static void removeReservation(String name) throws IOException {
        Optional<String> unusedOutput =
                unless("reservation is invalid", "scontrol", "delete", "ReservationName=" + name);
    }

    /** Keeps Slurm from starting jobs on a node. */
    public static void drain(String node, String reason) throws IOException {
        run("scontrol", "update", "NodeName=" + slurmName(node), "State=DRAIN", "Reason=" + reason);
    }

    /** Lets Slurm start jobs on a drained node again. */
    public static void resume(String node) throws IOException {
        run("scontrol", "update", "NodeName=" + slurmName(node), "State=RESUME");
    }

    /** Returns the output of a command, or empty if the command fails with the given text. */
    private static Optional<String> unless(String absence, String... words) throws IOException {
        try {
            return Optional.of(run(words));
        } catch (SlurmException failed) {
            if (failed.mentions(absence)) {
                return Optional.empty();
            }
            throw failed;
        }
    }

    private static String run(String... words) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("SQUEUE_") || name.startsWith("SCONTROL_"));
        Optional<ChildProcesses.Result> result = ChildProcesses.run(builder, Duration.ofSeconds(TIMEOUT_SECONDS));
        String output = result.map(ended -> ended.output().strip()).orElse("timed out");
        if (result.isEmpty() || result.get().status() != 0) {
            throw new SlurmException(
                    "`" + words[0] + " " + String.join(" ", List.of(words).subList(1, 3)) + "` has failed: "
                            + output.substring(output.lastIndexOf('\n') + 1));
        }
        return output;
    }
}
