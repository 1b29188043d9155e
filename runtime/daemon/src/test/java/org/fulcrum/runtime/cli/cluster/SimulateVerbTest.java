package org.fulcrum.runtime.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.fulcrum.runtime.cli.CommandTree;
import org.fulcrum.runtime.core.balance.Availability;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.ProcessClass;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.balance.SiteRules;
import org.fulcrum.runtime.core.balance.Situation;
import org.fulcrum.runtime.sim.Recorder;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class SimulateVerbTest {
    @TempDir
    private Path directory;

    private static String simulate(int status, String... arguments) {
        StringWriter out = new StringWriter();
        CommandLine line = CommandTree.create((wanted, output, errors) -> 0);
        line.setOut(new PrintWriter(out)).setErr(new PrintWriter(out));
        String[] all = new String[arguments.length + 1];
        all[0] = "simulate";
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        assertEquals(status, line.execute(all), out::toString);
        return out.toString().replaceAll("(?m)^simulating: .*\n", ""); // a busy machine adds lines of progress
    }

    @Test
    void table3AsJsonHasTheExpectedRows() {
        JsonArray rows = JsonParser.parseString(simulate(0, "table3", "--seed", "1", "--json"))
                .getAsJsonObject()
                .getAsJsonArray("rows");
        assertEquals(5, rows.size());
        JsonObject last = rows.get(4).getAsJsonObject();
        assertEquals(6, last.get("processesPerCore").getAsInt());
        assertEquals(599, last.get("optimal").getAsDouble(), 0.5);
        assertTrue(last.get("withMigration").getAsDouble() < 605, last::toString);
        assertEquals(1798, last.get("withoutMigration").getAsDouble(), 1);
    }

    @Test
    void allPoliciesArePrintedAsTable() {
        String text = simulate(0, "memory-pressure", "--policy", "all");
        assertTrue(text.contains("power-of-two") && text.contains("ours"), text);
    }

    @Test
    void randomScenariosArePrintedAsTable() {
        assertTrue(simulate(0, "random", "--runs", "2").contains("moves per process"));
    }

    @Test
    void recordingIsReplayedAndInvalidRecordingIsReported() throws IOException {
        Path file = directory.resolve("n.rec");
        try (Recorder recorder = new Recorder(file)) {
            for (int second = 0; second < 60; second++) {
                recorder.beat(1000L * second, crowded(second), List.of());
            }
        }
        String text = simulate(0, "--recorded", file.toString(), "--policy", "all");
        assertTrue(text.contains("2 nodes, 1 of them recorded; 3 processes in 59 s; 0 decisions"), text);
        assertTrue(text.contains("least-loaded"), text);
        JsonArray policies = JsonParser.parseString(simulate(0, "--recorded", directory.toString(), "--json"))
                .getAsJsonObject()
                .getAsJsonArray("policies");
        assertEquals(3, policies.get(0).getAsJsonObject().get("finished").getAsInt());
        Files.writeString(file, Files.readString(file) + "process\tcut o");
        assertTrue(simulate(0, "--recorded", file.toString()).contains("skipping this incomplete line"));
        Path missing = directory.resolve("missing.rec");
        assertTrue(simulate(2, "--recorded", missing.toString()).contains("there is no file"));
        assertTrue(simulate(2, "table3", "--recorded", file.toString()).contains("either a SCENARIO or --recorded"));
        assertTrue(simulate(2).contains("either a SCENARIO or --recorded"));
        Path empty = Files.writeString(directory.resolve("empty.rec"), "");
        assertTrue(simulate(2, "--recorded", empty.toString()).contains("there is no beat in the recording"));
    }

    private static Situation crowded(int second) {
        List<ProcessView> processes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            processes.add(new ProcessView(
                    "n:" + i, "n", "", "u", ProcessClass.NORMAL, 1, 1, 0, second / 3.0, 1000L * second, "", false));
        }
        NodeView self = new NodeView("n", "", 1, 1, 3, 0, 1000, 3, 0, 0, Availability.OPEN);
        NodeView other = new NodeView("m", "", 4, 1, 0, 0, 1000, 0, 0, 0, Availability.OPEN);
        return new Situation(self, processes, List.of(new KnownNode(other, 0, 1e8)), 0, SiteRules.NO_PARTNERS, 0);
    }

    @Test
    void invalidFilesAndArgumentsAreReported() throws IOException {
        Path file = Files.writeString(directory.resolve("s.txt"), "nodes 1\nnodes x\n");
        assertTrue(simulate(2, file.toString()).contains("s.txt:2: nodes: the count must be a number"));
        Path policy = Files.writeString(directory.resolve("p.txt"), "margin 7\n");
        assertTrue(simulate(2, "drain", "--parameters", policy.toString()).contains("p.txt:1: margin: the value is 7"));
        assertTrue(simulate(2, "nowhere").contains("neither a file nor a built-in scenario"));
        assertTrue(simulate(2, "drain", "--policy", "luck").contains("no policy is named 'luck'"));
        assertTrue(simulate(2, "drain", "--runs", "3").contains("for 'random' only"));
    }

    @SecondTier
    @Test
    void parametersApplyToRandomScenarios() throws IOException {
        Path manual = Files.writeString(directory.resolve("p"), "Automation MANUAL\r\n", StandardCharsets.UTF_16);
        assertTrue(simulate(0, "random", "--parameters", manual.toString(), "--json")
                .contains("\"movesForProcess\": 0.0\n"));
    }

    @Test
    void tableOfAVariableNamesUnfinishedJobs() throws IOException {
        Path file = Files.writeString(directory.resolve("s"), "vary p 2\nnodes 1\njobs p on n1 length 1h\nuntil 1m");
        assertTrue(simulate(0, file.toString()).contains("p 2: jobs that have not ended: 2"));
    }

    @Test
    void progressBeginsAfter3SecondsAndRepeatsEvery10() {
        StringWriter err = new StringWriter();
        AtomicLong seconds = new AtomicLong();
        SimulationProgress progress =
                new SimulationProgress(new PrintWriter(err), false, () -> seconds.get() * 1_000_000_000, false, 2);
        while (seconds.incrementAndGet() < 20) {
            progress.onProgress("ours", 60.0 * seconds.get(), 1, 8);
            if (seconds.get() == 5) {
                progress.onEnd();
            }
        }
        assertEquals(
                List.of(
                        "simulating: run 1 of 2, policy ours, at 180 s, 1 of 8 jobs ended",
                        "simulating: run 2 of 2, policy ours, at 780 s, 1 of 8 jobs ended"),
                err.toString().lines().toList());
    }
}
