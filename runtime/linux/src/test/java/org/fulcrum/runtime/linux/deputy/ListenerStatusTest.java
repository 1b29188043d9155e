package org.fulcrum.runtime.linux.deputy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.fulcrum.runtime.linux.proc.Signals;
import org.junit.jupiter.api.Test;

class ListenerStatusTest {
    private static final int SIGTERM = 15;
    private static final int SIGURG = 23;

    private static long readPendingSignals(ListenerStatus status) {
        status.read();
        return status.pendingSignalMask();
    }

    @Test
    void pendingSignalsOfProcessAreReported() throws IOException, InterruptedException {
        String script = "import signal, sys; signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGURG, signal.SIGTERM});"
                + "print('ready', flush=True); sys.stdin.read()";
        Process program = new ProcessBuilder("/usr/bin/python3", "-c", script).start();
        assertEquals("ready", program.inputReader().readLine());
        int pid = (int) program.pid();
        try (ListenerStatus status = new ListenerStatus(pid)) {
            assertEquals(0, readPendingSignals(status));
            Signals.send(pid, SIGTERM);
            assertEquals(Signals.bit(SIGTERM), readPendingSignals(status));
            Signals.send(pid, SIGURG);
            assertEquals(Signals.bit(SIGTERM) | Signals.bit(SIGURG), readPendingSignals(status));
            program.destroyForcibly().waitFor();
            assertEquals(0, readPendingSignals(status));
        }
    }
}
