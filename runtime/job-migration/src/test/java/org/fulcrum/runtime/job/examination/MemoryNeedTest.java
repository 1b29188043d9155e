package org.fulcrum.runtime.job.examination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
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
    void workersOfAPoolAreHeirsAndNeedNoCopies() throws IOException {
        Process pool = new ProcessBuilder("/usr/bin/python3", "-c", POOL).start();
        try {
            assertEquals("", pool.inputReader().readLine());
            Set<Integer> members = new HashSet<>(ProcFs.children((int) pool.pid()));
            members.add((int) pool.pid());
            MemoryNeed need = MemoryNeed.of(members);
            Set<Integer> workers = Set.copyOf(ProcFs.children((int) pool.pid()));

            assertEquals(workers, need.heirs());
            assertTrue(need.savedBytes() >= 3 * 40 * MIB, need.toString());
            assertEquals(Optional.empty(), need.warning());
            assertEquals(Optional.empty(), need.blocker(50 * MIB, 60 * MIB));
            assertEquals(Optional.empty(), need.blocker(70 * MIB, 0));
            assertTrue(need.blocker(70 * MIB, 60 * MIB).isPresent());
            assertEquals(new MemoryNeed(Set.of(), 0, 0), MemoryNeed.of(Set.of((int) pool.pid())));
        } finally {
            pool.getOutputStream().close();
        }
    }
}
