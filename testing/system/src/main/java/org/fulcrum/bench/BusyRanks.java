package org.fulcrum.bench;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.MpiJob;
import org.fulcrum.lab.MpiPrograms;

/** LAMMPS with one rank on each of two nodes. It reports its own clock after each block of equal work. */
final class BusyRanks implements AutoCloseable {
    static final int RANKS = 2;

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final long POLL_MILLIS = 50;
    private static final Pattern BLOCK_END = Pattern.compile("(?m)^ *\\d+ +([0-9.]+) *\\n");

    /** Each block of 20 steps builds the neighbour lists once. */
    private static final String INPUT = """
            include melt.lammps
            thermo_style custom step cpu
            thermo_modify flush yes
            thermo 20
            log blocks.log
            run 100000000
            """;

    private final Path log;
    private final MpiJob job;

    /** The cost of one migration. */
    record Migration(long bytes, double totalMillis, double frozenMillis) {}

    /** The number of finished blocks, and the time of the last one's end. */
    record Progress(int blocks, double seconds) {
        /** Returns the time since an earlier progress that its blocks do not explain. */
        double secondsLostSince(Progress earlier, double blockSeconds) {
            return seconds - earlier.seconds - (blocks - earlier.blocks) * blockSeconds;
        }
    }

    /** Starts the job with this number of crystal cells per edge. */
    BusyRanks(Lab lab, int cells) throws IOException {
        Path directory =
                Files.createTempDirectory(lab.stateDirectory(), "ranks").resolve("mpi");
        MpiPrograms.compile(directory);
        Files.writeString(directory.resolve("blocks.lammps"), INPUT);
        log = Files.createFile(directory.resolve("blocks.log"));
        String words =
                "--host n1,n2 --bind-to none -wdir %s lmp -in blocks.lammps -screen none -log none -var steps 0 -var cells %d"
                        .formatted(directory, cells);
        job = new MpiJob(lab, TIMEOUT, "lmp", List.of(words.split(" ")));
    }

    private List<String> blockEnds() throws IOException {
        return BLOCK_END
                .matcher(Files.readString(log))
                .results()
                .map(line -> line.group(1))
                .toList();
    }

    /** Waits until this many further blocks have ended. The setup counts as the first block. */
    Progress awaitBlocks(int count) throws IOException, InterruptedException {
        int wanted = blockEnds().size() + count;
        while (blockEnds().size() < wanted) {
            if (job.hasEnded()) {
                throw new IOException("LAMMPS has ended: " + job.end().errors());
            }
            Thread.sleep(POLL_MILLIS);
        }
        return new Progress(wanted, Double.parseDouble(blockEnds().get(wanted - 1)));
    }

    /** Migrates one rank after the other: to the other node, or else home. */
    List<Migration> migrate(boolean leavesHome) throws IOException {
        List<Migration> migrations = new ArrayList<>();
        for (JsonObject rank : job.awaitRanks(RANKS)) {
            String other = rank.get("home").getAsString().equals("n1") ? "n2" : "n1";
            JsonObject result = job.move(rank, leavesHome ? other : "home").getAsJsonObject("result");
            if (result == null || !result.has("cost")) {
                throw new IOException("a rank did not move: " + result);
            }
            JsonObject cost = result.getAsJsonObject("cost");
            migrations.add(new Migration(
                    cost.get("bytes").getAsLong(),
                    cost.get("totalMillis").getAsDouble(),
                    cost.get("frozenMillis").getAsDouble()));
        }
        return migrations;
    }

    @Override
    public void close() {
        job.requestEnd();
        int unusedStatus = job.end().status();
    }
}
