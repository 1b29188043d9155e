package org.fulcrum.lab.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.ToleratesLoad;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Moves a job between two clients of GlusterFS. Unlike the lab's own directories, each client has its own caches. */
@SecondTier
@ToleratesLoad
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.move")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JobsOnGlusterTest {
    private static final String SERVER = """
            volume brick
             type storage/posix
             option directory BRICK
            end-volume
            volume locks
             type features/locks
             subvolumes brick
            end-volume
            volume server
             type protocol/server
             option transport-type tcp
             option transport.socket.listen-port 24999
             option auth.addr.locks.allow *
             subvolumes locks
            end-volume
            """;
    private static final String CLIENT = """
            volume client
             type protocol/client
             option transport-type tcp
             option remote-host n3
             option remote-port 24999
             option remote-subvolume locks
            end-volume
            volume cache
             type performance/write-behind
             subvolumes client
            end-volume
            """;

    @Test
    void jobReadsWhatItHasWrittenOnTheOtherNode() throws IOException {
        try (Lab lab = Lab.up(
                "t-job-gluster", 3, Map.of(), List.of("n1: " + SharedFilesJob.STORE, "n2: " + SharedFilesJob.STORE))) {
            Path brick = Files.createDirectory(lab.stateDirectory().resolve("brick"));
            start(lab, "n3", SERVER.replace("BRICK", brick.toString()), "glusterfsd");
            for (String node : List.of("n1", "n2")) {
                // With long timeouts, each return counts as one within the usual second.
                start(lab, node, CLIENT, "glusterfs --attribute-timeout=60 --entry-timeout=60 /mnt");
            }
            lab.exec("n1", "chmod", "777", "/mnt").requireSuccess();
            SharedFilesJob.assertRightResults(lab, 9);
        }
    }

    private static void start(Lab lab, String node, String volumes, String command) throws IOException {
        Files.writeString(LabNode.of(lab, node).file("/tmp/volumes"), volumes);
        lab.exec(node, "sh", "-c", command + " -f /tmp/volumes -l /tmp/gluster.log -p /tmp/gluster.pid")
                .requireSuccess();
    }
}
