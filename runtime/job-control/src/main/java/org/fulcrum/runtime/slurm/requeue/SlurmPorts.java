package org.fulcrum.runtime.slurm.requeue;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.member.config.LiveConfig;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.config.SlurmRules;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.move.steps.FaultPoints;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmFaultPoint;
import org.fulcrum.runtime.slurm.StatusLinks;
import org.fulcrum.runtime.slurm.allocation.LocalSlurm;
import org.fulcrum.runtime.slurm.allocation.MachineSlurm;
import org.fulcrum.runtime.slurm.node.SlurmWatch;
import org.fulcrum.runtime.wire.RecordFiles;
import org.fulcrum.runtime.wire.RecordStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All that the steps of Slurm jobs use besides the {@code JobPorts}. A simulation passes models.
 *
 * @param activities returns the moves of this node, with their progress
 * @param cancellation cancels the move of a job's processes, if that is still possible
 */
public record SlurmPorts(
        SlurmController slurm,
        LocalSlurm local,
        RecordStore<RequeueRecord> records,
        Consumer<SlurmFaultPoint> faults,
        Supplier<SlurmRules> rules,
        Supplier<List<Activity>> activities,
        Consumer<Job> cancellation) {
    private static final Logger LOG = LoggerFactory.getLogger(SlurmPorts.class);
    private static final int RECORD_VERSION = 1;

    /** Returns the ports of a real node. */
    public static SlurmPorts ofMachine(LiveConfig live, SlurmWatch watch, Engine engine) {
        NodeConfig config = live.current();
        return new SlurmPorts(
                SlurmController.INSTALLED,
                new MachineSlurm(
                        config.name(),
                        watch,
                        new StatusLinks(config.stateDirectory().resolve("slurm-status"))),
                new RecordFiles<>(
                        config.stateDirectory().resolve("slurm"), ".requeue", RequeueRecord.class, RECORD_VERSION),
                new FaultPoints(config.runDirectory())::reached,
                () -> live.current().slurm(),
                engine::activities,
                job -> {
                    try {
                        String unusedTarget = engine.cancel(job.firstPid(), "Slurm's time limit", true);
                    } catch (OperatorException late) {
                        LOG.debug("the move of job {} continues", job.id(), late);
                    }
                });
    }
}
