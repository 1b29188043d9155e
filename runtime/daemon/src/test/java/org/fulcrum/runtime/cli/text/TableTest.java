package org.fulcrum.runtime.cli.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class TableTest {

    @Test
    void narrowTableKeepsItsLastColumn() {
        Table table = new Table("A", "B", "C", "COMMAND");
        table.row("a".repeat(10), "b".repeat(10), "c".repeat(10), "x".repeat(40));

        assertEquals(table.lines(), table.lines(60, List.of("B", "C")));
        assertEquals(
                List.of("A", "C", "COMMAND"),
                List.of(table.lines(59, List.of("B", "C")).getFirst().split(" +", -1)));
        assertEquals(
                "a".repeat(10) + "  " + "x".repeat(40),
                table.lines(40, List.of("B", "C")).getLast());
    }
}
