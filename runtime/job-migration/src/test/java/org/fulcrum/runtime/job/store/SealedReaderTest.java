package org.fulcrum.runtime.job.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.image.Entries;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.platform.JobUser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Needs root, because an agent reads the file. */
@Tag("lab")
class SealedReaderTest {
    /** Never change the file. */
    @Test
    void version1Opens() throws IOException {
        Path bin = Path.of("target", "sealed-reader").toAbsolutePath();
        Agent.Programs programs = Agent.Programs.unpack(bin);
        StoredJob label = Labels.open(LabelsTest.version1(), LabelsTest.NAME, LabelsTest.KEYS)
                .job();
        String path = Path.of("src/test/resources/stored-job-1/image")
                .toAbsolutePath()
                .toString();

        try (UserAgent agent = new UserAgent(Agent.start(programs), new JobUser(0, 0, List.of()), 0);
                SealedReader reader = new SealedReader(agent, path, label.seal(), _ -> {})) {
            assertEquals(
                    new FileVersions(
                            List.of(new FileVersions.Version("/a", 1, 2, false, 0, 0, false, false, false, "")),
                            List.of()),
                    NumberedCodec.decode(FileVersions.class, reader.readRecord(FileVersions.ENTRY)));
            assertArrayEquals(new byte[9_000], reader.readRecord(Entries.DESCRIPTION));
            assertThrows(JobRefused.class, () -> reader.readRecord(Entries.process(7)));
        }
    }
}
