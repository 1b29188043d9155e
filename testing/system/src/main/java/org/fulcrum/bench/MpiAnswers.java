package org.fulcrum.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.MpiJob;
import org.fulcrum.lab.MpiPrograms;

/** Compares the results of real programs while all their ranks are moved with their results without moves. */
final class MpiAnswers {
    private static final int PARALLEL_MOVES = 2;
    private static final int MIN_MOVES = 10;

    /**
     * The moves stop after this many moves per rank. If they never stopped, programs whose ranks constantly wait for
     * each other could not finish.
     */
    private static final int MAX_MOVES = 20;

    private static final long SEED = 20_261_202;
    private static final List<String> FOUR_SLOTS = List.of("n1", "n1", "n2", "n3");

    private MpiAnswers() {}

    static List<Measurement> all() throws IOException, InterruptedException {
        try (Lab lab = Lab.up("bench-mpi", 3)) {
            MpiPrograms.compile(MpiApplication.directory(lab));
            List<Measurement> rows = new ArrayList<>(compare(lab, MpiApplication.NETPIPE, List.of("n1", "n2")));
            rows.addAll(compare(lab, MpiApplication.HPCC, FOUR_SLOTS));
            rows.addAll(compare(lab, MpiApplication.lammps(12, 3000), FOUR_SLOTS));
            return rows;
        }
    }

    private static List<Measurement> compare(Lab lab, MpiApplication program, List<String> slots)
            throws IOException, InterruptedException {
        String hosts = String.join(",", slots);
        int ranks = slots.size();
        long start = System.nanoTime();
        List<String> unmovedResults = program.awaitResults(lab, program.start(lab, hosts));
        double unmovedSeconds = (System.nanoTime() - start) / 1e9;

        start = System.nanoTime();
        MpiJob job = program.start(lab, hosts);
        job.moveInParallel(SEED, PARALLEL_MOVES, () -> fewestMoves(job, ranks) < MAX_MOVES);
        program.requireEqual(program.awaitResults(lab, job), unmovedResults);
        double movedSeconds = (System.nanoTime() - start) / 1e9;

        if (fewestMoves(job, ranks) < MIN_MOVES) {
            throw new IOException(program.name() + " has ended before each rank had " + MIN_MOVES + " moves");
        }
        String name = program.name() + ", " + ranks + " ranks";
        return List.of(
                Measurement.withoutBaseline(
                        name + ", moves of each, at least", "times", new Samples(fewestMoves(job, ranks))),
                Measurement.withBaseline(
                        name + ", right answer after", "s", new double[] {movedSeconds}, "not moved", new double[] {
                            unmovedSeconds
                        }));
    }

    /** Returns the number of moves of the rank that was moved the fewest times. */
    private static int fewestMoves(MpiJob job, int ranks) {
        Map<String, Integer> moves = job.moves();
        return moves.size() < ranks ? 0 : Collections.min(moves.values());
    }
}
