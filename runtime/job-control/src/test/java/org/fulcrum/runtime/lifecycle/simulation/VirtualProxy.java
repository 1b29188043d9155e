package org.fulcrum.runtime.lifecycle.simulation;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;

/** The proxy or a holder of one allocation, as native-btl/slurm behaves, and the cgroup that ends with it. */
final class VirtualProxy implements SlurmAllocation {
    private static final long POLL_MILLIS = 500;
    private static final long KILL_WAIT_MILLIS = 30_000;

    /** A point at which a schedule may add a fault. */
    enum Point {
        SIGTERM
    }

    final int pid;
    final int position;
    private final VirtualMachine machine;
    private final VirtualCluster cluster;
    private final UserJob owner;
    private final SlurmJob started;
    private final VirtualProcess process;
    private Optional<JobCopy> script = Optional.empty();
    private boolean isWaiting;

    /** Whether Slurm would have ended the job without Fulcrum too. */
    private boolean isDoomed;

    VirtualProxy(VirtualMachine machine, UserJob owner, SlurmJob started, int position) {
        this.machine = machine;
        this.owner = owner;
        this.started = started;
        this.position = position;
        cluster = machine.cluster;
        pid = cluster.nextNumber();
        process = new VirtualProcess(cluster.time, machine.name);
        machine.proxies.add(this);
        if (!machine.isOn) {
            process.kill();
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    private Stream<JobCopy> members() {
        return machine.copies.stream().filter(copy -> copy.isAlive && copy.allocation.equals(Optional.of(this)));
    }

    /** Slurm kills all that is left in the cgroup. */
    void kill() {
        process.kill();
        for (JobCopy copy : members().toList()) {
            excuse(copy);
            copy.exit();
        }
    }

    /** Slurm requeues a finished job if its node fails before it has reported the end. */
    void losePower() {
        owner.mayStartAgain |= isAlive() && owner.isFinished;
        kill();
    }

    private void excuse(JobCopy copy) {
        owner.isExcused |=
                isDoomed && copy.guard.filter(guard -> guard.isUsable).isEmpty();
    }

    private void exit() {
        kill();
        cluster.slurm.model.scriptEnded(slurmId(), started.restarts(), owner.isFinished);
    }

    void start(List<VirtualProxy> tasks) {
        process.fork(() -> {
            boolean hasMoved = !started.reservation().isEmpty()
                    || (followsRequeue() || !variable("FULCRUM_RESUME").isEmpty())
                            && awaitDecision(daemon -> daemon.lifecycle
                                    .slurm()
                                    .answerProxy(pid, UserJob.UID, () -> {
                                        throw new AssertionError("the model starts the parts");
                                    })
                                    .job());
            if (hasMoved) {
                tasks.forEach(VirtualProxy::awaitJob);
            } else if (owner.copies.isEmpty()) {
                runScript(tasks);
            } else {
                cluster.time.require(owner.isExcused || owner.mayStartAgain, "the script of a job starts again");
                owner.isExcused = true;
                owner.hasStartedAgain = true;
                exit();
            }
        });
    }

    private <T> T ask(VirtualDaemon.Call<T> question) throws OperatorException {
        return Answers.await(machine.daemon()
                .orElseThrow(() -> VirtualDaemon.unreachable(machine))
                .call(question));
    }

    /**
     * Returns whether the job exists elsewhere. Without the daemon, the ticket decides, unless the job is protected.
     */
    private boolean awaitDecision(VirtualDaemon.Call<Optional<String>> question) {
        while (true) {
            try {
                return ask(question).isPresent();
            } catch (OperatorException e) {
                String comment = cluster.slurm.model.report(slurmId()).adminComment();
                if (!e.code().equals("not-now") && cluster.slurm.isUp() && !comment.contains("state=protected")) {
                    return !comment.isEmpty() && !comment.contains("state=running");
                }
            }
            process.sleep(2_000);
        }
    }

    private void runScript(List<VirtualProxy> tasks) {
        while (!tasks.stream()
                .allMatch(task -> task.isAlive() && task.machine.daemon().isPresent())) {
            process.sleep(POLL_MILLIS);
        }
        List<JobCopy> copies =
                cluster.launch(owner, tasks.stream().map(task -> task.machine).toList());
        tasks.forEach(task -> copies.get(task.position).allocation = Optional.of(task));
        tasks.stream().skip(1).forEach(VirtualProxy::awaitJob);
        follow(copies.getFirst());
        while (machine.leaving.contains(slurmId())) {
            process.sleep(POLL_MILLIS);
        }
        if (owner.wantsProtection
                && !owner.isFinished
                && !copies.getFirst().isSignalled
                && awaitDecision(daemon -> daemon.lifecycle.slurm().answerKill(pid, UserJob.UID))) {
            awaitJob();
        } else {
            exit();
        }
    }

    private void follow(JobCopy copy) {
        script = Optional.of(copy);
        copy.end.join();
        script = Optional.empty();
    }

    private void awaitJob() {
        isWaiting = true;
        String id = owner.partId(position);
        process.fork(() -> {
            while (process.isAlive()) {
                machine.daemon()
                        .flatMap(daemon -> daemon.controller.status(id).running())
                        .flatMap(running -> machine.copyOf(running.job()))
                        .filter(copy -> copy.isAlive)
                        .ifPresent(this::follow);
                try {
                    if (ask(daemon -> hasEnded(daemon, id))) {
                        exit();
                    }
                } catch (OperatorException silent) {
                    process.sleep(POLL_MILLIS);
                }
                process.sleep(POLL_MILLIS);
            }
        });
    }

    private boolean hasEnded(VirtualDaemon daemon, String id) throws OperatorException {
        if (daemon.lifecycle.slurm().isWaitingHolder(pid, id)) {
            return false;
        }
        cluster.nodeRequests += cluster.machines.size();
        if (cluster.store.has(id)) {
            if (machine.reachesStore()) {
                daemon.lifecycle.slurm().noteProxy(pid, id, slurmId());
            } else {
                daemon.lifecycle.slurm().noteFailingStore(pid, id);
            }
            return false;
        }
        return cluster.machines.stream()
                .flatMap(other -> Stream.ofNullable(other.jobList.get(id)))
                .max(Comparator.comparingLong(entry -> entry.job().epoch()))
                .filter(entry -> entry.fate() == JobProcesses.Fate.HAS_ENDED)
                .isPresent();
    }

    /** Sends SIGTERM. */
    void terminate(String cause) {
        isDoomed = cause.equals("PREEMPTED") || cause.equals("NODE_FAIL");
        owner.mayStartAgain |= isDoomed
                && !cluster.store.has(owner.id)
                && (script.isPresent()
                        || owner.isFinished
                        || members().findAny().isPresent());
        process.after(KILL_WAIT_MILLIS, this::kill);
        process.schedule(Duration.ofMillis(cluster.between(5, 200)), () -> {
            Optional<JobCopy> copy = script.filter(found -> found.allocation.isPresent());
            if (copy.isPresent() && !restarts() && copy.get().allocation.isPresent()) {
                excuse(copy.get());
                copy.get().isSignalled = true;
                machine.note(copy.get().job.id() + " gets SIGTERM");
                cluster.time.after(0, () -> cluster.atFaultPoint.accept(machine, Point.SIGTERM));
                process.sleep(cluster.minHandlerMillis + cluster.between(1, 8_000));
            }
            kill();
        });
    }

    private boolean restarts() {
        while (owner.wantsProtection) {
            try {
                if (position == 0) {
                    return ask(daemon -> daemon.lifecycle.slurm().answerSignal(pid, UserJob.UID));
                }
                if (!ask(daemon -> daemon.lifecycle.slurm().delaysSignal(pid, UserJob.UID))) {
                    return members().findAny().isEmpty();
                }
            } catch (OperatorException e) {
                if (!e.code().equals("not-now")) {
                    return false;
                }
            }
            process.sleep(2_000);
        }
        return false;
    }

    @Override
    public String slurmId() {
        return started.id();
    }

    @Override
    public String variable(String name) {
        return switch (name) {
            case "SLURM_RESTART_COUNT" -> started.restarts() == 0 ? "" : Integer.toString(started.restarts());
            case "SLURM_JOB_NUM_NODES" -> Integer.toString(owner.parts);
            case "SLURM_JOB_CPUS_PER_NODE" -> "1(x" + owner.parts + ")";
            case "FULCRUM_RESUME" -> cluster.slurm.model.resumedBy(slurmId());
            case "FULCRUM_NETWORK" -> "off"; // the model starts the parts itself
            case "FULCRUM_PROTECT" -> owner.wantsProtection ? "20s" : "";
            default -> "";
        };
    }

    @Override
    public boolean awaits(String jobId) {
        return isWaiting && jobId.equals(owner.partId(position));
    }

    @Override
    public boolean hasSeparateErrors() {
        return false;
    }

    @Override
    public String errorFile() {
        return "";
    }

    @Override
    public boolean survivesStoring() {
        return true;
    }

    @Override
    public boolean wasWarned() {
        return false;
    }

    @Override
    public boolean hasOwnIds() {
        return false;
    }

    @Override
    public boolean isSuspended() {
        return false;
    }

    @Override
    public boolean hasPrivateDirectories() {
        return false;
    }

    @Override
    public boolean hasRunningStep(Job job) {
        return false;
    }

    @Override
    public long lastStepSeconds() {
        return owner.usesSrun ? 1 : 0;
    }

    @Override
    public Optional<Integer> strayProcess(Supplier<Set<Integer>> members) {
        return Optional.empty();
    }

    @Override
    public List<String> bindingWarnings() {
        return List.of();
    }

    @Override
    public Set<String> sharedOutputs() {
        return Set.of();
    }

    @Override
    public void detach(Job job) {
        machine.leaving.add(slurmId());
        members().forEach(copy -> {
            copy.allocation = Optional.empty();
            copy.hasBeenDetached = true;
        });
    }

    @Override
    public void end() {
        kill();
        cluster.slurm.model.scriptEnded(slurmId(), started.restarts(), false);
    }

    @Override
    public void attach(Job job, boolean isNew) {
        VirtualCgroups.detached(machine, job).forEach(copy -> copy.allocation = Optional.of(this));
    }
}
