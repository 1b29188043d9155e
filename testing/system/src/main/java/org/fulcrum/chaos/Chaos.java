package org.fulcrum.chaos;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.fulcrum.lab.Checkout;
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
        return Checkout.helpOf(Chaos.class)
                + """

            Defaults: %d moves and %d programs; with --jobs %d, with --parts %d, with --crashes %d programs.
            Programs: %s.
            Jobs: %s.
            """.formatted(
                        ChaosOptions.DEFAULT_MOVES,
                        ChaosOptions.DEFAULT_PROGRAMS,
                        JobKind.mix().size(),
                        ChaosOptions.DEFAULT_JOBS_WITH_PARTS,
                        ChaosOptions.DEFAULT_PROTECTED_JOBS,
                        String.join(
                                ", ",
                                Programs.ALL.stream()
                                        .map(Programs.Program::name)
                                        .toList()),
                        String.join(
                                ", ",
                                Stream.of(JobKind.values()).map(JobKind::label).toList()));
    }

    /** Names of the nodes. */
    static final List<String> NODES = List.of("n1", "n2", "n3");
}
