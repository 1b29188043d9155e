package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.MpiPrograms;

/** Measures MPI jobs with load balancing. Each run alternates with one in a fixed placement. */
final class MpiBalanceBench implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Pattern SOLVER_RESULT = Pattern.compile("steps=(\\d+) errors=0 seconds=([0-9.]+)");
    private static final Pattern LAMMPS_RESULT = Pattern.compile("Loop time of ([0-9.]+) ");
    private static final String TWO_NODES = "--nodes 2 --cpus 0.9 --link 1000";
    private static final String PAIRS = "n1,n1,n2,n2";
    private static final String CROSSED = "n1,n2,n1,n2";
    private static final String BEST = "best placement";

    /** A cold crystal fills only the domains of the first two ranks, and a fifth of the third domain. */
    private static final String UNEVEN_DOMAIN = """
            processors 4 1 1
            lattice fcc 0.8442
            region box block 0 60 0 12 0 12
            region slab block 0 33 0 12 0 12
            create_box 1 box
            create_atoms 1 region slab
            mass 1 1.0
            velocity all create 0.2 20270108 loop geom
            pair_style lj/cut 2.5
            pair_coeff 1 1 1.0 1.0 2.5
            neigh_modify every 20 delay 0 check no
            fix 1 all nve
            run 5000
            """;

    private final Lab lab;
    private final Path directory;
    private final int rounds;

    private interface Run {
        double measure() throws IOException;
    }

    private MpiBalanceBench(Effort effort, String labOptions) throws IOException {
        rounds = effort.balanceRounds();
        lab = Lab.upWithArguments("bench-mpi", ("--automation full " + labOptions).split(" "));
        try {
            directory = lab.stateDirectory().resolve("mpi");
            MpiPrograms.compile(directory);
        } catch (IOException | RuntimeException e) {
            lab.close();
            throw e;
        }
    }

    static List<Measurement> measure(Effort effort) throws IOException {
        try (MpiBalanceBench bench = new MpiBalanceBench(effort, TWO_NODES)) {
            return List.of(bench.wellPlaced(), bench.lammps());
        }
    }

    /** Measures how close the planner comes to the best placement. */
    static List<Measurement> placements(Effort effort) throws IOException {
        List<Measurement> rows = new ArrayList<>();
        try (MpiBalanceBench bench = new MpiBalanceBench(effort, TWO_NODES)) {
            rows.add(bench.settled("two ranks that start on one node", "n1,n1", "n1,n2", "0 2 2"));
            rows.add(bench.settled("heavy ranks that start on one node", PAIRS, CROSSED, "0 3 3 1 1"));
            rows.add(bench.settled("partners that start on two nodes", PAIRS, CROSSED, "2048 1 1 1 1"));
            rows.add(bench.changingWork());
        }
        try (MpiBalanceBench bench = new MpiBalanceBench(effort, "--nodes 3 --cpus 0.6")) {
            String unusedOutput = bench.lab
                    .exec("n2", "sh", "-c", "setsid -f sh -c 'while :; do :; done' >/dev/null 2>&1")
                    .requireSuccess();
            rows.add(bench.settled("a rank beside another program", "n1,n2", "n1,n3", "0 2 2"));
        }
        return rows;
    }

    private Measurement settled(String name, String first, String best, String work) throws IOException {
        return alternate(
                "step after 20 s, " + name,
                "ms",
                () -> stepMillis(first, true, "-w 20 -t 26 " + work),
                BEST,
                () -> stepMillis(best, false, "-w 1 -t 7 " + work));
    }

    private Measurement wellPlaced() throws IOException {
        String arguments = "-t 15 4096 1 1";
        return alternate(
                "step of partners that start in the best placement",
                "ms",
                () -> stepMillis("n1,n1", true, arguments),
                "--no-auto",
                () -> stepMillis("n1,n1", false, arguments));
    }

    /** Each fixed placement suits two of the three phases. Its speed does not depend on the length of a phase. */
    private Measurement changingWork() throws IOException {
        return alternate(
                "step of a job whose heavy ranks change every minute",
                "ms",
                () -> stepMillis(CROSSED, true, "-r 60 -t 180 0 5 5 1 1"),
                "best fixed placement",
                () -> stepMillis(CROSSED, false, "-r 5 -t 15 0 5 5 1 1"));
    }

    private Measurement lammps() throws IOException {
        Files.writeString(directory.resolve("uneven.lammps"), UNEVEN_DOMAIN);
        return alternate(
                "LAMMPS with an uneven domain",
                "s",
                () -> lammpsSeconds(true),
                "default placement",
                () -> lammpsSeconds(false));
    }

    private Measurement alternate(String name, String unit, Run balanced, String baselineName, Run fixed)
            throws IOException {
        double[] values = new double[rounds];
        double[] baselines = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            values[round] = balanced.measure();
            baselines[round] = fixed.measure();
            System.err.printf("bench: %s: %.3g %s against %.3g%n", name, values[round], unit, baselines[round]);
        }
        return Measurement.withBaseline(name, unit, values, baselineName, baselines);
    }

    private double stepMillis(String placement, boolean isBalanced, String arguments) throws IOException {
        Matcher result = run(placement, isBalanced, "./solver " + arguments, SOLVER_RESULT);
        return 1e3 * Double.parseDouble(result.group(2)) / Long.parseLong(result.group(1));
    }

    private double lammpsSeconds(boolean isBalanced) throws IOException {
        return Double.parseDouble(run(PAIRS, isBalanced, "lmp -in uneven.lammps -log none", LAMMPS_RESULT)
                .group(1));
    }

    /** Runs a job with one rank per entry of the placement, and finds its result in the output. */
    private Matcher run(String placement, boolean isBalanced, String program, Pattern result) throws IOException {
        String[] nodes = placement.split(",", -1);
        Path rankFile = Files.write(
                directory.resolve("ranks"),
                IntStream.range(0, nodes.length)
                        .mapToObj(rank -> "rank " + rank + "=" + nodes[rank] + " slot=0-1")
                        .toList());
        String command =
                "fulcrum mpirun%s --allow-run-as-root --oversubscribe --host %s --rankfile %s -n %d -wdir %s %s"
                        .formatted(
                                isBalanced ? "" : " --no-auto", placement, rankFile, nodes.length, directory, program);
        String output = lab.exec("n1", TIMEOUT, command.split(" ")).requireSuccess();
        Matcher found = result.matcher(output);
        if (!found.find()) {
            throw new IOException("`" + program + "` has printed no result: " + output);
        }
        return found;
    }

    @Override
    public void close() {
        lab.close();
    }
}
