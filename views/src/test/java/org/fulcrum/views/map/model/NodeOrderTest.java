package org.fulcrum.views.map.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.fulcrum.views.Samples;
import org.junit.jupiter.api.Test;

class NodeOrderTest {
    private final NodeOrder order = new NodeOrder();

    @Test
    void troubleComesFirstAndIsSortedAgainAfterFiveSeconds() {
        assertEquals("n3 n2 n1", arrange(false, 0, Trouble.NONE, Trouble.MEMORY, Trouble.DEAD));
        assertEquals("n3 n2 n1", arrange(false, 4_999, Trouble.CROWDED, Trouble.NONE, Trouble.NONE));
        assertEquals("n1 n2 n3", arrange(false, 5_000, Trouble.CROWDED, Trouble.NONE, Trouble.NONE));
    }

    @Test
    void nodesKeepTheirPlacesUnderThePointerAndNewNodesComeLast() {
        assertEquals("n2 n1", arrange(false, 0, Trouble.NONE, Trouble.MEMORY));
        assertEquals("n2 n1 n3", arrange(true, 60_000, Trouble.SILENT, Trouble.NONE, Trouble.DEAD));
    }

    private String arrange(boolean held, long nowMillis, Trouble... troubles) {
        List<MapCard> cards = IntStream.range(0, troubles.length)
                .mapToObj(i -> new MapCard(
                        Samples.node("n" + (i + 1)),
                        List.of(),
                        Optional.empty(),
                        troubles[i],
                        Optional.empty(),
                        Optional.empty()))
                .toList();
        return order.arrange(cards, true, held, nowMillis).stream()
                .map(MapCard::name)
                .collect(Collectors.joining(" "));
    }
}
