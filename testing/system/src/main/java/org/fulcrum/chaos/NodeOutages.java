package org.fulcrum.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.fulcrum.lab.GlusterVolume;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeLink;
import org.fulcrum.lab.NodeRuntime;

/**
 * Lets the nodes of a lab fail, and repairs them. A cut link also interrupts the shared storage. Thread-safe for
 * different nodes.
 */
record NodeOutages(Lab lab, GlusterVolume volume, String mountOptions) {

    /** The kinds of outages, with the ranges of their times in seconds. The lease of a lab has 10 s. */
    enum Kind {
        POWER_CUT(0, 16),
        CUT_LINK(12, 22),
        CUT_LINK_WITH_DEAD_RUNTIME(12, 22),
        /** The volume's server drops no client within this time, so the job's calls do not fail. */
        SHORT_CUT_LINK(1, 3),
        DEAD_RUNTIME(0, 14);

        private final int minSeconds;
        private final int maxSeconds;

        Kind(int minSeconds, int maxSeconds) {
            this.minSeconds = minSeconds;
            this.maxSeconds = maxSeconds;
        }
    }

    /** One outage. Unless it {@code allowsFence}, the site's fence.command fails. */
    record Outage(Kind kind, Duration time, boolean allowsFence) {
        private static final List<Kind> MIX = List.of(
                Kind.POWER_CUT,
                Kind.POWER_CUT,
                Kind.POWER_CUT,
                Kind.POWER_CUT,
                Kind.CUT_LINK,
                Kind.CUT_LINK,
                Kind.CUT_LINK,
                Kind.CUT_LINK_WITH_DEAD_RUNTIME,
                Kind.SHORT_CUT_LINK,
                Kind.DEAD_RUNTIME);

        static Outage random(Random random) {
            Kind kind = MIX.get(random.nextInt(MIX.size()));
            return new Outage(
                    kind,
                    Duration.ofMillis(random.nextLong(kind.minSeconds * 1_000L, kind.maxSeconds * 1_000L)),
                    random.nextBoolean());
        }

        String label() {
            return kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /** Mounts the volume on a node, and gives the node a fence.command that needs a permit. */
    void prepare(String node) throws IOException {
        mount(node);
        Files.writeString(
                new NodeRuntime(lab, node).configFile(),
                "fence.command=cd " + lab.stateDirectory()
                        + " && flock $1/node.properties sh -c 'test -e $0/permit && bin/lab-fence $0' $1\n",
                StandardOpenOption.APPEND);
        lab.fulcrum(node, "reload").requireSuccess();
    }

    /**
     * The link tells files.py where it runs. It comes first, because a job can arrive as soon as the volume is there.
     */
    private void mount(String node) {
        lab.exec(node, "sh", "-c", "mkdir -p /run/fulcrum && ln -sfn $0 /run/fulcrum/chaos-node", node)
                .requireSuccess();
        volume.mount(node, mountOptions);
    }

    /** Returns when the node's runtime answers again. Returns whether a fence has switched the node off. */
    boolean cause(String node, Outage outage) throws IOException, InterruptedException {
        Path state = lab.stateDirectory().resolve(node);
        NodeRuntime runtime = new NodeRuntime(lab, node, ChaosLab.NODE_TIMEOUT);
        NodeLink link = new NodeLink(lab, node);
        boolean killsRuntime = outage.kind == Kind.DEAD_RUNTIME || outage.kind == Kind.CUT_LINK_WITH_DEAD_RUNTIME;
        if (killsRuntime) {
            runtime.kill();
        }
        if (outage.kind == Kind.POWER_CUT) {
            lab.off(node);
        } else if (outage.kind != Kind.DEAD_RUNTIME) {
            link.cut();
        }
        if (outage.allowsFence) {
            Files.createFile(state.resolve("permit"));
        }
        Thread.sleep(outage.time);
        // The lock waits for a fence that has begun.
        lab.script(
                        "desk",
                        "--",
                        "flock",
                        runtime.configFile().toString(),
                        "rm",
                        "-f",
                        state.resolve("permit").toString())
                .requireSuccess();
        boolean isOff = Files.exists(state.resolve("off"));
        if (isOff) {
            lab.script("on", node, "--no-wait").requireSuccess();
            mount(node);
        } else {
            link.restore();
            if (killsRuntime) {
                runtime.awaitEnd();
                runtime.start();
            }
        }
        runtime.awaitConnected(node);
        return isOff && outage.kind != Kind.POWER_CUT;
    }
}
