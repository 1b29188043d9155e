package org.fulcrum.runtime.lifecycle.simulation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.jobmanager.LifecycleUnderTest;
import org.fulcrum.runtime.jobmanager.fence.Fencing;
import org.fulcrum.runtime.lifecycle.JobController;
import org.fulcrum.runtime.lifecycle.Observations;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.reboot.RebootUnderTest;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.requeue.SlurmPorts;

/** One run of a daemon: the real controller and steps, with models behind their ports. */
final class VirtualDaemon {
    /** Work that a request causes. */
    interface Call<T> {
        T on(VirtualDaemon daemon) throws OperatorException;
    }

    final VirtualMachine machine;
    final VirtualCluster cluster;
    final VirtualProcess process;
    final JobController controller;
    final VirtualRegistry registry;
    final VirtualMoves moves;
    final VirtualEngine engine;
    final VirtualSite site;
    final VirtualCgroups cgroups;
    final LifecycleUnderTest lifecycle;
    final RebootUnderTest reboots;
    private final List<CompletableFuture<?>> answers = new ArrayList<>();

    VirtualDaemon(VirtualMachine machine) {
        this.machine = machine;
        cluster = machine.cluster;
        process = new VirtualProcess(cluster.time, machine.name);
        controller = new JobController(process, process);
        registry = new VirtualRegistry(machine, controller);
        site = new VirtualSite(machine, process);
        cgroups = new VirtualCgroups(machine, new HashSet<>());
        moves = new VirtualMoves(this);
        engine = new VirtualEngine(this);
        JobPorts ports = new JobPorts(
                machine.name,
                process,
                process,
                controller,
                new Observations(process),
                engine,
                registry,
                site,
                Optional.of(this::list),
                () -> machine.drain);
        VirtualFence fence = new VirtualFence(this);
        reboots = new RebootUnderTest(new VirtualRebootSite(this), machine.rebootPlans, machine);
        lifecycle = new LifecycleUnderTest(
                ports,
                new SlurmPorts(
                        new SlurmController(cluster.slurm.linkOf(machine, process)),
                        cgroups,
                        machine.requeues,
                        this::reached,
                        () -> cluster.slurmRules,
                        List::of,
                        _ -> {}),
                machine.unguarded,
                machine.partTransfers,
                new Fencing(() -> cluster.fenceRules, fence::contacts, ports, fence),
                reboots::awaitsReboot);
    }

    void start() {
        registry.running().forEach(controller::noteRunning);
        moves.takeOver();
        registry.noticeExits();
        lifecycle.start();
        reboots.start();
        if (cluster.hasSlurm) {
            process.every(1_000, cgroups::passOnDrain);
        }
    }

    void noticeExits() {
        process.after(1, registry::noticeExits);
    }

    void kill() {
        process.kill();
        answers.forEach(answer -> answer.completeExceptionally(unreachable(machine)));
    }

    static OperatorException unreachable(VirtualMachine machine) {
        return new OperatorException("unreachable", machine.name + " does not answer");
    }

    /** Gives the schedule a chance for a fault between two steps. */
    void reached(Enum<?> point) {
        machine.note(point.name());
        cluster.time.after(0, () -> cluster.atFaultPoint.accept(machine, point));
        process.sleep(1);
    }

    /** Runs a request on a thread of this daemon. The answer fails if the daemon dies. */
    <T> CompletableFuture<T> call(Call<T> call) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        answers.add(answer);
        process.fork(() -> {
            try {
                answer.complete(call.on(this));
            } catch (OperatorException e) {
                answer.completeExceptionally(e);
            }
            answers.removeIf(CompletableFuture::isDone);
        });
        return answer;
    }

    /** Waits until the checkpoint directory answers, for at most 10 s. */
    void reachStore() throws IOException {
        process.sleep(cluster.between(1, 10));
        for (long start = process.millis(); !machine.reachesStore(); process.sleep(1_000)) {
            if (process.millis() - start >= VirtualStore.TIMEOUT_MILLIS) {
                throw new IOException("the checkpoint directory does not answer");
            }
        }
    }

    private List<StoreEntry> list(String jobId) throws IOException {
        reachStore();
        List<StoreEntry> entries =
                cluster.store.of(jobId).stream().map(VirtualStore.Image::entry).toList();
        cluster.storeReads += 1 + entries.size();
        process.sleep(1L + entries.size());
        return entries;
    }
}
