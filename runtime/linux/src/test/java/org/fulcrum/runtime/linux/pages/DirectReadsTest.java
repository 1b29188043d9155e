package org.fulcrum.runtime.linux.pages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectReadsTest {
    @Test
    void onlyKnownFileSystemsCountAsCached() {
        String mounts = """
                21 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw
                22 21 0:40 / /lustre rw - lustre 10.0.0.1@tcp:/fs rw
                23 21 0:41 / /ext4 rw - fuse.sshfs ext4 rw
                24 21 0:42 / /home rw shared:2 master:3 - nfs4 server:/home rw
                """;

        assertEquals(Set.of(21L, 24L), DirectReads.cachedMounts(mounts));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            socket.socket(), socket.socketpair(), os.eventfd(0), os.memfd_create('a'), open('/proc/stat') # false
            os.open('/sys/kernel', os.O_RDONLY)                                                         # true
            """)
    void processNeedsAStopOnlyWithAnUnknownKindOfFile(String files, boolean needsStop) throws IOException {
        Process process = new ProcessBuilder(
                        "/usr/bin/python3",
                        "-c",
                        "import os, socket; files = " + files + "; print(flush=True); os.read(0, 1)")
                .start();
        try {
            assertEquals("", process.inputReader().readLine());

            assertEquals(needsStop, DirectReads.arePossible((int) process.pid()));
        } finally {
            process.getOutputStream().close();
        }
    }
}
