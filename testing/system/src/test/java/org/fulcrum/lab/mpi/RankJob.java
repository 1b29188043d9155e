package org.fulcrum.lab.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.Waits;

/** A job on n1 with one process that counts as a rank. That process checks what its deputy holds for it. */
final class RankJob implements AutoCloseable {

    private final Lab lab;
    private final String desk;
    private final Path program;
    private final PartsJob job;
    private int signals;

    /** Returns when the rank runs on a host. */
    RankJob(Lab lab, String desk, String host) throws IOException {
        this.lab = lab;
        this.desk = desk;
        program = lab.stateDirectory()
                .resolve("rank-" + UUID.randomUUID() + ".py"); // lists may still have an earlier rank
        try (InputStream source = Objects.requireNonNull(RankJob.class.getResourceAsStream("rank.py"))) {
            Files.copy(source, program);
        }
        String numbers = "{ i=0; until [ -e go ]; do i=$((i + 1)); echo $i; sleep 0.02; done; }";
        job = new PartsJob(lab, desk, "--home here", numbers + " | PMI_RANK=0 /usr/bin/python3 " + program);
        job.awaitFile("ready");
        awaitPlace("n1", "n1");
        moveRank(host);
        signal();
    }

    PartsJob job() {
        return job;
    }

    private List<JsonObject> listed() {
        return LabNode.of(lab, desk).processes().stream()
                .filter(process -> process.get("command").getAsString().endsWith(program.toString()))
                .toList();
    }

    /** Waits until the rank is listed once, with this home and on this node. */
    void awaitPlace(String home, String node) {
        Supplier<List<String>> places = () -> listed().stream()
                .map(rank ->
                        rank.get("home").getAsString() + " " + rank.get("node").getAsString())
                .toList();
        Waits.until(
                "the rank of " + home + " runs on " + node,
                PartsJob.TIMEOUT,
                () -> places.get().equals(List.of(home + " " + node)),
                places::get);
    }

    /** Returns the pid of the process that runs the rank on a node; empty if there is none. */
    String pidOn(String node) {
        return lab.exec(node, "pgrep", "-u", "nobody", "-x", "python3").text();
    }

    void moveRank(String node) {
        JsonObject rank = listed().getFirst();
        String home = rank.get("home").getAsString();
        job.order("migrate", home + ":" + rank.get("pid"), node).requireSuccess();
        awaitPlace(home, node);
    }

    /** Signals the rank at its home, and waits until the rank has counted the signal. */
    void signal() {
        sendSignal();
        awaitSignals();
    }

    void sendSignal() {
        JsonObject rank = listed().getFirst();
        lab.exec(
                        rank.get("home").getAsString(),
                        "kill",
                        "-USR1",
                        rank.get("pid").getAsString())
                .requireSuccess();
        signals++;
    }

    void awaitSignals() {
        job.awaitText("signals", String.valueOf(signals));
    }

    /** Lets the job end. The rank comes home for its last checks. */
    void assertFindsNoFault() throws IOException {
        assertEquals(List.of("faults: 0", String.valueOf(signals)), List.of(job.finish(), job.text("signals")));
    }

    @Override
    public void close() throws IOException {
        job.close();
    }
}
