package org.fulcrum.runtime.cli.doctor;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import org.fulcrum.runtime.cli.join.SystemService;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.member.config.ConfigFile;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.config.StartCheck;
import org.fulcrum.runtime.member.socket.NodeStatus;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.security.Credentials;

/** Runs all checks for the node of this machine. */
public final class Doctor {
    /** A certificate from a cluster key is renewed automatically, and is always valid for 6 more days. */
    private static final Duration MIN_CERTIFICATE_LIFE = Duration.ofDays(5);

    private static final int METRICS_TIMEOUT_MILLIS = 10_000;

    private final Path file;
    private final Consumer<Diagnosis> results;

    /** Prepares the checks of a configuration file. {@code results} receives each result as soon as it is known. */
    public Doctor(Path file, Consumer<Diagnosis> results) {
        this.file = file;
        this.results = results;
    }

    /** Runs the checks. If {@code first} is present, it replaces the configured seeds. */
    public void run(Optional<Seed> first) {
        Optional<NodeConfig> config = readConfig(first);
        config.ifPresent(valid -> StartCheck.run(valid).forEach(results));
        Optional<NodeStatus> status = config.flatMap(valid -> NodeStatus.at(valid.socketPath()));
        int pid = status.map(NodeStatus::pid).filter(known -> known > 0).orElse((int)
                ProcessHandle.current().pid());
        new RightsCheck(Path.of("/proc/sys"), results).run(pid);
        new MemoryCheck(results).run(pid, status.isPresent());
        config.filter(valid -> !valid.observer()).ifPresent(valid -> new SlurmCheck(valid, results).run());
        config.filter(valid -> !valid.observer() && RightsCheck.isRoot(pid)).ifPresent(valid -> {
            new JobNetworkCheck(valid, results).run(pid);
            new ContainerCheck(valid, results).run();
        });
        config.ifPresent(valid -> checkNode(valid, status));
    }

    /**
     * Lets a small job of Slurm move from this node to another one, and another one run a step. {@link #run} reports a
     * configuration that has errors.
     */
    public void tryMove() {
        try {
            NodeConfig config = ConfigFile.parse(file, Files.exists(file) ? TextFile.read(file) : "");
            SlurmTrial trial = new SlurmTrial(config.name(), config.socketPath());
            Diagnosis move = trial.run();
            results.accept(move);
            if (move.level() == Level.OK) {
                // Job networks are optional, unless the site gives them to the jobs of a partition.
                results.accept(trial.runStep(
                        config.stateDirectory(),
                        config.slurm().movablePartitions().isEmpty() ? Level.NOTE : Level.ERROR));
            }
        } catch (InvalidFileException | IOException unusable) {
            results.accept(Level.NOTE.of("slurm", "no move is tried without a valid configuration", "correct " + file));
        }
    }

    private Optional<NodeConfig> readConfig(Optional<Seed> first) {
        try {
            String text = Files.exists(file) ? TextFile.read(file) : "";
            NodeConfig config = ConfigFile.parse(
                    file, text + first.map(seed -> "\nseeds=" + seed).orElse(""));
            results.accept(checkFile());
            ConfigWarnings.of(file).forEach(results);
            return Optional.of(config);
        } catch (InvalidFileException wrong) {
            results.accept(Level.ERROR.of(
                    "config",
                    String.valueOf(wrong.getMessage()),
                    "correct the file; `fulcrum node --help` lists the keys"));
        } catch (IOException unreadable) {
            results.accept(Level.ERROR.of(
                    "config",
                    "cannot read " + file + ": " + TextFile.cause(unreadable),
                    "run `fulcrum doctor` as the user of the node"));
        }
        return Optional.empty();
    }

    private Diagnosis checkFile() throws IOException {
        if (!Files.exists(file)) {
            return Level.WARNING.of(
                    "config",
                    file + " does not exist, so the checks use the defaults",
                    "run `fulcrum join FIRST`"
                            + (DefaultPaths.uid() == 0
                                    ? ""
                                    : "; for the node of the whole machine, run `fulcrum doctor` as root"));
        }
        return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_WRITE)
                ? Level.WARNING.of(
                        "permissions",
                        "every user can change " + file + " and so become an administrator",
                        "run `chmod o-w " + file + "`")
                : Diagnosis.ok("config", file.toString());
    }

    private void checkNode(NodeConfig config, Optional<NodeStatus> status) {
        results.accept(
                status.isPresent()
                        ? Diagnosis.ok("node", config.name() + " is running")
                        : Level.ERROR.of("node", "no node answers at " + config.socketPath(), startAdvice()));
        status.map(ReleaseCheck::run).ifPresent(results);
        status.ifPresent(_ -> StoreCheck.run(config.socketPath()).forEach(results));
        status.flatMap(running -> config.metrics()).map(Doctor::checkMetrics).ifPresent(results);
        Credentials credentials;
        try {
            credentials = config.credentials();
        } catch (IOException unusable) {
            results.accept(Level.NOTE.of(
                    "cluster",
                    "other nodes cannot be asked without a usable key",
                    "correct the key, and run `fulcrum doctor` again"));
            return;
        }
        checkKey(config, credentials);
        new ClusterCheck(config, credentials, results).run(status);
    }

    private static Diagnosis checkMetrics(InetSocketAddress address) {
        String cause = "another program answers";
        try {
            URI page = new URI("http", null, address.getHostString(), address.getPort(), "/metrics", null, null);
            URLConnection connection = page.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(METRICS_TIMEOUT_MILLIS);
            connection.setReadTimeout(METRICS_TIMEOUT_MILLIS);
            try (InputStream in = connection.getInputStream()) {
                if (new String(in.readNBytes(100), StandardCharsets.UTF_8).contains("fulcrum_")) {
                    return Diagnosis.ok("ports", "metrics are at " + page);
                }
            }
        } catch (IOException | URISyntaxException failed) {
            cause = failed.toString();
        }
        return Level.WARNING.of(
                "ports",
                "no metrics at port " + address.getPort() + ": " + cause,
                "set metrics.port to a free port, and restart the node");
    }

    private String startAdvice() {
        if (!Files.exists(file)) {
            return "run `fulcrum join FIRST`";
        }
        return SystemService.reads(file)
                ? "run `systemctl restart fulcrum`; `journalctl -u fulcrum` shows the log"
                : "run `fulcrum node --config " + file + "`";
    }

    private void checkKey(NodeConfig config, Credentials credentials) {
        if (!credentials.enabled()) {
            results.accept(Level.WARNING.of(
                    "key",
                    "anybody who reaches the ports of this node can command it",
                    "give all nodes a key from `fulcrum key new`, and remove security=off"));
        } else if (config.security().availableKeys().isEmpty()) {
            results.accept(Level.WARNING.of(
                    "key",
                    "without a cluster key, the node listens on loopback only",
                    "run `fulcrum key new` on the first machine, and copy the key to the others"));
        }
        credentials
                .expiry()
                .filter(end -> end.isBefore(Instant.now().plus(MIN_CERTIFICATE_LIFE)))
                .ifPresent(end -> results.accept(Level.WARNING.of(
                        "key",
                        "the certificate expires at " + end,
                        "replace the file tls.certificate; the node reloads it automatically")));
    }
}
