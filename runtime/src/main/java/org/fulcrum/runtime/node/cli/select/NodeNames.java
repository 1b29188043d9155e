package org.fulcrum.runtime.node.cli.select;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.input.NearestWord;
import org.fulcrum.runtime.input.NodeList;
import org.fulcrum.runtime.node.cli.text.CommandException;
import org.fulcrum.runtime.node.cli.text.Targets;
import org.fulcrum.runtime.node.cli.text.Verb;
import org.fulcrum.runtime.node.socket.LocalClient;

/**
 * Finds the nodes that somebody means. A node can be named in any letter case, with or without its domain, or by its
 * address. A word that fits no node stays as typed, because the node may have left the cluster.
 */
public final class NodeNames {
    private final Map<String, String> addressByName = new HashMap<>();
    private final Map<String, Set<String>> byLowerCase = new HashMap<>();
    private final Map<String, Set<String>> byShortName = new HashMap<>();
    private final Map<String, Set<String>> byAddress = new HashMap<>();

    /** Asks the local node. A runtime of an earlier release does not answer, and then all names stay as typed. */
    public static NodeNames of(LocalClient node) throws IOException {
        JsonObject answer = node.ask(Verb.request("node-names"), Verb::ignoreProgress);
        NodeNames names = new NodeNames();
        if (Verb.isOk(answer)) {
            answer.getAsJsonObject("addresses")
                    .asMap()
                    .forEach((name, address) -> names.add(name, address.getAsString()));
        }
        return names;
    }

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
            throw CommandException.usage(
                    "'" + word + "' fits several nodes: " + String.join(", ", names) + "; give one of these names");
        }
        return names.stream().findFirst().orElse(word);
    }

    /** Returns the nodes of lists such as {@code n1,n3} and {@code n[1-8]}. */
    public Targets resolveAll(List<String> lists) {
        try {
            return new Targets(
                    lists.stream()
                            .flatMap(list -> NodeList.expand(list).stream())
                            .map(this::resolve)
                            .toList(),
                    lists.size() > 1 || lists.stream().anyMatch(NodeList::isList));
        } catch (IllegalArgumentException wrong) {
            throw CommandException.usage(String.valueOf(wrong.getMessage()));
        }
    }

    /** Returns the target of a move: {@code home}, {@code best} or one node. */
    public String resolveDestination(String word) {
        if (word.matches("home|best") || word.matches("(?i)home|best") && !addressByName.containsKey(word)) {
            return word.toLowerCase(Locale.ROOT);
        }
        List<String> names = resolveAll(List.of(word)).names();
        if (names.size() > 1) {
            throw CommandException.usage("a move has one target; give one node, home or best");
        }
        return names.getFirst();
    }

    /** Corrects the node in {@code NODE:PID}. Other words stay as typed. */
    public String resolveProgram(String word) {
        int colon = word.lastIndexOf(':');
        return colon < 0 ? word : resolve(word.substring(0, colon)) + word.substring(colon);
    }

    /** Returns a message that names the unknown nodes of a list; empty if all are known. */
    public Optional<String> describeUnknown(List<String> names) {
        List<String> unknown = names.stream().filter(name -> !knows(name)).toList();
        return unknown.stream()
                .findFirst()
                .map(first ->
                        "no node is called " + PlainText.of(PlainText.shortened(String.join(", ", unknown), 200)) + "; "
                                + NearestWord.among(addressByName.keySet(), first)
                                        .filter(_ -> unknown.size() == 1)
                                        .map(near -> "did you mean " + near + "?")
                                        .orElse("see `fulcrum nodes`"));
    }
}
