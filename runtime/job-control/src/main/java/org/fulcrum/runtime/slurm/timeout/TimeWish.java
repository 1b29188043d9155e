package org.fulcrum.runtime.slurm.timeout;

import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.slurm.requeue.ticket.TotalTime;

/**
 * A user's request about the time limit of a job. It is a variable of the job. {@code fulcrum update} overrides that
 * with a word in the job's AdminComment, such as {@code fulcrum:total-time=2880}.
 */
public enum TimeWish {
    TOTAL_TIME(TotalTime.VARIABLE, "total-time"),
    /** {@link #STORE} or {@link #KILL}. */
    TIMEOUT("FULCRUM_TIMEOUT", "timeout");

    public static final String STORE = "store";
    public static final String KILL = "kill";

    private final String variable;
    private final String prefix;
    private final Pattern word;

    TimeWish(String variable, String option) {
        this.variable = variable;
        prefix = "fulcrum:" + option + "=";
        word = Pattern.compile(" ?" + prefix + "([a-z0-9]{1,12})");
    }

    public String variable() {
        return variable;
    }

    /** Returns the value for a job with these variables and this comment; empty without a request. */
    public String valueIn(UnaryOperator<String> variables, String comment) {
        Matcher update = word.matcher(comment);
        return update.find() ? update.group(1) : variables.apply(variable);
    }

    /** Returns a comment with a value of letters and digits. Other words stay. */
    public String addTo(String comment, String value) {
        return (word.matcher(comment).replaceAll("") + " " + prefix + value).strip();
    }
}
