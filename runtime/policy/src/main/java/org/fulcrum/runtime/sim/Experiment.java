package org.fulcrum.runtime.sim;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.input.InvalidLineException;

/** Runs scenarios under policies. The command {@code fulcrum simulate} and the tests use this class. */
public final class Experiment {
    /** Names of the scenarios that are contained in the jar. */
    public static final List<String> BUILT_IN = List.of(
            "table3",
            "memory-pressure",
            "steady",
            "oscillating",
            "drain",
            "sites",
            "liar",
            "sweep",
            "sweep-home-best",
            "shells");

    /** Name of the random scenario, which has no file. Each seed gives another cluster and other jobs. */
    public static final String RANDOM = "random";

    /** Names of all policies. */
    public static final List<String> POLICIES = Policy.NAMES;

    private Experiment() {}

    /**
     * One row of a table such as Table 3 in the paper. All times are the time until the last job has ended, in seconds.
     *
     * @param value value of the variable in this row
     * @param withoutMigration time without migration
     * @param withMigration time with the policy {@code ours}
     * @param optimal time in the theoretical optimum, in which moves take no time
     * @param moves number of moves by the policy {@code ours}
     * @param unfinished number of jobs that have not ended, in the worse of both runs
     */
    public record Row(
            String value, double withoutMigration, double withMigration, double optimal, int moves, int unfinished) {}

    /**
     * The table for a scenario with a variable.
     *
     * @param variable name of the variable
     * @param rows one row per value of the variable
     */
    public record Rows(String variable, List<Row> rows) {
        /** Copies the list. */
        public Rows {
            rows = List.copyOf(rows);
        }
    }

    /** Returns the text of a scenario in the jar, or empty if no scenario has this name. */
    public static Optional<String> builtIn(String name) {
        if (!BUILT_IN.contains(name)) {
            return Optional.empty();
        }
        try (InputStream in = Experiment.class.getResourceAsStream("scenarios/" + name + ".txt")) {
            if (in == null) {
                throw new IllegalStateException("the jar lacks the scenario " + name);
            }
            return Optional.of(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException unreadable) {
            throw new UncheckedIOException("the scenario " + name + " in the jar", unreadable);
        }
    }

    /** Returns a scenario in the jar. The scenarios in the jar contain no errors. */
    static ScenarioFile builtInScenario(String name) {
        try {
            return ScenarioFile.parse(builtIn(name).orElseThrow());
        } catch (InvalidLineException wrong) {
            throw new IllegalStateException("scenario " + name, wrong);
        }
    }

    /** Returns true if the scenario has a variable. Use {@link #rows} for such a scenario. */
    public static boolean hasVariable(ScenarioFile file) {
        return !file.variable().isEmpty();
    }

    /** Compares no migration, the policy {@code ours} and the theoretical optimum, for each value of the variable. */
    public static Rows rows(ScenarioFile file, long seed, RunObserver observer) {
        List<Row> rows = new ArrayList<>();
        for (Scenario scenario : file.variants()) {
            List<JobGenerator.Job> jobs = JobGenerator.create(scenario, seed);
            double optimal = 0;
            for (double end : OptimalBound.ends(scenario, jobs)) {
                optimal = Math.max(optimal, end);
            }
            Outcome ours = run(scenario, jobs, "ours", seed, observer);
            Outcome none = run(scenario, jobs, "none", seed, observer);
            rows.add(new Row(
                    scenario.label(),
                    none.seconds(),
                    ours.seconds(),
                    optimal,
                    ours.moves(),
                    Math.max(ours.unfinished(), none.unfinished())));
        }
        return new Rows(file.variable(), rows);
    }

    /** Runs a scenario under a policy. If the scenario has a variable, uses only the first value of the variable. */
    public static Outcome run(ScenarioFile file, String policy, long seed, RunObserver observer) {
        Scenario scenario = file.variants().getFirst();
        return run(scenario, JobGenerator.create(scenario, seed), policy, seed, observer);
    }

    /**
     * Runs a recorded scenario under a policy.
     *
     * @param parameters parameters of the policy {@code ours}
     */
    public static Outcome runReplay(
            Replay replay, String policy, Parameters parameters, long seed, RunObserver observer) {
        Scenario scenario = replay.scenario();
        return run(scenario.with(scenario.settings().with(parameters)), replay.jobs(), policy, seed, observer);
    }

    /** Runs a random scenario under a policy. */
    public static Outcome runRandom(String policy, long seed, Parameters parameters, RunObserver observer) {
        return run(ScenarioFile.of(RandomScenario.of(seed)).with(parameters), policy, seed, observer);
    }

    /**
     * Results of a policy in many random scenarios. The slowdown of a job is its time divided by its time alone on the
     * fastest node. The relative slowdown of a run is its mean slowdown divided by the optimal mean slowdown.
     *
     * @param policy name of the policy
     * @param runs number of runs
     * @param meanSlowdown mean slowdown of the jobs, averaged over the runs
     * @param relativeMean mean of the relative slowdowns of the runs
     * @param relativeMedian median of the relative slowdowns
     * @param relativeWorst largest relative slowdown
     * @param worstSlowdown largest slowdown of a single job
     * @param movesForProcess number of moves per process, averaged over the runs
     */
    public record PolicySummary(
            String policy,
            int runs,
            double meanSlowdown,
            double relativeMean,
            double relativeMedian,
            double relativeWorst,
            double worstSlowdown,
            double movesForProcess) {}

    /**
     * The results of one run that are kept in memory. Thousands of complete outcomes with their logs would need
     * gigabytes.
     */
    private record RunFigures(double slowdown, double relative, double worstJob, double movesForProcess) {
        static RunFigures of(Outcome o) {
            return new RunFigures(o.meanSlowdown(), o.relativeSlowdown(), o.worstSlowdown(), o.movesForProcess());
        }
    }

    /** Runs a policy on the random scenarios of seeds {@code seed} to {@code seed + runs - 1}. */
    public static PolicySummary summarize(
            String policy, long seed, int runs, Parameters parameters, RunObserver observer) {
        List<RunFigures> all = LongStream.range(seed, seed + runs)
                .parallel()
                .mapToObj(each -> RunFigures.of(runRandom(policy, each, parameters, observer)))
                .toList();
        return new PolicySummary(
                policy,
                runs,
                mean(all, RunFigures::slowdown),
                mean(all, RunFigures::relative),
                all.stream()
                        .mapToDouble(RunFigures::relative)
                        .sorted()
                        .skip(runs / 2)
                        .findFirst()
                        .orElse(0),
                max(all, RunFigures::relative),
                max(all, RunFigures::worstJob),
                mean(all, RunFigures::movesForProcess));
    }

    private static double mean(List<RunFigures> all, ToDoubleFunction<RunFigures> figure) {
        return all.stream().mapToDouble(figure).average().orElse(0);
    }

    private static double max(List<RunFigures> all, ToDoubleFunction<RunFigures> figure) {
        return all.stream().mapToDouble(figure).max().orElse(0);
    }

    private static Outcome run(
            Scenario scenario, List<JobGenerator.Job> jobs, String policy, long seed, RunObserver observer) {
        return new Simulation(scenario, jobs, policy, seed, observer).run(policy);
    }
}
