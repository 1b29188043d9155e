package org.fulcrum.bench;

import java.util.List;

/**
 * Number and duration of repetitions in the benches.
 *
 * @param batches number of pairs of batches with system calls; a batch takes 0.1 s
 * @param rounds number of pairs of program runs at home
 * @param bigMoves number of moves of a program with much memory
 * @param bigMoveMib memory of that program, in MiB
 * @param warmMoves number of moves of a small program
 * @param startUpSeconds time after the warm-up in which the JVM of an idle node still compiles much, in seconds
 * @param idleSeconds duration of one measurement of an idle node, in seconds
 * @param joins number of times that a node joins the cluster
 * @param spreadSeconds optimal duration of the uneven job, in seconds
 * @param spreadParts number of smaller processes into which each process of the uneven job is divided; one entry per
 *     run
 * @param pressureRuns number of pairs of runs of the job that needs too much memory
 * @param pressureVisits number of memory accesses by each process of that job
 * @param mpiMoves number of moves of ranks that exchange messages
 * @param mpiSeconds duration of one job with such ranks, in seconds
 * @param mpiRounds number of times that each job is timed; the jobs alternate
 * @param balanceRounds number of pairs of runs of each MPI job with and without load balancing
 * @param sweepRounds number of orders in which the jobs of a sweep run
 */
record Effort(
        int batches,
        int rounds,
        int bigMoves,
        int bigMoveMib,
        int warmMoves,
        int startUpSeconds,
        int idleSeconds,
        int joins,
        int spreadSeconds,
        List<Integer> spreadParts,
        int pressureRuns,
        long pressureVisits,
        int mpiMoves,
        int mpiSeconds,
        int mpiRounds,
        int balanceRounds,
        int sweepRounds) {
    /** Repetitions for results that are published. */
    static final Effort FULL =
            new Effort(40, 7, 5, 1024, 30, 120, 10, 5, 260, List.of(2, 6), 2, 2_000_000, 500, 60, 3, 3, 5);

    /** Repetitions for quick checks during development. */
    static final Effort QUICK =
            new Effort(12, 3, 2, 1024, 10, 0, 5, 2, 60, List.of(2, 6), 1, 1_000_000, 50, 20, 1, 1, 1);

    /** Repetitions within one round of a comparison of two builds. */
    static final Effort COMPARISON =
            new Effort(4, 3, 3, 256, 10, 0, 2, 1, 60, List.of(6), 1, 1_000_000, 50, 20, 1, 1, 1);
}
