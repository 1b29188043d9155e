package org.fulcrum.runtime.jobmanager;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A real shell that runs the lines of a test. */
final class Shell implements AutoCloseable {
    private final Process process = new ProcessBuilder("sh").start();
    private final List<ProcessHandle> started = new ArrayList<>();

    Shell() throws IOException {}

    int pid() {
        return (int) process.pid();
    }

    void run(String line) throws IOException {
        process.outputWriter().append(line).append('\n').flush();
    }

    /** Runs a line that prints the pid of a new process, and returns this pid. */
    int start(String line) throws IOException {
        run(line);
        int pid = Integer.parseInt(process.inputReader().readLine());
        ProcessHandle.of(pid).ifPresent(started::add);
        return pid;
    }

    @Override
    public void close() {
        started.forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
