package org.fulcrum.bench;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Mpi;
import org.fulcrum.lab.MpiJob;
import org.fulcrum.lab.MpiPrograms;

/** Runs the MPI program {@code pingpong}, which measures latency and bandwidth between two ranks. Not thread-safe. */
final class PingPong {
    /** Field of a result with the time of one message, in microseconds. */
    static final String LATENCY = "medianMicros";

    /** Field of a result with the speed of a stream of messages, in MB/s. */
    static final String BANDWIDTH = "streamMegabytesPerSecond";

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Lab lab;
    private final List<Integer> sizes;
    private final double secondsPerSize;

    /**
     * Installs the program in a lab.
     *
     * @param sizes sizes of the messages, in bytes
     */
    PingPong(Lab lab, List<Integer> sizes, double secondsPerSize) throws IOException {
        this.lab = lab;
        this.sizes = List.copyOf(sizes);
        this.secondsPerSize = secondsPerSize;
        MpiPrograms.compile(MpiApplication.directory(lab));
    }

    /**
     * Runs one job, and returns one result per message size.
     *
     * @param btl transport of Open MPI
     * @param hosts nodes on which the ranks start, in the format of {@code mpirun --host}
     * @param targets nodes to which the first ranks move before the measurement
     */
    List<JsonObject> run(String btl, String hosts, List<String> targets) throws IOException, InterruptedException {
        List<String> options = List.of("--mca", "btl", btl + ",self", "--host", hosts);
        return run(Mpi.OPEN_MPI_4, MpiApplication.directory(lab).resolve("pingpong"), options, targets);
    }

    /** Runs one job of an MPI with the settings of Fulcrum. Both ranks start on the first node. */
    List<JsonObject> run(Mpi mpi, List<String> targets) throws IOException, InterruptedException {
        return run(mpi, mpi.installIn(lab).resolve("pingpong"), List.of(), targets);
    }

    private List<JsonObject> run(Mpi mpi, Path program, List<String> options, List<String> targets)
            throws IOException, InterruptedException {
        Path startFile = lab.stateDirectory().resolve("begin");
        Files.deleteIfExists(startFile);
        List<String> words = new ArrayList<>(options);
        words.addAll(List.of("-n", "2"));
        words.addAll(command(program));
        words.addAll(List.of("--wait", startFile.toString()));
        MpiJob job = new MpiJob(lab, mpi, TIMEOUT, program.toString(), words);
        moveRanks(job, targets);
        Files.writeString(startFile, "");
        return parse(job.end().requireSuccess());
    }

    /** Returns the program for Open MPI 4.1 with its arguments, for callers that start the job themselves. */
    List<String> command() {
        return command(MpiApplication.directory(lab).resolve("pingpong"));
    }

    private List<String> command(Path program) {
        String sizeList = sizes.stream().map(String::valueOf).collect(Collectors.joining(","));
        return List.of(
                program.toString(),
                "--json",
                "--sizes",
                sizeList,
                "--seconds-per-size",
                String.valueOf(secondsPerSize));
    }

    /** Returns one result per message size from the output of a job. */
    static List<JsonObject> parse(String output) {
        return JsonParser.parseString(output.substring(output.indexOf('{')))
                .getAsJsonObject()
                .getAsJsonArray("rows")
                .asList()
                .stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    private static void moveRanks(MpiJob job, List<String> targets) throws IOException {
        List<JsonObject> ranks = job.awaitRanks(2);
        if (ranks.size() < 2) {
            throw new IOException(
                    "the job ended before its ranks started: " + job.end().errors());
        }
        for (int i = 0; i < targets.size(); i++) {
            String answer = job.move(ranks.get(i), targets.get(i)).toString();
            // The cluster may already have moved the rank there automatically.
            if (!answer.contains("\"moved\"") && !answer.contains("\"there-already\"")) {
                throw new IOException("a rank did not move: " + answer);
            }
        }
    }
}
