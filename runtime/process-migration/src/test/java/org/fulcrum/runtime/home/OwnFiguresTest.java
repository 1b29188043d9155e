package org.fulcrum.runtime.home;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.StandardCharsets;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.junit.jupiter.api.Test;

/**
 * Combines files of /proc from the body and the deputy of a process that is away. The contents are shortened files of
 * Linux 6.18.
 */
class OwnFiguresTest {
    @Test
    void statHasTimesOfBodyAndParentAtHome() {
        String home = "70 (a (b) c) S 12 13 14 1025 15 4 5 0 6 0 110 20 7 8 20 0 9 0 4711 100 3 99\n";
        String body = "70 (a) R 1 0 0 0 -1 4 900 0 6 0 50 2 0 0 25 5 4 0 10 2000000 300 99\n";
        assertEquals(
                "70 (a (b) c) R 12 13 14 1025 15 4 900 0 6 0 50 2 7 8 25 5 3 0 4711 2000000 300 99\n",
                OwnFigures.stat(body, home));
    }

    /** The stat of another process shows its addresses only to root. */
    @Test
    void otherFileUnderThePathOfTheStatusIsRefused() {
        try (DescriptorPool pool = new DescriptorPool()) {
            int stat = pool.add(Descriptors.openForReading("/proc/self/stat"));
            byte[] body = "Threads:\t2\n".getBytes(StandardCharsets.US_ASCII);

            KernelException refusal =
                    assertThrows(KernelException.class, () -> OwnFigures.contents("/proc/7/status", stat, body));
            assertEquals(Errno.EACCES, refusal.errno());
        }
    }

    @Test
    void statusHasMemoryAndThreadsOfBody() {
        String home = "Name:\tworker\nState:\tS (sleeping)\nPPid:\t12\nVmRSS:\t     120 kB\nThreads:\t9\nSigBlk:\tff\n";
        String body = "Name:\tw\nState:\tR (running)\nPPid:\t1\nVmRSS:\t    9000 kB\nThreads:\t4\nSigBlk:\t00\n";
        assertEquals(
                "Name:\tworker\nState:\tR (running)\nPPid:\t12\nVmRSS:\t    9000 kB\nThreads:\t3\nSigBlk:\t00\n",
                OwnFigures.status(body, home));
    }
}
