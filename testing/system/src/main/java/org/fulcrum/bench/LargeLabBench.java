package org.fulcrum.bench;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Results;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Waits;

/** Starts 100 real nodes and a console on this machine, and reboots eight nodes below their jobs. */
final class LargeLabBench {
    private static final String NAME = "bench-large";
    private static final int NODES = 100;
    private static final int REBOOTED = 8;
    private static final Duration TIMEOUT = Duration.ofMinutes(15);
    private static final Duration REST = Duration.ofSeconds(15);

    private LargeLabBench() {}

    static List<Measurement> measure() throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        try (Lab lab = Lab.up(NAME, NODES, Map.of("FULCRUM_LAB_WARM_UP", "no"))) {
            List<Measurement> rows = new ArrayList<>(List.of(row("start of 100 nodes", "s", secondsSince(startNanos))));
            rows.addAll(atRest(lab));
            rows.forEach(row ->
                    System.err.println("bench: " + row.name() + ": " + Results.number(row.value()) + " " + row.unit()));
            Path picture = Checkout.own().resolve("target/large-lab.png");
            Files.deleteIfExists(picture);
            Process console = startConsole(picture);
            try {
                Waits.until(
                        "the console has written " + picture,
                        TIMEOUT,
                        () -> Files.exists(picture) || !console.isAlive());
                if (!Files.exists(picture)) {
                    throw new IOException("the console has not shown all nodes; see " + picture + ".log");
                }
                System.err.println("bench: the picture of the console is " + picture);
                rows.add(row("rolling reboot of 8 of 100 nodes, with a console", "s", reboot(lab)));
                if (!console.isAlive()) {
                    throw new IOException("the console has ended during the reboot; see " + picture + ".log");
                }
                awaitAllInGroup(lab);
            } finally {
                console.descendants().forEach(ProcessHandle::destroy);
                console.destroy();
            }
            return rows;
        }
    }

    /** On a busy machine, the console or a node can drop out of the group. It must come back. */
    private static void awaitAllInGroup(Lab lab) {
        Waits.until(
                "the console and all nodes are in the group",
                TIMEOUT,
                Duration.ofSeconds(1),
                () -> NodeRuntime.view(lab, "n1").size() == NODES + 1,
                () -> NodeRuntime.view(lab, "n1"));
    }

    private static List<Measurement> atRest(Lab lab) throws IOException, InterruptedException {
        RuntimeUsage watcher = new RuntimeUsage(lab, "n1");
        RuntimeUsage other = new RuntimeUsage(lab, "n" + NODES / 2);
        RuntimeUsage.Period ofWatcher = watcher.fromNow();
        RuntimeUsage.Period ofOther = other.fromNow();
        Thread.sleep(REST);
        return List.of(
                row("one of 100 nodes at rest, CPU", "% of a core", ofOther.percentOfCore()),
                row("their coordinator at rest, CPU", "% of a core", ofWatcher.percentOfCore()),
                row("one of 100 nodes at rest, resident", "MB", other.residentBytes() / 1e6));
    }

    private static Process startConsole(Path picture) throws IOException {
        ProcessBuilder console = new ProcessBuilder(
                        Checkout.product().resolve("fulcrum").toString(),
                        "console",
                        "--size",
                        "1280x800",
                        "--screenshot",
                        picture.toString(),
                        "--nodes",
                        Integer.toString(NODES))
                .redirectErrorStream(true)
                .redirectOutput(new File(picture + ".log"));
        console.environment().putAll(Map.of("FULCRUM_LAB", NAME, "FULCRUM_BUILT", "yes"));
        return console.start();
    }

    /** Returns the time of the reboot in seconds. Fails unless each job reaches its end afterwards. */
    private static double reboot(Lab lab) throws IOException {
        String directory =
                Files.createDirectory(lab.stateDirectory().resolve("jobs")).toString();
        for (int number = NODES - REBOOTED + 1; number <= NODES; number++) {
            lab.exec(
                            "n" + number,
                            "env",
                            "-C",
                            directory,
                            "sh",
                            "-c",
                            "fulcrum-run -- sh -c 'until [ -e go ]; do sleep 5; done; touch ended.$0' $0 >out.$0 2>&1 </dev/null &",
                            Integer.toString(number))
                    .requireSuccess();
        }
        long startNanos = System.nanoTime();
        lab.exec(
                        "n2",
                        TIMEOUT,
                        "fulcrum",
                        "reboot",
                        "n[%d-%d]".formatted(NODES - REBOOTED + 1, NODES),
                        "--at-once",
                        "2",
                        "--wait")
                .requireSuccess();
        double seconds = secondsSince(startNanos);
        lab.exec(
                        "n2",
                        "env",
                        "-C",
                        directory,
                        "sh",
                        "-c",
                        "touch go; until [ $(ls | grep -c ended) = $0 ]; do sleep 1; done",
                        Integer.toString(REBOOTED))
                .requireSuccess();
        return seconds;
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private static Measurement row(String name, String unit, double value) {
        return Measurement.withoutBaseline(name, unit, new Samples(value));
    }
}
