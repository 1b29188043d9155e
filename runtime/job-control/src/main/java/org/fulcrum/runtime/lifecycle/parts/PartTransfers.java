package org.fulcrum.runtime.lifecycle.parts;

import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.lifecycle.JobController;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.wire.RecordStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Leads the transfers of several parts. Each has a record until all parts run, or all are stored. Thread-safe. */
public record PartTransfers(JobPorts ports, RecordStore<PartTransfer> records) {
    /** The version of the records. */
    public static final int RECORD_VERSION = 1;

    private static final Logger LOG = LoggerFactory.getLogger(PartTransfers.class);

    /** Carries out the transfer of several parts. */
    public interface Sender {
        /** Waits for the result. */
        MoveResult send(PartTransfer transfer) throws OperatorException;
    }

    /** Finishes the transfers of the previous daemon. */
    public void start() {
        try {
            records.readAll().forEach(this::repair);
        } catch (IOException e) {
            LOG.warn(LogEvent.FILE_ERROR, "cannot read the open hibernations of multi-node jobs: {}", e.toString());
        }
    }

    /** Waits for the result. A new transfer replaces an earlier one that has failed. */
    public MoveResult lead(PartTransfer transfer) throws OperatorException {
        String id = transfer.jobId();
        JobController controller = ports.controller();
        if (!controller.claim(id, JobOperation.PART_TRANSFER, _ -> true)) {
            return new MoveResult.Refused(
                    List.of(Obstacle.BUSY.blocker("job " + id + " is already moving; try again later")));
        }
        try {
            controller.awaitStep(id, JobOperation.PART_REPAIR);
            records.store(id, transfer);
            PartRepair repair = repair(transfer);
            MoveResult result = transfer.send((node, request) -> ports.site().order(node, request, transfer.caller()));
            if (result.succeeded()) {
                repair.finish();
            }
            return result;
        } catch (IOException e) {
            throw new OperatorException(
                    Obstacle.STORAGE.code(),
                    ports.self() + " cannot record the request for job " + id + ": " + Failures.describe(e));
        } finally {
            controller.release(id, JobOperation.PART_TRANSFER);
        }
    }

    private PartRepair repair(PartTransfer transfer) {
        PartRepair repair = ports.controller()
                .status(transfer.jobId())
                .steps(JobOperation.PART_REPAIR, PartRepair.class)
                .orElseGet(() -> new PartRepair(ports, records, transfer.jobId()));
        repair.follow(transfer);
        ports.controller().submit(transfer.jobId(), JobOperation.PART_REPAIR, repair);
        ports.controller().wake(transfer.jobId(), JobOperation.PART_REPAIR);
        return repair;
    }
}
