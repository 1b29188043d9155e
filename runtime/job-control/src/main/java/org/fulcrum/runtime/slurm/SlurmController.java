package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.ChildProcesses;

/** Asks and orders Slurm's controller. Each call may wait 20 s. Thread-safe. */
public final class SlurmController {
    /** The controller that the commands of this machine reach. */
    public static final SlurmController INSTALLED = new SlurmController(new SlurmCommands());

    /** Slurm removes a reservation that has had no job for this time. */
    private static final String PURGE = "PURGE_COMP=00:05:00";

    private final SlurmLink link;

    /** Guards the AdminComment of jobs, which several threads read and write. */
    private final List<ReentrantLock> commentLocks =
            Stream.generate(ReentrantLock::new).limit(64).toList();

    /** Uses a connection. */
    public SlurmController(SlurmLink link) {
        this.link = link;
    }

    /** Returns whether Slurm's commands are installed. */
    public static boolean isInstalled() {
        return ChildProcesses.find("scontrol").isPresent();
    }

    /** Returns whether a slurmd runs on this machine. */
    public static boolean hasLocalDaemon() {
        return hasLocalProcess("slurmd(-wlm)?");
    }

    /** Returns whether this machine has a process of root whose name matches a pattern. */
    public static boolean hasLocalProcess(String name) {
        return ProcessHandle.allProcesses()
                .map(process -> (int) process.pid())
                .anyMatch(pid -> ProcFs.text(pid, "comm").orElse("").strip().matches(name)
                        && ProcFs.realId(pid, "Uid").equals(Optional.of(0))
                        && ProcessId.of(pid).isAlive());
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
        return SlurmOverview.slurmName(node);
    }

    /** Returns the state of a node; empty if Slurm has no such node. */
    public Optional<SlurmNode> node(String name) throws IOException {
        return unless("not found", "scontrol", "--all", "--oneliner", "show", "node", slurmName(name))
                .map(SlurmNode::parse);
    }

    /** Returns the states of all nodes. */
    public List<SlurmNode> nodes() throws IOException {
        return run("scontrol", "--all", "--oneliner", "show", "node")
                .lines()
                .filter(line -> line.startsWith("NodeName="))
                .map(SlurmNode::parse)
                .toList();
    }

    /** Returns all partitions. */
    public List<SlurmPartition> partitions() throws IOException {
        return run("scontrol", "--all", "--oneliner", "show", "partition")
                .lines()
                .map(SlurmPartition::parse)
                .toList();
    }

    /** Returns the state of a job, by its id or its handle. Empty if Slurm has forgotten the job. */
    public Optional<SlurmJob> job(String id) throws IOException {
        // For the last task of an array, squeue also lists the other tasks.
        return jobs("--states=all", "--jobs=" + id).stream()
                .filter(job -> job.id().equals(id) || job.handle().equals(id))
                .findFirst();
    }

    /** Returns the jobs that some options of squeue select. */
    public List<SlurmJob> jobs(String... options) throws IOException {
        return link.jobs(options);
    }

    /** Returns the list of nodes that a job must not use, such as {@code n[1-3]}. May be empty. */
    public String excludedNodes(SlurmJob job) throws IOException {
        return link.excludedNodes(job);
    }

    /** Returns the settings of the cluster. */
    public SlurmSettings settings() throws IOException {
        return SlurmSettings.parse(run("scontrol", "show", "config"));
    }

    /** Returns the names in a list such as {@code n[1-3]}. */
    public Set<String> names(String list) throws IOException {
        return list.isEmpty()
                ? Set.of()
                : run("scontrol", "show", "hostnames", list).lines().collect(Collectors.toSet());
    }

    /** Changes a job. Each setting has the form {@code KEY=VALUE}. */
    public void update(SlurmJob job, String... settings) throws IOException {
        run(Stream.concat(Stream.of("scontrol", "update", "JobId=" + job.handle()), Stream.of(settings))
                .toArray(String[]::new));
    }

    /** Takes a job out of its reservation, unless the job has just ended. */
    public void leaveReservation(SlurmJob job) throws IOException {
        try {
            update(job, "ReservationName=");
        } catch (SlurmException failed) {
            if (!failed.hasJobEnded()) {
                throw failed;
            }
        }
    }

    /**
     * Reads a job again, and changes it with one order. No other thread of this runtime changes its AdminComment
     * meanwhile.
     *
     * @param settings returns the settings for the job's present state; none to leave it alone
     * @return whether the job was changed
     */
    public boolean change(String id, Function<SlurmJob, List<String>> settings) throws IOException {
        ReentrantLock lock = commentLocks.get(Math.floorMod(id.hashCode(), commentLocks.size()));
        lock.lock();
        try {
            Optional<SlurmJob> before = job(id);
            try {
                return apply(before, settings);
            } catch (IOException failed) {
                // Slurm may have started the job since it was read, and then refuses the settings of a pending job.
                if (before.filter(SlurmJob::isPending).isEmpty()) {
                    throw failed;
                }
                SlurmJob started = job(id).filter(SlurmJob::isAllocated).orElseThrow(() -> failed);
                return apply(Optional.of(started), settings);
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean apply(Optional<SlurmJob> job, Function<SlurmJob, List<String>> settings) throws IOException {
        List<String> words = job.map(settings).orElse(List.of());
        if (!words.isEmpty()) {
            update(job.orElseThrow(), words.toArray(String[]::new));
        }
        return !words.isEmpty();
    }

    /**
     * Ends the allocation of a job. Unless the job is held, Slurm may start it again after 2 min. A job that has just
     * ended stays ended.
     */
    public void requeue(SlurmJob job, boolean holds) throws IOException {
        if (!job.isRequeueable()) {
            update(job, "Requeue=1");
        }
        // requeuehold would turn an administrator's hold into one that the user can release.
        run("scontrol", holds && !job.showsAdminHold() ? "requeuehold" : "requeue", "Incomplete", job.handle());
    }

    /** Puts a job that has ended back into the queue, and holds it. */
    public void requeueEnded(SlurmJob job) throws IOException {
        run("scontrol", "requeuehold", job.handle());
    }

    /**
     * Submits a small job for a node, with the proxy if the site adds that. Returns its id.
     *
     * @param variable such as {@code A=1}
     */
    public String submitTrial(String node, String variable, String output, String script) throws IOException {
        return submit(List.of(
                "env",
                "FULCRUM_PROXY=on",
                variable,
                "sbatch",
                "--parsable",
                "--job-name=fulcrum-doctor",
                "--nodelist=" + slurmName(node),
                "--time=5",
                "--chdir=/",
                "--output=" + output,
                "--wrap=" + script));
    }

    /**
     * Submits a job for a user, whose limits and priority apply. Its script does nothing, and gets the proxy if the
     * site adds that. Returns its id.
     *
     * @param variables such as {@code A=1}
     */
    public String submitAs(int uid, int gid, List<String> variables, List<String> options) throws IOException {
        return submit(Stream.of(
                        List.of("env", "FULCRUM_PROXY=on"),
                        variables,
                        List.of(
                                "sbatch",
                                "--parsable",
                                "--uid=" + Integer.toUnsignedString(uid),
                                "--gid=" + Integer.toUnsignedString(gid),
                                "--export=ALL"),
                        options,
                        List.of("--wrap=false"))
                .flatMap(List::stream)
                .toList());
    }

    /** Cancels the jobs that some arguments of scancel select. Jobs that have ended are no error. */
    public void cancel(String... selection) throws IOException {
        link.run(Stream.concat(Stream.of("scancel", "--quiet"), Stream.of(selection))
                .toList());
    }

    /** Keeps a waiting job from starting, with a user's hold. So an administrator's hold is never Fulcrum's own. */
    public void hold(SlurmJob job) throws IOException {
        if (!job.isHeld()) {
            run("scontrol", "uhold", job.handle());
        }
    }

    /**
     * Allows the start of a job, and takes back a priority that was set. A hold that Slurm shows as an administrator's
     * stays.
     */
    public void release(SlurmJob job) throws IOException {
        // After a further requeue, the hold belongs to a later order.
        if (job(job.id())
                .filter(now -> now.showsAdminHold() || now.restarts() > job.restarts())
                .isEmpty()) {
            run("scontrol", "release", job.handle());
        }
    }

    /**
     * Releases a job with the rights of its user. Returns false if Slurm denies that, as for any hold of an
     * administrator.
     */
    public boolean releaseAsOwner(SlurmJob job) throws IOException {
        return unless(
                        "denied",
                        "setpriv",
                        "--reuid=" + Integer.toUnsignedString(job.owner().uid()),
                        "--regid=" + Integer.toUnsignedString(job.owner().gid()),
                        "--clear-groups",
                        "scontrol",
                        "release",
                        job.handle())
                .isPresent();
    }

    /**
     * Reserves a node, or some of its idle cores, for a user.
     *
     * @param partition may be empty if Slurm has a default partition
     * @param cores 0 for the whole node
     * @param duration minutes, or {@code UNLIMITED}
     * @param overlaps whether the reservation may contain running jobs and other reservations
     * @param licences may be empty
     */
    public record Reservation(
            String name,
            String node,
            String partition,
            int cores,
            int uid,
            String duration,
            boolean overlaps,
            String licences) {
        /** Creates a reservation without licences. */
        public Reservation(
                String name, String node, String partition, int cores, int uid, String duration, boolean overlaps) {
            this(name, node, partition, cores, uid, duration, overlaps, "");
        }
    }

    /** Creates a reservation that begins now. */
    public void reserve(Reservation wanted) throws IOException {
        List<String> words = new ArrayList<>(List.of(
                "scontrol",
                "create",
                "reservation",
                "ReservationName=" + wanted.name,
                "Nodes=" + slurmName(wanted.node),
                "Users=" + Integer.toUnsignedString(wanted.uid),
                "StartTime=now",
                "Duration=" + wanted.duration,
                "Flags=" + (wanted.overlaps ? "IGNORE_JOBS,OVERLAP," : "") + PURGE));
        if (wanted.cores > 0) {
            words.add("CoreCnt=" + wanted.cores);
        }
        if (!wanted.licences.isEmpty()) {
            words.add("Licenses=" + wanted.licences);
        }
        if (!wanted.partition.isEmpty()) {
            words.add("PartitionName=" + wanted.partition);
        }
        link.run(words);
    }

    /** Keeps Slurm from starting jobs on a node that would run between two times. Running jobs stay. */
    public void reserveLater(String name, String node, long secondsFromNow, long minutes) throws IOException {
        run(
                "scontrol",
                "create",
                "reservation",
                "ReservationName=" + name,
                "Nodes=" + slurmName(node),
                "Users=0",
                "StartTime=now+" + secondsFromNow,
                "Duration=" + minutes,
                "Flags=IGNORE_JOBS,OVERLAP");
    }

    /** Removes a reservation if it exists. */
    public void removeReservation(String name) throws IOException {
        Optional<String> unusedOutput =
                unless("reservation is invalid", "scontrol", "delete", "ReservationName=" + name);
    }

    /** Keeps Slurm from starting jobs on a node. */
    public void drain(String node, String reason) throws IOException {
        run("scontrol", "update", "NodeName=" + slurmName(node), "State=DRAIN", "Reason=" + reason);
    }

    /** Lets Slurm start jobs on a drained node again. */
    public void resume(String node) throws IOException {
        run("scontrol", "update", "NodeName=" + slurmName(node), "State=RESUME");
    }

    /** Runs {@code sbatch --parsable}, and returns the id of the job. */
    String submit(List<String> words) throws IOException {
        String output = link.run(words);
        return output.lines()
                .filter(line -> line.matches("\\d+(;.*)?"))
                .map(line -> line.split(";", 2)[0])
                .findFirst()
                .orElseThrow(() -> new SlurmException("sbatch has printed no job id: " + output));
    }

    String run(String... words) throws IOException {
        return link.run(List.of(words));
    }

    /** Returns the output of a command, or empty if the command fails with the given text. */
    private Optional<String> unless(String absence, String... words) throws IOException {
        try {
            return Optional.of(run(words));
        } catch (SlurmException failed) {
            if (failed.mentions(absence)) {
                return Optional.empty();
            }
            throw failed;
        }
    }
}
