package org.fulcrum.lab.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.fulcrum.lab.GlusterVolume;
import org.fulcrum.lab.Lab;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.ToleratesLoad;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client of GlusterFS that writes a file keeps its cached pages, even if another client has just changed them. */
@SecondTier
@ToleratesLoad
@Tag("lab")
@Tag("runtime.job")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PartsOnGlusterTest {
    /** The second part has not read the file before, so without protection it has no old bytes in its cache. */
    private static final String TAKE_TURNS = """
            set -e
            cat >second.py <<'END'
            import os, sys
            table = os.open("/mnt/table", os.O_RDWR)
            for line in sys.stdin:
                os.pwrite(table, b"second", 150_000)
                os.fsync(table)
                print(open("/mnt/table").read(5) if line == "read\\n" else "", flush=True)
            END
            coproc SECOND { ssh n2 python3 $PWD/second.py; }
            second() { echo $1 >&${SECOND[1]}; read -r answer <&${SECOND[0]}; }
            second write; touch ready
            until [ -e go ]; do sleep 0.05; done
            second write
            printf first | dd of=/mnt/table conv=notrunc,fsync status=none
            second read; echo $answer
            """;

    @Test
    void checkpointLeavesNoPagesThatHideTheWritesOfAnotherPart() throws IOException {
        try (Lab lab = Lab.up("t-parts-gluster", 2)) {
            GlusterVolume volume = new GlusterVolume(lab);
            for (String node : List.of("n1", "n2")) {
                volume.mount(node, "--entry-timeout=0 --attribute-timeout=0");
            }
            lab.exec("n1", "sh", "-ec", "printf stale >$0; truncate -s 200000 $0; chown nobody $0", "/mnt/table")
                    .requireSuccess();
            try (PartsJob job = new PartsJob(lab, "n1", "--nodes n1,n2 --protect 1h", TAKE_TURNS)) {
                job.awaitFile("ready");
                job.awaitProtected();
                job.checkpoint();
                assertEquals("first", job.finish());
            }
        }
    }
}
