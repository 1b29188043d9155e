package org.fulcrum.runtime.sim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.fulcrum.runtime.input.InvalidLineException;
import org.fulcrum.runtime.input.NodeList;

/**
 * The nodes of a scenario, and the lists that name them. A short line can name many nodes, so their total is limited.
 */
final class ScenarioNodes {
    /** Max number of nodes and of entries in lists of nodes, for all values of the variable together. */
    private static final int MAX_ENTRIES = 3_000_000;

    private final List<Scenario.Node> nodes = new ArrayList<>();
    private final Map<String, Integer> numbers = new HashMap<>();
    private final Map<String, List<Integer>> numbersBySite = new HashMap<>();
    private int entries;

    /** Returns an empty set for the next value of the variable. */
    ScenarioNodes next() {
        ScenarioNodes next = new ScenarioNodes();
        next.entries = entries;
        return next;
    }

    List<Scenario.Node> all() {
        return nodes;
    }

    String nextName() {
        return "n" + (nodes.size() + 1);
    }

    void add(Statement s, Scenario.Node node) throws InvalidLineException {
        count(s, 1);
        numbers.put(node.name(), nodes.size());
        numbersBySite.computeIfAbsent(node.site(), _ -> new ArrayList<>()).add(nodes.size());
        nodes.add(node);
    }

    /** Returns the numbers of a site's nodes. The site must have a node. */
    List<Integer> ofSite(Statement s, String site) throws InvalidLineException {
        List<Integer> members = numbersBySite.get(site);
        if (members == null) {
            throw s.error("no node belongs to site '" + site + "'");
        }
        return members;
    }

    /** Reads a list of nodes, and returns their numbers. */
    List<Integer> list(Statement s) throws InvalidLineException {
        List<Integer> list = new ArrayList<>();
        for (String part : parts(s)) {
            List<Integer> named = named(s, part);
            count(s, named.size());
            list.addAll(named);
        }
        if (list.isEmpty()) {
            throw s.error("no node matches the list; define the nodes first");
        }
        return list;
    }

    private static List<String> parts(Statement s) throws InvalidLineException {
        try {
            return NodeList.expand(s.word("the list of nodes"));
        } catch (IllegalArgumentException wrong) {
            throw s.error(String.valueOf(wrong.getMessage()));
        }
    }

    private List<Integer> named(Statement s, String part) throws InvalidLineException {
        String word = part.toLowerCase(Locale.ROOT);
        if (word.equals("all")) {
            return IntStream.range(0, nodes.size()).boxed().toList();
        }
        if (word.startsWith("site:")) {
            return ofSite(s, part.substring("site:".length()));
        }
        String[] ends = word.split("\\.\\.", 2);
        int first = number(s, ends[0]);
        int last = number(s, ends[ends.length - 1]);
        if (last < first) {
            throw s.error("the range " + part + " is empty; begin with " + ends[1]);
        }
        return IntStream.rangeClosed(first, last).boxed().toList();
    }

    private int number(Statement s, String name) throws InvalidLineException {
        Integer number = numbers.get(name);
        if (number == null) {
            throw s.error("no node is named '" + name + "'; nodes defined so far: "
                    + (nodes.isEmpty() ? "none" : "n1..n" + nodes.size()));
        }
        return number;
    }

    private void count(Statement s, int more) throws InvalidLineException {
        entries += more;
        if (entries > MAX_ENTRIES) {
            throw s.error("the scenario is too large; its lines may name at most " + MAX_ENTRIES + " nodes in all");
        }
    }
}
