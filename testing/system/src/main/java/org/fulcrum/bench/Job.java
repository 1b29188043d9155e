package org.fulcrum.bench;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.fulcrum.lab.Lab;

/** A job of many processes on the nodes of a lab. All processes start at the same time. Not thread-safe. */
final class Job implements AutoCloseable {
    /** Timeout for the end of the last process. */
    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    private final Lab lab;
    private final List<Process> shells = new ArrayList<>();

    Job(Lab lab) {
        this.lab = lab;
    }

    /** Adds {@code count} processes with this command to the job. They run on one node and are managed by Fulcrum. */
    Job add(String node, int count, String command) throws IOException {
        String program = "fulcrum run -- " + command + " </dev/null & ";
        // The shell waits for the line "go", starts the processes, and waits for their end. The output of the processes
        // shows whether they succeeded.
        Process shell = lab.startCommand(
                node, "sh", "-c", "echo ready; read -r go; " + program.repeat(count) + "wait; echo all have ended");
        shells.add(shell);
        String ready = shell.inputReader().readLine();
        if (!"ready".equals(ready)) {
            throw new IOException("cannot start the job on " + node + ": " + ready);
        }
        return this;
    }

    /**
     * Starts all processes and waits for the last one.
     *
     * @param goodLine line that each process must print; empty if any output is allowed
     * @return duration of the job in seconds
     */
    double run(String goodLine) throws IOException, InterruptedException {
        long start = System.nanoTime();
        for (Process shell : shells) {
            BufferedWriter input = shell.outputWriter();
            input.write("go\n");
            input.flush();
        }
        for (Process shell : shells) {
            await(shell, goodLine);
        }
        return (System.nanoTime() - start) / 1e9;
    }

    private static void await(Process shell, String goodLine) throws IOException, InterruptedException {
        String line = shell.inputReader().readLine();
        while (line != null && !line.equals("all have ended")) {
            if (!goodLine.isEmpty() && !line.equals(goodLine)) {
                throw new IOException("a process of the job printed: " + line);
            }
            line = shell.inputReader().readLine();
        }
        if (line == null || !shell.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IOException("the job did not end: "
                    + new String(shell.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @Override
    public void close() {
        shells.forEach(Process::destroyForcibly);
    }
}
