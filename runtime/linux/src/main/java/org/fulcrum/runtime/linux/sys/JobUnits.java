package org.fulcrum.runtime.linux.sys;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Starts {@code fulcrum-job}. Under the service, it gets a unit of its own, outside the node's sandbox. Thread-safe.
 */
public final class JobUnits {
    /** Socket on which systemd starts a {@code fulcrum-job} per connection. */
    private static final @Nullable String JOB_SOCKET = System.getenv("FULCRUM_JOB_SOCKET");

    private JobUnits() {}

    /** Returns the process whose restrictions jobs inherit: systemd under the service, or else the runtime. */
    public static int parent() {
        return JOB_SOCKET != null ? 1 : (int) ProcessHandle.current().pid();
    }

    /** Starts the program with an order. Returns its pid when it has taken the connection that the order names. */
    public static int start(Path jobProgram, List<String> words) throws IOException {
        if (JOB_SOCKET == null) {
            Process process = ChildProcesses.start(
                    new ProcessBuilder(jobProgram.toString()).redirectError(ProcessBuilder.Redirect.INHERIT));
            int pid = handOver(words, process.getOutputStream(), process.getInputStream());
            if (pid != process.pid()) { // the process must be an orphan before anything examines it
                Process unusedEnded = process.onExit().join();
            }
            return pid;
        }
        SocketChannel unit = SocketChannel.open(UnixDomainSocketAddress.of(JOB_SOCKET));
        return handOver(words, Channels.newOutputStream(unit), Channels.newInputStream(unit));
    }

    private static int handOver(List<String> words, OutputStream order, InputStream ready) throws IOException {
        try (order;
                ready) {
            order.write((String.join("\0", words) + "\0\0").getBytes(StandardCharsets.UTF_8));
            order.flush();
            String pid = new BufferedReader(new InputStreamReader(ready, StandardCharsets.UTF_8)).readLine();
            if (pid == null || !pid.matches("[0-9]{1,9}")) {
                throw new IOException("fulcrum-job has ended before it took the connection");
            }
            return Integer.parseInt(pid);
        }
    }
}
