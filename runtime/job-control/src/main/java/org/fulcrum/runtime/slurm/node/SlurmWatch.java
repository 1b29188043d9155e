package org.fulcrum.runtime.slurm.node;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.member.config.SlurmRules;
import org.fulcrum.runtime.scheduling.NodeDrain;
import org.fulcrum.runtime.slurm.JobGroups;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the state of this node in Slurm. Passes drains of the jobs on to Slurm, and takes those of Slurm if the site
 * wants that. Thread-safe.
 */
public final class SlurmWatch implements AutoCloseable {
    /** The author of the orders that follow the node's state in Slurm. No person has a name without a node. */
    public static final String SLURM = "Slurm";

    private static final Logger LOG = LoggerFactory.getLogger(SlurmWatch.class);

    private static final long MIN_INTERVAL_MILLIS = 5_000;
    private static final long ABSENT_INTERVAL_MILLIS = 60_000;

    /** In a large cluster, all nodes together ask the controller about 30 times per second. */
    private static final long INTERVAL_MILLIS_PER_NODE = 30;

    private final String self;
    private final IntSupplier nodeCount;
    private final NodeDrain drain;
    private final Supplier<SlurmRules> rules;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread = Thread.ofPlatform().daemon().name("slurm").unstarted(this::run);
    private final Set<String> undrainingJobs = ConcurrentHashMap.newKeySet();
    private volatile Optional<SlurmNode> node = Optional.empty();
    private volatile boolean isPresent;
    private volatile boolean hasAnswer;
    private volatile boolean wantedDrain;
    private volatile List<String> jobIds = List.of();
    private volatile Instant closedSince = Instant.EPOCH;
    private volatile Optional<JobDrains> jobDrains = Optional.empty();
    private volatile CompletableFuture<Void> nextRefresh = new CompletableFuture<>();
    private String failure = "";

    /** Orders the drain of this node's jobs. */
    public interface JobDrains {
        /** Gives the order in the name of {@link #SLURM}. */
        NodeAvailability order(String reason) throws OperatorException;
    }

    SlurmWatch(String self, IntSupplier nodeCount, NodeDrain drain, Supplier<SlurmRules> rules) {
        this.self = self;
        this.nodeCount = nodeCount;
        this.drain = drain;
        this.rules = rules;
    }

    void follow(JobDrains drains) {
        jobDrains = Optional.of(drains);
        wakeUps.release();
    }

    void start() {
        if (SlurmController.isInstalled()) {
            isPresent = SlurmController.hasLocalDaemon();
            thread.start();
        }
    }

    /** Returns whether this machine is a node of Slurm. */
    public boolean isPresent() {
        return isPresent;
    }

    /** Returns whether Slurm's commands exist, and the controller has not answered yet. */
    public boolean mayBecomePresent() {
        return thread.isAlive() && !hasAnswer;
    }

    /** Returns the last state; empty until the controller has answered. */
    public Optional<SlurmNode> node() {
        return node;
    }

    /** Returns the time at which this runtime has first seen the node closed. */
    Instant closedSince() {
        return closedSince;
    }

    /** Returns the jobs on this node. If they have changed, asks the controller again soon. */
    public List<JobGroups> jobs() {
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
        if (isPresent && drain.jobOrder().isPresent() != wantedDrain) {
            wakeUps.release();
        }
    }

    /** Asks the controller without the usual pause. Does not wait. */
    public void refreshSoon() {
        wakeUps.release();
    }

    /** Passes a new or ended drain on to Slurm, and waits up to 2 s for that. */
    public void awaitRefresh() {
        if (isPresent) {
            CompletableFuture<Void> next = nextRefresh;
            wakeUps.release();
            next.copy().completeOnTimeout(null, 2, TimeUnit.SECONDS).join();
        }
    }

    /** Returns the jobs for which this node must stay open in Slurm, because they need an allocation here again. */
    public Set<String> undrainingJobs() {
        return undrainingJobs;
    }

    private void run() {
        try {
            // Until a configless slurmd has started, Slurm's commands fail. So the first pauses are short.
            for (long absentMillis = MIN_INTERVAL_MILLIS;
                    ;
                    absentMillis = Math.min(2 * absentMillis, ABSENT_INTERVAL_MILLIS)) {
                CompletableFuture<Void> due = nextRefresh;
                nextRefresh = new CompletableFuture<>();
                refresh();
                due.complete(null);
                long millis = isPresent
                        ? Math.max(MIN_INTERVAL_MILLIS, INTERVAL_MILLIS_PER_NODE * nodeCount.getAsInt())
                        : absentMillis;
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
        wantedDrain = drain.jobOrder().isPresent();
        try {
            store(SlurmController.INSTALLED.node(self));
            if (node.isPresent() && undrainingJobs.isEmpty()) {
                follow(node.get().causeToEmpty(rules.get()));
            }
            if (node.isPresent() && undrainingJobs.isEmpty() && changeDrain(node.get())) {
                store(SlurmController.INSTALLED.node(self));
            }
            failure = "";
        } catch (IOException | OperatorException | RuntimeException e) {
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
        hasAnswer = true;
    }

    /** Leaves the orders of people as they are. */
    private void follow(Optional<String> cause) throws OperatorException {
        NodeAvailability own = drain.availability();
        if (cause.isPresent() && own.isOpen() && jobDrains.isPresent()) {
            NodeAvailability unusedDrain =
                    jobDrains.get().order(PlainText.shortened(cause.get(), NodeAvailability.MAX_REASON_CHARS));
        } else if (cause.isEmpty() && own.orderedBy().equals(SLURM)) {
            NodeAvailability unusedOpen = drain.changeAvailability(NodeAvailability.Order.OPEN, "", SLURM);
        }
        wantedDrain = drain.jobOrder().isPresent();
    }

    /** Returns whether Slurm got an order. A drain of an administrator stays as it is. */
    private boolean changeDrain(SlurmNode state) throws IOException {
        if (wantedDrain && !state.isDrained()) {
            String reason = drain.availability().reason();
            SlurmController.INSTALLED.drain(
                    self, // sinfo -R shows only 20 characters.
                    reason.isEmpty() ? SlurmNode.OWN_REASON : PlainText.of(reason) + " (" + SlurmNode.OWN_REASON + ")");
            return true;
        }
        if (!wantedDrain && state.isDrainedByFulcrum()) {
            SlurmController.INSTALLED.resume(self);
            return true;
        }
        return false;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
