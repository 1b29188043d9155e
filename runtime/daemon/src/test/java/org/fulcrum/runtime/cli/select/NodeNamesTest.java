package org.fulcrum.runtime.cli.select;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.Targets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeNamesTest {
    private final NodeNames nodes = new NodeNames();

    NodeNamesTest() {
        nodes.add("n1", "10.0.0.1:7801");
        nodes.add("Gpu.hpc.example", "fd00:0:0:0:0:0:0:2:7801");
        nodes.add("twin.a", "10.0.0.3:7801");
        nodes.add("twin.b", "10.0.0.3:7803");
        nodes.add("10", "");
    }

    @ParameterizedTest
    @CsvSource({
        "N1, n1",
        "n1.hpc.example, n1",
        "10.0.0.1, n1",
        "GPU, Gpu.hpc.example",
        "fd00::2, Gpu.hpc.example",
        "10.0.0.3:7803, twin.b",
        "10.0.0.9, 10.0.0.9",
        "gpu.other.example, gpu.other.example",
        "n9, n9"
    })
    void wordNamesItsNodeOrStays(String word, String name) {
        assertEquals(name, nodes.resolve(word));
    }

    @ParameterizedTest
    @ValueSource(strings = {"twin", "10.0.0.3"})
    void wordForTwoNodesIsRefused(String word) {
        assertTrue(String.valueOf(assertThrows(CommandException.class, () -> nodes.resolve(word))
                        .getMessage())
                .contains("twin.a, twin.b"));
    }

    @Test
    void formOfTheCommandDecidesWhetherItIsAList() {
        assertEquals(new Targets(List.of("n1"), false), nodes.resolveAll(List.of("N1")));
        assertEquals(new Targets(List.of("n1"), true), nodes.resolveAll(List.of("n[1-1],10.0.0.1")));
    }
}
