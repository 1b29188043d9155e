package org.fulcrum.bench.chart;

import java.util.Locale;

/** The frame that all charts share. */
public final class Svg {
    private Svg() {}

    /** Returns a picture with a white background. Sizes are in pixels. */
    public static String picture(int width, int height, CharSequence shapes) {
        return String.format(Locale.ROOT, """
                <svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif' font-size='12'>
                <rect width='100%%' height='100%%' fill='white'/>
                %s</svg>
                """, width, height, shapes);
    }
}
