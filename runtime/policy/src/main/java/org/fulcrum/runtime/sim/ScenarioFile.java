package org.fulcrum.runtime.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.input.InvalidLineException;

/**
 * A scenario as text. Each line contains one statement, and {@code #} begins a comment. Nodes and sites must be defined
 * before they are used.
 *
 * <pre>
 * vary NAME VALUE…                                     runs the scenario once per value; NAME stands for the value
 * nodes COUNT [cores N] [speed X] [memory SIZE] [site NAME | sites N] [claims PART]
 *                                                      creates nodes with the names n1, n2 and so on; "sites N" puts
 *                                                      them in turn into the sites s1 to sN; "claims PART"
 *                                                      multiplies the load and memory that they report by PART
 * site NAME takes NAME…                                sites whose guests this site accepts, in order of preference
 * jobs COUNT on NODES length DRAW [at DRAW] WHAT…      starts COUNT jobs on each of these nodes
 * arrivals COUNT on NODES length DRAW every DRAW [from S] [until S] WHAT…
 *                                                      starts at most COUNT jobs one after the other, each with one of
 *                                                      these nodes as its home; the policy chooses where a job starts
 *    WHAT: cpu DRAW, memory DRAW, io DRAW (seconds of calls to the home node per second of work), user NAME,
 *          class urgent|normal|overdue, leaves (may leave its site), forks S (work between two forks),
 *          libraries SIZE (files that other nodes lack), script (short children do the work), home best
 * at S drain|cordon|open NODES
 * at S speed NODES X
 * at S background NODES CORES [again S]                load by other work; "again S" switches it off and on
 *                                                      every S seconds
 * at S memory NODES SIZE [again S]                     memory of other work; "again S" as above
 * link SIZE/s                                          network throughput of each node
 * noise PART                                           max relative error of measured loads, 0 to 1
 * beat S                                               time between two heartbeats of a node
 * window N                                             number of entries in a gossip message
 * until S                                              time at which the simulation ends
 * gossip real|fast                                     real: with the gossip tables of real nodes, for up to
 *                                                      some hundreds of nodes; fast: with a simple model
 * balance NAME VALUE                                   a parameter of the policy {@code ours}
 * </pre>
 *
 * NODES: {@code n1}, {@code n2..n6}, {@code n[2-6]}, {@code n1,n3}, {@code site:NAME}, {@code all}. S: a time, such as
 * {@code 90s}. DRAW: a number, {@code uniform A B}, {@code exponential MEAN}, {@code pareto SHAPE MINIMUM}. Numbers can
 * have units (ms s m h d, %); a SIZE needs one (B kB MB GB, KiB MiB GiB, K M G). They can be multiplied and divided,
 * also by the variable: {@code 1800s/p}.
 */
public final class ScenarioFile {
    private static final int MAX_VALUES = 100;

    private final String variable;
    private final List<Scenario> variants;

    private ScenarioFile(String variable, List<Scenario> variants) {
        this.variable = variable;
        this.variants = List.copyOf(variants);
    }

    /** Returns the name of the variable, or an empty text if there is no variable. */
    String variable() {
        return variable;
    }

    /** Returns one scenario per value of the variable, or a single scenario if there is no variable. */
    List<Scenario> variants() {
        return variants;
    }

    /** Returns the number of values of the variable; 1 without a variable. */
    public int variantCount() {
        return variants.size();
    }

    /** Returns an object for a scenario that was not read from a text. */
    static ScenarioFile of(Scenario scenario) {
        return new ScenarioFile("", List.of(scenario));
    }

    /** Returns the same scenarios with other parameters for the policy {@code ours}. */
    public ScenarioFile with(Parameters parameters) {
        return new ScenarioFile(
                variable,
                variants.stream()
                        .map(v -> v.with(v.settings().with(parameters)))
                        .toList());
    }

    /** Parses the text of a scenario. */
    public static ScenarioFile parse(String text) throws InvalidLineException {
        List<String> lines = text.lines().map(ScenarioFile::withoutComment).toList();
        int varies = 0;
        while (varies < lines.size() && !lines.get(varies).matches("(?is)vary(\\s.*)?")) {
            varies++;
        }
        if (varies == lines.size()) {
            return new ScenarioFile("", List.of(readScenario(lines, "", Map.of(), new ScenarioNodes())));
        }
        Statement vary = new Statement(varies + 1, lines.get(varies), Map.of());
        vary.expect("vary");
        String name = vary.word("a name");
        if (!name.matches("[a-z][A-Za-z]*")) {
            throw vary.error(
                    "'" + name + "' is not a valid variable name; use only letters, and begin with a small letter");
        }
        List<String> values = vary.rest();
        if (values.isEmpty() || values.size() > MAX_VALUES) {
            throw vary.error("the variable needs 1 to " + MAX_VALUES + " values");
        }
        List<Scenario> variants = new ArrayList<>();
        ScenarioNodes nodes = new ScenarioNodes();
        for (String value : values) {
            Statement one = new Statement(varies + 1, "vary " + value, Map.of());
            one.expect("vary");
            double number = one.quantity(Statement.Dimension.ANY, name, 0, Double.MAX_VALUE);
            nodes = nodes.next();
            variants.add(readScenario(lines, Statement.format(number), Map.of(name, number), nodes));
        }
        return new ScenarioFile(name, variants);
    }

    private static Scenario readScenario(
            List<String> lines, String label, Map<String, Double> variables, ScenarioNodes nodes)
            throws InvalidLineException {
        ScenarioReader reader = new ScenarioReader(nodes);
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).isEmpty()) {
                reader.read(new Statement(i + 1, lines.get(i), variables));
            }
        }
        return reader.scenario(label, Math.max(1, lines.size()));
    }

    private static String withoutComment(String line) {
        return line.split("#", 2)[0].replaceAll("\\h", " ").strip();
    }
}
