package org.fulcrum.views.decisions;

import java.util.regex.Pattern;
import org.fulcrum.views.kit.data.NodeWords;

/** Translates the reasons that nodes give for a move into the words of administrators. */
public final class ReasonText {
    private static final String NUMBER = "([0-9.]+(?:e[-+][0-9]+)?)";
    private static final Pattern COST = Pattern.compile("marginal cost [^;]*; ");
    private static final Pattern PACE = Pattern.compile("pace " + NUMBER + " here, " + NUMBER + " there");
    private static final Pattern LOAD = Pattern.compile("demand " + NUMBER + " on " + NUMBER + " x " + NUMBER);
    private static final Pattern PROCESS = Pattern.compile("\\bprocess(es)?\\b");

    private ReasonText() {}

    /** Returns only the cause of a move, without the figures that follow it. */
    public static String headline(String reason) {
        return of(reason.split(": ", 2)[0]);
    }

    /** Returns a reason without the terms of the balancing model. Unknown reasons stay as they are. */
    public static String of(String reason) {
        String text = COST.matcher(reason).replaceAll("");
        text = PACE.matcher(text).replaceAll("expected speed $1 here, $2 there (1 is a reference CPU)");
        text = LOAD.matcher(text).replaceAll("$1 of $2 CPUs wanted, speed $3");
        text = PROCESS.matcher(text).replaceAll(word -> word.group(1) == null ? "program" : "programs");
        return NodeWords.of(text.replace("the move costs", "the move takes"));
    }
}
