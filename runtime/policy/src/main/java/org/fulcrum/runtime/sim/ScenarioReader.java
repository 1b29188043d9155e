package org.fulcrum.runtime.sim;

import static org.fulcrum.runtime.sim.Statement.Dimension.NUMBER;
import static org.fulcrum.runtime.sim.Statement.Dimension.SIZE;
import static org.fulcrum.runtime.sim.Statement.Dimension.TIME;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.fulcrum.runtime.core.balance.ParameterLines;
import org.fulcrum.runtime.core.balance.ProcessClass;
import org.fulcrum.runtime.core.balance.SiteRules;
import org.fulcrum.runtime.input.InvalidLineException;

/** Creates a scenario from its statements. {@link ScenarioFile} describes the statements. */
final class ScenarioReader {
    private static final int MAX_NODES = 100_000;
    private static final int MAX_JOBS = 10_000_000;
    private static final double MAX_SECONDS = 1e9;

    /** Work of one command of a script, in seconds. */
    private static final double COMMAND_SECONDS = 0.05;

    /** The statements that a scenario can have only once. */
    private static final Set<String> SETTINGS = Set.of("vary", "link", "noise", "beat", "gossip", "window", "until");

    private static final List<String> STATEMENTS = List.of(
            "vary",
            "nodes",
            "site",
            "jobs",
            "arrivals",
            "at",
            "link",
            "noise",
            "beat",
            "gossip",
            "window",
            "until",
            "balance");
    private static final List<String> NODE_PROPERTIES = List.of("cores", "speed", "memory", "site", "sites", "claims");
    private static final List<String> JOB_PROPERTIES = List.of(
            "length",
            "cpu",
            "memory",
            "io",
            "user",
            "class",
            "leaves",
            "forks",
            "libraries",
            "script",
            "home",
            "at",
            "from",
            "every",
            "until");
    private static final List<String> CHANGES = List.of("drain", "cordon", "open", "speed", "background", "memory");

    private final Map<String, Integer> linesOfSettings = new HashMap<>();
    private final ScenarioNodes nodes;
    private final Map<String, List<String>> partners = new TreeMap<>();
    private final List<Scenario.JobGroup> demands = new ArrayList<>();
    private final List<Scenario.Change> changes = new ArrayList<>();
    private long jobCount;
    private double until = Scenario.Settings.DEFAULT.untilSeconds();
    private double link = Scenario.Settings.DEFAULT.linkBytesPerSecond();
    private double noise = Scenario.Settings.DEFAULT.noise();
    private double beat = Scenario.Settings.DEFAULT.beatSeconds();
    private boolean tables = Scenario.Settings.DEFAULT.realTables();
    private int window = Scenario.Settings.DEFAULT.window();
    private final ParameterLines parameters = new ParameterLines();

    ScenarioReader(ScenarioNodes nodes) {
        this.nodes = nodes;
    }

    void read(Statement s) throws InvalidLineException {
        String verb = s.keyword("statement", STATEMENTS);
        Integer earlier = SETTINGS.contains(verb) ? linesOfSettings.put(verb, s.line()) : null;
        if (earlier != null) {
            throw s.error("line " + earlier + " has this statement already; remove one of them");
        }
        switch (verb) {
            case "vary" -> s.rest();
            case "nodes" -> nodes(s);
            case "site" -> site(s);
            case "jobs" -> demand(s, false);
            case "arrivals" -> demand(s, true);
            case "at" -> change(s);
            case "link" -> link = s.quantity(SIZE, "link", 1, 1e15);
            case "noise" -> noise = s.quantity(NUMBER, "noise", 0, 0.9);
            case "beat" -> beat = s.quantity(TIME, "beat", 0.01, 3600);
            case "gossip" -> tables = s.choice(List.of("real", "fast")).equals("real");
            case "window" -> window = s.count("window", 1, MAX_NODES);
            case "until" -> until = s.quantity(TIME, "until", 0.001, MAX_SECONDS);
            case "balance" -> parameters.add(String.join(" ", s.rest()), s.line());
            default -> throw new IllegalStateException(verb);
        }
        s.end();
    }

    Scenario scenario(String label, int lastLine) throws InvalidLineException {
        if (nodes.all().stream().noneMatch(n -> n.speed() > 0)) {
            throw new InvalidLineException(lastLine, "the scenario has no node that can compute");
        }
        if (demands.isEmpty()) {
            throw new InvalidLineException(lastLine, "the scenario has neither jobs nor arrivals");
        }
        SiteRules rules = partners.isEmpty() ? SiteRules.NO_PARTNERS : new SiteRules(partners);
        return new Scenario(
                label,
                nodes.all(),
                demands,
                changes,
                new Scenario.Settings(until, link, noise, beat, window, tables, rules, parameters.parameters()));
    }

    private void nodes(Statement s) throws InvalidLineException {
        int count = s.count("the count", 0, MAX_NODES - nodes.all().size());
        double cores = 1;
        double speed = 1;
        double memory = 8e9;
        double claims = 1;
        String site = "";
        int spread = 0;
        while (s.hasMore()) {
            String key = s.property(NODE_PROPERTIES);
            switch (key) {
                case "sites" -> spread = s.count("sites", 1, MAX_NODES);
                case "cores" -> cores = s.quantity(NUMBER, "cores", 1, 1024);
                case "speed" -> speed = s.quantity(NUMBER, "speed", 0, 1000);
                case "memory" -> memory = s.quantity(SIZE, "memory", 1e6, 1e15);
                case "claims" -> claims = s.quantity(NUMBER, "claims", 0, 1000);
                case "site" -> site = s.word("the name of a site");
                default -> throw new IllegalStateException(key);
            }
        }
        s.endProperties();
        if (s.has("site") && s.has("sites")) {
            throw s.error("nodes have either 'site' or 'sites'; remove one of them");
        }
        for (int i = 0; i < count; i++) {
            String at = spread == 0 ? site : "s" + (i % spread + 1);
            nodes.add(s, new Scenario.Node(nodes.nextName(), at, cores, speed, (long) memory, claims));
        }
    }

    private void site(Statement s) throws InvalidLineException {
        String name = s.word("the name of a site");
        s.expect("takes");
        List<String> partnerNames = s.rest();
        for (String partner : partnerNames) {
            if (partner.equals(name)) {
                throw s.error("site " + name + " always takes its own processes; remove it from the list");
            }
            nodes.ofSite(s, partner);
        }
        nodes.ofSite(s, name);
        if (partners.put(name, partnerNames) != null) {
            throw s.error("site " + name + " already has a line; list all its partners in that line");
        }
    }

    private void demand(Statement s, boolean arrivals) throws InvalidLineException {
        int count = s.count("the count", 0, MAX_JOBS);
        s.expect("on");
        List<Integer> homeNodes = nodes.list(s);
        if (!arrivals) {
            jobCount += (long) count * homeNodes.size();
        }
        if (jobCount > MAX_JOBS) {
            throw s.error("the scenario has " + jobCount + " jobs, because the number is per node; max is " + MAX_JOBS);
        }
        Distribution length = null;
        Distribution first = new Distribution.Fixed(0);
        Distribution every = Scenario.JobGroup.NEVER;
        double last = MAX_SECONDS;
        Distribution cpu = new Distribution.Fixed(1);
        Distribution memory = new Distribution.Fixed(16e6);
        Distribution io = new Distribution.Fixed(0);
        String user = "user";
        ProcessClass kind = ProcessClass.NORMAL;
        boolean leaves = false;
        double forks = Double.POSITIVE_INFINITY;
        long libraries = 0;
        boolean script = false;
        boolean bestHome = false;
        while (s.hasMore()) {
            String key = s.property(JOB_PROPERTIES);
            switch (key) {
                case "length" -> length = s.distribution(TIME, "length", 1e-3);
                case "cpu" -> cpu = s.distribution(NUMBER, "cpu", 1e-3);
                case "memory" -> memory = s.distribution(SIZE, "memory", 0);
                case "io" -> io = s.distribution(NUMBER, "io", 0);
                case "user" -> user = s.word("a user's name");
                case "class" ->
                    kind = ProcessClass.valueOf(
                            s.choice(List.of("urgent", "normal", "overdue")).toUpperCase(Locale.ROOT));
                case "leaves" -> leaves = true;
                case "forks" -> forks = s.quantity(TIME, "forks", 1e-3, MAX_SECONDS);
                case "libraries" -> libraries = (long) s.quantity(SIZE, "libraries", 0, 1e15);
                case "script" -> script = true;
                case "home" -> {
                    s.expect("best");
                    bestHome = true;
                }
                case "at", "from" -> first = s.distribution(TIME, key, 0);
                case "every" -> every = s.distribution(TIME, "every", 1e-6);
                case "until" -> last = s.quantity(TIME, "until", 0, MAX_SECONDS);
                default -> throw new IllegalStateException(key);
            }
        }
        s.endProperties();
        if (length == null) {
            throw s.error("the length of the jobs is missing; add 'length'");
        }
        if (arrivals == every.equals(Scenario.JobGroup.NEVER)) {
            throw s.error(
                    arrivals
                            ? "the time between two arrivals is missing; add 'every'"
                            : "'every' is not allowed for jobs; use 'arrivals' instead");
        }
        if (s.has("at") && s.has("from")) {
            throw s.error("'at' and 'from' mean the same; remove one of them");
        }
        if (s.has("until") && !arrivals) {
            throw s.error("'until' is not allowed for jobs; use 'arrivals', or 'until' in a line of its own");
        }
        demands.add(new Scenario.JobGroup(
                count,
                homeNodes,
                bestHome || arrivals && !script,
                first,
                every,
                last,
                length,
                cpu,
                memory,
                io,
                user,
                kind,
                leaves,
                new JobBehavior(script ? Math.min(forks, COMMAND_SECONDS) : forks, libraries, script, bestHome)));
    }

    private void change(Statement s) throws InvalidLineException {
        double at = s.quantity(TIME, "at", 0, MAX_SECONDS);
        String word = s.keyword("change", CHANGES);
        List<Integer> changedNodes = nodes.list(s);
        double value = 0;
        double toggleSeconds = 0;
        Scenario.ChangeKind kind = Scenario.ChangeKind.valueOf(word.toUpperCase(Locale.ROOT));
        if (kind == Scenario.ChangeKind.SPEED || kind == Scenario.ChangeKind.BACKGROUND) {
            value = s.quantity(NUMBER, word, 0, 1e6);
        } else if (kind == Scenario.ChangeKind.MEMORY) {
            value = s.quantity(SIZE, word, 0, 1e15);
        }
        if (s.hasMore()
                && (kind == Scenario.ChangeKind.SPEED
                        || kind == Scenario.ChangeKind.BACKGROUND
                        || kind == Scenario.ChangeKind.MEMORY)) {
            s.expect("again");
            toggleSeconds = s.quantity(TIME, "again", 0.01, MAX_SECONDS);
        }
        for (int node : changedNodes) {
            changes.add(new Scenario.Change(at, kind, node, value, toggleSeconds));
        }
    }
}
