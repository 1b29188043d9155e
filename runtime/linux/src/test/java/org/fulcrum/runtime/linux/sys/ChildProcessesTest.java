package org.fulcrum.runtime.linux.sys;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.abi.Nr;
import org.junit.jupiter.api.Test;

class ChildProcessesTest {
    private static final int PIPE2 = 293;
    private static final int O_CLOEXEC = 0x8_0000;
    private static final int PIPES = 10_000;
    private static final long PAUSE_NANOS = 20_000;
    private static final int POLLHUP = 0x10;

    private volatile boolean stopped;

    private void startChildrenUntilStopped() {
        while (!stopped) {
            try {
                ChildProcesses.start(new ProcessBuilder("/bin/true")).waitFor();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    @Test
    void closedPipeHangsUpWhileChildProcessesStart() throws InterruptedException {
        Thread starter = Thread.ofPlatform().daemon().start(this::startChildrenUntilStopped);
        NativeMemory pipeEnds = new NativeMemory(8);
        NativeMemory pollfd = new NativeMemory(8);
        int openPipes = 0;
        for (int i = 0; i < PIPES; i++) {
            Kernel.check(Kernel.call(PIPE2, pipeEnds.address(), O_CLOEXEC), "pipe2");
            LockSupport.parkNanos(PAUSE_NANOS);
            Descriptors.close(pipeEnds.getInt(4));
            ChildProcesses.awaitDescriptorsClosed();
            pollfd.putInt(0, pipeEnds.getInt(0));
            pollfd.putInt(4, 0);
            Kernel.call(Nr.POLL, pollfd.address(), 1, 0);
            openPipes += pollfd.getShort(6) == POLLHUP ? 0 : 1;
            Descriptors.close(pipeEnds.getInt(0));
        }
        stopped = true;
        starter.join();
        assertEquals(0, openPipes, "pipes without a hang-up after their write end was closed");
    }
}
