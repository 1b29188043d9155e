package org.fulcrum.lab.fault;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.fulcrum.lab.Checkout;

/** Reads the table of faults and outcomes in docs/engineers/moves.md. */
final class FaultTable {
    private static final String HEADING_START = "| point |";

    /** Faults. The heading of a column consists of the victim and the name of the fault. */
    enum Fault {
        /** The victim's runtime is killed. */
        KILLED,
        /** The victim's runtime is paused for 10 s. */
        STOPPED,
        /** The victim's node has no network for 10 s. */
        CUT,
        /** The victim's node has no memory left for the body. */
        FULL
    }

    /**
     * A cell of the table.
     *
     * @param point name of the fault point
     * @param victim role of the node where the fault happens: home, source or target
     * @param fault the fault
     * @param outcome role of the node where the program is afterwards: home, source or target; or lost
     */
    record Cell(String point, String victim, Fault fault, String outcome) {
        /** Returns the heading of the cell's column. */
        String column() {
            return victim + " " + fault.name().toLowerCase(Locale.ROOT);
        }

        @Override
        public String toString() {
            return point + ", " + column() + ": " + outcome;
        }
    }

    private FaultTable() {}

    /** Returns all cells that are not empty. */
    static List<Cell> cells() throws IOException {
        Path document = Checkout.own().resolve("docs/engineers/moves.md");
        List<String> lines = Files.readAllLines(document);
        int headingIndex = lines.indexOf(lines.stream()
                .filter(l -> l.startsWith(HEADING_START))
                .findFirst()
                .orElseThrow());
        List<String> columns = cellTexts(lines.get(headingIndex));
        List<Cell> cells = new ArrayList<>();
        for (String line : lines.subList(headingIndex + 2, lines.size())) {
            if (!line.startsWith("|")) {
                break;
            }
            List<String> row = cellTexts(line);
            for (int i = 1; i < row.size(); i++) {
                if (!row.get(i).isEmpty()) {
                    cells.add(cell(row.getFirst(), columns.get(i), row.get(i)));
                }
            }
        }
        return cells;
    }

    private static Cell cell(String point, String column, String outcome) {
        String[] victimAndFault = column.split(" ", 2);
        return new Cell(point, victimAndFault[0], Fault.valueOf(victimAndFault[1].toUpperCase(Locale.ROOT)), outcome);
    }

    private static List<String> cellTexts(String row) {
        return Arrays.stream(row.substring(1, row.lastIndexOf('|')).split("\\|", -1))
                .map(String::strip)
                .toList();
    }
}
