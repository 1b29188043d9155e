package org.fulcrum.runtime.cli.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.util.List;
import org.fulcrum.runtime.cli.table.NodeTable;
import org.junit.jupiter.api.Test;

class TablesTest {
    private static final String RELEASE_0_1 = ", release: '0.1', minProtocol: 2, maxProtocol: 2";
    private static final String RELEASE_0_2 = ", release: '0.2', minProtocol: 3, maxProtocol: 3";

    /** Returns the lines below the table of two nodes with these further keys. */
    private static List<String> linesBelowTable(String first, String second) {
        String figures = """
            role: 'node', self: false, standing: {state: 'OPEN'}, cpuCount: 2, speed: 1, cpu: {level: 'v3', lacks: []},
            load: 0, memoryTotalBytes: 2, memoryAvailableBytes: 1, cpuPressurePercent: 0, memoryPressurePercent: 0,
            ioPressurePercent: 0, guests: 0, ageMillis: 0""";
        String json = "[{name: 'n1', " + figures + first + "}, {name: 'n2', " + figures + second + "}]";
        List<String> lines = NodeTable.lines(JsonParser.parseString(json).getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList());
        return lines.subList(3, lines.size());
    }

    @Test
    void mixedReleasesAreListedBelowTheNodes() {
        assertEquals(
                List.of("mixed releases: 0.1 (protocol 2) on n2; 0.2 (protocol 3) on n1;"
                        + " programs move only between nodes with a common protocol"),
                linesBelowTable(RELEASE_0_2, RELEASE_0_1));
    }

    @Test
    void equalOrUnknownReleasesAreNotListed() {
        assertEquals(List.of(), linesBelowTable(RELEASE_0_2, RELEASE_0_2));
        assertEquals(List.of(), linesBelowTable("", ""));
    }
}
