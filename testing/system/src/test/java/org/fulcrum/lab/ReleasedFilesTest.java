package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Uses files that release 0.0 has stored, and a program that was built with its SDK. */
@SecondTier
@Tag("lab")
@Tag("runtime.node.requests")
@Tag("runtime.mailbox")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReleasedFilesTest {
    private final Lab lab = Lab.up("t-released", 2);

    @AfterAll
    void down() {
        lab.close();
    }

    private static Path copy(String name, Path directory) throws IOException {
        try (InputStream in =
                Objects.requireNonNull(ReleasedFilesTest.class.getResourceAsStream("release-0.0/" + name))) {
            return Files.write(directory.resolve(name), in.readAllBytes());
        }
    }

    @Test
    void nodeStartsWithTheStoredState() throws IOException {
        Path state = lab.stateDirectory().resolve("n1/state");
        NodeRuntime runtime = new NodeRuntime(lab, "n1");
        runtime.terminate();
        runtime.awaitEnd();
        copy("policy.properties", state);
        copy("standing.properties", state);
        runtime.start("n2");

        JsonObject policy = lab.json("n1", "policy").getAsJsonObject();
        assertEquals("manual", policy.get("automation").getAsString());
        assertEquals(4, policy.get("aggressiveness").getAsInt());
        assertEquals(2, policy.get("version").getAsInt());
        assertEquals("root@n1", policy.get("by").getAsString());
        JsonObject standing = lab.json("n1", "nodes")
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject()
                .getAsJsonObject("standing");
        assertEquals("CORDONED", standing.get("state").getAsString());
        assertEquals("new memory", standing.get("reason").getAsString());
        assertEquals("root@n1", standing.get("by").getAsString());
    }

    @Test
    void simulatorReplaysTheRecording() throws IOException {
        String report = lab.exec(
                        "n1",
                        "fulcrum",
                        "simulate",
                        "--recorded",
                        copy("n1.recording", lab.stateDirectory()).toString())
                .requireSuccess();
        assertTrue(report.startsWith("3 nodes, 1 of them recorded; 2 processes in 109 s;"), report);
    }

    @Test
    void programOfTheOldSdkMovesAndReceivesAMessage() throws IOException, InterruptedException {
        copy("libfulcrum.so", lab.stateDirectory());
        copy("libdicom.so", lab.stateDirectory());
        String client = Files.setPosixFilePermissions(
                        copy("client", lab.stateDirectory()), PosixFilePermissions.fromString("rwx------"))
                .toString();
        Process receiver = lab.startCommand("n1", "fulcrum", "run", "--no-auto", client);
        BufferedReader lines = receiver.inputReader();
        String address = lines.readLine();
        assertEquals("0 on n2", lines.readLine());
        lab.exec("n1", "fulcrum", "run", "--no-auto", client, address).requireSuccess();
        assertEquals(List.of("tag 7: hello", "0 on n1"), lines.lines().toList());
        assertEquals(0, receiver.waitFor());
    }
}
