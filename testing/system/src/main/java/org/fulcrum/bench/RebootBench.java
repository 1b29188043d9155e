package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.bench.chart.Goal;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;

/** Reboots a full Slurm cluster, one node at a time: with Fulcrum, and with {@code scontrol reboot ASAP} alone. */
final class RebootBench {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4");
    private static final int JOB_SECONDS = 600;
    private static final int REBOOT_SECONDS = 20;
    private static final int ROUNDS = 5;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration REBOOT_TIMEOUT = Duration.ofMinutes(20);

    /** A longer gap between two lines of a job means that the job has not run. */
    private static final double MAX_GAP_SECONDS = 1;

    /**
     * Stands for a job that computes for some seconds, but leaves the processors to the lab. Prints the time and its
     * node.
     */
    private static final String JOB = """
            #!/usr/bin/python3 -u
            #SBATCH --time=20 --mem=100M --output=%j.ticks --error=/dev/null
            import os, sys, time
            for tick in range(4 * int(sys.argv[1])):
                print(time.time(), os.uname().nodename)
                time.sleep(0.25)
            """;

    /** These messages come with time and with the number of nodes, and not with a move. */
    private static final String COUNT_REQUESTS =
            "sdiag | sed -n '/by message type/,/by user/p' | grep -Ev 'MESSAGE_|NODE_INFO_SINGLE|STATS_INFO|PING'"
                    + " | sed -n 's/.* count:\\([0-9]*\\).*/\\1/p' | awk '{ sum += $1 } END { print sum }'";

    private record Reboot(double seconds, double idleCoreSeconds) {}

    private final Lab lab;
    private final Path directory;
    private final int cores;

    private RebootBench(Lab lab) throws IOException {
        this.lab = lab;
        directory = Files.createDirectory(lab.stateDirectory().resolve("jobs"));
        Files.writeString(directory.resolve("job"), JOB);
        Files.writeString(lab.stateDirectory().resolve("reboot-seconds"), Integer.toString(REBOOT_SECONDS));
        cores = Integer.parseInt(run("sinfo -h -n n1 -o %c"));
    }

    static List<Measurement> measure() throws IOException {
        Reboot with;
        Reboot without;
        double[] starts;
        double[] requests;
        try (Lab lab = Lab.upWithArguments("bench-reboot", "--slurm", "--nodes", "4")) {
            RebootBench bench = new RebootBench(lab);
            with = bench.reboot(bench::rebootWithFulcrum);
            starts = bench.secondsFromRoomToStart();
            requests = bench.requestsPerMove();
            without = bench.reboot(bench::rebootWithSlurm);
        }
        try (Lab lab = Lab.upWithArguments("bench-reboot", "--slurm", "--nodes", "2")) {
            String baseline = "scontrol reboot ASAP";
            return List.of(
                    Measurement.withBaseline(
                            "idle core time, without the reboots",
                            "s",
                            new double[] {with.idleCoreSeconds},
                            baseline,
                            new double[] {without.idleCoreSeconds},
                            Goal.atMost(0.25)),
                    Measurement.withBaseline(
                            "time until the last node is back",
                            "s",
                            new double[] {with.seconds},
                            baseline,
                            new double[] {without.seconds},
                            Goal.atMost(0.2)),
                    Measurement.withoutBaseline(
                            "from free room to the job's start there", "s", new Samples(starts), Goal.atMost(10)),
                    Measurement.withBaseline(
                            "requests to the controller per moved job, 4 nodes",
                            "requests",
                            requests,
                            "2 nodes",
                            new RebootBench(lab).requestsPerMove(),
                            Goal.atMost(1.2)));
        }
    }

    private String run(String script) {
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

    /** The first jobs are shorter, so that the ends are spread evenly. */
    private void fill() {
        int all = cores * NODES.size();
        for (int i = 0; i < all; i++) {
            run("sbatch -Q -w " + NODES.get(i % NODES.size()) + " job " + JOB_SECONDS * (i + 1) / all);
        }
        run("sbatch -Q --array 1-" + 20 * all + " job " + JOB_SECONDS
                + "; until [ $(find . -name '*.ticks' -size +0 | wc -l) -ge " + all + " ]; do sleep 0.2; done");
    }

    private void clear() {
        run("scancel --user root; while squeue -h | grep -q .; do sleep 0.2; done; rm -f *.ticks");
    }

    private Reboot reboot(Runnable way) throws IOException {
        fill();
        double start = System.currentTimeMillis() / 1e3;
        way.run();
        double back = System.currentTimeMillis() / 1e3;
        // The idle time ends when the last node has jobs again.
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(15));
        double end = System.currentTimeMillis() / 1e3;
        double busy = 0;
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".ticks")).toList()) {
                double[] ticks = Files.readAllLines(file).stream()
                        .mapToDouble(line -> Double.parseDouble(line.split(" ")[0]))
                        .filter(time -> time >= start && time <= end)
                        .toArray();
                busy += IntStream.range(1, ticks.length)
                        .mapToDouble(i -> ticks[i] - ticks[i - 1])
                        .filter(gap -> gap < MAX_GAP_SECONDS)
                        .sum();
            }
        }
        clear();
        return new Reboot(back - start, cores * NODES.size() * (end - start - REBOOT_SECONDS) - busy);
    }

    private void rebootWithFulcrum() {
        run("fulcrum reboot " + String.join(",", NODES) + " --hibernate");
        await(
                "n1 has rebooted",
                () -> ask("n1", "grep -h 'n1 is done' " + lab.stateDirectory() + "/n1/runtime.log")
                        .contains("done"));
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

    /** A drain without --hibernate waits on a full cluster. Then one job on n2 ends. */
    private double[] secondsFromRoomToStart() {
        return IntStream.range(0, ROUNDS)
                .mapToDouble(_ -> {
                    String[] times = run("""
                    id=$(sbatch --parsable -w n1 -c %d job 600); sbatch -Q -w n2 -c %d job 600
                    sbatch -Q --array 1-100 -c %d job 600
                    until [ -s $id.ticks ] && [ "$(sinfo -h -o %%C | cut -d/ -f2)" = 0 ]; do sleep 0.2; done
                    fulcrum drain n1 --jobs >/dev/null
                    until squeue -h -n fulcrum-room-n1 | grep -q .; do sleep 0.2; done; sleep 3
                    date +%%s.%%N; scancel -w n2
                    until grep -m 1 n2 $id.ticks; do sleep 0.2; done
                    fulcrum drain n1 --jobs --wait >/dev/null; fulcrum undrain n1 >/dev/null
                    """.formatted(cores, cores, cores)).split("\\s+");
                    clear();
                    return Double.parseDouble(times[1]) - Double.parseDouble(times[0]);
                })
                .toArray();
    }

    private double[] requestsPerMove() {
        String id = run("id=$(sbatch --parsable -w n1 job 600); until [ -s $id.ticks ]; do sleep 0.2; done; echo $id");
        double[] counts = IntStream.range(0, ROUNDS)
                .mapToDouble(round -> {
                    double before = Double.parseDouble(run(COUNT_REQUESTS));
                    run("fulcrum migrate --job slurm/" + id + (round % 2 == 0 ? " n2" : " n1"));
                    return Double.parseDouble(run(COUNT_REQUESTS)) - before;
                })
                .toArray();
        clear();
        return counts;
    }
}
