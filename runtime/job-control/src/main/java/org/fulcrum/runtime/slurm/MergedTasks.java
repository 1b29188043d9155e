package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the requeued tasks that squeue has merged into the line of their array. From Slurm 23.02 on, only
 * {@code --array} prevents that, and it would print all fields for each task that has never started.
 */
record MergedTasks(Question<String> command, Question<List<Map<String, String>>> squeue) {
    private static final int MAX_IDS_PER_QUESTION = 1_000;

    /** Asks Slurm with some words. */
    interface Question<T> {
        T ask(String... words) throws IOException;
    }

    private static String field(Map<String, String> row, String name) {
        return row.getOrDefault(name, "").strip();
    }

    /** Returns one row per record of the controller. squeue has printed {@code rows} for {@code options}. */
    List<Map<String, String>> separate(List<Map<String, String>> rows, String... options) throws IOException {
        if (rows.stream().noneMatch(row -> field(row, "ArrayTaskID").matches("\\d+[-,].*"))) {
            return rows;
        }
        Set<String> shown = rows.stream().map(row -> field(row, "JobID")).collect(Collectors.toSet());
        Map<String, String> arrayByHiddenId = new TreeMap<>();
        command.ask(Stream.concat(
                                Stream.of(
                                        "squeue",
                                        "--all",
                                        "--noheader",
                                        "--array",
                                        "--Format=JobID: ,ArrayJobID: ,State:"),
                                Stream.of(options))
                        .toArray(String[]::new))
                .lines()
                .distinct()
                .map(line -> line.strip().split(" ", -1))
                .filter(words -> words.length == 3 && words[2].matches("PENDING|REQUEUE_HOLD"))
                .filter(words -> !shown.contains(words[0]) && shown.contains(words[1]))
                .forEach(words -> arrayByHiddenId.put(words[0], words[1]));
        Set<String> arrays = Set.copyOf(arrayByHiddenId.values());
        List<Map<String, String>> all = new ArrayList<>();
        for (Map<String, String> row : rows) {
            all.add(arrays.contains(field(row, "JobID")) ? withOwnTasks(row) : row);
        }
        List<String> hidden = List.copyOf(arrayByHiddenId.keySet());
        for (int first = 0; first < hidden.size(); first += MAX_IDS_PER_QUESTION) {
            all.addAll(squeue.ask(
                    "--states=all",
                    "--jobs="
                            + String.join(
                                    ",",
                                    hidden.subList(first, Math.min(hidden.size(), first + MAX_IDS_PER_QUESTION)))));
        }
        return all;
    }

    /** The merged line has also lost the array's limit, such as {@code %4}, and has the reasons of all its tasks. */
    private Map<String, String> withOwnTasks(Map<String, String> row) throws IOException {
        String id = field(row, "JobID");
        Map<String, String> own = new HashMap<>(row);
        own.put("Reason", field(row, "Reason").replaceFirst(",.*", ""));
        Pattern.compile("(?m)^JobId=" + id + " ArrayJobId=" + id + " ArrayTaskId=([-0-9,:%]+) ")
                .matcher(command.ask("scontrol", "--all", "--oneliner", "show", "job", id))
                .results()
                .findFirst()
                .ifPresent(tasks -> own.put("ArrayTaskID", tasks.group(1)));
        return own;
    }
}
