package org.fulcrum.runtime.node;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.connection.ConnectionSettings;
import org.fulcrum.runtime.api.connection.ConsoleKey;
import org.fulcrum.runtime.cli.CommandTree;
import org.fulcrum.runtime.cluster.group.RelaySettings;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.input.InvalidLineException;
import org.fulcrum.runtime.jobmanager.ScriptedJobMoves;
import org.fulcrum.runtime.member.config.LiveConfig;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.config.SlurmRules;
import org.fulcrum.runtime.move.ScriptedEngine;
import org.fulcrum.runtime.platform.CheckpointRules;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.platform.OutageTimeouts;
import org.fulcrum.runtime.remotestart.JobConnections;
import org.fulcrum.runtime.remotestart.JobRules;
import org.fulcrum.runtime.remotestart.JobTicket;
import org.fulcrum.runtime.security.ClusterKey;
import org.fulcrum.runtime.security.KeySource;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.security.SecuritySettings;
import org.fulcrum.runtime.wire.StreamServer;
import org.fulcrum.testing.Await;
import picocli.CommandLine;

/** Real cluster members in this JVM, connected over loopback TCP. Their engines move nothing. */
public final class SmallCluster implements AutoCloseable {
    final Map<String, ScriptedEngine> engines = new ConcurrentHashMap<>();
    private final Map<String, StreamServer> ports = new ConcurrentHashMap<>();
    private final Map<String, ScriptedJobMoves> jobMoves = new ConcurrentHashMap<>();
    private final Map<String, Node> nodes = new ConcurrentHashMap<>();
    /** Switches off automatic moves. Otherwise, the load of this machine could move a test's processes. */
    private static final Policy MANUAL_POLICY = manualPolicy();

    private final Path directory;
    private final List<Seed> seeds = new ArrayList<>();
    private final int uid;
    private final Optional<RelaySettings> gateway;
    private boolean secure = true;
    private Optional<Path> recordDirectory = Optional.empty();

    /** The exit status of a verb, and what the verb printed. */
    record Said(int status, String out, String err) {}

    public SmallCluster(Path directory) throws IOException {
        this(directory, Optional.empty());
    }

    private static Policy manualPolicy() {
        try {
            return Policy.parse("automation manual");
        } catch (InvalidLineException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Creates a cluster whose members have the given settings for the relay to other sites. */
    public SmallCluster(Path directory, Optional<RelaySettings> gateway) throws IOException {
        this.gateway = gateway;
        this.directory = directory;
        this.uid = (Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        ClusterKey.create().replace(keyFile());
    }

    Path keyFile() {
        return directory.resolve("cluster.key");
    }

    /** Makes the nodes that start after this call write recordings to a directory. */
    public SmallCluster recording(Path path) {
        recordDirectory = Optional.of(path);
        return this;
    }

    /** Gives the nodes that start after this call {@code security=off}. */
    SmallCluster withoutSecurity() {
        secure = false;
        return this;
    }

    public SmallCluster start(String name) throws IOException {
        NodeConfig config = new NodeConfig(
                name,
                "127.0.0.1",
                "test",
                0,
                0,
                seeds,
                directory.resolve(name),
                directory.resolve(name),
                false,
                false,
                OptionalDouble.of(1),
                CpuFeatures.NONE,
                Set.of(),
                MANUAL_POLICY,
                List.of(),
                false,
                gateway,
                NodeConfig.StopRules.DEFAULT,
                recordDirectory,
                JobRules.DEFAULT,
                new SecuritySettings(
                        Optional.of(secure ? new KeySource.KeyFile(keyFile()) : new KeySource.None()),
                        directory.resolve("sites"),
                        false,
                        true,
                        Map.of(Role.ADMIN, List.of(System.getProperty("user.name"))),
                        Optional.empty()),
                Optional.empty(),
                OutageTimeouts.DEFAULT,
                false,
                Optional.empty(),
                Optional.empty(),
                CheckpointRules.DEFAULT,
                SlurmRules.DEFAULT,
                NodeConfig.RebootRules.DEFAULT,
                NodeConfig.FenceRules.DEFAULT);
        Node node = Node.start(
                new LiveConfig(directory.resolve(name + ".properties"), Map.of(), config),
                config.credentials(),
                (c, credentials, peers) -> {
                    ScriptedEngine engine = new ScriptedEngine(name, uid, peers);
                    engines.put(name, engine);
                    StreamServer port = new StreamServer(InetAddress.getLoopbackAddress(), 0, credentials);
                    ports.put(name, port);
                    return new EngineOpener.RunningEngine(
                            engine,
                            port,
                            CpuFeatures.of(List.of("avx2")),
                            (_, _, _) -> new JobTicket("127.0.0.1", 7801, ""),
                            new JobConnections(name, c.runDirectory()),
                            jobMoves(name));
                });
        nodes.put(name, node);
        if (seeds.isEmpty()) {
            seeds.add(seed(node));
        }
        return this;
    }

    private static Seed seed(Node node) {
        String address = node.groupAddress();
        int colon = address.lastIndexOf(':');
        return new Seed(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    /** Returns the settings of an administrator's console. */
    ConnectionSettings consoleSettings() {
        return ConnectionSettings.of("console", "test", List.of(firstSeed().toString()))
                .withKey(new ConsoleKey.Cluster(keyFile()));
    }

    Seed firstSeed() {
        return seeds.getFirst();
    }

    Path socket(String name) {
        return directory.resolve(name).resolve(DefaultPaths.SOCKET_NAME);
    }

    public ScriptedEngine engine(String name) {
        ScriptedEngine engine = engines.get(name);
        if (engine == null) {
            throw new AssertionError(name);
        }
        return engine;
    }

    ScriptedJobMoves jobMoves(String name) {
        return jobMoves.computeIfAbsent(name, _ -> new ScriptedJobMoves());
    }

    void stop(String name) {
        Node node = nodes.remove(name);
        if (node != null) {
            node.close();
            Objects.requireNonNull(ports.remove(name)).close();
        }
    }

    /** Runs a verb on a node, as the command line does. */
    Said verb(String name, String... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine commandLine = CommandTree.create((options, output, errors) -> 0);
        commandLine.setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.add("--socket");
        arguments.add(socket(name).toString());
        int status = commandLine.execute(arguments.toArray(String[]::new));
        return new Said(status, out.toString(), err.toString());
    }

    /** Waits until each of the given nodes lists all of them. */
    void awaitAllSeeEachOther(String... names) throws InterruptedException {
        for (String name : names) {
            Await.until(name + " lists all nodes", () -> {
                String out = verb(name, "nodes", "--json").out();
                return List.of(names).stream().allMatch(n -> out.contains("\"name\": \"" + n + "\""));
            });
        }
    }

    @Override
    public void close() {
        List.copyOf(nodes.keySet()).forEach(this::stop);
    }
}
