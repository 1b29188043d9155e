package org.fulcrum.runtime.slurm.requeue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrologDirectoriesTest {
    @ParameterizedTest
    @CsvSource({
        "/tmp/job.216, /tmp/job.220, true",
        "/tmp/job.216, /tmp/job.2160, true",
        "/tmp/job.216, /tmp/job.216, false",
        "/tmp/job.216, /tmp/job.220.log, false",
        "/tmp/job.216, /tmp/part.220, false",
        "/scratch/ann/216.0/tmp, /scratch/ann/7.0, true",
        "/tmp/job.1216, /tmp/job.1220, false",
        "/tmp, /tmp/220, false",
        "'', /tmp/220, false"
    })
    void directoryOfAnotherJobDiffersOnlyInTheId(String temporary, String path, boolean isOfOtherJob) {
        assertEquals(
                isOfOtherJob, PrologDirectories.ofOtherJobs(temporary, "216").test(path));
    }
}
