package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Adds up what Slurm has accounted in all allocations of a job. Plain {@code sacct} shows only the last one. */
public record JobAccounting(SlurmController slurm) {
    private static final Pattern CPU_TIME = Pattern.compile("(?:(\\d+)-)?(?:(\\d+):)?(\\d+):(\\d+(?:\\.\\d+)?)");

    /** The sums of one job. {@code seconds} leaves out the time between its allocations. */
    public record Total(int allocations, long seconds, double cpuSeconds) {
        private Total plus(Total other) {
            return new Total(allocations + other.allocations, seconds + other.seconds, cpuSeconds + other.cpuSeconds);
        }
    }

    /**
     * Returns the sums by job id. Fails if the site has no accounting.
     *
     * @param startSeconds the first start of each job, since 1970. Records that end earlier belong to an older job with
     *     the same id
     */
    public Map<String, Total> totals(Map<String, Long> startSeconds) throws IOException {
        Map<String, Total> totals = new HashMap<>();
        List<String> running = new ArrayList<>();
        for (String[] row : rows(
                "sacct",
                "--duplicates",
                "--jobs=" + String.join(",", startSeconds.keySet()),
                "--format=JobIDRaw,Start,End,ElapsedRaw,TotalCPU")) {
            if (row.length != 5 || !startSeconds.containsKey(row[0]) || !row[1].matches("\\d+")) {
                continue; // a step, another task of an array, or a job that waits
            }
            boolean runs = !row[2].matches("\\d+");
            if (runs || Long.parseLong(row[2]) >= startSeconds.get(row[0])) {
                totals.merge(row[0], new Total(1, Long.parseLong(row[3]), seconds(row[4])), Total::plus);
            }
            if (runs) {
                running.add(row[0]);
            }
        }
        // sacct has the CPU time of a step only after its end.
        for (String[] step : running.isEmpty()
                ? List.<String[]>of()
                : rows("sstat", "--allsteps", "--jobs=" + String.join(",", running), "--format=JobID,TRESUsageInTot")) {
            if (step.length == 2 && step[1].startsWith("cpu=")) {
                totals.computeIfPresent(
                        step[0].replaceFirst("\\..*", ""), (_, total) -> total.plus(new Total(0, 0, seconds(step[1]))));
            }
        }
        return totals;
    }

    private List<String[]> rows(String program, String... options) throws IOException {
        List<String> words = new ArrayList<>(List.of(program, "--noheader", "--parsable2"));
        words.addAll(List.of(options));
        return slurm.run(words.toArray(String[]::new))
                .lines()
                .map(line -> line.split("\\|", -1))
                .toList();
    }

    private static double seconds(String text) {
        Matcher time = CPU_TIME.matcher(text);
        if (!time.find()) {
            return 0;
        }
        double hours = 24 * number(time, 1) + number(time, 2);
        return 3600 * hours + 60 * number(time, 3) + number(time, 4);
    }

    private static double number(Matcher time, int group) {
        return time.group(group) == null ? 0 : Double.parseDouble(time.group(group));
    }
}
