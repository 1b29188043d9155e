package org.fulcrum.app;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.Release;
import org.fulcrum.runtime.api.connection.ConnectionSettings;
import org.fulcrum.runtime.api.connection.ConsoleKey;
import org.fulcrum.runtime.input.file.ConfigKeys;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.runtime.input.file.PropertyLines;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Command-line options of the console. */
@Command(
        name = "fulcrum console",
        mixinStandardHelpOptions = true,
        description = "Opens the console, which shows a cluster and moves its processes. Without a seed, the console"
                + " asks for the cluster.")
final class ConsoleOptions {

    private static final int MAX_WARNINGS = 50;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "file with the keys of a node's configuration (seeds, cluster.name, node.name, bind.address,"
                    + " cluster.port, cluster.key, security); the options below override the file")
    @Nullable
    Path config;

    @Option(
            names = "--seeds",
            paramLabel = "HOST[PORT]",
            split = ",",
            description = "cluster members to contact when joining, for example 10.77.0.1[7800],10.77.0.2[7800]")
    List<String> seeds = new ArrayList<>();

    @Option(names = "--cluster", paramLabel = "NAME", description = "name of the cluster")
    @Nullable
    String cluster;

    @Option(names = "--name", paramLabel = "NAME", description = "name of this console in the cluster")
    @Nullable
    String name;

    @Option(
            names = "--bind",
            paramLabel = "ADDRESS",
            description = "local IP address, or auto to select it automatically")
    @Nullable
    String bind;

    @Option(
            names = "--certificate",
            paramLabel = "FILE",
            description = "file from `fulcrum key person` (default: ~/.config/fulcrum/person.pem)")
    @Nullable
    Path certificate;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description = "cluster key to use instead of a certificate (default: /etc/fulcrum/cluster.key)")
    @Nullable
    Path clusterKey;

    @Option(names = "--insecure", description = "join a cluster with security=off")
    boolean insecure;

    @Option(
            names = "--at",
            paramLabel = "[USER@]HOST[:SOCKET]",
            description = "reach the node on HOST through ssh instead of joining; needs no certificate")
    @Nullable
    String login;

    @Option(names = "--theme", paramLabel = "light|dark", description = "theme for this run (default: the last chosen)")
    @Nullable
    String theme;

    @Option(names = "--size", paramLabel = "WxH", description = "size of the window, for example 1280x800")
    @Nullable
    WindowSize size;

    @Option(names = "--screenshot", paramLabel = "FILE", description = "write a PNG image of the window to this file")
    @Nullable
    Path screenshot;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "1",
            description = "min number of nodes shown before the screenshot (default ${DEFAULT-VALUE})")
    int nodes = 1;

    @Option(
            names = "--moves",
            paramLabel = "N",
            defaultValue = "0",
            description = "min number of moves that the shown processes have made before the screenshot (default"
                    + " ${DEFAULT-VALUE})")
    int moves;

    @Option(
            names = "--delay",
            paramLabel = "SECONDS",
            defaultValue = "2",
            description = "seconds to wait before the screenshot, after --nodes and --moves are reached (default"
                    + " ${DEFAULT-VALUE})")
    int delaySeconds = 2;

    @Option(names = "--captions", paramLabel = "FILE", hidden = true, description = "for the demo; see CaptionBar")
    @Nullable
    Path captions;

    @Option(names = "--exit", description = "exit after the screenshot")
    boolean exit;

    /** Returns a command-line parser that fills these options. */
    CommandLine parser() {
        CommandLine parser =
                new CommandLine(this).setExpandAtFiles(false).registerConverter(WindowSize.class, WindowSize::parse);
        parser.getCommandSpec().version("fulcrum-console " + Release.current().describe());
        return parser;
    }

    /**
     * Returns the connection settings from the command line and the configuration file; empty if there is no seed.
     * Options on the command line override the file.
     *
     * @throws InvalidFileException if the file cannot be read or contains an invalid value
     */
    Optional<ConnectionSettings> settings() throws InvalidFileException {
        PropertyLines file = file();
        List<String> seedList = seeds.isEmpty() ? split(value(file, "seeds", "")) : seeds;
        if (seedList.isEmpty()) {
            return Optional.empty();
        }

        return Optional.of(new ConnectionSettings(
                Objects.requireNonNullElse(name, value(file, "node.name", defaultName())),
                Objects.requireNonNullElse(cluster, value(file, "cluster.name", "fulcrum")),
                Objects.requireNonNullElse(bind, value(file, "bind.address", "auto"))
                        .replaceFirst("(?i)^auto$", "auto"),
                file.port("cluster.port", value(file, "cluster.port", "0")),
                seedList,
                key()));
    }

    /** Returns a line for each entry of the configuration file that has no effect. */
    List<String> warnings() throws InvalidFileException {
        PropertyLines file = file();
        return Stream.concat(
                        file.unknownKeys(ConfigKeys.ALL).map(unknown -> String.valueOf(unknown.getMessage())),
                        file.repeatedKeys().stream())
                .limit(MAX_WARNINGS)
                .map(PlainText::of)
                .toList();
    }

    /** Returns the key that the command line or the configuration file names. */
    ConsoleKey key() throws InvalidFileException {
        if (certificate != null) {
            return new ConsoleKey.Person(certificate);
        }
        if (clusterKey != null) {
            return new ConsoleKey.Cluster(clusterKey);
        }
        PropertyLines file = file();
        if (insecure || !file.isOn("security", true)) {
            return new ConsoleKey.None();
        }
        return file.path("cluster.key").<ConsoleKey>map(ConsoleKey.Cluster::new).orElseGet(ConsoleKey.Default::new);
    }

    /**
     * Returns the default name of this console. The name contains the process ID, so each console on a machine has its
     * own name.
     */
    static String defaultName() {
        return "console-" + ProcessHandle.current().pid();
    }

    private PropertyLines file() throws InvalidFileException {
        return config == null ? new PropertyLines(Path.of(""), List.of()) : PropertyLines.readConfiguration(config);
    }

    /** Splits a comma-separated list. Removes empty parts, and spaces around the parts. */
    static List<String> split(String text) {
        return text.isBlank()
                ? List.of()
                : List.of(text.split(",", -1)).stream()
                        .map(String::strip)
                        .filter(part -> !part.isEmpty())
                        .toList();
    }

    private static String value(PropertyLines file, String key, String defaultValue) {
        return file.get(key)
                .map(PropertyLines.Entry::value)
                .filter(text -> !text.isEmpty())
                .orElse(defaultValue);
    }
}
