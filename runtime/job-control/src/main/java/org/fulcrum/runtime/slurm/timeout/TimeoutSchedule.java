package org.fulcrum.runtime.slurm.timeout;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmPartition;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.requeue.ticket.TotalTime;

/**
 * When a job is stored at its time limit. The job first gets all of its time, so that storing never keeps it from
 * finishing.
 *
 * @param storeSeconds the start of the hibernation, since 1970
 * @param needsExtension whether Slurm would end the job during the hibernation
 */
public record TimeoutSchedule(long storeSeconds, boolean needsExtension) {
    /** The checks and the extension begin this long before the hibernation. */
    public static final long LEAD_SECONDS = 20;

    /**
     * Returns empty if Slurm never ends the job. After an extension, Slurm would grant its {@code OverTimeLimit} again,
     * to an allocation without processes. So a job is stored within that time if the time suffices.
     */
    public static Optional<TimeoutSchedule> of(
            SlurmJob job, long bytes, SlurmSettings settings, List<SlurmPartition> partitions) {
        String overTime = partitions.stream()
                .filter(partition -> partition.name().equals(job.demands().partition()))
                .map(partition -> partition.get("OverTimeLimit"))
                .filter(value -> !value.matches("|NONE"))
                .findFirst()
                .orElse(settings.get("OverTimeLimit"));
        if (job.times().endSeconds() == 0 || overTime.startsWith("UNLIMITED")) {
            return Optional.empty();
        }
        long overSeconds = 60 * Long.parseLong("0" + overTime.replaceFirst("\\D.*", ""));
        long needed = 2 * TotalTime.writeSeconds(bytes);
        boolean suffices = overSeconds >= needed;
        return Optional.of(
                new TimeoutSchedule(job.times().endSeconds() + overSeconds - (suffices ? needed : 0), !suffices));
    }
}
