package org.fulcrum.lab.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Lab.CommandResult;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests invalid requests, and programs that cannot move. Each refusal names its cause, and the program continues. */
@SecondTier
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.move")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RefusedMovesTest {

    private final Lab lab;

    RefusedMovesTest(Lab lab) {
        this.lab = lab;
    }

    private static void assertRefused(CommandResult result, String reason) {
        assertEquals(1, result.status(), result.errors());
        assertTrue(result.errors().contains(reason), "'" + result.errors() + "' should contain '" + reason + "'");
    }

    @Test
    void unknownPidIsRefused() {
        assertRefused(lab.fulcrum("n1", "migrate", "999999", "n2"), "999999");
        assertRefused(lab.fulcrum("n1", "adopt", "999999"), "999999");
    }

    @Test
    void processOfAnotherUserCannotBeMovedOrAdopted() throws IOException {
        try (Counter counter = Counter.withMemory(lab, FaultScene.SMALL_BYTES)) {
            String pid = String.valueOf(counter.pid());
            String[] commands = {"migrate " + pid + " n2", "adopt " + pid};
            for (String command : commands) {
                CommandResult result = lab.exec(
                        "n1",
                        "setpriv",
                        "--reuid=65534",
                        "--regid=65534",
                        "--clear-groups",
                        "sh",
                        "-c",
                        "fulcrum " + command);
                assertRefused(result, "belongs to");
            }
            counter.assertCounts();
            counter.assertAt("n1");
        }
    }

    @Test
    void moveToUnknownNodeIsRefused() throws IOException {
        try (Counter counter = Counter.withMemory(lab, FaultScene.SMALL_BYTES)) {
            counter.assertMoveFails("n77", "n77");
            counter.assertEndsNormally();
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "shared file, a writable shared mapping of /tmp/shared, "
                        + "\"import mmap; f = open('/tmp/shared', 'w+b'); f.truncate(4096); m = mmap.mmap(f.fileno(), 4096)\"",
                "process pool, Python's process pools, "
                        + "\"import multiprocessing; s = multiprocessing.Semaphore(); ends = os.pipe(); os.fork() or (os.close(ends[1]), os.read(ends[0], 1), os._exit(0))\"",
                "memory shared with a child, is shared with process, "
                        + "\"import mmap; m = mmap.mmap(-1, 4096); ends = os.pipe(); os.fork() or (os.close(ends[1]), os.read(ends[0], 1), os._exit(0))\"",
                "io_uring, io_uring, "
                        + "\"import ctypes; r = ctypes.CDLL(None).syscall(425, 4, ctypes.create_string_buffer(120)); assert r > 2\"",
                "device, the device /dev/zero is mapped, "
                        + "\"import mmap; f = open('/dev/zero', 'rb'); m = mmap.mmap(f.fileno(), 4096, flags=mmap.MAP_PRIVATE, prot=mmap.PROT_READ)\"",
            })
    void moveOfProgramWithUnsupportedResourceIsRefused(String resource, String reason, String preparation)
            throws IOException {
        try (Counter counter = new Counter(lab, preparation)) {
            counter.assertMoveFails("n2", reason);
            assertEquals(
                    1,
                    NodeRuntime.logLines(lab, "n1").stream()
                            .filter(line -> line.matches(".*\\b" + counter.pid() + " -> n2.*"))
                            .count(),
                    "one log line: " + resource);
            counter.assertEndsNormally();
        }
    }

    @Test
    void moveOfStoppedProcessIsRefused() throws IOException {
        try (Counter counter = Counter.withMemory(lab, FaultScene.SMALL_BYTES)) {
            counter.stop();
            assertRefused(counter.migrate("n2"), "is stopped");
            counter.signal("CONT");
            counter.assertEndsNormally();
        }
    }

    /**
     * The program only calls pause(2) in a loop, so it needs no 32-bit library. Some kernels cannot run 32-bit
     * programs. They refuse to start this one.
     */
    @Test
    void moveOf32BitProgramIsRefused() throws IOException {
        lab.exec(
                        "n1",
                        "sh",
                        "-c",
                        "echo 'void _start(void) { for (;;) __asm__(\"int $0x80\" : : \"a\"(29)); }' >/tmp/p.c"
                                + " && gcc -m32 -nostdlib -static -o /tmp/p32 /tmp/p.c")
                .requireSuccess();
        if (!runs32Bits()) {
            CommandResult result = lab.exec("n1", "fulcrum", "run", "--", "/tmp/p32");
            assertEquals(126, result.status(), result::errors);
            assertTrue(result.errors().contains("/tmp/p32: Exec format error"), result::errors);
            return;
        }
        Process program = lab.startCommand("n1", "sh", "-c", "echo $$; exec fulcrum run -- /tmp/p32");
        String pid = program.inputReader().readLine();
        try {
            lab.exec("n1", "timeout", "60", "sh", "-c", "until grep -q p32 /proc/" + pid + "/comm; do :; done")
                    .requireSuccess();
            assertRefused(lab.fulcrum("n1", "migrate", pid, "n2"), "is a 32-bit program");
        } finally {
            assertEquals(0, lab.exec("n1", "kill", "-9", pid).status(), "the program has ended before it was killed");
        }
    }

    private boolean runs32Bits() {
        String start = "import os; os.posix_spawn('/tmp/p32', ['p32'], {})";
        return lab.exec("n1", "sh", "-c", "/usr/bin/python3 -c \"" + start + "\" && pkill p32")
                        .status()
                == 0;
    }
}
