package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests processes that request moves of themselves, join other processes, and invite them (paper, section 2.2). One
 * program is written in C and uses the library that {@code fulcrum sdk} unpacks. Scripts use {@code fulcrum-self}.
 */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("native-btl.self")
@Tag("runtime.member.socket")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SelfServiceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SDK = "/tmp/sdk";
    private static final String AS_NOBODY = "setpriv --reuid=65534 --regid=65534 --clear-groups ";

    private final Lab lab;
    private final LabNode home;

    SelfServiceTest(Lab lab) {
        this.lab = lab;
        home = LabNode.of(lab, "n1");
    }

    @BeforeAll
    void build() throws IOException {
        for (String node : List.of("n1", "n3")) {
            lab.exec(node, "fulcrum", "sdk", SDK).requireSuccess();
            try (InputStream source =
                    Objects.requireNonNull(Programs.class.getResourceAsStream("programs/asker.c"), "asker.c")) {
                Files.copy(source, LabNode.of(lab, node).file(SDK + "/asker.c"));
            }
            String compile = "cd " + SDK + " && cc -O2 -Wall -Wextra -Werror -pthread asker.c -I include ";
            lab.exec(node, "sh", "-c", compile + "-L lib -lfulcrum -Wl,-rpath," + SDK + "/lib -o asker")
                    .requireSuccess();
            lab.exec(node, "sh", "-c", compile + "-static lib/libfulcrum.a -o asker-static")
                    .requireSuccess();
        }
    }

    /** The program {@code asker}, which sends requests to its node. Each line of its input is one request. */
    private final class Asker implements AutoCloseable {
        private final Process process;
        private final BufferedReader output;
        private final BufferedWriter input;
        private final int pid;

        Asker(String node, String command) throws IOException {
            process = lab.startCommand(node, "sh", "-c", "exec " + command);
            output = process.inputReader();
            input = process.outputWriter();
            String first = output.readLine();
            if (first == null) {
                throw new AssertionError(new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
            }
            pid = Integer.parseInt(first);
        }

        Asker() throws IOException {
            this("n1", "fulcrum run -- " + SDK + "/asker");
        }

        String request(String line) throws IOException {
            input.write(line + "\n");
            input.flush();
            return String.valueOf(output.readLine());
        }

        void assertAnswer(String line, String expectedStart) throws IOException {
            String answer = request(line);
            assertTrue(answer.startsWith(expectedStart), () -> line + ": " + answer + ", not " + expectedStart);
        }

        void assertRunsOn(String node) throws IOException {
            assertEquals("0 " + node, request("where"));
        }

        @Override
        public void close() throws IOException {
            input.close();
            try {
                assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), pid + " did not end within 60 s");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void awaitNode(String node, int pid) {
        Waits.until(
                pid + " is on " + node,
                TIMEOUT,
                () -> home.process("n1", pid)
                        .map(p -> p.get("node").getAsString())
                        .orElse("nowhere")
                        .equals(node));
    }

    /**
     * While the program is away, its requests are forwarded to the home node, where the deputy sends them. The node
     * must recognize the program by its deputy.
     */
    @ParameterizedTest
    @ValueSource(strings = {"asker", "asker-static"})
    void programMovesItself(String program) throws IOException {
        try (Asker asker = new Asker("n1", "fulcrum run -- " + SDK + "/" + program)) {
            asker.assertRunsOn("n1");
            for (String node : List.of("n2", "n3", "n1")) {
                String to = node.equals("n1") ? "home" : node;
                asker.assertAnswer("move " + to, "0 n1:" + asker.pid + " moved from ");
                asker.assertRunsOn(node);
                awaitNode(node, asker.pid);
            }
            asker.assertAnswer("move n1", "0 n1:" + asker.pid + " stays on n1");
            asker.assertAnswer("move best", "0 ");
            asker.assertAnswer("move n77", "1 ");
        }
    }

    @SecondTier
    @Test
    void otherThreadsCanSendRequestsDuringMoves() throws IOException {
        try (Asker asker = new Asker()) {
            assertEquals("0 asked often, wrong 0", asker.request("crowd"));
        }
    }

    /** The child need not wait until the node has noticed its start. */
    @SecondTier
    @Test
    void newChildCanMoveItselfImmediately() throws IOException {
        try (Asker asker = new Asker()) {
            asker.assertAnswer("move n2", "0 ");
            assertEquals("0 n3", asker.request("fork n3"));
            asker.assertRunsOn("n1");
        }
    }

    @SecondTier
    @Test
    void programJoinsAnotherProgramOnItsNode() throws IOException {
        try (Asker first = new Asker();
                Asker second = new Asker();
                Asker programOfNobody = new Asker("n1", AS_NOBODY + "fulcrum run -- " + SDK + "/asker")) {
            first.assertAnswer("move n3", "0 ");
            second.assertAnswer("join " + first.pid, "0 ");
            second.assertRunsOn("n3");
            first.assertAnswer("join n1:" + second.pid, "0 n1:" + first.pid + " stays on n3");
            programOfNobody.assertAnswer("join " + first.pid, "0 ");
            programOfNobody.assertRunsOn("n3");
            first.assertAnswer("join 999999", "1 there is no managed process n1:999999");
            first.assertAnswer("join n2", "2 ");
        }
    }

    @SecondTier
    @Test
    void programInvitesAnotherProgramOfTheSameUser() throws IOException {
        try (Asker host = new Asker();
                Asker guest = new Asker();
                Asker programOfN3 = new Asker("n3", "fulcrum run -- " + SDK + "/asker")) {
            host.assertAnswer("move n2", "0 ");
            host.assertAnswer("invite " + guest.pid, "0 n1:" + guest.pid + " moved from n1 to n2");
            guest.assertRunsOn("n2");
            host.assertAnswer("invite " + guest.pid, "0 n1:" + guest.pid + " stays on n2");
            Waits.until(
                    "n1 knows the program of n3",
                    TIMEOUT,
                    () -> home.process("n3", programOfN3.pid).isPresent());
            host.assertAnswer("invite n3:" + programOfN3.pid, "0 n3:" + programOfN3.pid + " moved from n3 to n2");
            programOfN3.assertRunsOn("n2");
        }
    }

    @SecondTier
    @Test
    void programCannotInviteProcessesOfAnotherUser() throws IOException {
        try (Asker programOfRoot = new Asker();
                Asker programOfNobody = new Asker("n1", AS_NOBODY + "fulcrum run -- " + SDK + "/asker")) {
            String reason = "%d belongs to user %d, and n1:%d to user %d"
                    + "; a process can invite only processes of its own user";
            programOfNobody.assertAnswer("move n2", "0 ");
            assertEquals(
                    "1 process n1:" + reason.formatted(programOfRoot.pid, 0, programOfNobody.pid, 65534),
                    programOfNobody.request("invite " + programOfRoot.pid));
            assertEquals(
                    "1 process n1:" + reason.formatted(programOfNobody.pid, 65534, programOfRoot.pid, 0),
                    programOfRoot.request("invite " + programOfNobody.pid));
            programOfRoot.assertRunsOn("n1");
            programOfNobody.assertRunsOn("n2");
        }
    }

    /** The shell executes its built-in commands on any node. To start another program, it moves home. */
    @SecondTier
    @Test
    void scriptMovesItself() throws IOException {
        String script = """
                echo $$
                fulcrum-self move n2
                read line; echo "heard $line"
                fulcrum-self where
                fulcrum-self move n77; echo "status $?"
                fulcrum-self --json where
                fulcrum-self join n1:$$
                exit # without this line, the last command would replace the shell
                """;
        Process run = lab.startCommand("n1", "bash", "-c", "exec fulcrum run -- bash -c \"$0\" 2>&1", script);
        BufferedReader output = run.inputReader();
        int pid = Integer.parseInt(output.readLine());
        String moved = output.readLine();
        assertTrue(moved.startsWith("n1:" + pid + " moved from n1 to n2"), moved);
        awaitNode("n2", pid);
        try (BufferedWriter input = run.outputWriter()) {
            input.write("you\n");
        }
        assertEquals("heard you", output.readLine());
        assertEquals("n1", output.readLine());
        String refused = output.readLine();
        assertTrue(refused.startsWith("fulcrum-self: ") && refused.contains("n77"), refused);
        assertEquals("status 1", output.readLine());
        assertEquals(
                "n1:" + pid,
                JsonParser.parseString(output.readLine())
                        .getAsJsonObject()
                        .get("process")
                        .getAsString());
        assertEquals("n1:" + pid + " stays on n1: it is on n1 already", output.readLine());
    }

    @Test
    void unmanagedProgramGetsAnError() throws IOException {
        try (Asker asker = new Asker("n1", SDK + "/asker")) {
            asker.assertAnswer("move n2", "3 process " + asker.pid + " of n1 is not managed");
            asker.assertAnswer("where", "3 ");
        }
        Lab.CommandResult script = lab.exec("n1", "sh", "-c", "fulcrum-self move n2; exit $?");
        assertEquals(1, script.status(), script::errors);
        assertTrue(script.errors().contains("is not managed"), script::errors);
    }

    @Test
    void requestWithoutANodeEndsWithStatus69() throws IOException {
        Lab.CommandResult script = lab.exec("n1", "sh", "-c", "FULCRUM_SOCKET=/nowhere fulcrum-self where; exit $?");
        assertEquals(69, script.status(), script::errors);
        assertTrue(script.errors().contains("no node at /nowhere"), script::errors);
        try (Asker asker = new Asker("n1", "fulcrum run -- env FULCRUM_SOCKET=/nowhere " + SDK + "/asker")) {
            asker.assertAnswer("move n2", "69 no node at /nowhere");
        }
    }
}
