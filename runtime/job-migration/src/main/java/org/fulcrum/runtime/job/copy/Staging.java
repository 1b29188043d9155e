package org.fulcrum.runtime.job.copy;

import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.job.family.EarlyProcesses;
import org.fulcrum.runtime.job.image.JobImage;
import org.fulcrum.runtime.job.scratch.ArrivedFile;
import org.fulcrum.runtime.linux.memory.StagedMemory;

/**
 * What a new home has of a job before its image; the counterpart of a {@link HeadStart}. A builder takes it over.
 *
 * @param processes the keeper and the processes that exist already
 * @param memories the pages of these processes, by their pids in the job
 * @param files descriptors of the runtime for the files that have their contents, by their indexes in the image
 * @param scratch the scratch files that have their contents, by their paths
 */
public record Staging(
        Optional<EarlyProcesses> processes,
        Map<Integer, StagedMemory> memories,
        Map<Integer, Integer> files,
        Map<String, ArrivedFile> scratch)
        implements JobBuilder.StagingSource {
    /** The image has everything. */
    public static final Staging NONE = new Staging(Optional.empty(), Map.of(), Map.of(), Map.of());

    @Override
    public Staging stagingFor(JobImage image) {
        return this;
    }
}
