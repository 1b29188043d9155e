package org.fulcrum.runtime.linux.inventory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.junit.jupiter.api.Test;

class MemoryNeedTest {
    private static final long MIB = 1 << 20;

    /** Three workers share a table of 40 MiB with their parent. */
    private static final String POOL = """
            import os
            table = b'x' * (40 << 20)
            if all(os.fork() for _ in range(3)): print(flush=True)
            os.read(0, 1)
            """;

    @Test
    void poolIsRefusedOnlyIfItsCopiesExceedItsLimit() throws IOException {
        Process pool = new ProcessBuilder("/usr/bin/python3", "-c", POOL).start();
        try {
            assertEquals("", pool.inputReader().readLine());
            Set<Integer> members = new HashSet<>(ProcFs.children((int) pool.pid()));
            members.add((int) pool.pid());
            MemoryNeed need = MemoryNeed.of(members, 0);

            assertEquals(
                    Optional.of(Reason.Severity.BLOCKER),
                    need.finding(150 * MIB).map(Reason::severity));
            assertEquals(
                    Optional.of(Reason.Severity.WARNING),
                    need.finding(250 * MIB).map(Reason::severity));
            assertEquals(Optional.empty(), need.blocker(250 * MIB));
            assertTrue(MemoryNeed.of(members, 100 * MIB).blocker(250 * MIB).isPresent());
            assertEquals(Optional.empty(), need.finding(4_000 * MIB));
            assertEquals(Optional.empty(), need.finding(0));
            assertEquals(
                    Optional.empty(), MemoryNeed.of(Set.of((int) pool.pid()), 0).finding(50 * MIB));
        } finally {
            pool.getOutputStream().close();
        }
    }
}
