package org.fulcrum.runtime.sim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.fulcrum.runtime.core.balance.InvalidLineException;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.balance.PolicyText;
import org.fulcrum.runtime.core.balance.ProcessClass;
import org.fulcrum.runtime.core.balance.SiteRules;

/** Creates a scenario from its statements. {@link ScenarioFile} describes the statements. */
final class ScenarioReader {
    private static final int MAX_NODES = 100_000;
    private static final int MAX_JOBS = 10_000_000;
    private static final double MAX_SECONDS = 1e9;

    /** Work of one command of a script, in seconds. */
    private static final double COMMAND_SECONDS = 0.05;

    /** The statements that a scenario can have only once. */
    private static final Set<String> SETTINGS = Set.of("vary", "link", "noise", "beat", "gossip", "window", "until");

    private final Map<String, Integer> linesOfSettings = new HashMap<>();
    private final List<Scenario.Node> nodes = new ArrayList<>();
    private final Map<String, Integer> numbers = new HashMap<>();
    private final Set<String> sites = new HashSet<>();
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
    private Parameters parameters = Scenario.Settings.DEFAULT.parameters();

    void read(Statement s) throws InvalidLineException {
        String verb = s.word("a statement");
        Integer earlier = SETTINGS.contains(verb) ? linesOfSettings.put(verb, s.line()) : null;
        if (earlier != null) {
            throw s.error("line " + earlier + " has '" + verb + "' already; remove one of them");
        }
        switch (verb) {
            case "vary" -> s.rest();
            case "nodes" -> nodes(s);
            case "site" -> site(s);
            case "jobs" -> demand(s, false);
            case "arrivals" -> demand(s, true);
            case "at" -> change(s);
            case "link" -> link = s.size("link", 1, 1e15);
            case "noise" -> noise = s.quantity("noise", 0, 0.9);
            case "beat" -> beat = s.quantity("beat", 0.01, 3600);
            case "gossip" -> tables = gossip(s);
            case "window" -> window = s.count("window", MAX_NODES);
            case "until" -> until = s.quantity("until", 0.001, MAX_SECONDS);
            case "balance" -> parameters = PolicyText.set(parameters, String.join(" ", s.rest()), s.line());
            default ->
                throw s.error(
                        "unknown statement '" + verb + "'; known statements: vary, nodes, site, jobs, arrivals, at,"
                                + " link, noise, beat, gossip, window, until, balance");
        }
        s.end();
    }

    Scenario scenario(String label, int lastLine) throws InvalidLineException {
        if (nodes.stream().noneMatch(n -> n.speed() > 0)) {
            throw new InvalidLineException(lastLine, "the scenario has no node that can compute");
        }
        if (demands.isEmpty()) {
            throw new InvalidLineException(lastLine, "the scenario has neither jobs nor arrivals");
        }
        SiteRules rules = partners.isEmpty() ? SiteRules.NO_PARTNERS : new SiteRules(partners);
        return new Scenario(
                label,
                nodes,
                demands,
                changes,
                new Scenario.Settings(until, link, noise, beat, Math.max(1, window), tables, rules, parameters));
    }

    private boolean gossip(Statement s) throws InvalidLineException {
        String word = s.word("real or fast");
        if (!word.equals("real") && !word.equals("fast")) {
            throw s.error("gossip must be real or fast, not '" + word + "'");
        }
        return word.equals("real");
    }

    private void nodes(Statement s) throws InvalidLineException {
        int count = s.count("number of nodes", MAX_NODES - nodes.size());
        double cores = 1;
        double speed = 1;
        double memory = 8e9;
        double claims = 1;
        String site = "";
        int spread = 0;
        while (s.hasMore()) {
            String key = s.property();
            switch (key) {
                case "sites" -> spread = Math.max(1, s.count("number of sites", MAX_NODES));
                case "cores" -> cores = s.quantity("cores", 1, 1024);
                case "speed" -> speed = s.quantity("speed", 0, 1000);
                case "memory" -> memory = s.size("memory", 1e6, 1e15);
                case "claims" -> claims = s.quantity("claims", 0, 1000);
                case "site" -> site = s.word("the name of a site");
                default ->
                    throw s.error("unknown property '" + key
                            + "' of nodes; known properties: cores, speed, memory, site, sites, claims");
            }
        }
        for (int i = 0; i < count; i++) {
            String name = "n" + (nodes.size() + 1);
            String at = spread == 0 ? site : "s" + (i % spread + 1);
            sites.add(at);
            numbers.put(name, nodes.size());
            nodes.add(new Scenario.Node(name, at, cores, speed, (long) memory, claims));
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
            if (!sites.contains(partner)) {
                throw s.error("no node belongs to site '" + partner + "'");
            }
        }
        if (!sites.contains(name)) {
            throw s.error("no node belongs to site '" + name + "'");
        }
        if (partners.put(name, partnerNames) != null) {
            throw s.error("site " + name + " already has a line; list all its partners in that line");
        }
    }

    private void demand(Statement s, boolean arrivals) throws InvalidLineException {
        int count = s.count("number of jobs", MAX_JOBS);
        s.expect("on");
        List<Integer> homeNodes = nodeList(s);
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
            String key = s.property();
            switch (key) {
                case "length" -> length = s.distribution("length", 1e-3);
                case "cpu" -> cpu = s.distribution("cpu", 1e-3);
                case "memory" -> memory = s.sizes("memory");
                case "io" -> io = s.distribution("io", 0);
                case "user" -> user = s.word("a user's name");
                case "class" -> kind = kind(s);
                case "leaves" -> leaves = true;
                case "forks" -> forks = s.quantity("forks", 1e-3, MAX_SECONDS);
                case "libraries" -> libraries = (long) s.size("libraries", 0, 1e15);
                case "script" -> script = true;
                case "home" -> {
                    s.expect("best");
                    bestHome = true;
                }
                case "at", "from" -> first = s.distribution(key, 0);
                case "every" -> every = s.distribution("every", 1e-6);
                case "until" -> last = s.quantity("until", 0, MAX_SECONDS);
                default ->
                    throw s.error(
                            "unknown property '" + key + "' of jobs; known properties: length, cpu, memory, io, user,"
                                    + " class, leaves, forks, libraries, script, home, at, from, every, until");
            }
        }
        if (length == null) {
            throw s.error("the length of the jobs is missing; add 'length'");
        }
        if (arrivals == every.equals(Scenario.JobGroup.NEVER)) {
            throw s.error(
                    arrivals
                            ? "the time between two arrivals is missing; add 'every'"
                            : "'every' is not allowed for jobs; use 'arrivals' instead");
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

    private static ProcessClass kind(Statement s) throws InvalidLineException {
        String word = s.word("urgent, normal or overdue");
        for (ProcessClass kind : ProcessClass.values()) {
            if (kind.word().equals(word)) {
                return kind;
            }
        }
        throw s.error("class must be urgent, normal or overdue, not '" + word + "'");
    }

    private void change(Statement s) throws InvalidLineException {
        double at = s.quantity("at", 0, MAX_SECONDS);
        String word = s.word("the kind of change");
        List<Integer> changedNodes = nodeList(s);
        double value = 0;
        double toggleSeconds = 0;
        Scenario.ChangeKind kind = switch (word) {
            case "drain" -> Scenario.ChangeKind.DRAIN;
            case "cordon" -> Scenario.ChangeKind.CORDON;
            case "open" -> Scenario.ChangeKind.OPEN;
            case "speed" -> Scenario.ChangeKind.SPEED;
            case "background" -> Scenario.ChangeKind.BACKGROUND;
            case "memory" -> Scenario.ChangeKind.MEMORY;
            default ->
                throw s.error(
                        "unknown change '" + word + "'; known changes: drain, cordon, open, speed, background, memory");
        };
        if (kind == Scenario.ChangeKind.SPEED || kind == Scenario.ChangeKind.BACKGROUND) {
            value = s.quantity(word, 0, 1e6);
        } else if (kind == Scenario.ChangeKind.MEMORY) {
            value = s.size(word, 0, 1e15);
        }
        if (s.hasMore()) {
            s.expect("again");
            toggleSeconds = s.quantity("again", 0.01, MAX_SECONDS);
        }
        for (int node : changedNodes) {
            changes.add(new Scenario.Change(at, kind, node, value, toggleSeconds));
        }
    }

    private List<Integer> nodeList(Statement s) throws InvalidLineException {
        List<Integer> list = new ArrayList<>();
        for (String part : s.word("nodes").split(",", -1)) {
            String site = part.startsWith("site:") ? part.substring(5) : "";
            if (part.equals("all")) {
                IntStream.range(0, nodes.size()).forEach(list::add);
            } else if (part.startsWith("site:")) {
                IntStream.range(0, nodes.size())
                        .filter(i -> nodes.get(i).site().equals(site))
                        .forEach(list::add);
            } else {
                String[] ends = part.split("\\.\\.", 2);
                int from = node(s, ends[0]);
                int to = ends.length == 1 ? from : node(s, ends[1]);
                IntStream.rangeClosed(from, to).forEach(list::add);
            }
        }
        if (list.isEmpty()) {
            throw s.error("no node matches the list");
        }
        return list;
    }

    private int node(Statement s, String name) throws InvalidLineException {
        Integer number = numbers.get(name);
        if (number == null) {
            throw s.error("no node is named '" + name + "'; nodes defined so far: "
                    + (nodes.isEmpty() ? "none" : "n1..n" + nodes.size()));
        }
        return number;
    }
}
