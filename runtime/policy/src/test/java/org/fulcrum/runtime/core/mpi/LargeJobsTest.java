package org.fulcrum.runtime.core.mpi;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plans jobs of 1,024 ranks on 64 nodes, and compares them with a placement that is known to be good. */
class LargeJobsTest {
    private static final int RANKS = 1024;
    private static final int NODES = 64;
    private static final int CORES = RANKS / NODES;

    private static List<String> placement(IntUnaryOperator nodeOfRank) {
        return IntStream.range(0, RANKS)
                .mapToObj(rank -> "n" + (1 + nodeOfRank.applyAsInt(rank)))
                .toList();
    }

    private static SimulatedJob job(IntUnaryOperator nodeOfRank) {
        double[] work = new double[RANKS];
        Arrays.fill(work, 0.005);
        return new SimulatedJob(placement(nodeOfRank), work, NODES, CORES);
    }

    private static void assertReaches(List<String> known, SimulatedJob job) {
        double first = job.stepSeconds() / job.stepSeconds(known);
        assertTrue(first > 1.2, "the first placement needs " + first + " times the time");
        job.run(60);
        double last = job.stepSeconds() / job.stepSeconds(known);
        assertTrue(last <= 1.1, "the last placement needs " + last + " times the time");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void planeStencilBecomesSquares(boolean startsByNode) {
        SimulatedJob job = job(rank -> startsByNode ? rank % NODES : rank / CORES);
        for (int rank = 0; rank < RANKS; rank++) {
            job.connect(rank, rank / 32 * 32 + (rank + 1) % 32, 50e3);
            job.connect(rank, (rank + 32) % RANKS, 50e3);
        }
        assertReaches(placement(rank -> rank / 32 / 4 * 8 + rank % 32 / 4), job);
    }

    @SecondTier
    @Test
    void spaceStencilBecomesBoxes() {
        SimulatedJob job = job(rank -> rank / CORES);
        for (int rank = 0; rank < RANKS; rank++) {
            job.connect(rank, rank / 16 * 16 + (rank + 1) % 16, 50e3);
            job.connect(rank, rank / 128 * 128 + (rank + 16) % 128, 50e3);
            job.connect(rank, (rank + 128) % RANKS, 50e3);
        }
        assertReaches(placement(rank -> rank % 16 / 4 + 4 * (rank / 16 % 8 / 2) + 16 * (rank / 128 / 2)), job);
    }

    @SecondTier
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void randomGraphGetsItsHiddenGroups(int seed) {
        Random random = new Random(seed);
        List<Integer> shuffled =
                new ArrayList<>(IntStream.range(0, RANKS).boxed().toList());
        Collections.shuffle(shuffled, random);
        SimulatedJob job = job(rank -> rank / CORES);
        for (int i = 0; i < RANKS; i++) {
            job.connect(shuffled.get(i), random.nextInt(RANKS), 5e3);
            for (int edge = 0; edge < 4; edge++) {
                job.connect(shuffled.get(i), shuffled.get(i / CORES * CORES + random.nextInt(CORES)), 30e3);
            }
        }
        assertReaches(placement(rank -> shuffled.indexOf(rank) / CORES), job);
    }
}
