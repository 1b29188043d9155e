package org.fulcrum.runtime.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.fulcrum.runtime.move.ScriptedEngine;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.testing.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Requests that a process may send about itself (paper §2.2). This JVM sends the requests. The engines that carry them
 * out move nothing.
 */
class SelfServiceTest {
    private static final int SELF = (int) ProcessHandle.current().pid();
    private static final int PARENT =
            (int) ProcessHandle.current().parent().orElseThrow().pid();
    private static final int OTHER = 4_100_000; // higher than any pid that this kernel assigns

    @TempDir
    private static Path directory;

    private static SmallCluster cluster;
    private static int uid;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        uid = (Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        cluster = new SmallCluster(directory).start("n1").start("n2");
        cluster.awaitAllSeeEachOther("n1", "n2");
        cluster.engine("n1").movesMayEnd.complete(null);
        cluster.engine("n2").movesMayEnd.complete(null);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void removeManagedProcesses() {
        cluster.engine("n1").homes.clear();
    }

    private static void addManagedProcess(int pid, int owner, String node) {
        cluster.engine("n1").homes.add(ScriptedEngine.process("n1", pid, owner, node, Optional.empty()));
    }

    private static JsonObject ask(String verb, String... namesAndValues) {
        JsonObject request = new JsonObject();
        request.addProperty("verb", verb);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            request.addProperty(namesAndValues[i], namesAndValues[i + 1]);
        }
        try (LocalClient node = LocalClient.connect(cluster.socket("n1"))) {
            return node.ask(request, progress -> {});
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static String text(JsonObject answer, String field) {
        assertTrue(answer.has(field), answer::toString);
        return answer.get(field).getAsString();
    }

    @Test
    void errorForUnmanagedProcessExplainsHowToManageIt() {
        for (String verb : new String[] {"where", "move", "join", "invite"}) {
            JsonObject answer = ask(verb, "to", "n2", "process", "1");
            assertEquals("not-in-care", text(answer, "code"));
            assertTrue(text(answer, "message").contains("fulcrum adopt " + SELF), answer::toString);
        }
        assertEquals("bad-request", text(ask("where", "asker", "n1:1"), "code"));
    }

    @Test
    void requestAppliesToCallerOrItsParent() {
        addManagedProcess(SELF, uid, "n2");
        addManagedProcess(PARENT, uid, "n1");
        JsonObject self = ask("where", "pid", "1", "process", "n1:1");
        assertEquals("n1:" + SELF, text(self, "process"));
        assertEquals("n2", text(self, "node"));
        assertEquals("AWAY", text(self, "residency"));
        JsonObject parent = ask("where", "asker", "parent");
        assertEquals("n1:" + PARENT, text(parent, "process"));
        assertEquals("n1", text(parent, "node"));
    }

    @Test
    void requestMakesChildOfManagedProcessManaged() {
        addManagedProcess(PARENT, uid, "n1");
        assertEquals("n1", text(ask("where"), "node"));
    }

    /** A script moves home to start a command, and already runs there before the node has completed the move. */
    @Test
    void answerWaitsUntilTheMoveHasEnded() {
        List<ProcessStatus> homes = cluster.engine("n1").homes;
        homes.add(ScriptedEngine.process("n1", SELF, uid, "n2", Residency.RETURNING, Optional.empty()));
        CompletableFuture<JsonObject> answer = CompletableFuture.supplyAsync(() -> ask("where"));
        assertThrows(TimeoutException.class, () -> answer.get(100, TimeUnit.MILLISECONDS));
        homes.set(0, ScriptedEngine.process("n1", SELF, uid, "n1", Optional.empty()));
        assertEquals("n1", text(answer.join(), "node"));
    }

    @Test
    void processMovesAndThenStaysIfAlreadyThere() {
        addManagedProcess(SELF, uid, "n1");
        JsonObject moved = ask("move", "to", "n2");
        assertEquals("moved", text(moved, "outcome"));
        assertEquals("n2", text(moved, "node"));
        JsonObject stays = ask("move", "to", "n2");
        assertEquals("stays", text(stays, "outcome"));
        assertEquals("n1:" + SELF + " stays on n2: it is on n2 already", text(stays, "text"));
    }

    @Test
    void aRefusalHasCodeAndReason() {
        addManagedProcess(SELF, uid, "n1");
        JsonObject answer = ask("move", "to", "mars");
        assertEquals("unknown-node", text(answer, "code"));
        assertTrue(text(answer, "message").contains("no node named mars"), answer::toString);
        assertEquals("bad-request", text(ask("move"), "code"));
        assertEquals("bad-request", text(ask("join", "process", "n1"), "code"));
    }

    @Test
    void processMayJoinProcessOfAnotherUser() {
        addManagedProcess(SELF, uid, "n1");
        addManagedProcess(OTHER, uid + 1, "n2");
        assertEquals("n2", text(ask("join", "process", "n1:" + OTHER), "node"));
        assertEquals("unknown-process", text(ask("join", "process", "77"), "code"));
        assertEquals("unknown-process", text(ask("join", "process", "mars:77"), "code"));
    }

    @Test
    void processMayInviteOnlyProcessesOfItsOwnUser() {
        addManagedProcess(SELF, uid, "n2");
        addManagedProcess(OTHER, uid, "n1");
        addManagedProcess(OTHER + 1, uid + 1, "n1");
        JsonObject invited = ask("invite", "process", String.valueOf(OTHER));
        assertEquals("moved", text(invited, "outcome"));
        assertEquals("n1:" + OTHER, text(invited, "process"));
        assertEquals("n2", text(invited, "node"));
        assertEquals("stays", text(ask("invite", "process", String.valueOf(OTHER)), "outcome"));
        JsonObject refused = ask("invite", "process", String.valueOf(OTHER + 1));
        assertEquals("not-yours", text(refused, "code"));
        assertEquals("unknown-process", text(ask("invite", "process", "77"), "code"));
    }

    @Test
    void processFromAnotherHomeNodeCanBeInvited() throws InterruptedException {
        addManagedProcess(SELF, uid, "n1");
        ScriptedEngine secondNode = cluster.engine("n2");
        secondNode.homes.add(ScriptedEngine.process("n2", OTHER + 2, uid + 1, "n2", Optional.empty()));
        cluster.verb("n2", "adopt", String.valueOf(OTHER + 3));
        Await.until("n1 lists both processes", () -> {
            String known = cluster.verb("n1", "ps", "--all", "--json").out();
            return known.contains("\"pid\": " + (OTHER + 2)) && known.contains("\"pid\": " + (OTHER + 3));
        });
        assertEquals("n1", text(ask("invite", "process", "n2:" + (OTHER + 3)), "node"));
        assertEquals("not-yours", text(ask("invite", "process", "n2:" + (OTHER + 2)), "code"));
    }

    @Test
    void longAnswerFitsIntoTheBufferOfTheLibrary() {
        addManagedProcess(SELF, uid, "n1");
        String answer = ask("move", "to", "→".repeat(250)).toString();
        assertTrue(answer.getBytes(StandardCharsets.UTF_8).length < 4096, answer);
    }
}
