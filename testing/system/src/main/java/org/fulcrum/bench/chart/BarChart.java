package org.fulcrum.bench.chart;

import java.util.List;
import java.util.Locale;

/** Horizontal bars on one scale that begins at 0. Texts must contain no markup. */
record BarChart(String title, Better better, List<Bar> bars) {
    private static final int LABEL_WIDTH = 340;
    private static final int BAR_WIDTH = 360;
    private static final int VALUE_WIDTH = 90;
    private static final int TITLE_HEIGHT = 48;
    private static final int ROW_HEIGHT = 22;
    private static final int GAP = 8;
    private static final int DIGITS = 3;

    /** The origin of a figure. */
    enum Source {
        FULCRUM("#4f86c6"),
        OTHER("#b4bcc6");

        private final String color;

        Source(String color) {
            this.color = color;
        }
    }

    /** The direction in which a result improves. */
    enum Better {
        LOWER,
        HIGHER
    }

    record Bar(String label, double value, String unit, Source source) {}

    String svg() {
        double pixelsPerUnit =
                BAR_WIDTH / bars.stream().mapToDouble(Bar::value).max().orElseThrow();
        StringBuilder svg = new StringBuilder();
        svg.append(String.format(
                Locale.ROOT, "<text x='%d' y='20' font-size='13' font-weight='bold'>%s</text>\n", GAP, title));
        svg.append(String.format(
                Locale.ROOT,
                "<text x='%d' y='37' fill='#59636e'>%s is better</text>\n",
                GAP,
                better == Better.LOWER ? "Lower" : "Higher"));
        for (int i = 0; i < bars.size(); i++) {
            svg.append(row(bars.get(i), TITLE_HEIGHT + i * ROW_HEIGHT, pixelsPerUnit));
        }
        return Svg.picture(LABEL_WIDTH + BAR_WIDTH + VALUE_WIDTH, TITLE_HEIGHT + bars.size() * ROW_HEIGHT + GAP, svg);
    }

    private static String row(Bar bar, int top, double pixelsPerUnit) {
        int textLine = top + ROW_HEIGHT / 2 + GAP / 2;
        return String.format(
                        Locale.ROOT,
                        "<text x='%d' y='%d' text-anchor='end'>%s</text>\n",
                        LABEL_WIDTH - GAP,
                        textLine,
                        bar.label)
                + String.format(
                        Locale.ROOT,
                        "<rect x='%d' y='%d' width='%.1f' height='%d' fill='%s'/>\n",
                        LABEL_WIDTH,
                        top + GAP / 2,
                        bar.value * pixelsPerUnit,
                        ROW_HEIGHT - GAP,
                        bar.source.color)
                + String.format(
                        Locale.ROOT,
                        "<text x='%.1f' y='%d'>%s %s</text>\n",
                        LABEL_WIDTH + bar.value * pixelsPerUnit + GAP,
                        textLine,
                        bar.value < 100
                                ? Digits.rounded(bar.value, DIGITS)
                                : String.format(Locale.ROOT, "%,.0f", bar.value),
                        bar.unit);
    }
}
