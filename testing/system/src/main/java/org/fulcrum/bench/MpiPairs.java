package org.fulcrum.bench;

import static org.fulcrum.bench.PingPong.BANDWIDTH;
import static org.fulcrum.bench.PingPong.LATENCY;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.lab.Lab;

/**
 * Paper §4.1, Fig. 1: measures latency and bandwidth between two ranks for several message sizes, with and without
 * DiCOM.
 */
final class MpiPairs {
    private static final List<Integer> SIZES = List.of(1, 1024, 16_384, 65_536, 262_144, 1_048_576, 4_194_304);
    private static final double SECONDS_PER_SIZE = 0.5;

    /** Nodes of the two ranks, and the Open MPI transport (BTL) between them. */
    private record RankPair(String btl, String hosts, List<String> targets) {
        static final RankPair DICOM_TWO_NODES = new RankPair("dicom", "n1:2", List.of("n2", "n3"));
        static final RankPair TCP_VIA_HOME = new RankPair("tcp", "n1:2", List.of("n2", "n3"));
        static final RankPair TCP_DIRECT = new RankPair("tcp", "n2,n3", List.of());
        static final RankPair DICOM_ONE_NODE = new RankPair("dicom", "n1:2", List.of("n2", "n2"));
        static final RankPair VADER = new RankPair("vader", "n1:2", List.of());
        static final List<RankPair> ALL = List.of(DICOM_TWO_NODES, TCP_VIA_HOME, TCP_DIRECT, DICOM_ONE_NODE, VADER);
    }

    /** Results of {@code pingpong}: one list per round, with one entry per message size. */
    private final Map<RankPair, List<List<JsonObject>>> results = new HashMap<>();

    private MpiPairs() {}

    static List<Measurement> measure(Effort effort) throws IOException, InterruptedException {
        try (Lab lab = Lab.up("bench-mpi", 3)) {
            PingPong pingPong = new PingPong(lab, SIZES, SECONDS_PER_SIZE);
            MpiPairs pairs = new MpiPairs();
            for (int round = 0; round < effort.mpiRounds(); round++) {
                for (RankPair way : RankPair.ALL) {
                    pairs.results
                            .computeIfAbsent(way, w -> new ArrayList<>())
                            .add(pingPong.run(way.btl(), way.hosts(), way.targets()));
                }
            }
            return pairs.rows();
        }
    }

    private List<Measurement> rows() {
        List<Measurement> rows = new ArrayList<>();
        List<Measurement> latencies =
                compare("on two nodes", LATENCY, RankPair.DICOM_TWO_NODES, "TCP by the home", RankPair.TCP_VIA_HOME);
        List<Measurement> bandwidths =
                compare("on two nodes", BANDWIDTH, RankPair.DICOM_TWO_NODES, "TCP by the home", RankPair.TCP_VIA_HOME);
        Comparator<Measurement> byRatio =
                Comparator.comparingDouble(m -> m.samples().median());
        rows.addAll(latencies);
        rows.add(largestGain(latencies.stream().min(byRatio).orElseThrow()));
        rows.addAll(bandwidths);
        rows.add(largestGain(bandwidths.stream().max(byRatio).orElseThrow()));
        rows.addAll(compare("on two nodes", LATENCY, RankPair.DICOM_TWO_NODES, "TCP, not moved", RankPair.TCP_DIRECT));
        rows.addAll(
                compare("on two nodes", BANDWIDTH, RankPair.DICOM_TWO_NODES, "TCP, not moved", RankPair.TCP_DIRECT));
        rows.addAll(compare("away on one node", LATENCY, RankPair.DICOM_ONE_NODE, "vader, not moved", RankPair.VADER));
        rows.addAll(
                compare("away on one node", BANDWIDTH, RankPair.DICOM_ONE_NODE, "vader, not moved", RankPair.VADER));
        return rows;
    }

    /**
     * Returns the measurement with the largest gain as a separate result. The paper reports only the message size with
     * the largest gain.
     */
    private static Measurement largestGain(Measurement m) {
        return new Measurement(
                "most gained: " + m.name(), m.unit(), m.value(), m.baselineName(), m.baseline(), m.samples());
    }

    private List<Measurement> compare(
            String where, String field, RankPair way, String baselineName, RankPair baseline) {
        List<Measurement> rows = new ArrayList<>();
        boolean latency = field.equals(LATENCY);
        for (int i = 0; i < SIZES.size(); i++) {
            rows.add(Measurement.withBaseline(
                    (latency ? "latency" : "bandwidth") + " " + where + ", " + bytes(SIZES.get(i)),
                    latency ? "µs" : "MB/s",
                    values(way, i, field),
                    baselineName,
                    values(baseline, i, field)));
        }
        return rows;
    }

    private double[] values(RankPair way, int size, String field) {
        return results.getOrDefault(way, List.of()).stream()
                .mapToDouble(round -> round.get(size).get(field).getAsDouble())
                .toArray();
    }

    /** Returns a power of two as a number of bytes with its unit. */
    static String bytes(long size) {
        int step = Long.numberOfTrailingZeros(size) / 10;
        return (size >> (10 * step)) + " " + List.of("B", "KiB", "MiB", "GiB").get(step);
    }
}
