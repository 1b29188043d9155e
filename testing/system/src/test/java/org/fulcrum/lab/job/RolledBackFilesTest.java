package org.fulcrum.lab.job;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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
            mke2fs -q -t ext4 /tmp/disk 64M
            mount -o loop /tmp/disk /mnt
            chmod 1777 /mnt
            install -d -o nobody /mnt/work /mnt/rolled-back-j-unsealed
            """;

    private static final String TWO_ROLLBACKS = """
            cd /mnt/work
            setpriv --reuid=nobody --regid=nogroup --clear-groups fulcrum run --protect 1h --protect-except runs -- \
              sh -c 'echo >new; echo >>runs; [ $(wc -l <runs) = 3 ] || sleep 200' </dev/null >/dev/null 2>&1 &
            for run in 1 2; do
              until [ -e runs ] && [ $(wc -l <runs) = $run ]; do sleep 0.1; done
              pkill -KILL --oldest --exact fulcrum-keeper
            done
            wait $!
            """;

    /** Prints the one directory that is younger than 7 days. */
    private static final String AGE = """
            set -- $(ls /mnt | grep rolled-back | grep -v unsealed)
            until umount /mnt; do sleep 0.1; done
            age() { debugfs -w -R "set_inode_field $1 ctime @$(date -d "$2 days ago" +%s)" /tmp/disk >&2; }
            age $1 6; age ${2:?} 8; age rolled-back-j-unsealed 8
            mount -o loop /tmp/disk /mnt
            echo $1
            """;

    @Test
    void nodeRemovesThemAfterSevenDays() {
        try (Lab lab = Lab.up("t-rolled-back", 1, Map.of(), List.of("n1: checkpoint.directory=/mnt"))) {
            NodeRuntime runtime = new NodeRuntime(lab, "n1");
            lab.exec("n1", ScriptJob.TIMEOUT, "sh", "-ec", MOUNT + TWO_ROLLBACKS)
                    .requireSuccess();
            runtime.kill();
            String young = lab.exec("n1", "sh", "-ec", AGE).requireSuccess().strip();
            runtime.restartAfterEnd(List.of("n1"));
            Supplier<Object> names = () -> lab.exec("n1", "ls", "/mnt")
                    .text()
                    .lines()
                    .filter(name -> name.startsWith("rolled-back"))
                    .collect(Collectors.toSet());
            Waits.until(
                    "only the old files of a rollback are gone",
                    ScriptJob.TIMEOUT,
                    () -> names.get().equals(Set.of(young, "rolled-back-j-unsealed")),
                    names);
        }
    }
}
