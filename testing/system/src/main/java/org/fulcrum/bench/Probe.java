package org.fulcrum.bench;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Lab;

/** A running probe program in the lab. Closing this object kills the program. Not thread-safe. */
final class Probe implements AutoCloseable {
    private final Lab lab;
    private final String node;
    private final int pid;
    private final BufferedReader lines;
    private final BufferedWriter input;

    private Probe(Lab lab, String node, String command) throws IOException {
        this.lab = lab;
        this.node = node;
        Process process = lab.startCommand(node, "sh", "-c", "echo $$; exec " + command);
        lines = process.inputReader();
        input = process.outputWriter();
        pid = Integer.parseInt(line());
    }

    /** Starts a probe program that Fulcrum manages. */
    static Probe managed(Lab lab, String node, String arguments) throws IOException {
        return new Probe(lab, node, "fulcrum-run -- probe " + arguments);
    }

    /** Starts another program that reads and prints lines as the probe program does. */
    static Probe ofCommand(Lab lab, String node, String command) throws IOException {
        return new Probe(lab, node, command);
    }

    /** Starts a probe program without Fulcrum. */
    static Probe unmanaged(Lab lab, String node, String arguments) throws IOException {
        return new Probe(lab, node, "probe " + arguments);
    }

    /** Copies the probe program to a directory that all nodes of a lab can read. */
    static void install(Lab lab) throws IOException {
        Files.copy(program(), lab.stateDirectory().resolve("bin/probe"));
    }

    /** Returns the CPU time that a process of this machine and all its threads have used so far, in seconds. */
    static double cpuSeconds(int pid) throws IOException {
        Process probe = new ProcessBuilder(program().toString(), "cpu-time", String.valueOf(pid)).start();
        return Double.parseDouble(Lab.awaitResult(probe, Duration.ofMinutes(1)).requireSuccess());
    }

    private static Path program() {
        return Checkout.own().resolve("testing/system/target/bench/probe");
    }

    int pid() {
        return pid;
    }

    /** Returns the next line that the program prints. */
    String line() throws IOException {
        String line = lines.readLine();
        if (line == null) {
            throw new IOException("the probe program has ended");
        }
        return line;
    }

    /** Returns the next number that the program prints. */
    double number() throws IOException {
        return Double.parseDouble(line());
    }

    /** Lets the program measure one batch. Returns the result, which the program prints. */
    double batch() throws IOException {
        startBatch();
        return number();
    }

    /** Lets the program begin a batch. {@link #number} waits for the result. */
    void startBatch() throws IOException {
        input.newLine();
        input.flush();
    }

    /** Moves the program to another node. */
    void move(String target) {
        lab.fulcrum(node, "migrate", String.valueOf(pid), target).requireSuccess();
    }

    @Override
    public void close() {
        lab.exec(node, "kill", "-9", String.valueOf(pid));
    }
}
