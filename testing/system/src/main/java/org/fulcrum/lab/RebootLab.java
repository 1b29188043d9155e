package org.fulcrum.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reboots the four nodes of a Slurm lab, one at a time, and measures the time in which its jobs do not work. */
public final class RebootLab implements AutoCloseable {
    public static final List<String> NODES = List.of("n1", "n2", "n3", "n4");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration REBOOT_TIMEOUT = Duration.ofMinutes(20);

    /** A longer gap between two lines of a task means that the task has not run. */
    private static final double MAX_GAP_SECONDS = 1;

    /**
     * Stands for a task that computes for some seconds, but leaves the CPUs to the lab. Writes the time and its node.
     */
    private static final String TASK = """
            #!/usr/bin/python3
            #SBATCH --time=20 --mem-per-cpu=100M --output=/dev/null
            import os, sys, time
            rank = os.environ["SLURM_PROCID"].strip("0")
            with open(os.environ["SLURM_JOB_ID"] + (rank and "." + rank) + ".ticks", "a", 1) as ticks:
                for tick in range(4 * int(sys.argv[1])):
                    print(time.time(), os.uname().nodename, file=ticks)
                    time.sleep(0.25)
            """;

    /** The result of one reboot. The idle time does not include the time in which the nodes are down. */
    public record Reboot(double seconds, double idleCoreSeconds, double longestPauseSeconds) {}

    private final Lab lab;
    private final Path directory;
    private final int downSeconds;
    private final int cores;

    public RebootLab(String name, int nodes, int downSeconds) throws IOException {
        this.downSeconds = downSeconds;
        lab = Lab.upWithArguments(name, "--slurm", "--nodes", Integer.toString(nodes));
        try {
            directory = Files.createDirectory(lab.stateDirectory().resolve("jobs"));
            Files.writeString(directory.resolve("job"), TASK);
            Files.writeString(lab.stateDirectory().resolve("reboot-seconds"), Integer.toString(downSeconds));
            cores = Integer.parseInt(run("chmod 777 . job; sinfo -h -n n1 -o %c"));
        } catch (IOException | RuntimeException e) {
            lab.close();
            throw e;
        }
    }

    public int coresPerNode() {
        return cores;
    }

    public String run(String script) {
        return lab.exec("n1", TIMEOUT, "bash", "-ec", "cd " + directory + "; " + script)
                .requireSuccess()
                .strip();
    }

    /** Returns nothing while the node or the controller is off. */
    private String ask(String node, String script) {
        return lab.exec(node, TIMEOUT, "sh", "-c", script).text().strip();
    }

    private void await(String what, BooleanSupplier condition) {
        Waits.until(
                what,
                REBOOT_TIMEOUT,
                Duration.ofSeconds(1),
                condition,
                () -> ask("n1", "sinfo -N; fulcrum reboot --status"));
    }

    /** Adds a queue of jobs, and waits until all cores work. */
    public void addQueue(int jobSeconds) {
        int all = cores * NODES.size();
        run("sbatch -Q --array 1-" + 20 * all + " job " + jobSeconds
                + "; until [ $(find . -name '*.ticks' -size +0 | wc -l) -ge " + all + " ]; do sleep 0.2; done");
    }

    public void clear() {
        run(
                "squeue -h -o %F | sort -u | xargs -r scancel -Q; while squeue -h 2>&1 | grep -q .; do sleep 0.2; done; rm -f *.ticks");
    }

    public Reboot reboot(boolean usesFulcrum) throws IOException {
        double start = System.currentTimeMillis() / 1e3;
        if (usesFulcrum) {
            rebootWithFulcrum();
        } else {
            rebootWithSlurm();
        }
        double back = System.currentTimeMillis() / 1e3;
        // The idle time ends when the last node has jobs again.
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(15));
        double end = System.currentTimeMillis() / 1e3;
        List<Double> gaps = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".ticks")).toList()) {
                double[] ticks = Files.readAllLines(file).stream()
                        .mapToDouble(line -> Double.parseDouble(line.split(" ")[0]))
                        .filter(time -> time >= start && time <= end)
                        .toArray();
                IntStream.range(1, ticks.length).forEach(i -> gaps.add(ticks[i] - ticks[i - 1]));
            }
        }
        double busy = gaps.stream()
                .mapToDouble(gap -> gap < MAX_GAP_SECONDS ? gap : 0)
                .sum();
        return new Reboot(
                back - start,
                cores * NODES.size() * (end - start - downSeconds) - busy,
                gaps.stream().max(Double::compare).orElseThrow());
    }

    private void rebootWithFulcrum() {
        run("fulcrum reboot " + String.join(",", NODES) + " --hibernate");
        await(
                "the reboot ends",
                () -> !ask("n1", "grep -l 'rolling reboot has ended' " + lab.stateDirectory() + "/n?/runtime.log")
                        .isEmpty());
        lab.exec("n1", REBOOT_TIMEOUT, "fulcrum", "reboot", "--status", "--wait")
                .requireSuccess();
    }

    private void rebootWithSlurm() {
        for (String node : NODES) {
            String boot = lab.bootOf(node);
            run("scontrol reboot ASAP nextstate=resume " + node);
            await(
                    node + " is back",
                    () -> !List.of("", boot).contains(lab.bootOf(node))
                            && ask(node, "sinfo -h -o %t -n " + node).matches("alloc|mix|idle"));
        }
    }

    @Override
    public void close() {
        lab.close();
    }
}
