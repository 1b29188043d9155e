package org.fulcrum.runtime.lifecycle.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.UnguardedJobs;
import org.fulcrum.runtime.lifecycle.parts.PartTransfer;
import org.fulcrum.runtime.reboot.RebootPlan;
import org.fulcrum.runtime.reboot.RebootUnderTest;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.model.ModelCommands;
import org.fulcrum.runtime.slurm.requeue.RequeueRecord;
import org.fulcrum.runtime.slurm.requeue.ticket.KeptRooms;

/** A node's hardware, disk and processes: all that outlives its daemon. */
final class VirtualMachine implements RebootUnderTest.Host {
    static final long JOB_BYTES = 1L << 30;
    private static final int MAX_JOBS = 4;

    final VirtualCluster cluster;
    final String name;
    final List<JobCopy> copies = new ArrayList<>();
    final List<VirtualProxy> proxies = new ArrayList<>();

    /** The Slurm jobs that have a cgroup outside of their allocation. */
    final Set<String> leaving = new HashSet<>();

    final Map<String, VirtualRegistry.Entry> jobList = new TreeMap<>();
    final Map<String, VirtualMoves.Side> moves = new LinkedHashMap<>();
    final MemoryRecords<PartTransfer> partTransfers = new MemoryRecords<>();
    final MemoryRecords<RequeueRecord> requeues = new MemoryRecords<>();
    final MemoryRecords<UnguardedJobs.Request> unguarded = new MemoryRecords<>();
    final MemoryRecords<RebootPlan> rebootPlans = new MemoryRecords<>();
    Optional<JobDrainOrder> drain = Optional.empty();
    boolean isOn = true;
    long bootMillis = 4_000;

    /** Until this time, the node reaches neither other daemons nor the checkpoint directory. */
    long cutUntil;

    /** Until this time, only the mount of this node hangs. */
    long storeSilentUntil;

    /** The last time at which other nodes have stopped to get news from this one. */
    long silentSince;

    /** The jobs of the node at that time. */
    List<Job> lastReportedJobs = List.of();

    private Optional<VirtualDaemon> daemon = Optional.empty();
    int boot;

    VirtualMachine(VirtualCluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
    }

    void note(String text) {
        cluster.time.note(name + ": " + text);
    }

    Optional<VirtualDaemon> daemon() {
        return daemon;
    }

    boolean isLinked() {
        return isOn && cluster.time.millis() >= cutUntil;
    }

    boolean answers() {
        return daemon.isPresent() && isLinked();
    }

    boolean reachesStore() {
        return isLinked() && cluster.time.millis() >= Math.max(storeSilentUntil, cluster.store.silentUntil);
    }

    long freeBytes() {
        return JOB_BYTES / 2
                + JOB_BYTES
                        * (MAX_JOBS
                                - copies.stream().filter(copy -> copy.isAlive).count());
    }

    Optional<JobCopy> copyOf(Job job) {
        return copies.stream()
                .filter(copy -> copy.job.firstPid() == job.firstPid())
                .findFirst();
    }

    JobCopy copyOfMove(String moveId) {
        return Objects.requireNonNull(moves.get(moveId)).copy;
    }

    void startDaemon() {
        if (isOn && daemon.isEmpty()) {
            note("DAEMON STARTS");
            daemon = Optional.of(new VirtualDaemon(this));
            daemon.get().start();
        }
    }

    void killDaemon(long forMillis) {
        note("DAEMON DIES");
        fallSilent();
        daemon.ifPresent(VirtualDaemon::kill);
        daemon = Optional.empty();
        cluster.time.after(forMillis, this::startDaemon);
    }

    void cutOff(long forMillis) {
        note("CUT OFF for " + forMillis);
        fallSilent();
        cutUntil = cluster.time.millis() + forMillis;
    }

    private void fallSilent() {
        if (answers()) {
            silentSince = cluster.time.millis();
            lastReportedJobs = daemon.orElseThrow().registry.running();
        }
    }

    void powerOff(long forMillis) {
        if (!isOn) {
            return;
        }
        note("POWER OFF for " + forMillis);
        killDaemon(0);
        isOn = false;
        for (JobCopy copy : copies) {
            copy.owner.isExcused |= copy.isAlive && isOnlyCopy(copy);
            copy.kill();
        }
        proxies.forEach(VirtualProxy::losePower);
        leaving.clear();
        unguarded.byName().clear();
        cluster.time.after(Math.min(forMillis, 15_000), () -> cluster.slurm.model.nodeFailed(name));
        cluster.time.after(forMillis, () -> {
            isOn = true;
            boot++;
            cluster.slurm.model.nodeReturned(name);
            startDaemon();
        });
    }

    private boolean isOnlyCopy(JobCopy copy) {
        VirtualRegistry.Entry entry = jobList.get(copy.job.id());
        return entry != null
                && entry.job().equals(copy.job)
                && copy.guard.filter(guard -> guard.isUsable).isEmpty();
    }

    @Override
    public RebootUnderTest.Report report() {
        List<NodeNeed> needs = new ArrayList<>(daemon.orElseThrow().lifecycle.needs());
        if (needs.isEmpty() && cluster.hasSlurm && !cluster.slurm.model.isEmptied(name)) {
            needs.add(new NodeNeed(NodeNeed.Kind.JOB, "", "Slurm still uses this node"));
        }
        return new RebootUnderTest.Report(
                boot,
                drain,
                needs,
                copies.stream()
                        .filter(copy -> copy.isAlive && copy.owner.hasObstacle)
                        .map(copy -> new NodeNeed(NodeNeed.Kind.JOB, copy.job.id(), "cannot move"))
                        .toList(),
                cluster.hasSlurm,
                copies.stream()
                        .filter(copy -> copy.isAlive)
                        .flatMap(copy -> copy.owner.running().stream())
                        .map(part -> part.machine.name)
                        .filter(other -> !other.equals(name))
                        .toList(),
                cluster.store.of("").stream()
                        .filter(VirtualStore.Image::isStored)
                        .flatMap(image -> image.label.stream())
                        .filter(label ->
                                label.resumesAutomatically() && label.node().equals(name))
                        .map(label ->
                                new NodeNeed(NodeNeed.Kind.JOB, label.job().id(), "is stored"))
                        .toList());
    }

    @Override
    public void releaseRooms(String node) {
        try {
            new KeptRooms(new SlurmController(new ModelCommands(cluster.slurm.model))).release(Set.of(node));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void setDrain(Optional<JobDrainOrder> order) {
        note("DRAIN " + order.map(JobDrainOrder::hibernates));
        drain = order;
        daemon.filter(_ -> order.isPresent()).ifPresent(running -> running.lifecycle.drainOrdered());
        daemon.filter(_ -> cluster.hasSlurm
                        && order.filter(JobDrainOrder::onlyCloses).isPresent())
                .ifPresent(running -> running.cgroups.passOnDrain());
    }

    @Override
    public void reboot() {
        cluster.time.require(
                copies.stream().noneMatch(copy -> copy.isAlive), "a node that is safe to switch off has a job");
        int rebooted = boot;
        // The answer to the leader leaves first.
        cluster.time.after(100, () -> {
            if (boot == rebooted) {
                powerOff(bootMillis);
            }
        });
    }
}
