package org.fulcrum.runtime.linux.deputy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Ends the tracer directly after the freeze, as the death of the runtime would. */
@Timeout(60)
class FreezeCrashTest {
    private int pid;

    /** A shell is the program's parent, because this JVM would take the stops of its own child. */
    private Process start(String script, int nr) throws IOException {
        String source =
                "import ctypes, os, select\nlibc = ctypes.CDLL(None)\nos.write(2, b'%d\\n' % os.getpid())\n" + script;
        Process shell = new ProcessBuilder("sh", "-c", "/usr/bin/python3 -Suc \"$0\"; exit", source).start();
        pid = Integer.parseInt(shell.errorReader().readLine());
        HomeProcessTest.awaitCall(pid, nr);
        return shell;
    }

    @Test
    void waitContinuesIfTracerEndsBeforeFirstRecord() throws Exception {
        Process program = start("""
                epoll = select.epoll()
                epoll.register(0, select.EPOLLIN)
                print(libc.epoll_wait(epoll.fileno(), ctypes.create_string_buffer(12), 1, -1))
                """, Nr.EPOLL_WAIT);
        try {
            HomeProcess.freeze(pid).close();
            program.getOutputStream().close();
            assertEquals("1", program.inputReader().readLine());
        } finally {
            program.descendants().forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void writeIsCompletedIfTracerEndsBeforeCapture(@TempDir Path directory) throws Exception {
        Process program = start("libc.write(1, bytes(1 << 20), 1 << 20)", Nr.WRITE);
        try {
            Await.until("the pipe is full", () -> available(program) >= 1 << 15);
            Path file = directory.resolve("record");
            Holder record = new Holder(file);
            HomeProcess.freeze(pid, record).close();
            HomeProcess.restore(pid, Holder.readRecord(file), record);
            assertEquals(1 << 20, program.getInputStream().readAllBytes().length);
        } finally {
            program.descendants().forEach(ProcessHandle::destroyForcibly);
        }
    }

    private static int available(Process program) {
        try {
            return program.getInputStream().available();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
