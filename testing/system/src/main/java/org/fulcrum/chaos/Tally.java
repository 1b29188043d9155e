package org.fulcrum.chaos;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Counters and errors of a chaos run. Thread-safe. */
final class Tally {
    private static final Gson GSON = new GsonBuilder().setPrettyPrinting().create();

    private final Map<String, Row> rows = new TreeMap<>();
    private final Map<String, Integer> faults = new TreeMap<>();
    private final Map<String, Integer> killed = new TreeMap<>();
    private final List<String> divergences = new ArrayList<>();
    private final List<String> failedMoves = new ArrayList<>();
    private final long startNanos = System.nanoTime();
    private int moves;
    private int cancellations;
    private int hibernations;
    private int restarts;
    private int usedCheckpoints;

    /** Counters of one program. */
    private static final class Row {
        private int runs;
        private int moves;
        private int lost;
        private int cut;
        private int diverged;
    }

    /** Counts a successful move. */
    synchronized void countMove(String program) {
        moves++;
        row(program).moves++;
    }

    /** Counts that a move has gone through the checkpoint directory. */
    synchronized void countHibernation() {
        hibernations++;
    }

    /** Counts the restarts of a protected job, and the different checkpoints that they have used. */
    synchronized void countRestarts(int count, int checkpoints) {
        restarts += count;
        usedCheckpoints += checkpoints;
    }

    /** Returns the number of restarts. */
    synchronized int restarts() {
        return restarts;
    }

    /** Counts moves that were cancelled on purpose. */
    synchronized void countCancellations(int count) {
        cancellations += count;
    }

    /** Returns the number of successful moves. */
    synchronized int moves() {
        return moves;
    }

    /**
     * Records moves that were rolled back or refused. Refusals because of the program's current state are not recorded.
     */
    synchronized void addFailedMoves(String program, List<String> answers) {
        answers.forEach(a -> failedMoves.add(program + ": " + a));
    }

    /** Counts a program that ended with the correct result. */
    synchronized void countCorrectRun(String program) {
        row(program).runs++;
    }

    /** Counts a program that was lost because its host's runtime was killed. The home node has reported the loss. */
    synchronized void countLostWithHost(String program) {
        row(program).runs++;
        row(program).lost++;
    }

    /**
     * Counts a program that was lost because its home runtime was killed during one of its system calls. The home node
     * has reported the loss.
     */
    synchronized void countLostInCall(String program) {
        row(program).runs++;
        row(program).cut++;
    }

    /** Records a program that ended with a wrong result. */
    synchronized void addDivergence(String program, String difference) {
        row(program).runs++;
        row(program).diverged++;
        divergences.add(program + ": " + difference);
        System.err.println("chaos: DIVERGED " + program + ": " + difference);
    }

    /** Counts a killed runtime. All programs from other nodes that ran on this node are lost. */
    synchronized void killed(String node) {
        killed.merge(node, 1, Integer::sum);
    }

    /** Returns how many times the runtime of each node was killed. */
    synchronized Map<String, Integer> kills() {
        return Map.copyOf(killed);
    }

    /** Counts a fault of this kind. */
    synchronized void countFault(String kind) {
        faults.merge(kind, 1, Integer::sum);
    }

    private Row row(String program) {
        return rows.computeIfAbsent(program, p -> new Row());
    }

    /** Returns one line that shows the progress of the run. */
    synchronized String progress(int wantedMoves) {
        return String.format(
                Locale.ROOT,
                "%d of %d moves, %d programs ended, %d faults, %d moves failed, %d divergences",
                moves,
                wantedMoves,
                rows.values().stream().mapToInt(r -> r.runs).sum(),
                faults.values().stream().mapToInt(i -> i).sum(),
                failedMoves.size(),
                divergences.size());
    }

    /** Returns true if all results were correct and no move failed. With faults, failed moves are allowed. */
    synchronized boolean isSuccess(boolean withFaults) {
        return divergences.isEmpty() && (withFaults || failedMoves.isEmpty());
    }

    /** Returns the results as a Markdown table. */
    synchronized String table(ChaosOptions options) {
        StringBuilder out =
                new StringBuilder("| program | runs | moves | lost with its host | lost in a call | diverged |\n");
        out.append("|---|---:|---:|---:|---:|---:|\n");
        rows.forEach((name, r) -> out.append(String.format(
                Locale.ROOT, "| %s | %d | %d | %d | %d | %d |%n", name, r.runs, r.moves, r.lost, r.cut, r.diverged)));
        out.append(String.format(
                Locale.ROOT,
                "%nSeed %d, %d moves in %d s, %d moves cancelled, %d moves failed, %d divergences.%n",
                options.seed(),
                moves,
                (System.nanoTime() - startNanos) / 1_000_000_000,
                cancellations,
                failedMoves.size(),
                divergences.size()));
        if (hibernations > 0) {
            out.append(hibernations).append(" of the moves were a hibernation and a resume.\n");
        }
        if (restarts > 0) {
            out.append("The jobs have restarted ")
                    .append(restarts)
                    .append(" times, from ")
                    .append(usedCheckpoints)
                    .append(" different checkpoints.\n");
        }
        if (!faults.isEmpty()) {
            out.append("Faults: ").append(faults).append(".\n");
        }
        divergences.forEach(d -> out.append("DIVERGED ").append(d).append('\n'));
        failedMoves.stream()
                .limit(20)
                .forEach(f -> out.append("failed: ").append(f).append('\n'));
        return out.toString();
    }

    /** Returns the results as JSON. */
    synchronized String json(ChaosOptions options) {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("seed", options.seed());
        all.put("moves", moves);
        all.put("cancelledMoves", cancellations);
        all.put("hibernations", hibernations);
        all.put("restarts", restarts);
        all.put("usedCheckpoints", usedCheckpoints);
        all.put("faults", faults);
        all.put("programs", rows);
        all.put("failedMoves", failedMoves);
        all.put("divergences", divergences);
        return GSON.toJson(all);
    }
}
