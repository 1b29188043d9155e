package org.fulcrum.runtime.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which files of /proc would describe the deputy instead of the program. */
class ProcSelfFilesTest {
    private static final int PID = 4711;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/proc/self/maps",
                "/proc/self//status",
                "/proc/self/cmdline",
                "/proc/thread-self/stat",
                "/proc/4711/smaps",
                "/proc/self/fd",
                "/proc/4711/fdinfo/",
                "/proc/self/task/4712/status",
                "/proc/4711/task/4711/stat"
            })
    void filesThatWouldDescribeDeputyAreRecognized(String path) {
        assertTrue(ProcSelfFiles.describesDeputy(path, PID));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "/proc",
                "/proc/self",
                "/proc/stat",
                "/proc/4712/maps",
                "/proc/self/fd/3",
                "/proc/self/comm",
                "/proc/self/task/4712/comm",
                "/proc/self/task/4711/fd/status",
                "/proc/self/mountinfo",
                "/home/proc/self/maps",
                "proc/self/maps"
            })
    void otherFilesCanBeReadAtHome(String path) {
        assertFalse(ProcSelfFiles.describesDeputy(path, PID));
    }

    /** A server that checks its memory usage each second must not return home for that. */
    @Test
    void filesWithStatisticsAreProvidedByHost() {
        for (String path : new String[] {"/proc/self/stat", "/proc/4711/task/4712/schedstat"}) {
            assertTrue(ProcSelfFiles.isProvidedByHost(path), path);
        }
        assertFalse(ProcSelfFiles.isProvidedByHost("/proc/self/maps"));
        assertEquals(4712, ProcSelfFiles.tid("/proc/4711/task/4712/schedstat"));
        assertEquals(0, ProcSelfFiles.tid("/proc/4711/schedstat"));
    }
}
