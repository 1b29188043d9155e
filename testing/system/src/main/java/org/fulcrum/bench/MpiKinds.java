package org.fulcrum.bench;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Mpi;

/** Measures latency and bandwidth between two moved ranks of other MPIs, beside Open MPI 4.1 as the baseline. */
final class MpiKinds {
    private static final List<Integer> SIZES = List.of(1, 1 << 20);
    private static final double SECONDS_PER_SIZE = 0.5;

    private final Map<Mpi, List<List<JsonObject>>> rounds = new EnumMap<>(Mpi.class);

    private MpiKinds() {}

    static List<Measurement> measure(Effort effort) throws IOException, InterruptedException {
        if (!Mpi.OPEN_MPI_5.isAvailable()) {
            System.err.println("bench: Open MPI 5 is left out, because this machine has no micromamba");
        }
        List<Mpi> mpis = Stream.of(Mpi.OPEN_MPI_4, Mpi.OPEN_MPI_5, Mpi.MPICH)
                .filter(Mpi::isAvailable)
                .toList();
        MpiKinds kinds = new MpiKinds();
        try (Lab lab = Lab.up("bench-mpi", 3)) {
            PingPong pingPong = new PingPong(lab, SIZES, SECONDS_PER_SIZE);
            for (int round = 0; round < effort.mpiRounds(); round++) {
                for (Mpi mpi : mpis) {
                    kinds.rounds
                            .computeIfAbsent(mpi, _ -> new ArrayList<>())
                            .add(pingPong.run(mpi, List.of("n2", "n3")));
                }
            }
        }
        return mpis.stream().skip(1).flatMap(kinds::rows).toList();
    }

    private Stream<Measurement> rows(Mpi mpi) {
        return Stream.of(
                row(mpi, "latency", "µs", 0, PingPong.LATENCY), row(mpi, "bandwidth", "MB/s", 1, PingPong.BANDWIDTH));
    }

    private Measurement row(Mpi mpi, String figure, String unit, int size, String field) {
        return Measurement.withBaseline(
                mpi + ": " + figure + " on two other nodes, " + MpiPairs.bytes(SIZES.get(size)),
                unit,
                values(mpi, size, field),
                Mpi.OPEN_MPI_4.toString(),
                values(Mpi.OPEN_MPI_4, size, field));
    }

    private double[] values(Mpi mpi, int size, String field) {
        return rounds.getOrDefault(mpi, List.of()).stream()
                .mapToDouble(round -> round.get(size).get(field).getAsDouble())
                .toArray();
    }
}
