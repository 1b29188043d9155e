package org.fulcrum.runtime.jobmanager.survey;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.wire.RecordCodec;
import org.junit.jupiter.api.Test;

/** Opens the records of jobs that earlier releases have stored. */
class EarlierJobsTest {
    /** A job as runtimes without Slurm have stored it. */
    public record EarlierJob(
            String id,
            String name,
            String command,
            int uid,
            String user,
            long startedMillis,
            long epoch,
            int firstPid,
            long firstStartTicks,
            int keeperPid) {}

    @Test
    void jobWithoutAnIdInSlurmOpens() throws IOException {
        EarlierJob earlier = new EarlierJob("j-a", "sim", "sh x", 5, "ann", 6, 1, 7, 8, 9);
        Job expected = new Job("j-a", "sim", "sh x", 5, "ann", 6, 1, 7, 8, 9, "");

        assertEquals(
                expected,
                RecordCodec.decode(Job.class, new FrameReader(RecordCodec.encode(EarlierJob.class, earlier))));
        assertEquals(expected, JobJson.GSON.fromJson(JobJson.GSON.toJson(earlier), Job.class));
    }

    @Test
    void partOfRelease03OpensFromTheListOfJobs() {
        String stored = """
                {"name":"n1","hostName":"n1","address":"10.0.0.1","prefixBits":24,"device":"eth0","mtu":1500,"processors":2}""";
        assertEquals(new Part("n1", "n1", "10.0.0.1", 24, "eth0", 1500, 2), JobJson.GSON.fromJson(stored, Part.class));
    }
}
