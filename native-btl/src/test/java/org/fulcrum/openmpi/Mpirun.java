package org.fulcrum.openmpi;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Runs the mpirun of this machine with the built components, and a fake node for their requests. */
final class Mpirun implements AutoCloseable {
    private static final Path COMPONENTS =
            Path.of("target/native", isVersion5() ? "openmpi5" : "openmpi").toAbsolutePath();
    private static final int MAX_SECONDS = 120;

    private final Path directory;
    private final Path socket;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<ServerSocketChannel> listening = new ArrayList<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();

    /** Result of a program that has ended. */
    record Run(int status, String output, String errors) {
        List<String> lines() {
            return output.lines().sorted().toList();
        }

        @Override
        public String toString() {
            return "status " + status + "\n" + output + "\n" + errors;
        }
    }

    Mpirun(Path directory) {
        this.directory = directory;
        this.socket = directory.resolve("node.sock");
    }

    static boolean isVersion5() {
        try (BufferedReader output = new ProcessBuilder("mpicc", "--showme:version")
                .redirectErrorStream(true)
                .start()
                .inputReader()) {
            return output.lines().anyMatch(line -> line.contains("Open MPI 5."));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the name that mpirun uses for this machine. */
    static String host() throws IOException {
        String name = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        int dot = name.indexOf('.');
        return dot < 0 ? name : name.substring(0, dot);
    }

    /** Returns the requests that the node has received. Callers that sent nothing are not included. */
    List<String> requests() {
        return requests;
    }

    /** Starts a node that accepts connections but never answers. */
    void startSilentNode() throws IOException {
        listen();
    }

    /** Starts a node that answers each request with this text. */
    void startNode(String text) throws IOException {
        ServerSocketChannel server = listen();
        threads.execute(() -> {
            try {
                for (; ; ) {
                    SocketChannel caller = server.accept();
                    threads.execute(() -> answerOneRequest(caller, text));
                }
            } catch (IOException e) {
                // The test has ended and has closed the socket.
            }
        });
    }

    private ServerSocketChannel listen() throws IOException {
        Files.deleteIfExists(socket);
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listening.add(server.bind(UnixDomainSocketAddress.of(socket)));
        return server;
    }

    private void answerOneRequest(SocketChannel caller, String text) {
        try (caller) {
            String line = new BufferedReader(Channels.newReader(caller, StandardCharsets.UTF_8)).readLine();
            if (line == null) {
                return;
            }
            requests.add(line);
            ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
            while (bytes.hasRemaining()) {
                caller.write(bytes);
            }
        } catch (IOException e) {
            // The caller closes the connection if the answer is too long.
        }
    }

    /** Runs mpirun in the directory of the test, and waits until it ends. */
    Run run(String... arguments) throws Exception {
        return awaitEnd(begin(arguments));
    }

    /** Runs another program in the same directory and environment, and waits until it ends. */
    Run execute(List<String> command) throws Exception {
        return awaitEnd(start(command));
    }

    /** Starts mpirun. Only one program may run at a time, because all write to the same output files. */
    Process begin(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("mpirun", "--bind-to", "none"));
        command.addAll(List.of(arguments));
        return start(command);
    }

    private Process start(List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(output().toFile())
                .redirectError(errors().toFile());
        // Otherwise all jobs of this machine share one directory, which each removes at its end while another one
        // starts.
        builder.environment().put("OMPI_MCA_orte_tmpdir_base", directory.toString());
        builder.environment()
                .putAll(Map.of(
                        "FULCRUM_SOCKET",
                        socket.toString(),
                        "OMPI_MCA_mca_base_component_path",
                        "SYSTEM_DEFAULT:" + COMPONENTS,
                        "OMPI_ALLOW_RUN_AS_ROOT",
                        "1",
                        "OMPI_ALLOW_RUN_AS_ROOT_CONFIRM",
                        "1"));
        return builder.start();
    }

    private Path output() {
        return directory.resolve("output");
    }

    private Path errors() {
        return directory.resolve("errors");
    }

    /** Waits until a started program ends. */
    Run awaitEnd(Process process) throws Exception {
        if (!process.waitFor(MAX_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new AssertionError(process.info() + " hangs: " + Files.readString(errors()));
        }
        return new Run(process.exitValue(), Files.readString(output()), Files.readString(errors()));
    }

    @Override
    public void close() throws IOException {
        for (ServerSocketChannel server : listening) {
            server.close();
        }
        threads.shutdownNow();
    }
}
