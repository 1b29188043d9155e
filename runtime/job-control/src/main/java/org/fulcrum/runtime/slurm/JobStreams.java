package org.fulcrum.runtime.slurm;

import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names of a batch job's standard streams, with patterns such as {@code %j}. Slurm opens them again in each
 * allocation. A name is empty if Slurm reports none.
 *
 * @param directory the start of relative names
 */
public record JobStreams(String directory, String input, String output, String error) {
    private static final Pattern FIELD = Pattern.compile("%%|%(\\d{0,9})([AaJjNnstux])");
    private static final int MAX_WIDTH = 10;

    /** The value of {@code %a} for a job that is no task of an array. */
    private static final String NO_TASK = "4294967294";

    /** Returns the name of the standard output, or Slurm's default. */
    public String outputOrDefault() {
        return output.isEmpty() ? "slurm-%j.out" : output;
    }

    /** Returns the name of the standard error, which follows the standard output unless it has a name of its own. */
    public String errorOrOutput() {
        return error.isEmpty() ? outputOrDefault() : error;
    }

    /**
     * Returns the absolute path for one of the names, as the manual of sbatch specifies under "filename pattern".
     *
     * @param variables returns a variable that Slurm has given the job, or the empty text
     */
    public String pathOf(String name, UnaryOperator<String> variables) {
        String expanded = name.contains("\\")
                ? name.replaceAll("\\\\(.?)", "$1")
                : FIELD.matcher(name).replaceAll(field -> Matcher.quoteReplacement(valueOf(field, variables)));
        return name.startsWith("/") ? expanded : directory + "/" + expanded;
    }

    private static String valueOf(MatchResult field, UnaryOperator<String> variables) {
        if (field.group().equals("%%")) {
            return "%";
        }
        int width = Math.min(MAX_WIDTH, Integer.parseInt("0" + field.group(1)));
        UnaryOperator<String> padded = number -> "0".repeat(Math.max(0, width - number.length())) + number;
        String task = variables.apply("SLURM_ARRAY_TASK_ID");
        return switch (field.group(2)) {
            case "A" -> padded.apply(variables.apply(task.isEmpty() ? "SLURM_JOB_ID" : "SLURM_ARRAY_JOB_ID"));
            case "a" -> padded.apply(task.isEmpty() ? NO_TASK : task);
            case "J", "j" -> padded.apply(variables.apply("SLURM_JOB_ID"));
            case "N" -> variables.apply("SLURMD_NODENAME");
            case "s" -> "batch";
            case "u" -> variables.apply("SLURM_JOB_USER");
            case "x" -> variables.apply("SLURM_JOB_NAME");
            default -> padded.apply("0");
        };
    }
}
