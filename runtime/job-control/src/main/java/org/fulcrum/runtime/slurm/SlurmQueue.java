package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.input.Durations;
import org.fulcrum.runtime.input.NodeList;
import org.fulcrum.runtime.linux.proc.KernelText;

/**
 * All jobs of a Slurm cluster, with their names.
 *
 * @param allocated the jobs that have nodes
 * @param waitingByUser the number of waiting jobs and tasks of arrays, by user id
 */
public record SlurmQueue(List<Entry> allocated, Map<Integer, Long> waitingByUser) {
    private static final List<String> FIELDS = List.of("%A", "%i", "%U", "%u", "%T", "%N", "%C", "%l", "%e", "%j");
    private static final Pattern TASKS = Pattern.compile("[\\[,](\\d{1,10})(?:-(\\d{1,10})(?::([1-9]\\d{0,9}))?)?");
    private static final int MAX_NAME_CHARS = 64;

    /**
     * A job with nodes.
     *
     * @param handle such as {@code 120_3}
     * @param endSeconds the end of the job's time, since 1970; 0 if it has no limit
     */
    public record Entry(
            String id,
            String handle,
            int uid,
            String user,
            String state,
            List<String> nodes,
            int processors,
            long endSeconds,
            String name) {}

    /** Asks the controller. The name of a job may contain line breaks, so each question has its own separator. */
    public static SlurmQueue read() throws IOException {
        String separator = SlurmCommands.newSeparator();
        return parse(
                SlurmCommands.run(
                        Map.of("SQUEUE_FORMAT", String.join(separator, FIELDS)), "squeue", "--all", "--noheader"),
                separator);
    }

    static SlurmQueue parse(String output, String separator) {
        List<Entry> allocated = new ArrayList<>();
        Map<Integer, Long> waiting = new HashMap<>();
        Pattern border = Pattern.compile(separator, Pattern.LITERAL);
        output.lines()
                .map(line -> border.split(line, FIELDS.size()))
                .filter(fields -> fields.length == FIELDS.size())
                .forEach(fields -> {
                    int uid = (int) number(fields[2]);
                    if (fields[4].equals("PENDING")) {
                        waiting.merge(uid, tasksOf(fields[1]), Long::sum);
                    } else if (!fields[5].isEmpty()) {
                        allocated.add(new Entry(
                                fields[0],
                                fields[1],
                                uid,
                                fields[3],
                                fields[4].toLowerCase(Locale.ROOT),
                                NodeList.expand(fields[5]),
                                (int) number(fields[6]),
                                Durations.parseMinutes(fields[7]).isPresent() ? number(fields[8]) : 0,
                                PlainText.shortened(fields[9], MAX_NAME_CHARS)));
                    }
                });
        return new SlurmQueue(allocated, waiting);
    }

    private static long number(String text) {
        return KernelText.number(text).orElse(0);
    }

    /** Returns the number of jobs in an id such as {@code 7_[1,5-99:2%4]}. */
    private static long tasksOf(String handle) {
        return Math.max(
                1,
                TASKS.matcher(handle)
                        .results()
                        .mapToLong(range -> range.group(2) == null
                                ? 1
                                : 1
                                        + (number(range.group(2)) - number(range.group(1)))
                                                / (range.group(3) == null ? 1 : number(range.group(3))))
                        .sum());
    }
}
