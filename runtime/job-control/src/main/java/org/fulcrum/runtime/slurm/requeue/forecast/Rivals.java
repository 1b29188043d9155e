package org.fulcrum.runtime.slurm.requeue.forecast;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.slurm.SlurmJob;

/** Finds the pending jobs that could start with the licences, or the share of a limit, that a requeue frees. */
public final class Rivals {
    private Rivals() {}

    /** Returns false if a job has neither licences nor limits, so that the queue need not be read. */
    public static boolean arePossible(SlurmJob job) {
        return !job.owner().account().isEmpty() || !job.demands().licences().isEmpty();
    }

    /** Returns the reason for which one of the rivals waits, such as {@code QOSMaxJobsPerUserLimit}. */
    public static Optional<String> firstReason(SlurmJob job, List<SlurmJob> pending, boolean countsLicences) {
        return pending.stream()
                .filter(other -> other.isPending() && !other.id().equals(job.id()))
                .filter(other -> sharesLimit(job, other) || countsLicences && sharesLicence(job, other))
                .map(SlurmJob::reason)
                .findFirst();
    }

    /**
     * A partition can have a QOS of its own. The group limit of an association may belong to any parent account, which
     * squeue does not show.
     */
    private static boolean sharesLimit(SlurmJob job, SlurmJob other) {
        String reason = other.reason();
        SlurmJob.Owner owner = job.owner();
        if (owner.account().isEmpty() || reason.matches(".*(PerJob|PerNode|Submit|Threshold|NotAllowed).*|QOSMin.*")) {
            return false;
        }
        boolean isOfUser = owner.uid() == other.owner().uid();
        boolean isOfAccount = owner.account().equals(other.owner().account());
        if (reason.startsWith("Assoc")) {
            return !reason.startsWith("AssocMax") || isOfUser && isOfAccount;
        }
        boolean isOfQos = owner.qos().equals(other.owner().qos())
                || List.of(other.demands().partition().split(","))
                        .contains(job.demands().partition());
        return isOfQos
                && (reason.contains("PerUser")
                        ? isOfUser
                        : reason.contains("PerAccount") ? isOfAccount : reason.startsWith("QOS"));
    }

    private static boolean sharesLicence(SlurmJob job, SlurmJob other) {
        return other.reason().equals("Licenses") && licencesOf(other).stream().anyMatch(licencesOf(job)::contains);
    }

    private static Set<String> licencesOf(SlurmJob job) {
        return Stream.of(job.demands().licences().split("[,;|]"))
                .map(licence -> licence.replaceFirst("[:*=].*", ""))
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
    }
}
