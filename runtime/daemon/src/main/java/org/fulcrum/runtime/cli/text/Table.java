package org.fulcrum.runtime.cli.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.fulcrum.runtime.api.PlainText;

/** A text table with headings. Columns of numbers are aligned to the right. Does no I/O. */
public final class Table {
    private static final int MIN_LAST_CHARS = 24;
    private static final int LEFT_OUT = -1;

    private final List<String[]> rows = new ArrayList<>();
    private final boolean[] right;

    /** Creates a table with these headings. A heading that begins with {@code >} marks a column of numbers. */
    public Table(String... headings) {
        right = new boolean[headings.length];
        String[] plain = new String[headings.length];
        for (int i = 0; i < headings.length; i++) {
            right[i] = headings[i].startsWith(">");
            plain[i] = right[i] ? headings[i].substring(1) : headings[i];
        }
        rows.add(plain);
    }

    public void row(String... cells) {
        if (cells.length != right.length) {
            throw new IllegalArgumentException(Arrays.toString(cells));
        }
        rows.add(Arrays.stream(cells).map(PlainText::of).toArray(String[]::new));
    }

    /** Removes the headings, and returns this table. */
    public Table withoutHeadings() {
        rows.removeFirst();
        return this;
    }

    /** Returns the lines of the table, without line breaks. */
    public List<String> lines() {
        return lines(Integer.MAX_VALUE, List.of());
    }

    /**
     * Returns the lines of the table. Leaves out columns until 24 characters of the last column fit into a width.
     *
     * @param dispensable headings of the columns that may be left out, the least important column first
     */
    public List<String> lines(int width, List<String> dispensable) {
        int[] widths = new int[right.length];
        rows.forEach(row -> {
            for (int i = 0; i < row.length; i++) {
                widths[i] = Math.max(widths[i], row[i].length());
            }
        });
        int surplusOfLast = Math.max(0, widths[widths.length - 1] - MIN_LAST_CHARS);
        for (String heading : dispensable) {
            if (Arrays.stream(widths).filter(w -> w > 0).map(w -> w + 2).sum() - 2 - surplusOfLast > width) {
                widths[List.of(rows.getFirst()).indexOf(heading)] = LEFT_OUT;
            }
        }
        return rows.stream().map(row -> line(row, widths)).toList();
    }

    private String line(String[] row, int[] widths) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < row.length; i++) {
            if (widths[i] == LEFT_OUT) {
                continue;
            }
            String pad = " ".repeat(widths[i] - row[i].length());
            line.append(i == 0 ? "" : "  ").append(right[i] ? pad + row[i] : row[i] + pad);
        }
        return line.toString().stripTrailing();
    }
}
