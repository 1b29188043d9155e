package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out when a job has last used {@code srun}, without polling. Each step has a cgroup below that of the job. Once
 * the time of a cgroup has been set, the kernel updates it whenever a child appears or disappears.
 */
public record StepHistory(JobGroups job) {
    private static final Logger LOG = LoggerFactory.getLogger(StepHistory.class);
    private static final FileTime MARK = FileTime.fromMillis(1_000);

    /** This cgroup keeps the mark, and so shows that the recording has begun. */
    private static final String BATCH_STEP = "step_batch";

    /** Begins the recording for an allocation, unless it has begun. */
    public void begin() {
        for (Path directory : job.directories()) {
            try {
                if (!isRecorded(directory)) {
                    Files.setLastModifiedTime(directory, MARK);
                    Files.setLastModifiedTime(directory.resolve(BATCH_STEP), MARK);
                }
            } catch (IOException e) {
                LOG.debug("the steps in {} are not recorded", directory, e);
            }
        }
    }

    private static boolean isRecorded(Path directory) {
        return directory.resolve(BATCH_STEP).toFile().lastModified() == MARK.toMillis();
    }

    /** Returns when a step has last begun or ended, in seconds since 1970; 0 if none is recorded. */
    public long lastChangeSeconds() {
        return job.directories().stream()
                        .filter(StepHistory::isRecorded)
                        .mapToLong(directory -> directory.toFile().lastModified())
                        .filter(millis -> millis > MARK.toMillis())
                        .max()
                        .orElse(0)
                / 1000;
    }
}
