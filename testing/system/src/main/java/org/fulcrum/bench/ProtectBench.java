package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.bench.criu.CriuRun;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.MpiPrograms;

/** Measures protected jobs: the pause and the size of a checkpoint, and the restart. */
final class ProtectBench {
    private static final int SAMPLES = 7;
    private static final int RESTARTS = 3;
    private static final int LAMMPS_PAIRS = 24;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String PROTECT = "--protect 1h";
    private static final double TENTH_MEGABYTES = (1L << 30) / 10.0 / 1e6;

    /**
     * Fills 1 GiB, and notes the length and the end of each pause. While the file "busy" exists, it changes 100 MB/s.
     * It changes a random tenth of its pages when the file "tenth" appears.
     */
    private static final String JOB = """
            import os, random, time
            table = bytearray(os.urandom(1 << 20)) * 1024; pages = len(table) >> 12; page = 0
            pauses = open('pauses', 'a', 1); open('ready', 'w'); last = time.time()
            while True:
                for page in range(page + 1, page + 123 * os.path.exists('busy')): table[page % pages << 12] ^= 1
                if os.path.exists('tenth'):
                    for page in random.sample(range(pages), pages // 10): table[page << 12] ^= 1
                    os.remove('tenth'); last = time.time()
                time.sleep(0.005); now = time.time()
                if now - last > 0.01: print(now - last - 0.005, now, file=pauses)
                last = now
            """;

    /**
     * A protected and an unprotected job take turns, and each one is first in every other pair. A turn is a short run
     * of LAMMPS with dump files. The arguments are the input, the options of the first job, and the number of pairs.
     */
    private static final String LAMMPS = """
            set -e; options=("$1" '')
            sed '/^run/i dump 1 all atom 100 dump.${slice}.*' "$0" >in
            worker='for ((i = 0; i < $0; i++)); do until [ -e go$i ]; do sleep 0.2; done
              mpirun --allow-run-as-root -n 2 --map-by node --bind-to none --mca btl tcp,self lmp -in ../in -var slice $i -var steps 300
              touch done$i; done; until [ -e go ]; do sleep 0.2; done'
            for job in 0 1; do
              mkdir $job
              env -C $job fulcrum run --nodes n1,n2 --name lammps$job ${options[job]} -- bash -ec "$worker" $2 </dev/null >$job/out 2>&1 &
              pids+=($!)
            done
            is_protected() { fulcrum jobs --state running --name lammps0 | grep -q 'its last checkpoint is'; }
            until is_protected; do kill -0 ${pids[0]}; sleep 1; done
            for ((turn = 0; turn < 2 * $2; turn++)); do
              job=$(((turn + turn / 2) % 2)); touch $job/go$((turn / 2))
              until [ -e $job/done$((turn / 2)) ]; do kill -0 ${pids[job]}; sleep 0.2; done
            done
            is_protected; touch 0/go 1/go; wait ${pids[0]}; wait ${pids[1]}
            """;

    private final Lab lab;
    private final Path store;
    private Path directory;

    private record Pause(double seconds, double end) {}

    private ProtectBench(Lab lab) {
        this.lab = lab;
        store = lab.stateDirectory().resolve("checkpoints");
        directory = lab.stateDirectory();
    }

    static List<Measurement> measure() throws IOException, InterruptedException {
        try (Lab lab = Lab.up("bench-protect", 3)) {
            RuntimeUsage.awaitWarmUp(lab);
            ProtectBench bench = new ProtectBench(lab);
            List<Measurement> results = new ArrayList<>(bench.checkpoints());
            results.add(bench.restart(false));
            return results;
        }
    }

    /** Measures protected jobs with two parts. */
    static List<Measurement> measureParts() throws IOException, InterruptedException {
        try (Lab lab = Lab.up("bench-protect", 3)) {
            RuntimeUsage.awaitWarmUp(lab);
            ProtectBench bench = new ProtectBench(lab);
            Measurement lammps = bench.lammps();
            double[][] pauses = {new double[RESTARTS], new double[RESTARTS]};
            for (int i = 0; i < RESTARTS; i++) {
                pauses[0][i] = bench.laterPause(true);
                pauses[1][i] = bench.laterPause(false);
            }
            return List.of(
                    lammps,
                    Measurement.withBaseline(
                            "pause of two parts with 1 GiB each", "s", pauses[0], "one such job alone", pauses[1]),
                    bench.restart(true));
        }
    }

    private Measurement lammps() throws IOException {
        directory = Files.createTempDirectory(lab.stateDirectory(), "lammps");
        MpiPrograms.compile(directory.resolve("mpi"));
        shell(LAMMPS, "mpi/melt.lammps", PROTECT, Integer.toString(LAMMPS_PAIRS));
        return Measurement.withBaseline(
                "LAMMPS on two nodes, protected",
                "s",
                loopSeconds("0"),
                "unprotected in a job network",
                loopSeconds("1"));
    }

    private double[] loopSeconds(String job) throws IOException {
        return Files.readAllLines(directory.resolve(job).resolve("out")).stream()
                .filter(line -> line.startsWith("Loop time of "))
                .mapToDouble(line -> Double.parseDouble(line.split(" ", -1)[3]))
                .toArray();
    }

    private double laterPause(boolean hasParts) throws IOException, InterruptedException {
        String id = startLargeJob(hasParts);
        shell("touch busy; fulcrum checkpoint $0; sleep 1", id);
        double seconds = pauseOfCheckpoint(id);
        end(id);
        return seconds;
    }

    private String shell(String script, String... words) {
        return lab.exec(
                        "n1",
                        TIMEOUT,
                        Stream.concat(
                                        Stream.of("env", "-C", directory.toString(), "bash", "-c", script),
                                        Stream.of(words))
                                .toArray(String[]::new))
                .requireSuccess();
    }

    /** The second part changes its memory in the same way, but reports no pauses. */
    private String startLargeJob(boolean hasParts) throws IOException {
        directory = Files.createTempDirectory(lab.stateDirectory(), "job");
        if (hasParts) {
            Files.writeString(directory.resolve("job.py"), JOB);
            shell("mkdir second; ln -s ../busy second; setsid -f fulcrum run --nodes n1,n2 " + PROTECT
                    + " -- sh -c 'ssh -n n2 \"cd $PWD/second; exec /usr/bin/python3 ../job.py\" & exec /usr/bin/python3 job.py' </dev/null >>out 2>&1;"
                    + " until [ -e ready -a -e second/ready ]; do sleep 0.1; done");
        } else {
            shell(
                    "setsid -f fulcrum run --home here " + PROTECT
                            + " -- /usr/bin/python3 -c \"$0\" </dev/null >out 2>&1; until [ -e ready ]; do sleep 0.1; done",
                    JOB);
        }
        return lab.json("n1", "jobs", "--state", "running")
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject()
                .get("id")
                .getAsString();
    }

    private void end(String id) {
        lab.fulcrum("n2", "kill", id).requireSuccess();
        int unusedStatus = lab.fulcrum("n2", "wait", id).status();
        shell("while ls -d $0/*/j-* >/dev/null 2>&1; do sleep 0.1; done; sync", store.toString());
    }

    private static double now() {
        return System.currentTimeMillis() / 1e3;
    }

    /** Returns the longest pause that has ended after a time. */
    private Pause pauseSince(double time) throws IOException, InterruptedException {
        while (true) {
            Optional<Pause> longest = Files.readAllLines(directory.resolve("pauses")).stream()
                    .map(line -> line.split(" "))
                    .filter(words -> words.length == 2)
                    .map(words -> new Pause(Double.parseDouble(words[0]), Double.parseDouble(words[1])))
                    .filter(pause -> pause.end > time)
                    .max(Comparator.comparingDouble(Pause::seconds));
            if (longest.isPresent()) {
                return longest.get();
            }
            if (now() - time > TIMEOUT.toSeconds()) {
                throw new IOException("the job reports no pause");
            }
            Thread.sleep(100);
        }
    }

    /** Returns the megabytes that the checkpoint has written. */
    static double checkpoint(Lab lab, String id) {
        return lab.json("n1", "checkpoint", id)
                        .getAsJsonObject()
                        .getAsJsonObject("result")
                        .getAsJsonObject("cost")
                        .get("bytes")
                        .getAsDouble()
                / 1e6;
    }

    private double pauseOfCheckpoint(String id) throws IOException, InterruptedException {
        double start = now();
        double unusedMegabytes = checkpoint(lab, id);
        return pauseSince(start).seconds;
    }

    private List<Measurement> checkpoints() throws IOException, InterruptedException {
        double[][] values = new double[5][SAMPLES];
        List<CriuRun> criu = new ArrayList<>();
        for (int i = 0; i < SAMPLES; i++) {
            String id = startLargeJob(false);
            shell("touch busy");
            values[0][i] = pauseOfCheckpoint(id);
            shell("sleep 1");
            values[1][i] = pauseOfCheckpoint(id);
            shell("rm busy; fulcrum checkpoint $0; touch tenth; while [ -e tenth ]; do sleep 0.1; done", id);
            values[2][i] = checkpoint(lab, id);
            values[3][i] = TENTH_MEGABYTES;
            values[4][i] = Double.parseDouble(shell(
                    "TIMEFORMAT=%3R; { time dd if=/dev/zero of=$0 bs=1M count=1024 conv=fsync status=none; } 2>&1; rm $0",
                    store + "/plain"));
            end(id);
            criu.add(CriuRun.measure(lab.stateDirectory()));
        }
        return List.of(
                Measurement.withBaseline(
                        "pause of the first checkpoint of 1 GiB", "s", values[0], "dd with fsync", values[4]),
                Measurement.withBaseline(
                        "pause of the first checkpoint beside CRIU",
                        "s",
                        values[0],
                        CriuRun.NAME,
                        Measurement.values(criu, CriuRun::pauseSeconds)),
                Measurement.withBaseline("pause of a later checkpoint", "s", values[1], "dd with fsync", values[4]),
                Measurement.withBaseline(
                        "later checkpoint after a tenth has changed", "MB", values[2], "the changed pages", values[3]));
    }

    /** The lease ends when another node renames it. The checkpoint has three increments. */
    private Measurement restart(boolean hasParts) throws IOException, InterruptedException {
        double[][] times = new double[2][RESTARTS];
        for (int i = 0; i < RESTARTS; i++) {
            String id = startLargeJob(hasParts);
            shell(
                    "for i in 0 1 2 3; do touch tenth; while [ -e tenth ]; do sleep 0.1; done; fulcrum checkpoint $0; done",
                    id);
            lab.off("n1");
            double leaseEnd = Double.parseDouble(lab.exec(
                            "n2",
                            TIMEOUT,
                            "bash",
                            "-c",
                            "until [ -e $0/*/$1-*/expired.* ]; do sleep 0.02; done; stat -c %.3Y $0/*/$1-*/expired.*",
                            store.toString(),
                            id)
                    .requireSuccess());
            times[0][i] = pauseSince(leaseEnd).end - leaseEnd;
            lab.on("n1");
            lab.fulcrum("n2", "hibernate", id).requireSuccess();
            lab.exec("n2", TIMEOUT, "sh", "-c", "sleep 3; sync")
                    .requireSuccess(); // the removal of the checkpoint must not disturb
            double start = now();
            lab.fulcrum("n2", "resume", id).requireSuccess();
            times[1][i] = pauseSince(start).end - start;
            end(id);
        }
        return Measurement.withBaseline(
                "from the end of the lease to " + (hasParts ? "two running parts" : "the running job") + " of 1 GiB",
                "s",
                times[0],
                "resuming it when it is stored",
                times[1]);
    }
}
