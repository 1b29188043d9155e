package org.fulcrum.runtime.input.node;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.fulcrum.runtime.input.NodeList;

/**
 * Finds the nodes that somebody means. A node can be named in any letter case, with or without its domain, or by its
 * address. A word that fits no node stays as typed, because the node may have left the cluster. Wrong input causes an
 * {@link IllegalArgumentException}. Not thread-safe.
 */
public final class NodeIndex {
    private final Map<String, String> addressByName = new HashMap<>();
    private final Map<String, Set<String>> byLowerCase = new HashMap<>();
    private final Map<String, Set<String>> byShortName = new HashMap<>();
    private final Map<String, Set<String>> byAddress = new HashMap<>();

    /** Shorter names are first, so that n2 comes before n10. */
    private final Set<String> siteNodes =
            new TreeSet<>(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));

    /** Adds a node. Its address is {@code HOST:PORT}, or empty. */
    public void add(String name, String address) {
        if (addressByName.putIfAbsent(name, address) == null) {
            index(byLowerCase, name.toLowerCase(Locale.ROOT), name);
            index(byShortName, shortName(name), name);
            if (address.contains(":")) {
                index(byAddress, address, name);
                index(byAddress, plainAddress(address.substring(0, address.lastIndexOf(':'))), name);
            }
        }
    }

    private static void index(Map<String, Set<String>> index, String key, String name) {
        index.computeIfAbsent(key, _ -> new TreeSet<>()).add(name);
    }

    private static String shortName(String name) {
        return name.split("\\.", 2)[0].toLowerCase(Locale.ROOT);
    }

    /** Returns one spelling for all forms of an IP address, and other words unchanged. Does not ask DNS. */
    private static String plainAddress(String word) {
        try {
            return word.matches(".*[.:].*") ? InetAddress.ofLiteral(word).getHostAddress() : word;
        } catch (IllegalArgumentException noAddress) {
            return word;
        }
    }

    /** Returns whether a word fits a node. */
    public boolean knows(String word) {
        return !candidates(word).isEmpty();
    }

    private Set<String> candidates(String word) {
        if (addressByName.containsKey(word)) {
            return Set.of(word);
        }
        boolean hasDomain = word.contains(".") && !word.matches("[0-9.:]+");
        return Stream.of(
                        byLowerCase.get(word.toLowerCase(Locale.ROOT)),
                        byAddress.get(plainAddress(word)),
                        hasDomain ? byLowerCase.get(shortName(word)) : byShortName.get(word.toLowerCase(Locale.ROOT)))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(Set.of());
    }

    /** Returns the name of one node. Refuses a word that fits several nodes. */
    public String resolve(String word) {
        Set<String> names = candidates(word);
        if (names.size() > 1) {
            throw new IllegalArgumentException(
                    "'" + word + "' fits several nodes: " + String.join(", ", names) + "; give one of these names");
        }
        return names.stream().findFirst().orElse(word);
    }

    /** Lets the word {@code all} include a node. */
    public void addToSite(String name) {
        siteNodes.add(name);
    }

    /** Returns the names of all added nodes. */
    public Set<String> names() {
        return Set.copyOf(addressByName.keySet());
    }

    /** Returns whether a word stands for all nodes of the local site. A node with the name "all" has priority. */
    public boolean meansAll(String word) {
        return word.equalsIgnoreCase("all") && !knows(word) && !siteNodes.isEmpty();
    }

    /** Returns the nodes of a list such as {@code n1,n3}, {@code n[1-8]} or {@code all}. */
    public List<String> expand(String list) {
        return meansAll(list)
                ? List.copyOf(siteNodes)
                : NodeList.expand(list).stream().map(this::resolve).toList();
    }
}
