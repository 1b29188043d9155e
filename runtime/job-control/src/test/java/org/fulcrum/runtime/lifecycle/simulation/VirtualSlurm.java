package org.fulcrum.runtime.lifecycle.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.runtime.slurm.SlurmException;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmLink;
import org.fulcrum.runtime.slurm.model.ModelCommands;
import org.fulcrum.runtime.slurm.model.ModelScheduler;

/** Connects the model of Slurm to the simulated nodes, and makes its controller slow or silent. */
final class VirtualSlurm implements ModelScheduler.Launcher {
    private static final long TIMEOUT_MILLIS = 9_000;

    final ModelScheduler model;
    private final ModelCommands commands;
    private final VirtualCluster cluster;
    private final List<VirtualProxy> proxies = new ArrayList<>();

    /** Until this time, the controller does nothing. */
    long downUntil;

    /** Until this time, commands are slow, and some of them time out after they have been carried out. */
    long slowUntil;

    /** The nodes on which the batch script of a job cannot start. */
    final Set<String> failingNodes = new HashSet<>();

    private interface Command<T> {
        T run() throws IOException;
    }

    VirtualSlurm(VirtualCluster cluster, VirtualTime time, List<String> nodes) {
        this.cluster = cluster;
        model = new ModelScheduler(nodes, time::epochMillis, this);
        commands = new ModelCommands(model);
    }

    boolean isUp() {
        return cluster.time.millis() >= downUntil;
    }

    void tick() {
        if (isUp()) {
            model.tick();
        }
    }

    /** Runs the command of a person. */
    String type(String... words) {
        cluster.time.note("PERSON " + String.join(" ", words));
        try {
            return commands.run(List.of(words));
        } catch (SlurmException e) {
            throw new UncheckedIOException(e);
        }
    }

    SlurmLink linkOf(VirtualMachine machine, VirtualProcess caller) {
        return new SlurmLink() {
            @Override
            public String run(List<String> words) throws IOException {
                return call(caller, () -> {
                    if (!words.contains("show")) {
                        machine.note(String.join(" ", words));
                    }
                    return commands.run(words);
                });
            }

            @Override
            public List<SlurmJob> jobs(String... options) throws IOException {
                return call(caller, () -> commands.jobs(options));
            }
        };
    }

    private <T> T call(VirtualProcess caller, Command<T> command) throws IOException {
        cluster.slurmRequests++;
        boolean isSlow = cluster.time.millis() < slowUntil;
        caller.sleep(cluster.between(5, isSlow ? 1_500 : 40));
        if (isUp()) {
            try {
                T answer = command.run();
                caller.sleep(cluster.between(1, isSlow ? 1_500 : 10));
                if (!isSlow || cluster.between(0, 4) != 0) {
                    return answer;
                }
            } catch (RuntimeException unknown) {
                cluster.time.fail(unknown);
            }
        }
        caller.sleep(TIMEOUT_MILLIS);
        throw new SlurmException("Socket timed out on send/recv operation");
    }

    @Override
    public void launch(SlurmJob job) {
        cluster.time.note("Slurm starts " + job.id() + " on " + job.nodeList());
        if (failingNodes.contains(job.nodes().getFirst())) {
            cluster.time.after(100, () -> model.scriptEnded(job.id(), job.restarts(), false));
            return;
        }
        UserJob owner = cluster.jobs.values().stream()
                .filter(found -> found.slurmId.equals(job.id()) || found.id.equals(model.resumedBy(job.id())))
                .findFirst()
                .orElseThrow();
        owner.slurmId = job.id();
        List<VirtualProxy> tasks = new ArrayList<>();
        job.nodes().forEach(node -> tasks.add(new VirtualProxy(cluster.machine(node), owner, job, tasks.size())));
        proxies.addAll(tasks);
        tasks.getFirst().start(tasks);
    }

    @Override
    public void terminate(String id, String cause) {
        cluster.time.note("Slurm ends the allocation of " + id + ": " + cause);
        proxiesOf(id).forEach(proxy -> proxy.terminate(cause));
    }

    @Override
    public boolean hasProcesses(String id) {
        return proxiesOf(id).findAny().isPresent();
    }

    private Stream<VirtualProxy> proxiesOf(String id) {
        return proxies.stream()
                .filter(proxy -> proxy.isAlive() && proxy.slurmId().equals(id));
    }
}
