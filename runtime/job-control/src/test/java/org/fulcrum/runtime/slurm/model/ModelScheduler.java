package org.fulcrum.runtime.slurm.model;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmNode;

/** Starts, preempts and ends the jobs of the model. A job that does not fit lets later ones pass, as with backfill. */
public final class ModelScheduler {
    /** CPUs per node. */
    public static final int CPUS = 2;

    /** Slurm delays a requeued job until its old credential has expired. */
    private static final int REQUEUE_DELAY_SECONDS = 121;

    /** The nodes, as the controller sees them. */
    public interface Launcher {
        /** Starts the batch script. */
        void launch(SlurmJob job);

        /** Sends SIGTERM, and later SIGKILL. The cause is the job's next state. */
        void terminate(String id, String cause);

        /** Returns whether the last allocation of a job still has processes. */
        boolean hasProcesses(String id);
    }

    /** A reservation. {@code cores} is 0 for whole nodes. */
    record Reserved(List<String> nodes, int cores, long usedSeconds) {}

    final List<String> nodes;
    final Map<String, ModelJob> jobs = new LinkedHashMap<>();
    final Map<String, Reserved> reservations = new TreeMap<>();
    final Map<String, String> drainReasons = new TreeMap<>();
    final Set<String> downNodes = new TreeSet<>();
    String submitPlugins = "lua";
    SiteRules rules = SiteRules.NONE;
    private final LongSupplier epochMillis;
    private final Launcher launcher;

    /** Creates an idle cluster. */
    public ModelScheduler(List<String> nodes, LongSupplier epochMillis, Launcher launcher) {
        this.nodes = nodes;
        this.epochMillis = epochMillis;
        this.launcher = launcher;
    }

    long now() {
        return epochMillis.getAsLong() / 1000;
    }

    private ModelJob get(String id) {
        return Objects.requireNonNull(jobs.get(id));
    }

    /** Removes the job submit plugin from the controller's settings. */
    public void removePlugin() {
        submitPlugins = "(null)";
    }

    /** Replaces the limits and the maintenance. */
    public void setRules(SiteRules next) {
        rules = next;
    }

    /** Returns whether a user has as many jobs of some kind as a limit allows. */
    boolean hasReached(int limit, int uid, Predicate<ModelJob> counts) {
        return limit != 0
                && uid != 0
                && jobs.values().stream()
                                .filter(job -> job.uid == uid)
                                .filter(counts)
                                .count()
                        >= limit;
    }

    /** A requeued job no longer counts against a limit while its processes end. */
    private Optional<String> ruleAgainst(ModelJob job) {
        if (!job.arrayId.isEmpty()
                && jobs.values().stream()
                                .filter(task -> task.arrayId.equals(job.arrayId) && task.is("RUNNING"))
                                .count()
                        >= job.throttle) {
            return Optional.of("JobArrayTaskLimit");
        }
        if (hasReached(rules.maxRunningPerUser(), job.uid, other -> other.is("RUNNING"))) {
            return Optional.of("QOSMaxJobsPerUserLimit");
        }
        return Optional.of("ReqNodeNotAvail").filter(_ -> rules.meetsMaintenance(now(), job.limitMinutes));
    }

    /** Returns the record of a job. */
    public SlurmJob report(String id) {
        return get(id).report(now(), ruleAgainst(get(id)).orElse("Resources"), rules.hasAccounting());
    }

    /** Returns the stored job that a job must continue, or the empty text. */
    public String resumedBy(String id) {
        return get(id).resumes;
    }

    /** Returns the reservations and placeholders that exist. */
    public List<String> leftovers() {
        return Stream.concat(
                        reservations.keySet().stream(),
                        jobs.values().stream()
                                .filter(job -> job.name.startsWith("fulcrum-") && (job.is("RUNNING") || job.isQueued()))
                                .map(job -> job.name))
                .toList();
    }

    /** Does what is due. */
    public void tick() {
        for (ModelJob job : jobs.values()) {
            if (job.is("RUNNING") && job.sleepSeconds != 0 && now() >= job.startSeconds + job.sleepSeconds) {
                end(job, "COMPLETED");
            } else if (job.is("RUNNING") && job.endSeconds != 0 && now() > job.endSeconds) {
                if (job.preemptSeconds != 0) {
                    requeue(job, "PREEMPTED");
                } else {
                    end(job, "TIMEOUT");
                }
            } else if (job.is("COMPLETING") && !launcher.hasProcesses(job.id)) {
                job.state = job.nextState;
                job.nodes = List.of();
            }
        }
        reservations.replaceAll((name, old) -> isInUse(name) ? new Reserved(old.nodes, old.cores, now()) : old);
        reservations
                .entrySet()
                .removeIf(entry ->
                        now() - entry.getValue().usedSeconds > (entry.getKey().contains("defrag") ? 900 : 300));
        jobs.values().stream()
                .filter(job -> job.is("PENDING") && job.priority != 0 && job.beginSeconds <= now())
                .sorted(Comparator.comparing((ModelJob job) -> job.reservation.isEmpty())
                        .thenComparingLong(job -> -job.priority))
                .forEach(this::tryToStart);
    }

    boolean isInUse(String reservation) {
        return jobs.values().stream()
                .anyMatch(job -> job.reservation.equals(reservation) && (job.isQueued() || job.is("RUNNING")));
    }

    private void tryToStart(ModelJob waiting) {
        List<String> chosen = nodes.stream()
                .filter(node -> !drainReasons.containsKey(node)
                        && !downNodes.contains(node)
                        && !waiting.excluded.contains(node)
                        && freeCpus(node, waiting.reservation) >= waiting.cpusPerNode)
                .limit(waiting.nodeCount)
                .toList();
        if (chosen.size() == waiting.nodeCount && ruleAgainst(waiting).isEmpty()) {
            ModelJob job = waiting.firstTask == waiting.lastTask ? waiting : add(waiting.splitOff(nextId()));
            job.state = "RUNNING";
            job.nodes = chosen;
            job.startSeconds = now();
            job.endSeconds = job.limitMinutes == 0 ? 0 : now() + 60 * job.limitMinutes;
            if (job.sleepSeconds == 0) {
                launcher.launch(report(job.id));
            }
        }
    }

    String nextId() {
        return Integer.toString(jobs.size() + 1);
    }

    ModelJob add(ModelJob job) {
        jobs.put(job.id, job);
        return job;
    }

    /** Returns the job that a command names. The id of an array would name all its tasks, which Fulcrum must avoid. */
    ModelJob named(String name) {
        return jobs.values().stream()
                .filter(job -> job.handle().equals(name) || job.id.equals(name) && !job.arrayId.equals(name))
                .findFirst()
                .orElseThrow(() -> new UnsupportedOperationException("a command names the job " + name));
    }

    /**
     * Makes a waiting job the first task of an array, and returns the id of that array. The other tasks only sleep.
     *
     * @param throttle max number of tasks that run at once
     */
    public String addArrayTasks(String id, int others, int throttle, long sleepSeconds) {
        ModelJob first = get(id);
        ModelJob rest = add(new ModelJob(nextId()));
        rest.uid = first.uid;
        rest.limitMinutes = first.limitMinutes;
        rest.sleepSeconds = sleepSeconds;
        rest.firstTask = 1;
        rest.lastTask = others;
        for (ModelJob job : List.of(first, rest)) {
            job.arrayId = rest.id;
            job.throttle = throttle;
        }
        return rest.id;
    }

    /** Returns the CPUs that jobs have on a node. */
    public int usedCpus(String node) {
        return jobs.values().stream()
                .filter(job -> job.nodes.contains(node))
                .mapToInt(job -> job.cpusPerNode)
                .sum();
    }

    int freeCpus(String node, String reservation) {
        int free = CPUS - usedCpus(node);
        if (!reservation.isEmpty()) {
            return Objects.requireNonNull(reservations.get(reservation)).nodes.contains(node) ? free : 0;
        }
        return free
                - reservations.values().stream()
                        .filter(reserved -> reserved.nodes.contains(node))
                        .mapToInt(reserved -> reserved.cores == 0 ? CPUS : reserved.cores)
                        .sum();
    }

    void requeue(ModelJob job, String cause) {
        job.restarts++;
        job.beginSeconds = now() + REQUEUE_DELAY_SECONDS;
        job.startSeconds = 0;
        job.endSeconds = 0;
        job.preemptSeconds = 0;
        leave(job, "PENDING", cause);
    }

    void end(ModelJob job, String state) {
        leave(job, state, state);
    }

    private void leave(ModelJob job, String state, String cause) {
        boolean wasRunning = job.is("RUNNING");
        job.nextState = state;
        job.state = job.nodes.isEmpty() ? state : "COMPLETING";
        if (wasRunning) {
            launcher.terminate(job.id, cause);
        }
    }

    /** Follows the exit of the batch script of one allocation. */
    public void scriptEnded(String id, int restarts, boolean hasSucceeded) {
        if (get(id).is("RUNNING") && get(id).restarts == restarts) {
            end(get(id), hasSucceeded ? "COMPLETED" : "FAILED");
        }
    }

    /** Begins the grace time of a running job. */
    public void preempt(String id, long graceSeconds) {
        ModelJob job = get(id);
        if (job.is("RUNNING") && job.preemptSeconds == 0) {
            job.preemptSeconds = now();
            job.endSeconds = now() + graceSeconds;
        }
    }

    /** Takes a node out of service, and requeues its jobs. */
    public void nodeFailed(String node) {
        downNodes.add(node);
        for (ModelJob job : jobs.values()) {
            if (job.is("RUNNING") && job.nodes.contains(node)) {
                if (job.isRequeueable) {
                    requeue(job, "NODE_FAIL");
                } else {
                    end(job, "NODE_FAIL");
                }
            }
        }
    }

    /** Follows the boot of a node. */
    public void nodeReturned(String node) {
        nodeFailed(node);
        downNodes.remove(node);
    }

    /** Drains or resumes a node, as its daemon does. */
    public void setDrained(String node, boolean isDrained) {
        drainReasons.compute(node, (_, _) -> isDrained ? SlurmNode.OWN_REASON : null);
    }

    /** Returns whether a node is drained, and has no job. */
    public boolean isEmptied(String node) {
        return drainReasons.containsKey(node) && usedCpus(node) == 0;
    }
}
