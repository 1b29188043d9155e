package org.fulcrum.runtime.jobmanager.fence;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.core.residency.FenceVerdict;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which nodes are switched off, and notes each success in the directories of the node's jobs. Only one thread
 * may call it.
 */
public final class Fencing {
    private static final Logger LOG = LoggerFactory.getLogger(Fencing.class);

    /** The time between two attempts for one node doubles from the first of these times to the second. */
    private static final Duration MIN_PAUSE = Duration.ofSeconds(10);

    private static final Duration MAX_PAUSE = Duration.ofHours(1);

    private final Supplier<NodeConfig.FenceRules> rules;
    private final Supplier<SiteContacts> site;
    private final JobPorts ports;
    private final PowerSwitch power;
    private final Map<String, Run> runs = new HashMap<>();
    private final Map<String, Retry> retries = new HashMap<>();
    private final Map<String, String> reportedCauses = new HashMap<>();

    /** The copies whose nodes were switched off, until their directories have that proof. */
    private final Set<Copy> switchedOff = new HashSet<>();

    private record Copy(String directory, int position, long epoch) {
        static Copy of(ListedCheckpoint checkpoint) {
            return new Copy(
                    checkpoint.entry().name(),
                    checkpoint.label().job().position(),
                    checkpoint.label().job().epoch());
        }
    }

    /** One run of the command. Its copies were listed before it began, so they have run before it or never. */
    private record Run(List<Copy> copies, CompletableFuture<Boolean> success) {}

    private record Retry(long dueNanos, Duration pause) {}

    /** Prepares the work. The rules may change at any time. */
    public Fencing(
            Supplier<NodeConfig.FenceRules> rules, Supplier<SiteContacts> site, JobPorts ports, PowerSwitch power) {
        this.rules = rules;
        this.site = site;
        this.ports = ports;
        this.power = power;
    }

    /**
     * Starts the command for the nodes that need it. Does not wait. Returns the nodes whose jobs must not restart yet.
     *
     * @param checkpoints all checkpoints of one listing
     * @param onEnd runs after each command
     */
    public Set<String> tend(List<ListedCheckpoint> checkpoints, Runnable onEnd) {
        NodeConfig.FenceRules present = rules.get();
        collectResults();
        switchedOff.retainAll(checkpoints.stream().map(Copy::of).collect(Collectors.toSet()));
        Set<String> suspects = new HashSet<>();
        for (ListedCheckpoint checkpoint : checkpoints) {
            if (checkpoint.lacksProof() && switchedOff.remove(Copy.of(checkpoint))) {
                storeProof(checkpoint);
            } else if (checkpoint.lacksProof() && !present.command().isEmpty()) {
                suspects.add(checkpoint.label().node());
            }
        }
        retries.keySet().retainAll(suspects);
        reportedCauses.keySet().retainAll(suspects);
        Set<String> undecided = new HashSet<>(runs.keySet());
        for (String node : suspects) {
            if (!runs.containsKey(node) && isDue(node) && decide(node, checkpoints, present, onEnd)) {
                undecided.add(node);
            }
        }
        return undecided;
    }

    private void collectResults() {
        Map.copyOf(runs).forEach((node, run) -> {
            if (run.success.isDone()) {
                runs.remove(node);
                Retry last = retries.get(node);
                Duration pause =
                        last == null ? MIN_PAUSE : Collections.min(List.of(last.pause.multipliedBy(2), MAX_PAUSE));
                retries.put(node, new Retry(ports.clock().nanos() + pause.toNanos(), pause));
                switchedOff.addAll(run.success.join() ? run.copies : List.of());
            }
        });
    }

    private boolean isDue(String node) {
        Retry retry = retries.get(node);
        return retry == null || ports.clock().nanos() - retry.dueNanos >= 0;
    }

    /** The time of the directory stands for the last renewal. So the proof waits until the lease has ended. */
    private void storeProof(ListedCheckpoint checkpoint) {
        try {
            ports.moves()
                    .checkpoints()
                    .noteNodeOff(checkpoint.entry(), checkpoint.label().job().position());
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    LogEvent.FILE_ERROR,
                    "cannot note for job {} that {} is off: {}",
                    checkpoint.entry().jobId(),
                    checkpoint.label().node(),
                    Failures.describe(e));
        }
    }

    /** Returns whether the node's jobs must wait. */
    private boolean decide(
            String node, List<ListedCheckpoint> checkpoints, NodeConfig.FenceRules present, Runnable onEnd) {
        FenceVerdict verdict = site.get().verdictOn(node, checkpoints, present.sparesUnprotected());
        switch (verdict.kind()) {
            case FENCE -> {
                List<ListedCheckpoint> ofNode = checkpoints.stream()
                        .filter(checkpoint -> checkpoint.label().node().equals(node))
                        .toList();
                Run run = new Run(ofNode.stream().map(Copy::of).toList(), new CompletableFuture<>());
                runs.put(node, run);
                List<String> jobs = ofNode.stream()
                        .filter(ListedCheckpoint::lacksProof)
                        .map(checkpoint -> checkpoint.entry().jobId())
                        .toList();
                ports.workers().start("fence " + node, () -> {
                    try {
                        run.success.complete(power.switchOff(node, jobs, present));
                    } finally {
                        run.success.complete(false);
                        onEnd.run();
                    }
                });
            }
            case SPARE -> {
                if (!verdict.cause().equals(reportedCauses.put(node, verdict.cause()))) {
                    power.reportSpared(node, verdict.cause());
                }
            }
            case WAIT, IGNORE -> {}
        }
        return verdict.kind() == FenceVerdict.Kind.FENCE || verdict.kind() == FenceVerdict.Kind.WAIT;
    }
}
