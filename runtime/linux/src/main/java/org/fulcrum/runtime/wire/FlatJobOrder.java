package org.fulcrum.runtime.wire;

import java.io.IOException;
import java.util.Base64;
import java.util.Optional;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOptions;
import org.fulcrum.runtime.api.request.JobOrder;

/**
 * A {@link JobOrder} as release 0.4 sends it, and as version 1 of the part transfers stores it. Never change the names
 * of these records or the order of their fields.
 */
public sealed interface FlatJobOrder {
    /** The layout of {@link JobAction.Explain}. {@code to} is empty without a target. */
    record Explain(
            JobKey job,
            boolean isForAllParts,
            String to,
            boolean nohup,
            boolean allowsCpuMismatch,
            boolean resetsConnections)
            implements FlatJobOrder {}

    /** The layout of {@link JobAction.Migrate}. */
    record Migrate(
            JobKey job, String to, boolean nohup, boolean allowsCpuMismatch, int pauseMillis, boolean resetsConnections)
            implements FlatJobOrder {}

    /** The layout of {@link JobAction.Hibernate}. */
    record Hibernate(JobKey job, boolean isForAllParts, boolean nohup, boolean resetsConnections)
            implements FlatJobOrder {}

    /** The layout of {@link JobAction.Checkpoint}. */
    record Checkpoint(JobKey job) implements FlatJobOrder {}

    /** The layout of {@link JobAction.Resume}. */
    record Resume(JobKey job, boolean isForAllParts, String to, boolean acceptsChangedFiles, boolean allowsCpuMismatch)
            implements FlatJobOrder {}

    /** The layout of {@link JobAction.Signal}. */
    record Signal(JobKey job, boolean isForAllParts, int signal) implements FlatJobOrder {}

    /** The layout of {@link JobAction.Cancel}. */
    record Cancel(JobKey job, boolean isForAllParts) implements FlatJobOrder {}

    /** Returns the layout of an order; empty if release 0.4 lacks its action. */
    static Optional<FlatJobOrder> of(JobOrder<?> order) {
        JobKey job = order.job();
        boolean all = order.isForAllParts();
        return Optional.ofNullable(
                switch (order.action()) {
                    case JobAction.Explain(Optional<Destination> to, JobOptions o) ->
                        new Explain(
                                job,
                                all,
                                to.map(Destination::word).orElse(""),
                                o.nohup(),
                                o.allowsCpuMismatch(),
                                o.resetsConnections());
                    case JobAction.Migrate(Destination to, JobOptions o) ->
                        new Migrate(
                                job,
                                to.word(),
                                o.nohup(),
                                o.allowsCpuMismatch(),
                                o.pauseMillis(),
                                o.resetsConnections());
                    case JobAction.Hibernate(JobOptions o) -> new Hibernate(job, all, o.nohup(), o.resetsConnections());
                    case JobAction.Checkpoint _ -> new Checkpoint(job);
                    case JobAction.Resume(Destination to, JobOptions o) ->
                        new Resume(job, all, to.word(), o.acceptsChangedFiles(), o.allowsCpuMismatch());
                    case JobAction.Signal(int signal) -> new Signal(job, all, signal);
                    case JobAction.Cancel _ -> new Cancel(job, all);
                    default -> null;
                });
    }

    /** Returns the order. */
    default JobOrder<?> order() {
        return switch (this) {
            case Explain o ->
                new JobOrder<>(
                        o.job,
                        o.isForAllParts,
                        new JobAction.Explain(
                                Optional.of(o.to).filter(to -> !to.isEmpty()).map(Destination::parse),
                                new JobOptions(o.nohup, o.allowsCpuMismatch, o.resetsConnections, false, 0)));
            case Migrate o ->
                new JobOrder<>(
                        o.job,
                        false,
                        new JobAction.Migrate(
                                Destination.parse(o.to),
                                new JobOptions(
                                        o.nohup, o.allowsCpuMismatch, o.resetsConnections, false, o.pauseMillis)));
            case Hibernate o ->
                new JobOrder<>(
                        o.job,
                        o.isForAllParts,
                        new JobAction.Hibernate(new JobOptions(o.nohup, false, o.resetsConnections, false, 0)));
            case Checkpoint o -> new JobOrder<>(o.job, false, new JobAction.Checkpoint());
            case Resume o ->
                new JobOrder<>(
                        o.job,
                        o.isForAllParts,
                        new JobAction.Resume(
                                Destination.parse(o.to),
                                new JobOptions(false, o.allowsCpuMismatch, false, o.acceptsChangedFiles, 0)));
            case Signal o -> new JobOrder<>(o.job, o.isForAllParts, new JobAction.Signal(o.signal));
            case Cancel o -> new JobOrder<>(o.job, o.isForAllParts, new JobAction.Cancel());
        };
    }

    /** Returns the text that release 0.4 sends between members, and through ssh. */
    default String encode() {
        return Base64.getEncoder().encodeToString(RecordCodec.encode(FlatJobOrder.class, this));
    }

    /** Reads the text of an order. */
    static JobOrder<?> decode(String text) throws OperatorException {
        try {
            return RecordCodec.decode(
                            FlatJobOrder.class,
                            new FrameReader(Base64.getDecoder().decode(text)))
                    .order();
        } catch (IOException | IllegalArgumentException e) {
            throw new OperatorException("bad-request", "cannot read the request for a job: " + e.getMessage());
        }
    }
}
