package org.fulcrum.runtime.jobmanager;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.move.JobTransport;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moves jobs that have asked for protection, but have not got it. */
class UnguardedJobsTest {
    private static final Job JOB = new Job("j-test", "", "", 1000, "", 0, 1, 0, 0, 0, "");

    @ParameterizedTest
    @CsvSource({"true, LOAD, false, ''", "true, DRAIN, true, job-unprotected", "false, LOAD, true, ''"})
    void jobThatMayStillGetItsProtectionLeavesOnlyWithAWarning(
            boolean isRepeated, MoveCause cause, boolean moves, String warning, @TempDir Path directory)
            throws OperatorException {
        UnguardedJobs jobs = new UnguardedJobs(directory);
        jobs.put(new UnguardedJobs.Request(JOB.id(), new Protection(1_000, List.of()), "no room", isRepeated));
        JobTransport transport = jobs.transportOf(JOB, new ScriptedJobMoves());
        JobMoves.Options options = new JobMoves.Options(false, false, MoveTiming.DEFAULT, cause);
        List<String> codes = new ArrayList<>();

        assertEquals(moves, transport.explain(JOB, Optional.of("n2"), options).possible());
        assertEquals(
                moves,
                transport
                        .move(JOB, "n2", options, reason -> codes.add(reason.code()))
                        .succeeded());
        assertEquals(warning, String.join(" ", codes));
    }
}
