package org.fulcrum.runtime.node.slurm;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.JobGroups;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the state of this node in Slurm, and drains the node there while Fulcrum drains its jobs. Thread-safe. */
final class SlurmWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SlurmWatch.class);
    private static final String DRAIN_REASON = "fulcrum drain --jobs";
    private static final long MIN_INTERVAL_MILLIS = 5_000;
    private static final long ABSENT_INTERVAL_MILLIS = 60_000;

    /** In a large cluster, all nodes together ask the controller about 30 times per second. */
    private static final long INTERVAL_MILLIS_PER_NODE = 30;

    private final String self;
    private final IntSupplier nodeCount;
    private final BooleanSupplier wantsDrain;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread = Thread.ofPlatform().daemon().name("slurm").unstarted(this::run);
    private final Set<String> undrainingJobs = ConcurrentHashMap.newKeySet();
    private volatile Optional<SlurmNode> node = Optional.empty();
    private volatile boolean isPresent;
    private volatile boolean wantedDrain;
    private volatile List<String> jobIds = List.of();
    private volatile Instant closedSince = Instant.EPOCH;
    private String failure = "";

    SlurmWatch(String self, IntSupplier nodeCount, BooleanSupplier wantsDrain) {
        this.self = self;
        this.nodeCount = nodeCount;
        this.wantsDrain = wantsDrain;
    }

    void start() {
        if (SlurmController.isInstalled()) {
            isPresent = SlurmController.hasLocalDaemon();
            thread.start();
        }
    }

    /** Returns whether this machine is a node of Slurm. */
    boolean isPresent() {
        return isPresent;
    }

    /** Returns the last state; empty until the controller has answered. */
    Optional<SlurmNode> node() {
        return node;
    }

    /** Returns the time at which this runtime has first seen the node closed. */
    Instant closedSince() {
        return closedSince;
    }

    /** Returns the jobs on this node. If they have changed, asks the controller again soon. */
    List<JobGroups> jobs() {
        List<JobGroups> jobs = isPresent ? JobGroups.onNode(self) : List.of();
        List<String> ids = jobs.stream().map(JobGroups::id).toList();
        if (!ids.equals(jobIds)) {
            jobIds = ids;
            wakeUps.release();
        }
        return jobs;
    }

    /** Passes a new or ended drain on to Slurm soon. */
    void checkDrain() {
        if (isPresent && wantsDrain.getAsBoolean() != wantedDrain) {
            wakeUps.release();
        }
    }

    /** Returns the jobs for which this node must stay open in Slurm, because they need an allocation here again. */
    Set<String> undrainingJobs() {
        return undrainingJobs;
    }

    private void run() {
        try {
            while (true) {
                refresh();
                long millis = isPresent
                        ? Math.max(MIN_INTERVAL_MILLIS, INTERVAL_MILLIS_PER_NODE * nodeCount.getAsInt())
                        : ABSENT_INTERVAL_MILLIS;
                if (wakeUps.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
                    wakeUps.drainPermits();
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** Asks the controller now. After a failure, the last state stays. */
    synchronized void refresh() {
        wantedDrain = wantsDrain.getAsBoolean();
        try {
            store(SlurmController.node(self));
            if (node.isPresent() && undrainingJobs.isEmpty() && changeDrain(node.get())) {
                store(SlurmController.node(self));
            }
            failure = "";
        } catch (IOException | RuntimeException e) {
            isPresent = node.isPresent() || SlurmController.hasLocalDaemon();
            if (isPresent && !failure.equals(Failures.describe(e))) {
                failure = Failures.describe(e);
                LOG.warn(LogEvent.SLURM_FAILED, "cannot update this node's state in Slurm, trying again: {}", failure);
            }
        }
    }

    private void store(Optional<SlurmNode> latest) {
        if (!latest.map(SlurmNode::isClosed).equals(node.map(SlurmNode::isClosed))) {
            closedSince = Instant.now();
            LOG.info(
                    LogEvent.SLURM_STATE,
                    "Slurm {}",
                    latest.map(known -> known.isClosed()
                                    ? "has closed this node: " + known.reason()
                                    : "runs jobs on this node")
                            .orElse("no longer knows this node"));
        }
        node = latest;
        isPresent = latest.isPresent();
    }

    /** Returns whether Slurm got an order. A drain of an administrator stays as it is. */
    private boolean changeDrain(SlurmNode state) throws IOException {
        if (wantedDrain && !state.isDrained()) {
            SlurmController.drain(self, DRAIN_REASON);
            return true;
        }
        if (!wantedDrain && isOwnDrain(state)) {
            SlurmController.resume(self);
            return true;
        }
        return false;
    }

    /** Returns whether Fulcrum itself has drained a node in Slurm. */
    static boolean isOwnDrain(SlurmNode state) {
        return state.isDrained() && state.reason().startsWith(DRAIN_REASON);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
