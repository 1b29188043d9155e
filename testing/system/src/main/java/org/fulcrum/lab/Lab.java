package org.fulcrum.lab;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.fulcrum.runtime.cli.CommandTree;

/** A virtual cluster on this machine. Closing a lab removes all its processes and files. Thread-safe. */
public final class Lab implements AutoCloseable {
    /**
     * Runs each task on a platform thread of its own. Virtual threads that read pipes can block all carrier threads,
     * and the common pool may have only one thread.
     */
    public static final Executor OWN_THREAD =
            task -> Thread.ofPlatform().daemon().start(task);

    /** Timeout for commands of the lab itself. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The script itself gives up sooner if the nodes make no progress. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(30);

    private static final Path LABS = Path.of("/var/lib/fulcrum-lab");

    private final Path checkout = Checkout.product();
    private final String name;
    private final Map<String, String> environment;
    private final List<String> wrapper;

    private Lab(String name, Map<String, String> environment) {
        this(name, environment, List.of());
    }

    private Lab(String name, Map<String, String> environment, List<String> wrapper) {
        this.name = name;
        this.environment = Map.copyOf(environment);
        this.wrapper = List.copyOf(wrapper);
    }

    /** Result of a command. */
    public record CommandResult(int status, byte[] output, String errors) {
        /** Returns the standard output as text. */
        public String text() {
            return new String(output, StandardCharsets.UTF_8);
        }

        /** Returns the standard output as text. Fails if the exit status is not 0. */
        public String requireSuccess() {
            if (status != 0) {
                throw new AssertionError("exit status " + status + ": " + errors + text());
            }
            return text();
        }
    }

    /**
     * Starts a lab and waits until all nodes have joined. The nodes are called n1, n2 and so on, and have the same
     * speed.
     */
    public static Lab up(String name, int nodes) {
        return up(name, nodes, Map.of());
    }

    /** Starts a lab, with additional environment variables for its script. */
    public static Lab up(String name, int nodes, Map<String, String> environment) {
        return up(name, nodes, environment, List.of());
    }

    /**
     * Starts a lab, with additional settings for some of its nodes. Each line of {@code configs} has the form
     * {@code NODE: KEY=VALUE}.
     */
    public static Lab up(String name, int nodes, Map<String, String> environment, List<String> configs) {
        List<String> words = nodeArguments(nodes);
        configs.forEach(line -> words.addAll(List.of("--config", line)));
        return new Lab(name, environment).bringUp(words);
    }

    /** Starts a lab in which the node {@code machine} is a virtual machine with its own kernel and processor. */
    public static Lab upWithVm(String name, int nodes, String machine) {
        return upWithVm(name, nodes, machine, Map.of());
    }

    /** Starts a lab with a virtual machine, and with additional environment variables for its script. */
    public static Lab upWithVm(String name, int nodes, String machine, Map<String, String> environment) {
        List<String> words = nodeArguments(nodes);
        words.addAll(List.of("--vm", machine));
        return new Lab(name, environment).bringUp(words);
    }

    /**
     * Starts a lab whose commands all run under another command, such as {@code env} or {@code unshare}.
     *
     * @param wrapper the other command with its arguments; the lab's command is appended
     */
    public static Lab upWithWrapper(List<String> wrapper, String name, int nodes, Map<String, String> environment) {
        return new Lab(name, environment, wrapper).bringUp(nodeArguments(nodes));
    }

    /**
     * Starts a lab whose nodes can use only a part of this machine's processors.
     *
     * @param cpus number of processors that each node can use
     * @param automation how far the cluster moves programs automatically
     */
    public static Lab upWithCpuLimit(String name, int nodes, double cpus, String automation) {
        List<String> words = nodeArguments(nodes);
        words.addAll(List.of("--cpus", String.valueOf(cpus), "--automation", automation));
        return new Lab(name, Map.of()).bringUp(words);
    }

    /** Starts a lab with several sites, each given as {@code NAME:NODES}. The nodes are numbered across all sites. */
    public static Lab upWithSites(String name, String automation, String... sites) {
        List<String> words = new ArrayList<>(List.of("--automation", automation));
        for (String site : sites) {
            words.addAll(List.of("--site", site));
        }
        return new Lab(name, Map.of()).bringUp(words);
    }

    /** Starts a lab with these arguments of {@code lab up}. */
    public static Lab upWithArguments(String name, String... words) {
        return upWithArguments(name, Map.of(), words);
    }

    /** Like {@link #upWithArguments(String, String...)}, with more variables in the environment of the script. */
    public static Lab upWithArguments(String name, Map<String, String> environment, String... words) {
        return new Lab(name, environment).bringUp(List.of(words));
    }

    /**
     * Returns arguments for this many nodes with the same configured speed. All nodes share the processors of one
     * machine. If each node measured its own speed during other work, the results could differ by 10 %.
     */
    private static List<String> nodeArguments(int count) {
        List<String> words = new ArrayList<>(List.of("--nodes", String.valueOf(count)));
        for (int number = 1; number <= count; number++) {
            words.addAll(List.of("--config", "n" + number + ": speed=1"));
        }
        return words;
    }

    /** Starts the lab. The lab ends with this JVM, even if {@link #close} is never called. */
    private Lab bringUp(List<String> words) {
        String owner = String.valueOf(ProcessHandle.current().pid());
        awaitResult(
                        start(Stream.concat(Stream.of("up", "--while", owner), words.stream())
                                .toList()),
                        START_TIMEOUT)
                .requireSuccess();
        LabLogs.ofThisJvm().noteStart(stateDirectory());
        return this;
    }

    /** Runs a command on a node and waits for its end, at most until {@code timeout}. */
    public CommandResult exec(String node, Duration timeout, String... command) {
        return awaitResult(startCommand(node, command), timeout);
    }

    /** Runs a command on a node and waits for its end, at most 3 minutes. */
    public CommandResult exec(String node, String... command) {
        return exec(node, TIMEOUT, command);
    }

    /**
     * Starts a command on a node. The returned process carries the command's input and output. Killing this process
     * does not end the command on the node.
     */
    public Process startCommand(String node, String... command) {
        List<String> words = new ArrayList<>(List.of("exec", node, "--"));
        words.addAll(List.of(command));
        return start(words);
    }

    /**
     * Starts a command that is connected to the lab's network but runs on no node, like an administrator's console. The
     * returned process carries the command's input and output. Standard error is written to a file.
     */
    public Process startOutsideNodes(Path errors, String... command) {
        List<String> words = new ArrayList<>(List.of("desk", "--"));
        words.addAll(List.of(command));
        return start(words, ProcessBuilder.Redirect.to(errors.toFile()));
    }

    /** Returns the JSON that {@code fulcrum VERB… --json} prints on a node. */
    public JsonElement json(String node, String... verb) {
        return JsonParser.parseString(fulcrum(
                        node,
                        Stream.concat(Stream.of(verb), Stream.of("--json")).toArray(String[]::new))
                .requireSuccess());
    }

    /**
     * Runs a {@code fulcrum} command as root, through a node's local socket. The command runs in this JVM, because a
     * new JVM per command would slow down the nodes under test.
     */
    public CommandResult fulcrum(String node, String... verb) {
        List<String> words = new ArrayList<>(List.of(verb));
        Path socket = LabNode.of(this, node).file("/run/fulcrum/fulcrum.sock");
        words.addAll(List.of("--socket", socket.toString()));
        StringWriter output = new StringWriter();
        StringWriter errors = new StringWriter();
        int status = CommandTree.create(
                        (wanted, out, err) -> {
                            throw new IllegalArgumentException("Lab.fulcrum cannot start a node: " + wanted.config());
                        },
                        verb)
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(errors))
                .execute(words.toArray(String[]::new));
        return new CommandResult(status, output.toString().getBytes(StandardCharsets.UTF_8), errors.toString());
    }

    /** Returns a text that changes with each boot of a node; empty while the node is off. */
    public String bootOf(String node) {
        return exec(node, "cut", "-d", " ", "-f", "22", "/proc/1/stat").text().strip();
    }

    /** Cuts the power of a node. The other nodes see no connection end. */
    public void off(String node) {
        script("off", node).requireSuccess();
    }

    /** Boots a node that is off, and waits until the node is a member again. */
    public void on(String node) {
        script("on", node).requireSuccess();
    }

    /** Runs a command of the lab script itself, such as {@code status}. */
    public CommandResult script(String... arguments) {
        return awaitResult(start(List.of(arguments)), TIMEOUT);
    }

    /** Returns the directory with the lab's state and logs. */
    public Path stateDirectory() {
        return LABS.resolve(name);
    }

    /** Returns the names of the nodes. */
    public List<String> nodes() throws IOException {
        return Files.readAllLines(stateDirectory().resolve("nodes"));
    }

    /** Returns the name of the lab that has Slurm, if there is such a lab on this machine. */
    public static Optional<String> nameOfLabWithSlurm() throws IOException {
        if (!Files.isDirectory(LABS)) {
            return Optional.empty();
        }
        try (Stream<Path> labs = Files.list(LABS)) {
            return labs.filter(lab -> Files.isDirectory(lab.resolve("slurm")))
                    .map(lab -> String.valueOf(lab.getFileName()))
                    .findFirst();
        }
    }

    @Override
    public void close() {
        LabLogs.ofThisJvm().noteEnd(stateDirectory());
        script("down").requireSuccess();
    }

    private Process start(List<String> arguments) {
        return start(arguments, ProcessBuilder.Redirect.PIPE);
    }

    private Process start(List<String> arguments, ProcessBuilder.Redirect errors) {
        List<String> words = new ArrayList<>(wrapper);
        words.add(Checkout.labScript(checkout, "lab.sh").toString());
        words.addAll(List.of("--name", name));
        words.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(words).redirectError(errors);
        builder.environment().put("FULCRUM_JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        try {
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for the end of a process. Reads both outputs to their ends, so that neither pipe fills up. */
    public static CommandResult awaitResult(Process process, Duration timeout) {
        CompletableFuture<byte[]> errors =
                CompletableFuture.supplyAsync(() -> readAll(process.getErrorStream()), OWN_THREAD);
        try {
            process.getOutputStream().close();
            Thread alarm = Thread.ofPlatform().daemon().start(() -> killAfter(process, timeout));
            byte[] output = readAll(process.getInputStream());
            int status = process.waitFor();
            alarm.interrupt();
            return new CommandResult(status, output, new String(errors.join(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while a command ran in the lab", e);
        }
    }

    private static byte[] readAll(InputStream stream) {
        try {
            return stream.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void killAfter(Process process, Duration timeout) {
        try {
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                // Process.destroyForcibly would also close the streams, and hide the output.
                process.toHandle().destroyForcibly();
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }
}
