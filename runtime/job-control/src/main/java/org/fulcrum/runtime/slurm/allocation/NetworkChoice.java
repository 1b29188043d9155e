package org.fulcrum.runtime.slurm.allocation;

import java.util.Collection;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** Whether a Slurm job gets a job network. A job gets one only if it or its site has asked for it. */
public enum NetworkChoice {
    WANTED,
    UNWANTED,

    /**
     * The job's partition or protection asks for a job network, but that network would hide the node's RDMA adapters.
     */
    LEFT_TO_USER;

    private static final String VARIABLE = "FULCRUM_NETWORK";

    /**
     * Returns the choice for a job.
     *
     * @param variables returns a variable of the job, or the empty text
     * @param protectsSteps whether the job asks for protection, and has several nodes or uses srun
     */
    public static NetworkChoice of(
            UnaryOperator<String> variables,
            Collection<String> movablePartitions,
            BooleanSupplier protectsSteps,
            boolean hasRdma) {
        if (variables.apply(VARIABLE).equals("off")) {
            return UNWANTED;
        }
        if (variables.apply(VARIABLE).equals("on")) {
            return WANTED;
        }
        if (!movablePartitions.contains(variables.apply("SLURM_JOB_PARTITION")) && !protectsSteps.getAsBoolean()) {
            return UNWANTED;
        }
        return hasRdma ? LEFT_TO_USER : WANTED;
    }

    /** Returns the first line for the output of a job. */
    public Optional<String> warning(UnaryOperator<String> variables) {
        if (this == LEFT_TO_USER) {
            return Optional.of(
                    "steps and multi-node jobs can migrate or be protected only in a job network, which hides the node's RDMA adapters; submit"
                            + " it with FULCRUM_NETWORK=on to get that network and use TCP, or with FULCRUM_NETWORK=off to keep RDMA");
        }
        return Optional.of(VARIABLE + " is ignored, because it must be on or off")
                .filter(_ -> !variables.apply(VARIABLE).matches("|on|off"));
    }
}
