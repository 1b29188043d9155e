package org.fulcrum.runtime.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobStreamsTest {
    private static final Map<String, String> VARIABLES = Map.of(
            "SLURM_JOB_ID", "12",
            "SLURM_ARRAY_JOB_ID", "9",
            "SLURM_ARRAY_TASK_ID", "3",
            "SLURM_JOB_USER", "ann",
            "SLURM_JOB_NAME", "$1",
            "SLURMD_NODENAME", "n1");

    @ParameterizedTest
    @CsvSource({
        "out, /home/%j/out",
        "/logs/%u/%x-%j, /logs/ann/$1-12",
        "%A/%3a/%N.%s.%2t, /home/%j/9/003/n1.batch.00",
        "/%%j/%q/%99J, /%j/%q/0000000012",
        "/a\\%j/%j, /a%j/%j"
    })
    void patternsAreExpandedAsInSlurm(String name, String path) {
        assertEquals(path, new JobStreams("/home/%j", "", "", "").pathOf(name, key -> VARIABLES.getOrDefault(key, "")));
    }

    /** From release 24.05 on, squeue prints this text for a stream without a name. */
    @Test
    void errorsWithoutANameFollowTheOutput() {
        JobStreams streams =
                SlurmJob.of(Map.of("STDOUT", "out", "STDERR", "(null)")).streams();
        assertEquals(List.of("out", "out"), List.of(streams.outputOrDefault(), streams.errorOrOutput()));
    }
}
