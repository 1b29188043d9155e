package org.fulcrum.runtime.linux.proc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.testing.Await;
import org.junit.jupiter.api.Test;

/** Tests the source of exit statuses for kernels before 6.15. */
class ProcConnectorTest {
    @Test
    void reportsStatusOfReapedProcess() throws Exception {
        Optional<ProcConnector> opened = ProcConnector.open();
        assumeTrue(opened.isPresent(), "containers have no proc connector");
        try (ProcConnector connector = opened.orElseThrow()) {
            int pid = (int) new ProcessBuilder("sh", "-c", "exit 7").start().pid();
            Map<Integer, Integer> statuses = new ConcurrentHashMap<>();
            Await.until("the end is reported", () -> {
                connector.read(statuses::put);
                return statuses.containsKey(pid);
            });

            assertEquals(7 << 8, statuses.get(pid));
        }
    }
}
