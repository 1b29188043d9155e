package org.fulcrum.runtime.cli.select;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.input.NearestWord;
import org.fulcrum.runtime.input.NodeList;
import org.fulcrum.runtime.input.node.NodeIndex;
import org.fulcrum.runtime.member.socket.LocalClient;

/** Resolves the nodes of a command line with a {@link NodeIndex}. Wrong input ends the verb. */
public final class NodeNames {
    private final NodeIndex index = new NodeIndex();

    /** Asks the local node. A runtime of an earlier release does not answer, and then all names stay as typed. */
    public static NodeNames of(LocalClient node) throws IOException {
        JsonObject answer = node.ask(Verb.request("node-names"), Verb::ignoreProgress);
        NodeNames names = new NodeNames();
        if (Verb.isOk(answer)) {
            answer.getAsJsonObject("addresses")
                    .asMap()
                    .forEach((name, address) -> names.add(name, address.getAsString()));
        }
        if (answer.has("siteNodes")) {
            answer.getAsJsonArray("siteNodes").forEach(name -> names.index.addToSite(name.getAsString()));
        }
        return names;
    }

    /** Adds a node. Its address is {@code HOST:PORT}, or empty. */
    public void add(String name, String address) {
        index.add(name, address);
    }

    /** Returns whether a word fits a node. */
    public boolean knows(String word) {
        return index.knows(word);
    }

    /** Returns the name of one node. Refuses a word that fits several nodes. */
    public String resolve(String word) {
        try {
            return index.resolve(word);
        } catch (IllegalArgumentException wrong) {
            throw CommandException.usage(String.valueOf(wrong.getMessage()));
        }
    }

    /** Returns the nodes of lists such as {@code n1,n3} and {@code n[1-8]}. */
    public Targets resolveAll(List<String> lists) {
        try {
            return new Targets(
                    lists.stream().flatMap(list -> index.expand(list).stream()).toList(),
                    lists.size() > 1 || lists.stream().anyMatch(list -> NodeList.isList(list) || index.meansAll(list)));
        } catch (IllegalArgumentException wrong) {
            throw CommandException.usage(String.valueOf(wrong.getMessage()));
        }
    }

    /** Returns the target of a move: {@code home}, {@code best} or one node. */
    public String resolveDestination(String word) {
        if (word.matches("home|best")
                || word.matches("(?i)home|best") && !index.names().contains(word)) {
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
                                + NearestWord.among(index.names(), first)
                                        .filter(_ -> unknown.size() == 1)
                                        .map(near -> "did you mean " + near + "?")
                                        .orElse("see `fulcrum nodes`"));
    }
}
