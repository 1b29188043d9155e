package org.fulcrum.runtime.abi;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The lines of the syscall table that assign calls to the handlers of one node.
 *
 * @param <H> the handlers of the host, or those of the home node
 */
final class HandlerLines<H extends Enum<H>> {
    private static final String ALL_CALLS = "*";

    private final Map<H, Set<String>> calls = new LinkedHashMap<>();
    private final Set<String> unmatched = new TreeSet<>();

    /** Reads the lines "PREFIX handler: call call …". */
    HandlerLines(String prefix, Class<H> type, List<String> lines) {
        for (String line : lines) {
            if (line.startsWith(prefix)) {
                List<String> words =
                        List.of(line.substring(prefix.length()).strip().split(":? +"));
                H handler =
                        Enum.valueOf(type, words.getFirst().replace('-', '_').toUpperCase(Locale.ROOT));
                calls.computeIfAbsent(handler, _ -> new HashSet<>()).addAll(words.subList(1, words.size()));
            }
        }
        calls.values().forEach(unmatched::addAll);
    }

    /** Returns the handlers for a line of the table, in the order in which they get the call. */
    List<H> of(String name, String kind) {
        int selection = name.indexOf('(');
        List<String> keys = List.of(name, selection < 0 ? name : name.substring(0, selection), kind, ALL_CALLS);
        keys.forEach(unmatched::remove);
        List<H> handlers = new ArrayList<>();
        calls.forEach((handler, names) -> {
            if (!Collections.disjoint(names, keys)) {
                handlers.add(handler);
            }
        });
        return handlers;
    }

    /** Throws an exception if a handler names a call for which {@link #of} was not asked. */
    void requireKnownCalls() {
        if (!unmatched.isEmpty()) {
            throw new IllegalArgumentException("handlers for unknown calls: " + unmatched);
        }
    }
}
