package org.fulcrum.runtime.move;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.core.balance.Cause;

/** The causes of moves, as a small fixed set of words for statistics. */
public final class MoveCause {
    /** Start of the motive of a program that is placed. */
    public static final String PLACEMENT_PHRASE = "is placed when it starts";

    /** Motive of a program that leaves a detached site. */
    public static final String DETACH_PHRASE = "goes home, because a site was detached";

    /** The program needs its home node, or one of its two nodes stops. */
    static final String HOMECOMING = "homecoming";

    private static final String ORDER = "order";
    private static final String OTHER = "other";

    /** Orders of other nodes carry their motive only as text. */
    private static final Map<String, String> WORD_BY_PHRASE = Stream.concat(
                    Stream.of(Cause.values())
                            .map(cause -> Map.entry(cause.phrase(), cause.name().toLowerCase(Locale.ROOT))),
                    Stream.of(Map.entry(PLACEMENT_PHRASE, "placement"), Map.entry(DETACH_PHRASE, "detach")))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private MoveCause() {}

    /** Returns all words. */
    public static List<String> all() {
        return Stream.concat(Stream.of(ORDER, HOMECOMING, OTHER), WORD_BY_PHRASE.values().stream())
                .toList();
    }

    static String of(MoveOrder order) {
        return order.motive()
                .map(motive -> WORD_BY_PHRASE.entrySet().stream()
                        .filter(entry -> motive.reason().startsWith(entry.getKey()))
                        .map(Map.Entry::getValue)
                        .findAny()
                        .orElse(OTHER))
                .orElse(ORDER);
    }
}
