package org.fulcrum.runtime.member.config;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.linux.body.KernelProbe;
import org.fulcrum.runtime.linux.sys.NativePrograms;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.fulcrum.runtime.member.socket.NoNodeException;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.platform.KernelFeature;

/** Checks everything that a node needs to start, without starting a node. */
public final class StartCheck {
    private final NodeConfig config;
    private final List<Diagnosis> results = new ArrayList<>();

    private StartCheck(NodeConfig config) {
        this.config = config;
    }

    /** A step in the start of a node. */
    private interface Step {
        void run() throws IOException;
    }

    /** Prints one line per check. Returns whether a node would start. */
    public static boolean print(NodeConfig config, PrintWriter out) {
        List<Diagnosis> results = run(config);
        results.forEach(result -> out.println(verdict(result.level()) + "  " + result.text()));
        out.flush();
        return results.stream().noneMatch(result -> result.level() == Level.ERROR);
    }

    private static String verdict(Level level) {
        return switch (level) {
            case OK -> "yes";
            case NOTE -> "no, the node works without it: ";
            case WARNING -> "no, the node accepts no guests: ";
            case ERROR -> "NO, the node cannot start: ";
        };
    }

    /** Runs all checks. With an error among the results, a node would not start. */
    public static List<Diagnosis> run(NodeConfig config) {
        StartCheck check = new StartCheck(config);
        check.checkDirectories();
        check.attempt(
                "key",
                "key and certificate",
                config::credentials,
                "copy the key from another node with `scp -p`; only its owner may have access");
        check.checkPorts();
        if (!config.observer()) {
            check.checkKernel();
        }
        return check.results;
    }

    private void attempt(String check, String name, Step step, String fix) {
        try {
            step.run();
            results.add(Diagnosis.ok(check, name));
        } catch (IOException failed) {
            String cause = failed instanceof AccessDeniedException ? "permission denied" : failed.getMessage();
            results.add(Level.ERROR.of(check, name + ": " + cause, fix));
        }
    }

    private void checkDirectories() {
        checkDirectory("run.directory", config.runDirectory(), () -> {
            DefaultPaths.createRunDirectory(config.runDirectory());
            checkWritable(config.runDirectory());
        });
        checkDirectory("state.directory", config.stateDirectory(), () -> ProgramDirectory.useForLibraries(config));
        config.security()
                .auditFile()
                .ifPresent(file -> checkDirectory(
                        "audit.file",
                        file,
                        () -> checkWritable(file.toAbsolutePath().resolveSibling(""))));
        config.recordDirectory()
                .ifPresent(directory -> checkDirectory("record.directory", directory, () -> checkWritable(directory)));
    }

    private void checkDirectory(String key, Path path, Step step) {
        attempt(
                "permissions",
                key + " " + path,
                step,
                "correct the owner and the mount options, or set " + key + " to another place");
    }

    private static void checkWritable(Path directory) throws IOException {
        Files.createDirectories(directory);
        Files.delete(Files.createTempFile(directory, "check", ""));
    }

    /** Checks that the ports are free. Skips this check if a node with this configuration is already running. */
    private void checkPorts() {
        if (isNodeRunning()) {
            results.add(Diagnosis.ok(
                    "ports", "a node with this configuration is already running, so its ports need not be free"));
            return;
        }
        checkPort("cluster.port", config.clusterPort());
        if (!config.observer()) {
            checkPort("stream.port", config.streamPort());
        }
        config.gateway().filter(g -> g.gatewayCandidate()).ifPresent(g -> checkPort("site.port", g.port()));
    }

    private boolean isNodeRunning() {
        try {
            LocalClient.connect(config.socketPath()).close();
            return true;
        } catch (NoNodeException none) {
            return false;
        }
    }

    private void checkPort(String key, int port) {
        attempt(
                "ports",
                key + " " + port + " on " + config.bindAddress(),
                () -> new ServerSocket(port, 1, InetAddress.getByName(config.bindAddress())).close(),
                "stop the program that `ss -ltnp sport " + port + "` shows, or change " + key
                        + "; bind.address must be an address of this machine");
    }

    private void checkKernel() {
        List<KernelFeature> lacking = new ArrayList<>();
        try {
            Path vessel = NativePrograms.unpack("fulcrum-vessel", ProgramDirectory.of(config));
            lacking.addAll(KernelProbe.probe(config.kernelHide(), vessel));
        } catch (IOException noPrograms) {
            return; // the check of state.directory has reported this
        }
        for (KernelFeature feature : KernelFeature.values()) {
            results.add(lacking.contains(feature) ? missing(feature) : Diagnosis.ok("kernel", feature.describe()));
        }
    }

    private Diagnosis missing(KernelFeature feature) {
        Level level = switch (feature.need()) {
            case REQUIRED -> Level.ERROR;
            case ALL_GUESTS -> Level.WARNING;
            case SOME_GUESTS, FASTER -> Level.NOTE;
        };
        return level.of(
                "kernel",
                feature.describe(),
                config.kernelHide().contains(feature)
                        ? "remove the feature from kernel.hide"
                        : feature == KernelFeature.NETWORK_NAMESPACES
                                ? "raise the sysctl user.max_net_namespaces"
                                : "use Linux " + feature.since()
                                        + " or later; a container, a chroot or a security module can also forbid the feature");
    }
}
