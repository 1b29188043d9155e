package org.fulcrum.runtime.lifecycle.parts;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.JobSteps;
import org.fulcrum.runtime.lifecycle.StepResult;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.lifecycle.ports.PartPlace;
import org.fulcrum.runtime.lifecycle.rules.PartRule;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.wire.RecordStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the steps of {@link PartRule}. Waits while a transfer of the job is running on this node. */
final class PartRepair implements JobSteps {
    private static final Logger LOG = LoggerFactory.getLogger(PartRepair.class);
    private static final long MIN_POLL_MILLIS = 2_000;
    private static final long MAX_POLL_MILLIS = 60_000;

    private final JobPorts ports;
    private final RecordStore<PartTransfer> records;
    private final String jobId;
    private volatile Optional<PartTransfer> open = Optional.empty();
    private volatile long sinceMillis;

    PartRepair(JobPorts ports, RecordStore<PartTransfer> records, String jobId) {
        this.ports = ports;
        this.records = records;
        this.jobId = jobId;
    }

    void follow(PartTransfer transfer) {
        open = Optional.of(transfer);
        sinceMillis = ports.clock().millis();
    }

    void finish() {
        open = Optional.empty();
        try {
            records.delete(jobId);
        } catch (IOException e) {
            LOG.debug("the next daemon checks the parts of job {} again", jobId, e);
        }
    }

    @Override
    public StepResult next() {
        if (ports.controller().status(jobId).has(JobOperation.PART_TRANSFER)) {
            sinceMillis = ports.clock().millis();
        } else if (open.isEmpty() || !needsAnotherStep(open.get())) {
            finish();
            return StepResult.DONE;
        }
        return new StepResult.Again(Duration.ofMillis(
                Math.clamp((ports.clock().millis() - sinceMillis) / 4, MIN_POLL_MILLIS, MAX_POLL_MILLIS)));
    }

    private boolean needsAnotherStep(PartTransfer transfer) {
        Map<String, PartPlace> found = ports.site().placesOfParts(jobId);
        Map<PartPlace, List<String>> byPlace = transfer.allIds().stream()
                .collect(Collectors.groupingBy(id -> found.getOrDefault(id, PartPlace.UNKNOWN)));
        return switch (PartRule.next(
                byPlace.keySet(), Duration.ofMillis(ports.clock().millis() - sinceMillis))) {
            case WAIT -> true;
            case RESUME_STORED -> resume(transfer, byPlace.getOrDefault(PartPlace.STORAGE, List.of()));
            case FINISH -> false;
            case GIVE_UP -> {
                warn("a part is still missing or finds no node after 1 h");
                yield false;
            }
        };
    }

    /** Returns false if only a person can resume a part. */
    private boolean resume(PartTransfer transfer, List<String> parts) {
        try {
            MoveResult result = Answers.await(MoveResult.together(
                    parts.stream().map(part -> resumePart(transfer, part)).toList()));
            if (result instanceof MoveResult.Refused(List<Reason> reasons)
                    && reasons.stream().anyMatch(Obstacle.CHANGED_FILE::causes)) {
                warn(result.describe());
                return false;
            }
        } catch (OperatorException e) {
            LOG.debug("a part of job {} stays stored", jobId, e);
        }
        return true;
    }

    private CompletableFuture<MoveResult> resumePart(PartTransfer transfer, String part) {
        Function<String, CompletableFuture<MoveResult>> resumeOn =
                node -> ports.site().order(ports.self(), transfer.resume(part, node), transfer.caller());
        String best = new Destination.Best().word();
        return transfer.preferredNode(part)
                .filter(ports.site().storingNodes()::contains)
                .map(resumeOn)
                .map(first -> first.thenCompose(result -> result.succeeded() ? first : resumeOn.apply(best)))
                .orElseGet(() -> resumeOn.apply(best));
    }

    private void warn(String cause) {
        LOG.warn(
                LogEvent.JOB_MOVE_FAILED,
                "some parts of job {} may stay stored until somebody runs `fulcrum resume`: {}",
                jobId,
                cause);
    }
}
