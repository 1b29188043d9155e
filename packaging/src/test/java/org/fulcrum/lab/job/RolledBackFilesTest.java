package org.fulcrum.lab.job;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only a file system in an image can have old times of change. */
@SecondTier
@Tag("lab")
@Tag("runtime.job")
class RolledBackFilesTest {
    private static final String MOUNT = """
            mkdir -p /tmp/tree/rolled-back-j-a-6/part /tmp/tree/rolled-back-j-a-8/part /tmp/tree/other-8
            touch /tmp/tree/rolled-back-j-a-8/part/file
            chown -R nobody /tmp/tree/*
            mke2fs -q -t ext4 -d /tmp/tree /tmp/disk 8M
            for name in $(ls /tmp/tree); do
              debugfs -w -R "set_inode_field $name ctime @$(date -d "${name##*-} days ago" +%s)" /tmp/disk
            done
            mount -o loop /tmp/disk /mnt
            chmod 1777 /mnt
            """;

    @Test
    void nodeRemovesThemAfterSevenDays() {
        try (Lab lab = Lab.up("t-rolled-back", 1, Map.of(), List.of("n1: checkpoint.directory=/mnt"))) {
            NodeRuntime runtime = new NodeRuntime(lab, "n1");
            runtime.kill();
            lab.exec("n1", "sh", "-ec", MOUNT).requireSuccess();
            runtime.restartAfterEnd(List.of("n1"));
            Supplier<Object> names = () -> lab.exec("n1", "ls", "/mnt").text();
            Waits.until(
                    "only the old files are gone",
                    ScriptJob.TIMEOUT,
                    () -> names.get().equals("lost+found\nother-8\nrolled-back-j-a-6\n"),
                    names);
        }
    }
}
