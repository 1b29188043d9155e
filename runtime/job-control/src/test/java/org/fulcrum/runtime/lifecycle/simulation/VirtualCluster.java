package org.fulcrum.runtime.lifecycle.simulation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOptions;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.runtime.api.request.PartStep;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.lifecycle.parts.PartTransfer;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.config.SlurmRules;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;

/** The machines, the storage, Slurm and the users of one simulation. Collects the log until it is closed. */
final class VirtualCluster implements AutoCloseable {
    static final Caller ADMINISTRATOR = new Caller("root", Role.ADMIN, "n1", 0);

    final VirtualTime time = new VirtualTime();
    final VirtualStore store = new VirtualStore();
    final Map<String, UserJob> jobs = new LinkedHashMap<>();
    final List<VirtualMachine> machines;
    final VirtualSlurm slurm;
    final boolean hasSlurm;
    final List<CompletableFuture<?>> orders = new ArrayList<>();
    BiConsumer<VirtualMachine, Enum<?>> atFaultPoint = (_, _) -> {};
    NodeConfig.FenceRules fenceRules = NodeConfig.FenceRules.DEFAULT;
    SlurmRules slurmRules = SlurmRules.DEFAULT;
    boolean jobsHandleSigterm;
    long minTransferMillis = 50;

    /** Min time for which a job handles SIGTERM. */
    long minHandlerMillis;

    long slurmRequests;
    long storeReads;
    long nodeRequests;

    private final SplittableRandom random;
    private final TracedLog log = new TracedLog(time);
    private int lastNumber = 100;

    VirtualCluster(long seed, int nodes, boolean hasSlurm) {
        this.hasSlurm = hasSlurm;
        random = new SplittableRandom(seed);
        List<String> names =
                IntStream.rangeClosed(1, nodes).mapToObj(number -> "n" + number).toList();
        machines = names.stream().map(name -> new VirtualMachine(this, name)).toList();
        slurm = new VirtualSlurm(this, time, names);
        machines.forEach(VirtualMachine::startDaemon);
        if (hasSlurm) {
            new VirtualProcess(time, "slurmctld").every(700, slurm::tick);
        }
    }

    /** Returns a random number, from {@code min} to below {@code max}. */
    int between(int min, int max) {
        return random.nextInt(min, max);
    }

    long transferMillis() {
        return minTransferMillis + between(0, between(0, 5) == 0 ? 5_000 : 500);
    }

    int nextNumber() {
        return ++lastNumber;
    }

    VirtualMachine machine(String name) {
        return machines.get(Integer.parseInt(name.substring(1)) - 1);
    }

    UserJob ownerOf(Job part) {
        return Objects.requireNonNull(jobs.get(Job.wholeId(part.id())));
    }

    /** Submits a job to Slurm. Without Slurm, starts it on the nodes from {@code firstNode} on. */
    UserJob submit(int parts, boolean wantsProtection, int firstNode) {
        UserJob job = new UserJob(jobs.size() + 1, parts, wantsProtection);
        jobs.put(job.id, job);
        if (hasSlurm) {
            job.slurmId =
                    slurm.type("sbatch", "--uid=" + UserJob.UID, "--nodes=" + parts, "--time=" + UserJob.LIMIT_MINUTES);
        } else {
            launch(
                    job,
                    IntStream.range(0, parts)
                            .mapToObj(position -> machines.get((firstNode + position) % machines.size()))
                            .toList());
        }
        return job;
    }

    List<JobCopy> launch(UserJob owner, List<VirtualMachine> homes) {
        List<Part> parts = homes.stream()
                .filter(_ -> owner.parts > 1)
                .map(home -> new Part(home.name, home.name, "10.0.0.1", 24, "eth0", 1500, 1))
                .toList();
        for (VirtualMachine home : homes) {
            Job job = new Job(
                    owner.partId(owner.copies.size()),
                    "",
                    "sh",
                    UserJob.UID,
                    "ann",
                    time.epochMillis(),
                    1,
                    nextNumber(),
                    0,
                    0,
                    owner.slurmId,
                    parts,
                    List.of());
            new JobCopy(owner, home, job).resume();
            VirtualDaemon daemon = home.daemon().orElseThrow();
            daemon.registry.put(job, JobProcesses.Fate.RUNS_HERE);
            if (owner.wantsProtection && job.position() == 0) {
                order(home, "protect " + job.id(), _ -> {
                    daemon.lifecycle.protectionStarts().protect(job.firstPid(), UserJob.PROTECTION);
                    return true;
                });
            }
        }
        return List.copyOf(owner.copies);
    }

    /** Lets a program reach its end, as soon as all its parts run and its guard can withdraw the lease. */
    void finish(UserJob job) {
        List<JobCopy> parts = job.running();
        if (parts.size() < job.parts
                || parts.stream()
                        .anyMatch(copy -> copy.isSuspended
                                || copy.isSignalled
                                || copy.guard
                                        .filter(guard -> !guard.canWithdraw())
                                        .isPresent())) {
            time.after(500, () -> finish(job));
            return;
        }
        time.note(job.id + " FINISHES");
        job.isFinished = true;
        parts.forEach(JobCopy::exit);
        parts.forEach(copy -> copy.guard.ifPresent(VirtualGuard::confirmEnd));
    }

    /** Gives the order of a person to a node, if its daemon runs. */
    void order(VirtualMachine machine, String text, VirtualDaemon.Call<?> call) {
        machine.note("ORDER " + text);
        machine.daemon()
                .ifPresent(daemon -> orders.add(daemon.call(call)
                        .whenComplete((result, failure) -> machine.note("ANSWER to " + text + ": "
                                + (failure != null
                                        ? failure.getMessage()
                                        : result instanceof MoveResult move ? move.describe() : result)))));
    }

    /** Orders a move to a node, to {@code best} or into storage. */
    void move(JobCopy copy, String to) {
        if (needsLeader(copy.owner) && to.equals(Job.STORAGE)) {
            lead(
                    copy.owner,
                    key -> new JobOrder<>(key, true, new JobAction.Hibernate(JobOptions.NONE)),
                    copy.owner.running().stream()
                            .sorted(Comparator.comparing(part -> part.job.id()))
                            .map(part -> new JobKey(part.job.id(), part.machine.name, part.job.firstPid()))
                            .toList());
            return;
        }
        order(copy.machine, "move " + copy.job.id() + " to " + to, daemon -> {
            int known = copy.owner.copies.size();
            MoveResult result = daemon.lifecycle.move(copy.job, to);
            if (hasSlurm
                    && result instanceof MoveResult.Moved moved
                    && moved.warnings().isEmpty()
                    && !moved.cost().to().equals(Job.STORAGE)) {
                time.require(
                        copy.owner.copies.stream()
                                        .skip(known)
                                        .map(next -> next.job.id())
                                        .distinct()
                                        .count()
                                == copy.owner.parts,
                        "a move is answered before all parts have resumed");
            }
            return result;
        });
    }

    /** Starts a rolling reboot, which the last node leads. */
    RebootWatch reboot(RebootOrder order) {
        RebootWatch watch = new RebootWatch(this, machines.getLast(), order);
        time.run(100);
        return watch;
    }

    private boolean needsLeader(UserJob job) {
        return !hasSlurm && job.parts > 1;
    }

    /** A person gives no order while only some parts are stored. So the leader alone must end that state. */
    private void lead(UserJob job, Function<JobKey, JobOrder<MoveResult>> kind, List<JobKey> parts) {
        if (parts.size() == job.parts) {
            PartTransfer transfer = new PartTransfer(kind.apply(parts.getFirst()), ADMINISTRATOR, job.partIds(), parts);
            order(
                    machine(parts.getFirst().home()),
                    transfer.storedOrder().toString(),
                    daemon -> daemon.lifecycle.partTransfers().lead(transfer));
        }
    }

    void resume(String id, VirtualMachine asked) {
        UserJob job = Objects.requireNonNull(jobs.get(Job.wholeId(id)));
        if (needsLeader(job)) {
            lead(
                    job,
                    key -> new JobOrder<>(key, true, new JobAction.Resume(new Destination.Best(), JobOptions.NONE)),
                    job.partIds().stream()
                            .filter(store::has)
                            .map(part -> new JobKey(part, asked.name, 0))
                            .toList());
            return;
        }
        order(
                asked,
                "resume " + id,
                daemon -> daemon.lifecycle.carryOut(
                        PartStep.ofStored(id, new JobAction.Resume(new Destination.Best(), JobOptions.NONE)),
                        ADMINISTRATOR));
    }

    /** Runs a fault on the first machine that reaches a fault point. */
    void onceAt(Enum<?> wanted, Consumer<VirtualMachine> fault) {
        onceAt(wanted, _ -> true, fault);
    }

    /** Runs a fault when a certain machine first reaches a fault point. */
    void onceAt(Enum<?> wanted, String name, Consumer<VirtualMachine> fault) {
        onceAt(wanted, machine -> machine.name.equals(name), fault);
    }

    private void onceAt(Enum<?> wanted, Predicate<VirtualMachine> isMeant, Consumer<VirtualMachine> fault) {
        atFaultPoint = (machine, point) -> {
            if (point == wanted && isMeant.test(machine)) {
                atFaultPoint = (_, _) -> {};
                fault.accept(machine);
            }
        };
    }

    @Override
    public void close() {
        log.close();
    }
}
