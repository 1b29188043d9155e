package org.fulcrum.runtime.node;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.fulcrum.runtime.cli.CommandTree;
import org.fulcrum.runtime.cli.StandardStreams;
import org.fulcrum.runtime.cli.doctor.ConfigWarnings;
import org.fulcrum.runtime.cli.setup.NodeRunner;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.runtime.linux.proc.Niceness;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.member.config.LiveConfig;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.config.ProgramDirectory;
import org.fulcrum.runtime.member.config.StartCheck;
import org.fulcrum.runtime.member.service.CaughtSignal;
import org.fulcrum.runtime.member.service.ServiceState;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.security.Credentials;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the command line of the runtime. {@link Launch} calls this class. */
public final class Main {
    private Main() {}

    /** Runs the command in the arguments, and ends the JVM with the exit status of the command. */
    public static void main(String[] args) {
        try {
            System.exit(StandardStreams.statusAfterOutput(execute(StandardStreams.useUtf8UnlessSet(args))));
        } catch (OutOfMemoryError exhausted) {
            System.err.println("fulcrum: not enough memory or threads (" + exhausted.getMessage()
                    + "); see `ulimit -a`, or set FULCRUM_JVM_OPTIONS=-Xmx8g for a large simulation");
            System.exit(ExitStatus.CONFIG);
        }
    }

    static int execute(String[] args) {
        // Locale.ROOT formats numbers with the digits 0 to 9. Some locales use other digits, which the kernel, JGroups
        // and other nodes could not read.
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
        return CommandTree.execute(Main::runNode, args);
    }

    private static int runNode(NodeRunner.NodeOptions options, PrintWriter out, PrintWriter err) {
        try {
            LiveConfig liveConfig = LiveConfig.read(options.config());
            NodeConfig config = liveConfig.current();
            if (options.check()) {
                ConfigWarnings.lines(options.config()).forEach(line -> out.println("warning: " + line));
                return StartCheck.print(config, out) ? ExitStatus.DONE : ExitStatus.CONFIG;
            }
            DefaultPaths.createRunDirectory(config.runDirectory());
            ProgramDirectory.useForLibraries(config); // before the first log entry, which can need JNA
            Credentials credentials = credentials(options.config(), config);
            if (!config.observer() && !Niceness.raiseRuntime()) {
                LoggerFactory.getLogger(Main.class)
                        .info(
                                LogEvent.NODE_LIMITED,
                                "cannot raise the daemon's priority without CAP_SYS_NICE; moves take longer on a crowded node");
            }
            CountDownLatch restart = CaughtSignal.listen(CaughtSignal.RESTART);
            Node node = start(liveConfig, credentials);
            Thread.ofPlatform().daemon().name("configuration check").start(() -> ConfigWarnings.log(options.config()));
            ServiceState.ready("node " + config.name() + " of cluster " + config.cluster());
            restart.await();
            node.prepareRestart();
            return ExitStatus.DONE;
        } catch (InvalidFileException wrong) {
            return printError(err, ExitStatus.CONFIG, String.valueOf(wrong.getMessage()));
        } catch (IOException failed) {
            return printError(err, ExitStatus.REFUSED, "cannot start the node: " + failed.getMessage());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return ExitStatus.DONE;
        }
    }

    private static Credentials credentials(Path file, NodeConfig config) throws InvalidFileException {
        Credentials credentials;
        try {
            credentials = config.credentials();
        } catch (IOException unusable) {
            throw new InvalidFileException(file, String.valueOf(unusable.getMessage()));
        }
        Logger log = LoggerFactory.getLogger(Main.class);
        if (!credentials.enabled()) {
            log.warn(
                    LogEvent.SECURITY_OFF,
                    "security is off: anybody who reaches the ports of this node can command it as root");
        } else if (config.security().availableKeys().isEmpty()) {
            log.info(
                    LogEvent.NODE_LIMITED,
                    "listening on loopback only, because there is no key; for a cluster, run `fulcrum key new`");
        }
        return credentials;
    }

    /**
     * Starts a node that stops when the JVM exits or gets SIGTERM. The exit status is then 0, and not 143 as usual for
     * a JVM. An early signal waits for the start, because only a running node brings programs home.
     */
    private static Node start(LiveConfig config, Credentials credentials) throws IOException {
        CompletableFuture<Optional<Node>> started = new CompletableFuture<>();
        Runtime.getRuntime()
                .addShutdownHook(Thread.ofPlatform()
                        .name("stop")
                        .unstarted(() -> started.join().ifPresent(node -> {
                            node.close();
                            Runtime.getRuntime().halt(ExitStatus.DONE);
                        })));
        try {
            Node node = Node.start(config, credentials, Wiring::startEngine);
            started.complete(Optional.of(node));
            return node;
        } finally {
            started.complete(Optional.empty());
        }
    }

    private static int printError(PrintWriter err, int status, String message) {
        err.println("fulcrum: " + message);
        err.flush();
        return status;
    }
}
