package org.fulcrum.lab.job;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.fulcrum.lab.GlusterVolume;
import org.fulcrum.lab.Lab;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Moves a job between two clients of GlusterFS. Unlike the lab's own directories, each client has its own caches. */
@SecondTier
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.move")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JobsOnGlusterTest {
    @Test
    void jobReadsWhatItHasWrittenOnTheOtherNode() throws IOException {
        try (Lab lab = Lab.up(
                "t-job-gluster", 3, Map.of(), List.of("n1: " + SharedFilesJob.STORE, "n2: " + SharedFilesJob.STORE))) {
            GlusterVolume volume = new GlusterVolume(lab);
            for (String node : List.of("n1", "n2")) {
                // With long timeouts, each return counts as one within the usual second.
                volume.mount(node, "--attribute-timeout=60 --entry-timeout=60");
            }
            SharedFilesJob.assertRightResults(lab, 9);
        }
    }
}
