package org.fulcrum.runtime.slurm.requeue;

import static org.fulcrum.runtime.abi.StatLayout.S_IFIFO;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.abi.Nr;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrologDirectoriesTest {
    /** Needs root, to give the link to a user. */
    @Test
    @Tag("lab")
    void linkOfTheUserIsNotListed(@TempDir Path base) throws IOException {
        Path ofNode = Files.createDirectories(base.resolve("node/job.216"));
        Path ofJob = Files.createDirectories(base.resolve("files/job.216"));
        Path link = Files.createSymbolicLink(base.resolve("link"), base.resolve("files"));
        Files.setAttribute(link, "unix:uid", 61_001, LinkOption.NOFOLLOW_LINKS);
        PrologDirectories real = PrologDirectories.of(Map.of(base + "/node", base + "/files"));
        PrologDirectories linked = PrologDirectories.of(Map.of(base + "/node", link.toString()));
        Files.delete(ofNode);

        assertEquals(List.of(ofJob.toString()), real.removable());
        assertEquals(List.of(), linked.removable());
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void pipeInPlaceOfADirectoryDoesNotBlock(@TempDir Path base) throws IOException {
        RUNTIME.require("mkfifo", Nr.MKNOD, base + "/pipe", S_IFIFO | 0600, 0);
        Files.createDirectories(base.resolve("job/files"));

        assertEquals(
                List.of(base + "/job"),
                PrologDirectories.emptyOnes(Map.of("/tmp", base + "/pipe", "/var/tmp", base + "/job/files")));
    }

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
