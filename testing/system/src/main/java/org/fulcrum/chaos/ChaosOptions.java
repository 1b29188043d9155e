package org.fulcrum.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.fulcrum.lab.GlusterVolume;

/**
 * Options of a chaos run.
 *
 * @param moves number of moves that must succeed; for protected jobs, the number of outages
 * @param seed seed of all random choices
 * @param programs number of programs or jobs that run at the same time
 * @param faults true to pause and kill runtimes and to disturb the network during the run
 * @param vm true if the last node is a virtual machine with another kernel and processor
 * @param sites true if n1 and n2 are one site, and n3 is another
 * @param subject what the run moves
 * @param config lines for the configuration of all nodes, or of one node in the form {@code NODE: KEY=VALUE}
 * @param json true to print JSON
 * @param help true to print only the help
 */
record ChaosOptions(
        int moves,
        long seed,
        int programs,
        boolean faults,
        boolean vm,
        boolean sites,
        Subject subject,
        List<String> config,
        boolean json,
        boolean help) {
    static final int DEFAULT_MOVES = 300;
    static final int DEFAULT_PROGRAMS = 3;
    static final int DEFAULT_JOBS_WITH_PARTS = 2;
    static final int DEFAULT_PROTECTED_JOBS = 6;
    private static final int MAX_MOVES = 1_000_000;
    private static final int MAX_PROGRAMS = 64;
    private static final int MAX_SEED = 1 << 20;

    /** The kinds of things that a run can move. */
    enum Subject {
        PROGRAMS,
        JOBS,
        PARTS,
        /** Protected jobs, whose nodes fail. */
        PROTECTED_JOBS,
        /** Like {@link #PROTECTED_JOBS}, with two nodes per job. */
        PROTECTED_PARTS;

        boolean isProtected() {
            return this == PROTECTED_JOBS || this == PROTECTED_PARTS;
        }
    }

    /**
     * Parses a command line.
     *
     * @throws IllegalArgumentException if an option is unknown, or if its number is missing or out of range
     */
    static ChaosOptions parse(String... arguments) {
        int moves = DEFAULT_MOVES;
        long seed = System.nanoTime() % MAX_SEED;
        OptionalInt programs = OptionalInt.empty();
        boolean faults = false;
        boolean machine = false;
        boolean sites = false;
        boolean jobs = false;
        boolean parts = false;
        OptionalInt crashes = OptionalInt.empty();
        List<String> config = new ArrayList<>();
        boolean json = false;
        boolean help = false;
        for (int i = 0; i < arguments.length; i++) {
            switch (arguments[i]) {
                case "--moves" -> moves = number(arguments, ++i, MAX_MOVES);
                case "--seed" -> seed = number(arguments, ++i, Integer.MAX_VALUE);
                case "--programs" -> programs = OptionalInt.of(number(arguments, ++i, MAX_PROGRAMS));
                case "--faults" -> faults = true;
                case "--vm" -> machine = true;
                case "--sites" -> sites = true;
                case "--config" -> config.add(configLine(arguments, ++i));
                case "--jobs" -> jobs = true;
                case "--parts" -> parts = true;
                case "--crashes" -> crashes = OptionalInt.of(number(arguments, ++i, MAX_MOVES));
                case "--json" -> json = true;
                case "-h", "--help" -> help = true;
                default -> throw new IllegalArgumentException("unknown option '" + arguments[i] + "'");
            }
        }
        if (jobs && (machine || sites)) {
            throw new IllegalArgumentException("--jobs cannot be combined with --vm or --sites");
        }
        if (parts && (jobs || machine || sites)) {
            throw new IllegalArgumentException("--parts cannot be combined with --jobs, --vm or --sites");
        }
        if (crashes.isPresent()
                && (jobs || machine || sites || faults || List.of(arguments).contains("--moves"))) {
            throw new IllegalArgumentException(
                    "--crashes cannot be combined with --moves, --faults, --jobs, --vm or --sites");
        }
        if (machine && faults) {
            throw new IllegalArgumentException(
                    "--vm and --faults cannot be combined: faults do not reach a virtual machine");
        }
        Subject subject = crashes.isPresent()
                ? parts ? Subject.PROTECTED_PARTS : Subject.PROTECTED_JOBS
                : parts ? Subject.PARTS : jobs ? Subject.JOBS : Subject.PROGRAMS;
        int count = programs.orElse(
                switch (subject) {
                    case PROGRAMS -> DEFAULT_PROGRAMS;
                    case JOBS -> JobKind.mix().size();
                    case PARTS, PROTECTED_PARTS -> DEFAULT_JOBS_WITH_PARTS;
                    case PROTECTED_JOBS -> DEFAULT_PROTECTED_JOBS;
                });
        return new ChaosOptions(
                crashes.orElse(moves), seed, count, faults, machine, sites, subject, List.copyOf(config), json, help);
    }

    private static String configLine(String[] arguments, int at) {
        if (at >= arguments.length || !arguments[at].matches("(n[1-3]: *)?[a-z.]+ *=.*")) {
            throw new IllegalArgumentException(
                    "--config needs a line such as kernel.hide=wait-killable or 'n2: speed=2'");
        }
        return arguments[at];
    }

    /** Returns the arguments of {@code lab up}. */
    List<String> labArguments() {
        boolean hasVolume = subject.isProtected();
        List<String> nodes = hasVolume ? ProtectedChaos.NODES : Chaos.NODES;
        List<String> words = new ArrayList<>(
                sites ? List.of("--site", "a:2", "--site", "b:1") : List.of("--nodes", Integer.toString(nodes.size())));
        if (vm) {
            words.addAll(List.of("--vm", Chaos.NODES.getLast()));
        }
        // Nodes that measured their speed during other work would differ by chance.
        Stream.concat(
                        hasVolume ? Stream.of("speed=1", "warm.up=no", GlusterVolume.STORE) : Stream.of("speed=1"),
                        config.stream())
                .flatMap(line -> line.matches("n[1-3]:.*")
                        ? Stream.of(line)
                        : nodes.stream().map(node -> node + ": " + line))
                .forEach(line -> words.addAll(List.of("--config", line)));
        return words;
    }

    private static int number(String[] arguments, int at, int max) {
        String option = arguments[at - 1];
        try {
            int number = at < arguments.length ? Integer.parseInt(arguments[at]) : 0;
            if (number >= 1 && number <= max) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            // reported below
        }
        throw new IllegalArgumentException(option + " needs a number from 1 to " + max);
    }
}
