package org.fulcrum.runtime.cli.cluster;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.cli.text.Amount;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Table;
import org.fulcrum.runtime.cli.text.Terminal;
import org.fulcrum.runtime.core.balance.ParameterLines;
import org.fulcrum.runtime.input.InvalidLineException;
import org.fulcrum.runtime.input.NearestWord;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.sim.Experiment;
import org.fulcrum.runtime.sim.Outcome;
import org.fulcrum.runtime.sim.Recording;
import org.fulcrum.runtime.sim.Replay;
import org.fulcrum.runtime.sim.RunObserver;
import org.fulcrum.runtime.sim.ScenarioFile;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "simulate",
        mixinStandardHelpOptions = true,
        description = "Simulates a cluster in virtual time, with the decisions that real nodes make.",
        footer = {
            "",
            "SCENARIO is a file (runtime/policy/simulator.md describes its format) or a built-in scenario: table3,",
            "memory-pressure, steady, oscillating, drain, sites, liar, sweep, sweep-home-best, shells.",
            "The scenario random creates another cluster",
            "for each seed.",
            "",
            "If a scenario varies a value (table3), the output has a row for each value: without migration, with",
            "migration, and the optimum. Policies: ours, none, round-robin, least-loaded, power-of-two, all. The same",
            "seed gives exactly the same output, except with --time.",
            "",
            "Examples:",
            "  fulcrum simulate table3 --seed 1",
            "  fulcrum simulate table3 --seed 1 --json",
            "  fulcrum simulate memory-pressure --policy all",
            "  fulcrum simulate drain --moves",
            "  fulcrum simulate random --runs 100 --policy all",
            "  fulcrum simulate my-cluster.txt --parameters careful.txt",
            "  fulcrum simulate --recorded balance.rec --policy all"
        })
public final class SimulateVerb implements Callable<Integer> {
    private static final String ALL = "all";

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--json", description = "Print JSON for scripts instead of text for people.")
    private boolean json;

    @Parameters(paramLabel = "SCENARIO", arity = "0..1", description = "A file, or the name of a built-in scenario.")
    private String scenario = "";

    @Option(
            names = "--recorded",
            paramLabel = "FILE",
            description = "Replay a recording of a node, or all recordings in a directory, under the policies.")
    private List<Path> recorded = List.of();

    @Option(names = "--seed", paramLabel = "N", description = "Seed of the random numbers (default: ${DEFAULT-VALUE}).")
    private long seed = 1;

    @Option(
            names = "--policy",
            paramLabel = "NAME",
            description = "Policy that decides (default: ${DEFAULT-VALUE}). Ignored if the scenario varies a value.")
    private String policy = "ours";

    @Option(names = "--runs", paramLabel = "N", description = "Number of random scenarios, each with the next seed.")
    private int runs = 1;

    @Option(
            names = "--parameters",
            paramLabel = "FILE",
            description = "Parameters of the policy ours, one NAME VALUE per line. Replaces those of the scenario.")
    private @Nullable Path parameters;

    @Option(names = "--moves", description = "List the first 1000 moves, one per line.")
    private boolean moves;

    @Option(names = "--time", description = "Show the time per decision on this machine.")
    private boolean time;

    /** The file that is being read, for errors. */
    private String source = "";

    @Override
    public Integer call() throws IOException {
        try {
            return simulate();
        } catch (InvalidLineException wrong) {
            return usage(wrong.messageIn(source));
        } catch (NoSuchFileException missing) {
            return usage("there is no file " + missing.getFile());
        } catch (IOException unreadable) {
            Object file = unreadable instanceof FileSystemException named ? named.getFile() : source;
            throw new IOException(file + ": cannot be read: " + TextFile.cause(unreadable), unreadable);
        }
    }

    private int simulate() throws IOException, InvalidLineException {
        policy = policy.toLowerCase(Locale.ROOT);
        if (!policy.equals(ALL) && !Experiment.POLICIES.contains(policy)) {
            return usage("no policy is named '" + policy + "'; "
                    + NearestWord.advice(
                            Stream.concat(Experiment.POLICIES.stream(), Stream.of(ALL))
                                    .toList(),
                            policy,
                            "policies"));
        }
        if (recorded.isEmpty() == scenario.isEmpty()) {
            return usage("give either a SCENARIO or --recorded");
        }
        if (!recorded.isEmpty()) {
            return replay();
        }
        if (runs < 1 || (runs > 1 && !scenario.equals(Experiment.RANDOM))) {
            return usage("--runs must be at least 1; more than 1 is possible for 'random' only");
        }
        if (scenario.equals(Experiment.RANDOM)) {
            return runRandom();
        }
        Optional<String> text = text();
        if (text.isEmpty()) {
            return usage("'" + scenario + "' is neither a file nor a built-in scenario; "
                    + NearestWord.advice(
                            Stream.concat(Experiment.BUILT_IN.stream(), Stream.of(Experiment.RANDOM))
                                    .toList(),
                            scenario,
                            "scenarios"));
        }
        return read(text.get());
    }

    private Optional<String> text() throws IOException {
        source = scenario;
        Path file = Path.of(scenario);
        return Files.exists(file) && !Files.isDirectory(file)
                ? Optional.of(TextFile.read(file))
                : Experiment.builtIn(scenario);
    }

    private int read(String text) throws IOException, InvalidLineException {
        ScenarioFile written = ScenarioFile.parse(text);
        ScenarioFile file = parameters == null ? written : written.with(balance());
        if (Experiment.hasVariable(file)) {
            return rows(file);
        }
        RunObserver progress = progress(policies().size());
        return outcomes(name -> Experiment.run(file, name, seed, progress), List.of());
    }

    private org.fulcrum.runtime.core.balance.Parameters balance() throws IOException, InvalidLineException {
        source = String.valueOf(parameters);
        return ParameterLines.parse(parameters == null ? "" : TextFile.read(parameters));
    }

    private int rows(ScenarioFile file) {
        Experiment.Rows all = Experiment.rows(file, seed, progress(2 * file.variantCount()));
        List<String> notes = new ArrayList<>();
        JsonArray rows = new JsonArray();
        Table table = new Table(
                ">" + all.variable(), ">without migration", ">with migration", ">optimal", ">of optimal", ">moves");
        for (Experiment.Row row : all.rows()) {
            JsonObject one = new JsonObject();
            one.addProperty(all.variable(), Double.valueOf(row.value()));
            one.addProperty("withMigration", rounded(row.withMigration()));
            one.addProperty("withoutMigration", rounded(row.withoutMigration()));
            one.addProperty("optimal", rounded(row.optimal()));
            one.addProperty("moves", row.moves());
            one.addProperty("unfinished", row.unfinished());
            if (row.unfinished() > 0) {
                notes.add(all.variable() + " " + row.value() + ": jobs that have not ended: " + row.unfinished()
                        + "; the times are lower bounds");
            }
            rows.add(one);
            table.row(
                    row.value(),
                    seconds(row.withoutMigration()),
                    seconds(row.withMigration()),
                    seconds(row.optimal()),
                    String.format(Locale.ROOT, "%+.2f %%", 100 * (row.withMigration() / row.optimal() - 1)),
                    Integer.toString(row.moves()));
        }
        return printResult(
                "rows",
                rows,
                Stream.concat(table.lines().stream(), notes.stream()).toList());
    }

    /** Replays recorded files. Reports damaged parts and skips them. */
    private int replay() throws IOException, InvalidLineException {
        try {
            source = recorded.getFirst().toString();
            Recording recording = Recording.read(recorded);
            recording.errors().forEach(d -> warn(d.describe()));
            Replay replay = Replay.of(recording);
            var balance = balance();
            RunObserver progress = progress(policies().size());
            scenario = recorded.getFirst().toString();
            return outcomes(
                    name -> Experiment.runReplay(replay, name, balance, seed, progress),
                    List.of(String.format(
                            Locale.ROOT,
                            "%d nodes, %d of them recorded; %d processes in %.0f s; %d decisions, %d carried out",
                            replay.nodes(),
                            replay.nodesRecorded(),
                            replay.processes(),
                            replay.seconds(),
                            replay.decisions(),
                            replay.carriedOut())));
        } catch (IllegalArgumentException nothing) {
            return usage(String.valueOf(nothing.getMessage()));
        }
    }

    private RunObserver progress(int allRuns) {
        return new SimulationProgress(line().getErr(), Terminal.isErrorTerminal(), System::nanoTime, time, allRuns);
    }

    private int outcomes(Function<String, Outcome> run, List<String> first) {
        JsonArray all = new JsonArray();
        Table table = new Table(
                "policy", ">ended after", ">finished", ">slowdown", ">worst", ">of optimal", ">moves", ">refused");
        StringBuilder log = new StringBuilder();
        for (String name : policies()) {
            Outcome o = run.apply(name);
            all.add(json(o));
            table.row(
                    name,
                    seconds(o.seconds()),
                    Integer.toString(o.finished()),
                    Amount.decimal(o.meanSlowdown()),
                    Amount.decimal(o.worstSlowdown()),
                    Amount.decimal(o.relativeSlowdown()),
                    Integer.toString(o.moves()),
                    Integer.toString(o.refusals()));
            if (o.unfinished() > 0) {
                log.append(
                        name + ": jobs that have not ended: " + o.unfinished() + "; their slowdown is a lower bound\n");
            }
            if (moves) {
                o.log().forEach(line -> log.append(line).append('\n'));
            }
            if (time && o.decisions() > 0) {
                log.append(String.format(
                        Locale.ROOT, "%s: %d decisions, %.1f µs each%n", name, o.decisions(), o.decisionMicros()));
            }
        }
        List<String> lines = new ArrayList<>(first);
        lines.addAll(table.lines());
        log.toString().lines().forEach(lines::add);
        return printResult("policies", all, lines);
    }

    private JsonObject json(Outcome o) {
        JsonObject one = new JsonObject();
        one.addProperty("policy", o.policy());
        one.addProperty("seconds", rounded(o.seconds()));
        one.addProperty("finished", o.finished());
        one.addProperty("unfinished", o.unfinished());
        one.addProperty("meanSlowdown", o.meanSlowdown());
        one.addProperty("worstSlowdown", o.worstSlowdown());
        one.addProperty("optimalSlowdown", o.optimalSlowdown());
        one.addProperty("moves", o.moves());
        one.addProperty("movesForProcess", o.movesForProcess());
        one.addProperty("refusals", o.refusals());
        JsonObject causes = new JsonObject();
        new TreeMap<>(o.causes())
                .forEach((cause, n) -> causes.addProperty(cause.name().toLowerCase(Locale.ROOT), n));
        one.add("causes", causes);
        if (time) {
            one.addProperty("decisions", o.decisions());
            one.addProperty("decisionMicros", o.decisionMicros());
        }
        if (moves) {
            JsonArray log = new JsonArray();
            o.log().forEach(log::add);
            one.add("log", log);
        }
        return one;
    }

    private int runRandom() throws IOException, InvalidLineException {
        var balance = balance();
        RunObserver progress = progress(policies().size() * runs);
        JsonArray all = new JsonArray();
        Table table = new Table(
                "policy",
                ">runs",
                ">slowdown",
                ">of optimal",
                ">median",
                ">worst run",
                ">worst job",
                ">moves per process");
        for (String name : policies()) {
            Experiment.PolicySummary c = Experiment.summarize(name, seed, runs, balance, progress);
            JsonObject one = new JsonObject();
            one.addProperty("policy", name);
            one.addProperty("runs", c.runs());
            one.addProperty("meanSlowdown", c.meanSlowdown());
            one.addProperty("relativeMean", c.relativeMean());
            one.addProperty("relativeMedian", c.relativeMedian());
            one.addProperty("relativeWorst", c.relativeWorst());
            one.addProperty("worstSlowdown", c.worstSlowdown());
            one.addProperty("movesForProcess", c.movesForProcess());
            all.add(one);
            table.row(
                    name,
                    Integer.toString(c.runs()),
                    Amount.decimal(c.meanSlowdown()),
                    Amount.decimal(c.relativeMean()),
                    Amount.decimal(c.relativeMedian()),
                    Amount.decimal(c.relativeWorst()),
                    Amount.decimal(c.worstSlowdown()),
                    Amount.decimal(c.movesForProcess()));
        }
        return printResult("policies", all, table.lines());
    }

    private List<String> policies() {
        return policy.equals(ALL) ? Experiment.POLICIES : List.of(policy);
    }

    private int printResult(String name, JsonElement json, List<String> text) {
        PrintWriter out = line().getOut();
        if (this.json) {
            JsonObject all = new JsonObject();
            all.addProperty("scenario", scenario);
            all.addProperty("seed", seed);
            all.add(name, json);
            out.println(PlainText.ofJson(new GsonBuilder()
                    .setPrettyPrinting()
                    .disableHtmlEscaping()
                    .create()
                    .toJson(all)));
        } else {
            text.forEach(out::println);
        }
        out.flush();
        return ExitStatus.DONE;
    }

    private void warn(String message) {
        line().getErr().println("fulcrum: " + PlainText.of(message));
        line().getErr().flush();
    }

    private int usage(String message) {
        warn(message);
        return ExitStatus.USAGE;
    }

    private CommandLine line() {
        return Objects.requireNonNull(spec).commandLine();
    }

    private static double rounded(double seconds) {
        return Math.round(seconds * 1000) / 1000.0;
    }

    private static String seconds(double seconds) {
        return String.format(Locale.ROOT, "%.1f s", seconds);
    }
}
