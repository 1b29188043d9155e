package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.lab.Lab;

/**
 * Measures the speed of protected jobs between checkpoints. Two jobs take turns in short slices, so that the machine's
 * drift cancels.
 */
record ProtectedWork(Lab lab, Effort effort) {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String PROTECT = "--protect 1h";

    /**
     * The arguments are the number of pairs, the options of the first job, the preparation and the slice. Each job is
     * first in every other pair. A job must still be protected at its end, because a guard without a log has less work.
     */
    private static final String ALTERNATE = """
            options=("$2" '')
            worker='exec 3<begin 4>end >/dev/null; while read -r -u 3 slice; do
              start=$EPOCHREALTIME; eval "$0"; echo $((${EPOCHREALTIME/[.,]} - ${start/[.,]})) >&4; done'
            for job in 0 1; do
              mkdir $job; (cd $job; mkfifo begin end; eval "$3")
              env -C $job fulcrum run --home here ${options[job]} -- bash -ec "$worker" "$4" </dev/null >$job/out 2>&1 &
            done
            exec 3>0/begin 5<0/end 4>1/begin 6<1/end
            for ((turn = 0; turn < 2 * $1; turn++)); do
              job=$(((turn + turn / 2) % 2))
              sync -f .; echo $((turn / 2)) >&$((3 + job))
              read -r -u $((5 + job)) micros || { cat $job/out >&2; exit 1; }
              echo $micros >>$job.micros
            done
            [ -z "$2" ] || ls ../checkpoints/*/*/lease.guarded-* || ls ../checkpoints/*/*/lease.guarded-* # a renewal renames it
            exec 3>&- 4>&-; wait; rm -r 0 1
            """;

    private static final String ROWS =
            "create table t(k integer primary key, v); insert into t select value, randomblob(200) from generate_series(1, %d);";

    private static final String ARCHIVE = "mkdir in; head -c 5000k /dev/urandom | split -b 1k - in/; tar cf in.tar in";

    private static final Workload COMPUTING =
            new Workload("computing", 16, "", "for ((i = 0; i < 20000; i++)); do :; done");

    private static final List<Workload> WORKLOADS = List.of(
            COMPUTING,
            new Workload("a pipeline", 2, "seq 400000 >numbers", "rev numbers | sort | gzip -1 >$slice.gz"),
            new Workload(
                    "make",
                    2,
                    "for i in $(seq 20); do printf '#include <stdio.h>\\nint f(void) { return puts(\"%d\"); }\\n' $i >f$i.c; done",
                    "mkdir $slice; make -s -j2 -C $slice VPATH=.. CFLAGS=-O2 $(seq -f f%g.o 20)"),
            new Workload(
                    "random reads",
                    2,
                    "head -c 64M /dev/urandom >data",
                    "perl -e 'open F, \"data\" or die; for (1..50000) { sysseek F, 4096 * int rand 16384, 0; sysread F, $_, 4096 }'"),
            new Workload("a new SQLite database", 2, "", "sqlite3 $slice.db '" + ROWS.formatted(100_000) + "'"),
            new Workload("unpacking 5,000 files", 1, ARCHIVE, "mkdir $slice; tar xf in.tar -C $slice"),
            new Workload(
                    "unpacking them into an existing directory",
                    1,
                    ARCHIVE + "; for ((i = 0; i < $1; i++)); do mkdir -p $i/in; done",
                    "tar xf in.tar -C $slice"),
            new Workload(
                    "one SELECT in a database of 40 MB",
                    1,
                    "sqlite3 0.db '" + ROWS.formatted(190_000)
                            + "'; for ((i = 1; i < $1; i++)); do cp 0.db $i.db; done",
                    "sqlite3 $slice.db 'select k from t where k = 1'"));

    /** One kind of work, with the number of its pairs of slices per round. */
    private record Workload(String name, int pairs, String preparation, String slice) {}

    List<Measurement> measure() throws IOException, InterruptedException {
        RuntimeUsage.awaitWarmUp(lab);
        List<Measurement> rows = new ArrayList<>(List.of(compare(COMPUTING, "")));
        for (Workload workload : WORKLOADS) {
            rows.add(compare(workload, PROTECT));
        }
        return rows;
    }

    /** Without options, this compares the baseline with itself, which shows the noise of the method. */
    private Measurement compare(Workload work, String options) throws IOException {
        Path directory = Files.createTempDirectory(lab.stateDirectory(), "work");
        lab.exec(
                        "n1",
                        TIMEOUT,
                        "env",
                        "-C",
                        directory.toString(),
                        "bash",
                        "-ec",
                        ALTERNATE,
                        "alternate",
                        Integer.toString(work.pairs * effort.rounds()),
                        options,
                        work.preparation,
                        work.slice)
                .requireSuccess();
        return Measurement.withBaseline(
                work.name + (options.isEmpty() ? ", unprotected" : ", protected"),
                "ms",
                millisIn(directory.resolve("0.micros")),
                "unprotected",
                millisIn(directory.resolve("1.micros")));
    }

    private static double[] millisIn(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .mapToDouble(micros -> Double.parseDouble(micros) / 1e3)
                .toArray();
    }
}
