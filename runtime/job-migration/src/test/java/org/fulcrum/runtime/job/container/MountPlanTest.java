package org.fulcrum.runtime.job.container;

import static org.fulcrum.runtime.abi.ProcessFlags.MS_NOSUID;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_RDONLY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MountPlanTest {
    private static final String JOB = """
        1 0 8:1 / / rw - ext4 /dev/a rw
        2 1 0:5 /export /home rw,nosuid shared:1 - nfs4 server:/export rw
        3 1 0:6 / /proc rw - proc proc rw
        """;
    private static final String ROOT = "11 10 8:1 / / ro - ext4 /dev/a rw\n";

    @Test
    void planLeavesOutCoveredMountsAndThoseThatComeWithTheirParent() {
        MountPlan plan = plan(ROOT + """
        12 11 0:5 /export /home ro,nosuid - nfs4 server:/export rw
        13 11 0:6 / /proc ro - proc proc rw
        14 13 0:7 / /proc rw - proc proc rw
        15 14 0:7 /sys /proc/sys ro - proc proc rw
        16 11 0:5 /export/my\\040work /mnt rw,nosuid - nfs4 server:/export rw
        17 11 0:8 / /tmp rw - tmpfs tmpfs rw,size=4k,uid=5
        """, JOB, Optional.empty());
        assertEquals(
                List.of(
                        new Container.Mount(Container.Kind.BIND, "", "", MS_RDONLY, MS_RDONLY),
                        new Container.Mount(Container.Kind.PROC, "/proc", "", 0, 0),
                        new Container.Mount(Container.Kind.INNER_BIND, "/proc/sys", "/proc/sys", MS_RDONLY, 0),
                        new Container.Mount(Container.Kind.BIND, "/mnt", "/home/my work", MS_NOSUID, 0),
                        new Container.Mount(Container.Kind.TMPFS, "/tmp", "size=4k", 0, 0)),
                plan.mounts());
        assertEquals("/home/a", MountPlan.sourceOf(plan.mountOf(12).orElseThrow(), "/home/a"));
        assertEquals("/home/my work/a", MountPlan.sourceOf(plan.mountOf(16).orElseThrow(), "/mnt/a"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0:9 / /mnt ro - fuse.squashfuse image ro",
                "0:5 /other /mnt rw - nfs4 server:/other rw",
                "8:1 /tmp/passwd//deleted /mnt rw - ext4 /dev/a rw",
                "8:1 /home/covered /mnt rw - ext4 /dev/a rw"
            })
    void mountThatTheJobCannotReachIsRefused(String line) {
        assertTrue(String.valueOf(assertThrows(
                                IllegalArgumentException.class,
                                () -> plan(ROOT + "12 11 " + line, JOB, Optional.empty()))
                        .getMessage())
                .endsWith("at /mnt/"));
    }

    @Test
    void apptainerGetsItsRootAndItsGeneratedFilesFromTheSession() {
        String mounts = """
            11 10 0:47 / / rw - overlay overlay ro,lowerdir=/s/overlay-lowerdir:/s/rootfs,redirect_dir=nofollow
            12 11 0:45 /etc/passwd /etc/passwd rw - tmpfs tmpfs rw,size=4k,uid=5
            13 11 0:45 / /s rw - tmpfs tmpfs rw,size=4k,uid=5
            14 13 0:46 / /s/rootfs ro - fuse.squashfuse_ll image ro
            """;
        MountPlan plan = plan(mounts, JOB, Optional.of("0:45"));

        assertEquals(
                List.of(
                        new Container.Mount(Container.Kind.SESSION, "", "/final", 0, 0),
                        new Container.Mount(Container.Kind.SESSION, "/etc/passwd", "/etc/passwd", 0, 0)),
                plan.mounts());
        assertEquals("size=4k", plan.sessionOptions());
        for (String layer : List.of("/s/rootfs,upperdir=/u,", "/s/rootfs:/s/further,")) {
            assertThrows(
                    IllegalArgumentException.class,
                    () -> plan(mounts.replace("/s/rootfs,", layer), JOB, Optional.of("0:45")));
        }
    }

    @Test
    void layersOfApptainerKeepTheirPathsOverSeveralMigrations() {
        String job = "1 1 8:1 / / rw - ext4 disk rw\n";
        String starter =
                job + "2 1 0:45 / /s rw - tmpfs tmpfs rw\n3 2 8:1 /home/env /s/overlay-images/0 ro - ext4 disk rw";
        String root = "11 10 0:47 / / rw - overlay overlay rw,";
        Overlay expected = new Overlay(List.of("/home/env/upper"), true, ",xino=on");
        String original = "lowerdir=/s/overlay-images/0/upper:/s/overlay-lowerdir:/s/rootfs,upperdir=/s/tmpfs/upper,"
                + "workdir=/s/tmpfs/work,uuid=null,xino=on";

        for (String options : List.of(original, expected.mountOptions("/tmp"))) {
            MountPlan plan = new MountPlan(
                    new MountTable(root + options),
                    new MountTable(job),
                    Optional.of("0:45"),
                    new MountTable(starter).all());
            assertEquals(Optional.of(expected), plan.overlay(), options);
            assertEquals(expected.directories(), plan.sources());
        }
        assertThrows(IllegalArgumentException.class, () -> plan(root + original, job, Optional.of("0:45")));
    }

    private static MountPlan plan(String ofContainer, String ofJob, Optional<String> sessionDevice) {
        return new MountPlan(new MountTable(ofContainer), new MountTable(ofJob), sessionDevice, List.of());
    }
}
