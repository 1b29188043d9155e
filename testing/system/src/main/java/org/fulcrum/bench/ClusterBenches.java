package org.fulcrum.bench;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.Waits;

/**
 * Measures how long a cluster needs for a job, with and without automatic moves. Each bench starts its own lab. The
 * nodes are control groups that can use a part of this machine's processors and memory.
 */
final class ClusterBenches {
    private static final String FIRST_NODE = "n1";
    private static final String JOINING_NODE = "n3";
    private static final int JOIN_PROGRAMS = 6;
    private static final Duration WORK_TIMEOUT = Duration.ofSeconds(60);

    /**
     * Number of nodes. All nodes together get slightly less than two processors. The rest is for other work of this
     * machine.
     */
    private static final int SPREAD_NODES = 6;

    private static final double SPREAD_CPUS = 0.28;

    /** Work of a short process, as a fraction of a long process's work. The value comes from the paper. */
    private static final double SHORT_WORK_RATIO = 0.2;

    private static final Duration POLICY_TIMEOUT = Duration.ofSeconds(30);

    private static final int PRESSURE_NODES = 3;
    private static final double PRESSURE_CPUS = 0.5;
    private static final int PRESSURE_MIB = 640;
    private static final int SWAP_MIB = 2048;
    private static final int LARGE_MIB = 360;
    private static final int SMALL_MIB = 30;
    private static final int VISIT_WORK = 4000;

    private ClusterBenches() {}

    /**
     * Paper §4.4, Table 3: one node has long processes, and the other nodes have short ones. All processes are divided
     * into several smaller processes. With free migrations, each job would take as long as the even job that runs last.
     */
    static List<Measurement> spread(Effort effort) throws IOException, InterruptedException {
        List<Measurement> rows = new ArrayList<>();
        try (Lab lab = Lab.upWithArguments(
                "bench-spread",
                "--nodes",
                String.valueOf(SPREAD_NODES),
                "--cpus",
                String.valueOf(SPREAD_CPUS),
                "--automation",
                "manual")) {
            Probe.install(lab);
            RuntimeUsage.awaitWarmUp(lab);
            double cpuSeconds = effort.spreadSeconds() * SPREAD_CPUS;
            setAutomation(lab, "full");
            Map<Integer, Double> seconds = new TreeMap<>();
            for (int parts : effort.spreadParts()) {
                double longSeconds = cpuSeconds / (SHORT_WORK_RATIO + (1 - SHORT_WORK_RATIO) / parts);
                seconds.put(parts, spread(lab, longSeconds, longSeconds * SHORT_WORK_RATIO, parts));
            }
            setAutomation(lab, "manual");
            double[] optimum = {spread(lab, cpuSeconds, cpuSeconds, 1)};
            seconds.forEach((parts, time) -> rows.add(Measurement.withBaseline(
                    "uneven job, " + parts + " per core", "s", new double[] {time}, "optimal", optimum)));
        }
        return rows;
    }

    /** The work is a fixed CPU time, so that the drift of the machine's speed cancels. */
    private static double spread(Lab lab, double longSeconds, double shortSeconds, int parts)
            throws IOException, InterruptedException {
        try (Job job = new Job(lab)) {
            for (int node = 1; node <= SPREAD_NODES; node++) {
                double nodeSeconds = node == 1 ? longSeconds : shortSeconds;
                job.add("n" + node, parts, "probe burn " + nodeSeconds / parts);
            }
            return job.run("");
        }
    }

    /** Paper §4.5: the processes of one node need more memory than the node has, while other nodes have free memory. */
    static List<Measurement> pressure(Effort effort) throws IOException, InterruptedException {
        double[] moved = new double[effort.pressureRuns()];
        double[] unmoved = new double[effort.pressureRuns()];
        try (Lab lab = Lab.upWithArguments(
                "bench-pressure",
                "--nodes",
                String.valueOf(PRESSURE_NODES),
                "--cpus",
                String.valueOf(PRESSURE_CPUS),
                "--memory",
                String.valueOf(PRESSURE_MIB),
                "--swap",
                String.valueOf(SWAP_MIB),
                "--automation",
                "manual")) {
            for (int node = 1; node <= PRESSURE_NODES; node++) {
                Programs.compile(LabNode.of(lab, "n" + node), "walker");
            }
            for (int i = 0; i < moved.length; i++) {
                setAutomation(lab, "manual");
                unmoved[i] = runPressureJob(lab, effort.pressureVisits());
                setAutomation(lab, "full");
                moved[i] = runPressureJob(lab, effort.pressureVisits());
            }
        }
        return List.of(Measurement.withBaseline("job short of memory, it moves", "s", moved, "it stays", unmoved));
    }

    private static double runPressureJob(Lab lab, long visits) throws IOException, InterruptedException {
        try (Job job = new Job(lab)) {
            job.add(FIRST_NODE, 2, walker(LARGE_MIB, visits));
            for (int node = 2; node <= PRESSURE_NODES; node++) {
                job.add("n" + node, 1, walker(SMALL_MIB, visits));
            }
            return job.run("well");
        }
    }

    private static String walker(int mebibytes, long visits) {
        return Programs.path("walker") + " " + mebibytes + " " + visits + " " + VISIT_WORK;
    }

    /**
     * Paper §1: a new node takes over a part of the running programs. Measures the time from the start of its runtime
     * to its first process.
     */
    static List<Measurement> join(Effort effort) throws IOException, InterruptedException {
        double[] seconds = new double[effort.joins()];
        try (Lab lab = Lab.upWithArguments("bench-join", "--nodes", "3", "--cpus", "0.6", "--automation", "full")) {
            String burner = Programs.compile(LabNode.of(lab, FIRST_NODE), "burner");
            NodeRuntime joining = new NodeRuntime(lab, JOINING_NODE);
            for (int i = 0; i < seconds.length; i++) {
                joining.terminate();
                joining.awaitEnd();
                List<Process> programs = new ArrayList<>();
                for (int k = 0; k < JOIN_PROGRAMS; k++) {
                    programs.add(lab.startCommand(FIRST_NODE, "sh", "-c", "fulcrum run -- " + burner + "; exit $?"));
                }
                awaitWork(lab, "n2");
                long start = System.nanoTime();
                Thread starting = Thread.ofPlatform().start(() -> joining.start(FIRST_NODE, "n2"));
                awaitWork(lab, JOINING_NODE);
                seconds[i] = (System.nanoTime() - start) / 1e9;
                starting.join();
                for (Process program : programs) {
                    program.outputWriter().close();
                    program.waitFor();
                }
            }
        }
        return List.of(Measurement.withoutBaseline("node that joins, until it has work", "s", new Samples(seconds)));
    }

    /** Waits until the first node reports that a process runs on {@code node}. */
    private static void awaitWork(Lab lab, String node) {
        LabNode first = LabNode.of(lab, FIRST_NODE);
        Waits.until(
                node + " has a process",
                WORK_TIMEOUT,
                () -> first.processes().stream()
                        .anyMatch(p -> p.get("node").getAsString().equals(node)));
    }

    /** Sets how far the cluster acts automatically, and waits until all nodes know the setting. */
    private static void setAutomation(Lab lab, String level) {
        lab.fulcrum(FIRST_NODE, "policy", "automation=" + level).requireSuccess();

        for (JsonElement node : lab.json(FIRST_NODE, "nodes").getAsJsonArray()) {
            String name = node.getAsJsonObject().get("name").getAsString();
            Waits.until(
                    name + " has the setting automation=" + level,
                    POLICY_TIMEOUT,
                    () -> automationOf(lab, name).equals(level));
        }
    }

    private static String automationOf(Lab lab, String node) {
        JsonObject policy = lab.json(node, "policy").getAsJsonObject();
        return policy.get("automation").getAsString();
    }
}
