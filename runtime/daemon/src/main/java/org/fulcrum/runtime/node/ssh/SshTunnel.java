package org.fulcrum.runtime.node.ssh;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.fulcrum.runtime.member.socket.NoNodeException;
import org.fulcrum.runtime.platform.DefaultPaths;

/** A process of ssh that forwards a Unix socket in a private directory to the socket of a node. It opens no port. */
final class SshTunnel implements AutoCloseable {
    /** Timeout for the login. It includes the time for a password or a second factor. */
    private static final Duration LOGIN_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final Path directory;
    private final Process ssh;

    private SshTunnel(Path directory, Process ssh) {
        this.directory = directory;
        this.ssh = ssh;
    }

    /**
     * Logs in, and waits until the forwarding works.
     *
     * @param login {@code [USER@]HOST}, optionally followed by a colon and the absolute path of the node's socket
     */
    static SshTunnel open(String program, String login) throws IOException {
        String[] hostAndPath = login.split(":(?=/)", 2);
        String remote = hostAndPath.length == 2
                ? hostAndPath[1]
                : DefaultPaths.SYSTEM_RUN_DIRECTORY + "/" + DefaultPaths.SOCKET_NAME;
        Path directory = Files.createTempDirectory("fulcrum-ssh");
        SshTunnel tunnel;
        try {
            // The remote `cat` ends with its input. So ssh ends with the console, even if the console is killed.
            tunnel = new SshTunnel(
                    directory,
                    new ProcessBuilder(
                                    program,
                                    "-T",
                                    "-oExitOnForwardFailure=yes",
                                    "-oServerAliveInterval=5",
                                    "-oConnectTimeout=15",
                                    "-L",
                                    directory.resolve("socket") + ":" + remote,
                                    "--",
                                    hostAndPath[0],
                                    "cat")
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .redirectError(directory.resolve("errors").toFile())
                            .start());
        } catch (IOException notStarted) {
            remove(directory);
            throw notStarted;
        }
        try {
            tunnel.awaitSocket();
            return tunnel;
        } catch (IOException failed) {
            tunnel.close();
            throw failed;
        }
    }

    private void awaitSocket() throws IOException {
        long deadline = System.nanoTime() + LOGIN_TIMEOUT.toNanos();
        while (true) {
            try {
                LocalClient.connect(socket()).close();
                return;
            } catch (NoNodeException notYet) {
                if (!ssh.isAlive()) {
                    String errors = new String(Files.readAllBytes(directory.resolve("errors")), StandardCharsets.UTF_8);
                    throw new IOException(
                            errors.isBlank()
                                    ? "ssh ended with status " + ssh.exitValue()
                                    : errors.strip().lines().toList().getLast(),
                            notYet);
                }
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException("no login within " + LOGIN_TIMEOUT.toMinutes() + " min", notYet);
                }
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        }
    }

    Path socket() {
        return directory.resolve("socket");
    }

    @Override
    public void close() {
        ssh.destroy();
        remove(directory);
    }

    private static void remove(Path directory) {
        Stream.of("socket", "errors", "")
                .forEach(name -> directory.resolve(name).toFile().delete());
    }
}
