package org.fulcrum.chaos;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabLogs;
import org.fulcrum.lab.Programs;

/** The command {@code ./fulcrum lab chaos [OPTIONS]}: moves programs at random and checks their results. */
public final class Chaos {
    private static final int USAGE = 2;

    private Chaos() {}

    /**
     * Exits with 0 if each program gave the same result as without moves. Exits with 1 if a result differs, or if a
     * move failed without a fault. Exits with 2 for invalid options.
     */
    public static void main(String[] arguments) throws InterruptedException, IOException {
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT); // some locales would write decimal commas into JSON
        ChaosOptions options;
        try {
            options = ChaosOptions.parse(arguments);
        } catch (IllegalArgumentException e) {
            System.err.println("chaos: " + e.getMessage());
            System.err.print(help());
            System.exit(USAGE);
            return;
        }
        if (options.help()) {
            System.out.print(help());
            System.exit(0);
        }
        long startNanos = System.nanoTime();
        Tally tally = run(options);
        System.out.print(options.json() ? tally.json(options) + "\n" : tally.table(options));
        if (tally.isSuccess(options.faults())) {
            System.exit(0);
        }
        LabLogs.ofThisJvm()
                .save("chaos", startNanos)
                .ifPresent(directory -> System.err.println("chaos: the logs of the lab are in " + directory));
        System.exit(1);
    }

    private static Tally run(ChaosOptions options) throws InterruptedException {
        if (options.subject() == ChaosOptions.Subject.PROGRAMS) {
            try (ChaosLab lab = new ChaosLab(options)) {
                return new ChaosRun(lab, options).runAll();
            }
        }
        try (Lab lab = ChaosLab.up(options)) {
            if (options.subject().isProtected()) {
                return new ProtectedChaos(lab, options).runAll();
            }
            return options.subject() == ChaosOptions.Subject.JOBS
                    ? new JobChaos(lab, options).runAll()
                    : new PartChaos(lab, options).runAll();
        }
    }

    private static String help() {
        return """
            usage: ./fulcrum lab chaos [--moves N] [--faults | --vm] [--sites | --jobs | --parts] [--config LINE]... [--seed S] [--programs K] [--json]
                   ./fulcrum lab chaos --crashes N [--parts] [--config LINE]... [--seed S] [--programs K] [--json]

            Moves programs at random between the three nodes of a separate lab. Each program must end with the same
            result as without moves. Any other result is printed as a divergence. The moves have random wanted
            pauses, and a fifth of them is cancelled.

              --moves N      number of moves that must succeed, default %d
              --faults       pause and kill runtimes; cut links, let them flap, and drop packets in one direction
              --sites        make n1 and n2 one site, and n3 another
              --jobs         move and hibernate whole jobs; --faults then cuts the power of each machine at each fault point
              --parts        move the parts of jobs with three nodes, two at once; --faults then causes an error, kills the
                             runtime, or cuts the link at each fault point
              --crashes N    move nothing, but run protected jobs on five nodes and on GlusterFS; cut the power or the link
                             of a node, or kill its runtime, N times. No job may have two copies at once. With --parts,
                                 each job has two nodes
              --config LINE  add KEY=VALUE to the configuration of all nodes, or 'NODE: KEY=VALUE' to that of one
              --vm           run n3 as a virtual machine with Debian's kernel and a basic processor; ten times slower
              --seed S       repeat the random choices of an earlier run; by default, the seed is new and is printed
              --programs K   number of programs that run at the same time, default %d; with --jobs %d, with --parts %d, with --crashes %d
              --json         print JSON instead of the table

            Programs: %s.
            Jobs: %s.
            Exit status: 0 no divergence, 1 a divergence or a move that failed without a fault, 2 invalid options.
            """.formatted(
                ChaosOptions.DEFAULT_MOVES,
                ChaosOptions.DEFAULT_PROGRAMS,
                JobKind.mix().size(),
                ChaosOptions.DEFAULT_JOBS_WITH_PARTS,
                ChaosOptions.DEFAULT_PROTECTED_JOBS,
                String.join(
                        ", ", Programs.ALL.stream().map(Programs.Program::name).toList()),
                String.join(
                        ", ", Stream.of(JobKind.values()).map(JobKind::label).toList()));
    }

    /** Names of the nodes. */
    static final List<String> NODES = List.of("n1", "n2", "n3");
}
