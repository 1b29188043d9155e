package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.Lab;

/** Measures the first srun of a batch job with a job network. This srun also starts the job's inner Slurm. */
final class FirstSrun {
    /** Prints the nanoseconds of an srun with one task per node, and whether that srun has started an inner Slurm. */
    private static final String SCRIPT = """
            start=$(date +%s%N)
            srun true || exit
            nanos=$(($(date +%s%N) - start))
            if [ -e "${FULCRUM_SLURM_DIRECTORY:-/none}/ready" ]; then inner=true; else inner=false; fi
            echo inner=$inner nanos=$nanos
            """;

    private FirstSrun() {}

    /** Returns no measurements if another lab has Slurm, because only one lab per machine can have Slurm. */
    static List<Measurement> measure(Effort effort) throws IOException {
        Optional<String> other = Lab.nameOfLabWithSlurm();
        if (other.isPresent()) {
            System.err.println("bench: skipping the first srun, because the lab '" + other.get() + "' has Slurm");
            return List.of();
        }
        double[] with = new double[effort.rounds()];
        double[] without = new double[with.length];
        try (Lab lab = Lab.upWithArguments("bench-srun", "--slurm", "--nodes", "2")) {
            Path directory = MpiNodes.createJobDirectory(lab);
            for (int round = 0; round < with.length; round++) {
                with[round] = seconds(lab, directory, true);
                without[round] = seconds(lab, directory, false);
            }
        }
        double[] added = IntStream.range(0, with.length)
                .mapToDouble(i -> with[i] - without[i])
                .toArray();
        return List.of(
                Measurement.withBaseline("first srun on two nodes", "s", with, "no job network", without),
                Measurement.withoutBaseline("added time of the first srun", "s", new Samples(added)));
    }

    private static double seconds(Lab lab, Path directory, boolean hasNetwork) throws IOException {
        Path output = directory.resolve("out");
        Files.deleteIfExists(output);
        List<String> words = new ArrayList<>(hasNetwork ? List.of("FULCRUM_NETWORK=on") : List.of());
        words.addAll(List.of("sbatch", "--wait", "--nodes", "2", "-o", output.toString(), "--wrap", SCRIPT));
        Lab.CommandResult result = lab.exec("n1", MpiNodes.asUser(directory, words));
        String text = Files.exists(output) ? Files.readString(output) : "";
        Matcher line = Pattern.compile("inner=" + hasNetwork + " nanos=(\\d+)").matcher(text);
        if (result.status() != 0 || !line.find()) {
            throw new IOException("a batch job " + (hasNetwork ? "with" : "without") + " a job network failed, status "
                    + result.status() + ": " + result.errors() + text);
        }
        return Long.parseLong(line.group(1)) / 1e9;
    }
}
