package org.fulcrum.bench;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.RebootLab;

/** Reboots a full Slurm cluster, one node at a time: with Fulcrum, and with {@code scontrol reboot ASAP} alone. */
record RebootBench(RebootLab lab) {
    static final String BASELINE = "scontrol reboot ASAP";
    private static final String LAB = "bench-reboot";
    private static final int JOB_SECONDS = 300;
    private static final int REBOOT_SECONDS = 20;
    private static final int ROUNDS = 5;

    /** These messages come with time and with the number of nodes, and not with a move. */
    private static final String COUNT_REQUESTS =
            "sdiag | sed -n '/by message type/,/by user/p' | grep -Ev 'MESSAGE_|NODE_INFO_SINGLE|STATS_INFO|PING'"
                    + " | sed -n 's/.* count:\\([0-9]*\\).*/\\1/p' | awk '{ sum += $1 } END { print sum }'";

    static List<Measurement> measure() throws IOException {
        RebootLab.Reboot with;
        RebootLab.Reboot without;
        try (RebootLab lab = new RebootLab(LAB, RebootLab.NODES.size(), REBOOT_SECONDS)) {
            RebootBench bench = new RebootBench(lab);
            with = bench.reboot(true);
            without = bench.reboot(false);
        }
        return List.of(
                Measurement.withBaseline(
                        "idle core time, without the reboots",
                        "s",
                        new double[] {with.idleCoreSeconds()},
                        BASELINE,
                        new double[] {without.idleCoreSeconds()}),
                Measurement.withBaseline(
                        "time until the last node is back", "s", new double[] {with.seconds()}, BASELINE, new double[] {
                            without.seconds()
                        }));
    }

    /** Measures the handovers of single jobs. */
    static List<Measurement> handovers() throws IOException {
        double[] starts;
        double[] requests;
        double[] requestsOfTwoNodes;
        try (RebootLab lab = new RebootLab(LAB, RebootLab.NODES.size(), REBOOT_SECONDS)) {
            RebootBench bench = new RebootBench(lab);
            starts = bench.secondsFromRoomToStart();
            requests = bench.requestsPerMove();
        }
        try (RebootLab lab = new RebootLab(LAB, 2, REBOOT_SECONDS)) {
            requestsOfTwoNodes = new RebootBench(lab).requestsPerMove();
        }
        return List.of(
                Measurement.withoutBaseline("from free room to the job's start there", "s", new Samples(starts)),
                Measurement.withBaseline(
                        "requests to the controller per moved job, 4 nodes",
                        "requests",
                        requests,
                        "2 nodes",
                        requestsOfTwoNodes));
    }

    /** The first jobs are shorter, so that the ends are spread evenly. */
    private RebootLab.Reboot reboot(boolean usesFulcrum) throws IOException {
        int all = lab.coresPerNode() * RebootLab.NODES.size();
        for (int i = 0; i < all; i++) {
            lab.run("sbatch -Q -w " + RebootLab.NODES.get(i % RebootLab.NODES.size()) + " job "
                    + JOB_SECONDS * (i + 1) / all);
        }
        lab.addQueue(JOB_SECONDS);
        RebootLab.Reboot result = lab.reboot(usesFulcrum);
        lab.clear();
        return result;
    }

    /** A drain without --hibernate waits on a full cluster. Then one job on n2 ends. */
    private double[] secondsFromRoomToStart() {
        return IntStream.range(0, ROUNDS)
                .mapToDouble(_ -> {
                    String[] times = lab.run("""
                    id=$(sbatch --parsable -w n1 -c %d job 600); sbatch -Q -w n2 -c %d job 600
                    sbatch -Q --array 1-100 -c %d job 600
                    until [ -s $id.ticks ] && [ "$(sinfo -h -o %%C | cut -d/ -f2)" = 0 ]; do sleep 0.2; done
                    fulcrum drain n1 --jobs >/dev/null
                    until squeue -h -n fulcrum-room-n1 | grep -q .; do sleep 0.2; done; sleep 3
                    date +%%s.%%N; scancel -w n2
                    until grep -m 1 n2 $id.ticks; do sleep 0.2; done
                    fulcrum drain n1 --jobs --wait >/dev/null; fulcrum undrain n1 >/dev/null
                    """.formatted(lab.coresPerNode(), lab.coresPerNode(), lab.coresPerNode()))
                            .split("\\s+");
                    lab.clear();
                    return Double.parseDouble(times[1]) - Double.parseDouble(times[0]);
                })
                .toArray();
    }

    private double[] requestsPerMove() {
        String id =
                lab.run("id=$(sbatch --parsable -w n1 job 600); until [ -s $id.ticks ]; do sleep 0.2; done; echo $id");
        double[] counts = IntStream.range(0, ROUNDS)
                .mapToDouble(round -> {
                    double before = Double.parseDouble(lab.run(COUNT_REQUESTS));
                    lab.run("fulcrum migrate --job slurm/" + id + (round % 2 == 0 ? " n2" : " n1"));
                    return Double.parseDouble(lab.run(COUNT_REQUESTS)) - before;
                })
                .toArray();
        lab.clear();
        return counts;
    }
}
