package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.fulcrum.bench.BusyRanks.Migration;
import org.fulcrum.bench.BusyRanks.Progress;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Lab;

/**
 * Measures the migration of busy MPI ranks, with one rank per core as in the paper. The ranks of one job alternate
 * between home and away within seconds, so that the machine's drift cancels.
 */
final class RankBench {
    private static final String OLD_RELEASE = "0.4";
    private static final int CELLS_FOR_20_MB = 25;
    private static final int CELLS_FOR_200_MB = 66;
    private static final int TRIPS_PER_JOB = 4;
    private static final int BLOCKS_PER_SLICE = 2;
    private static final int STREAM_PORT = 6500;

    /**
     * The way of all ranks away and back.
     *
     * @param homeMillis the time of a block, as the mean before and after the trip
     * @param addedMillis the run time that the job has lost per migration
     */
    private record Trip(double homeMillis, double awayMillis, double addedMillis, List<Migration> migrations) {
        double mean(ToDoubleFunction<Migration> figure) {
            return migrations.stream().mapToDouble(figure).average().orElseThrow();
        }
    }

    private RankBench() {}

    static List<Measurement> measure(NodeBenches nodes) throws IOException, InterruptedException {
        List<Trip> own = new ArrayList<>();
        List<Trip> old = new ArrayList<>();
        Path checkout = OtherBuild.ofRelease(OLD_RELEASE).build("runtime");
        try (Lab oldLab = Checkout.withProduct(checkout, () -> Lab.up("bench-old", 2))) {
            RuntimeUsage.awaitWarmUp(oldLab);
            RuntimeUsage.awaitWarmUp(nodes.lab());
            for (int round = 0; round < nodes.effort().mpiRounds(); round++) {
                own.addAll(trips(nodes.lab()));
                old.addAll(trips(oldLab));
            }
        }
        List<Measurement> rows = new ArrayList<>(List.of(
                Measurement.withBaseline(
                        "20 steps of LAMMPS with all ranks away",
                        "ms",
                        Measurement.values(own, Trip::awayMillis),
                        "at home",
                        Measurement.values(own, Trip::homeMillis)),
                size("small", Measurement.values(own, trip -> trip.mean(move -> move.bytes() / 1e6))),
                compared("whole migration", own, old, trip -> trip.mean(Migration::totalMillis)),
                compared("pause", own, old, trip -> trip.mean(Migration::frozenMillis)),
                compared("run time that one migration adds", own, old, Trip::addedMillis)));
        rows.addAll(largeRanks(nodes));
        return rows;
    }

    private static Measurement size(String kind, double[] megabytes) {
        return Measurement.withoutBaseline(kind + " rank, size", "MB", new Samples(megabytes));
    }

    private static Measurement compared(String name, List<Trip> own, List<Trip> old, ToDoubleFunction<Trip> figure) {
        return Measurement.withBaseline(
                "small rank, " + name,
                "ms",
                Measurement.values(own, figure),
                "release " + OLD_RELEASE,
                Measurement.values(old, figure));
    }

    private static List<Trip> trips(Lab lab) throws IOException, InterruptedException {
        List<Trip> trips = new ArrayList<>();
        try (BusyRanks ranks = new BusyRanks(lab, CELLS_FOR_20_MB)) {
            Progress start = ranks.awaitBlocks(BLOCKS_PER_SLICE);
            Progress departure = ranks.awaitBlocks(BLOCKS_PER_SLICE);
            while (trips.size() < TRIPS_PER_JOB) {
                List<Migration> migrations = new ArrayList<>(ranks.migrate(true));
                Progress arrival = ranks.awaitBlocks(1);
                Progress turn = ranks.awaitBlocks(BLOCKS_PER_SLICE);
                migrations.addAll(ranks.migrate(false));
                Progress homecoming = ranks.awaitBlocks(1);
                Progress end = ranks.awaitBlocks(BLOCKS_PER_SLICE);
                double home = (blockSeconds(start, departure) + blockSeconds(homecoming, end)) / 2;
                double lost = arrival.secondsLostSince(departure, home) + homecoming.secondsLostSince(turn, home);
                trips.add(new Trip(
                        1e3 * home, 1e3 * blockSeconds(arrival, turn), 1e3 * lost / migrations.size(), migrations));
                start = homecoming;
                departure = end;
            }
        }
        return trips;
    }

    private static double blockSeconds(Progress from, Progress to) {
        return (to.seconds() - from.seconds()) / (to.blocks() - from.blocks());
    }

    /** The ranks also compute during each stream. */
    private static List<Measurement> largeRanks(NodeBenches nodes) throws IOException, InterruptedException {
        List<Migration> migrations = new ArrayList<>();
        List<Double> streamMillis = new ArrayList<>();
        try (BusyRanks ranks = new BusyRanks(nodes.lab(), CELLS_FOR_200_MB)) {
            Progress unusedStart = ranks.awaitBlocks(1);
            for (int i = 0; i < 2 * nodes.effort().mpiRounds(); i++) {
                for (Migration migration : ranks.migrate(i % 2 == 0)) {
                    migrations.add(migration);
                    streamMillis.add(1e3
                            * migration.bytes()
                            / nodes.streamBytesPerSecond(STREAM_PORT + migrations.size(), migration.bytes()));
                }
            }
        }
        return List.of(
                size("large", Measurement.values(migrations, move -> move.bytes() / 1e6)),
                Measurement.withBaseline(
                        "large rank, whole migration",
                        "ms",
                        Measurement.values(migrations, Migration::totalMillis),
                        "one TCP stream into fresh memory",
                        Measurement.values(streamMillis, Double::doubleValue)));
    }
}
