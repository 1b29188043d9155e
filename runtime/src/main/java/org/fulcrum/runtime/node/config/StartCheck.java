package org.fulcrum.runtime.node.config;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.linux.KernelFeatures;
import org.fulcrum.runtime.linux.NativePrograms;
import org.fulcrum.runtime.node.cli.ExitStatus;
import org.fulcrum.runtime.node.socket.LocalClient;
import org.fulcrum.runtime.node.socket.NoNodeException;
import org.fulcrum.runtime.platform.KernelFeature;

/** Checks everything that a node needs to start, without starting a node. Prints one line per check. */
public final class StartCheck {
    private static final String CANNOT_START = "NO, the node cannot start: ";

    private final NodeConfig config;
    private final PrintWriter out;
    private boolean canStart = true;

    private StartCheck(NodeConfig config, PrintWriter out) {
        this.config = config;
        this.out = out;
    }

    /** A step in the start of a node. */
    private interface Step {
        void run() throws IOException;
    }

    /** Runs all checks. Returns {@link ExitStatus#CONFIG} if a node would not start. */
    public static int run(NodeConfig config, PrintWriter out) {
        StartCheck check = new StartCheck(config, out);
        check.checkDirectories();
        check.attempt("key and certificate", config::credentials);
        check.checkPorts();
        if (!config.observer()) {
            check.checkKernel();
        }
        out.flush();
        return check.canStart ? ExitStatus.DONE : ExitStatus.CONFIG;
    }

    private void attempt(String name, Step step) {
        try {
            step.run();
            out.println("yes  " + name);
        } catch (IOException failed) {
            canStart = false;
            out.println(CANNOT_START + "  " + name + ": " + failed.getMessage());
        }
    }

    private void checkDirectories() {
        attempt("run.directory " + config.runDirectory(), () -> checkWritable(config.runDirectory()));
        attempt("state.directory " + config.stateDirectory(), () -> ProgramDirectory.useForLibraries(config));
        config.security()
                .auditFile()
                .ifPresent(file -> attempt(
                        "audit.file " + file,
                        () -> checkWritable(file.toAbsolutePath().resolveSibling(""))));
        config.recordDirectory()
                .ifPresent(directory -> attempt("record.directory " + directory, () -> checkWritable(directory)));
    }

    private static void checkWritable(Path directory) throws IOException {
        Files.createDirectories(directory);
        Files.delete(Files.createTempFile(directory, "check", ""));
    }

    /** Checks that the ports are free. Skips this check if a node with this configuration is already running. */
    private void checkPorts() {
        if (isNodeRunning()) {
            out.println("yes  a node with this configuration is already running; ports are not checked");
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
                key + " " + port + " on " + config.bindAddress(),
                () -> new ServerSocket(port, 1, InetAddress.getByName(config.bindAddress())).close());
    }

    private void checkKernel() {
        List<KernelFeature> lacking = new ArrayList<>();
        try {
            Path vessel = NativePrograms.unpack("fulcrum-vessel", ProgramDirectory.of(config));
            lacking.addAll(KernelFeatures.probe(config.kernelHide(), vessel));
        } catch (IOException noPrograms) {
            out.println("?  kernel features are not checked, because there is no directory for programs");
            return;
        }
        for (KernelFeature feature : KernelFeature.values()) {
            out.println((lacking.contains(feature) ? missingText(feature) : "yes") + "  " + feature.describe());
        }
        canStart &= lacking.stream().noneMatch(f -> f.need() == KernelFeature.Need.REQUIRED);
    }

    private static String missingText(KernelFeature feature) {
        return switch (feature.need()) {
            case REQUIRED -> CANNOT_START;
            case TO_HOST -> "no, the node accepts no guests: ";
            case FASTER -> "no, the node works without it: ";
        };
    }
}
