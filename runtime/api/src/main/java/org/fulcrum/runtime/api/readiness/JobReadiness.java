package org.fulcrum.runtime.api.readiness;

import java.util.Objects;
import java.util.stream.Stream;

/**
 * The abilities of one running job.
 *
 * @param id such as {@code slurm/12} or {@code j-abc}
 * @param user the owner; {@code uid:N} if the node runs no process of the job
 * @param cores the CPUs of the job on all its nodes
 * @param isHypothetical whether Fulcrum does not manage the job. The answers then apply to the same job, submitted
 *     after {@code fulcrum slurm enable}.
 */
public record JobReadiness(
        String id,
        String user,
        int cores,
        int nodeCount,
        boolean isHypothetical,
        Prospect migrate,
        Prospect hibernate,
        Prospect protect) {
    /** Rejects missing values, because the record may come from a file. */
    public JobReadiness {
        Stream.of(id, user, migrate, hibernate, protect).forEach(Objects::requireNonNull);
    }

    /** Returns the answer for one ability. */
    public Prospect of(Ability ability) {
        return switch (ability) {
            case MIGRATE -> migrate;
            case HIBERNATE -> hibernate;
            case PROTECT -> protect;
        };
    }

    /** Combines the reports of two nodes about the same job. */
    JobReadiness and(JobReadiness other) {
        return new JobReadiness(
                id,
                user.startsWith("uid:") ? other.user : user,
                Math.max(cores, other.cores),
                Math.max(nodeCount, other.nodeCount),
                isHypothetical || other.isHypothetical,
                migrate.and(other.migrate),
                hibernate.and(other.hibernate),
                protect.and(other.protect));
    }

    /** Adds a finding that applies to all abilities. */
    JobReadiness and(Prospect finding) {
        return and(new JobReadiness(id, user, cores, nodeCount, isHypothetical, finding, finding, finding));
    }
}
