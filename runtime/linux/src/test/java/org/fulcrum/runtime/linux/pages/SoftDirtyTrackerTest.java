package org.fulcrum.runtime.linux.pages;

import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.platform.Vma;
import org.junit.jupiter.api.Test;

class SoftDirtyTrackerTest {
    private final int pid = (int) ProcessHandle.current().pid();

    private long trackedBytes() throws IOException {
        List<Vma> stack = ProcFs.mappings(pid).stream().filter(Vma::stack).toList();
        try (WriteTracker tracker = new SoftDirtyTracker(pid)) {
            return tracker.restart(stack, _ -> false).existing().bytes();
        }
    }

    @Test
    void programThatCanClearItsOwnBitsIsNotTracked() throws IOException {
        assertNotEquals(0, trackedBytes());
        try (DescriptorPool pool = new DescriptorPool()) {
            assertTrue(pool.add(Descriptors.open("/proc/self/clear_refs", O_WRONLY, 0)) >= 0);
            assertEquals(0, trackedBytes());
        }
    }

    @Test
    void programThatHasClearedItsBitsHasNoUnwrittenPages() throws IOException {
        List<Vma> stack = ProcFs.mappings(pid).stream().filter(Vma::stack).toList();
        try (WriteTracker tracker = new SoftDirtyTracker(pid)) {
            assertNotEquals(0, tracker.restart(stack, _ -> false).existing().bytes());

            Files.writeString(Path.of("/proc/self/clear_refs"), "4");

            assertEquals(0, tracker.read(stack).unwritten().bytes());
        }
    }
}
