package org.fulcrum.runtime.mailbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.fulcrum.testing.RepositoryFiles;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Lets two processes exchange messages over direct connections, which the runtimes of their nodes create. */
@SecondTier
@Timeout(120)
class ExpressLaneTest {
    private static final Path LIBRARY = RepositoryFiles.get("native-btl/dicom");
    private static final String MESSAGE_PROGRAM = "letters";
    private static final String PUT_PROGRAM = "parcels";
    private static final int MESSAGES = 40_000;
    private static final int PUTS = 60;

    private final Path directory;
    private final MailNodes nodes;
    private final List<MessagingProcess> running = new ArrayList<>();
    private List<MailLane> lanes = List.of();

    ExpressLaneTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        nodes = new MailNodes(directory, "a", "b");
    }

    private Path copyResource(String name) throws IOException {
        Path source = directory.resolve(name);
        try (InputStream in = ExpressLaneTest.class.getResourceAsStream("/programs/" + name)) {
            Files.copy(Objects.requireNonNull(in), source);
        }
        return source;
    }

    private void compile(String program) throws IOException, InterruptedException {
        Path unusedHeader = copyResource("pair.h");
        Path source = copyResource(program + ".c");
        List<String> gcc = new ArrayList<>(List.of("gcc", "-O2", "-Wall", "-Werror", "-I", LIBRARY.toString(), "-o"));
        gcc.addAll(List.of(directory.resolve(program).toString(), source.toString()));
        try (Stream<Path> files = Files.list(LIBRARY)) {
            files.map(Path::toString).filter(name -> name.endsWith(".c")).forEach(gcc::add);
        }
        assertEquals(0, new ProcessBuilder(gcc).inheritIO().start().waitFor());
    }

    @AfterEach
    void close() {
        running.forEach(p -> p.process.destroyForcibly());
        nodes.close();
    }

    /** One of the two processes that exchange messages. */
    private final class MessagingProcess {
        private final String home;
        private final Process process;
        private final BufferedReader output;
        private final BufferedWriter input;
        private final String address;

        MessagingProcess(String program, String home, int count) throws IOException {
            this.home = home;
            process = new ProcessBuilder(
                            directory.resolve(program).toString(),
                            nodes.node(home).mailboxDirectory().toString(),
                            home,
                            Integer.toString(count))
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            running.add(this);
            output = process.inputReader();
            input = process.outputWriter();
            address = output.readLine();
        }

        void sendAddressOf(MessagingProcess other) throws IOException {
            send(other.home + " " + other.address);
        }

        void send(String line) throws IOException {
            input.write(line + "\n");
            input.flush();
        }

        /** Waits until the process has received everything. Returns the result that it prints. */
        String awaitResult() throws IOException {
            return String.valueOf(output.readLine());
        }

        int closeInputAndWait() throws IOException, InterruptedException {
            input.close();
            return process.waitFor();
        }
    }

    private interface Interruption {
        void run() throws IOException, InterruptedException;
    }

    private List<String> exchange(String program, int count, Interruption interruption)
            throws IOException, InterruptedException {
        compile(program);
        MessagingProcess a = new MessagingProcess(program, "a", count);
        MessagingProcess b = new MessagingProcess(program, "b", count);
        a.sendAddressOf(b);
        b.sendAddressOf(a);
        interruption.run();
        List<String> results = List.of(a.awaitResult(), b.awaitResult());
        lanes = nodes.node("b").lanes();
        assertEquals(0, a.closeInputAndWait());
        assertEquals(0, b.closeInputAndWait());
        return results;
    }

    @Test
    void processesWithManyMessagesGetDirectConnection() throws Exception {
        assertEquals(List.of("1 express", "1 express"), exchange(MESSAGE_PROGRAM, MESSAGES, () -> {}));
        assertEquals(
                List.of("a to b express", "b to a express"),
                lanes.stream()
                        .map(l -> l.from().home() + " to " + l.to().home() + " "
                                + l.kind().word())
                        .sorted()
                        .toList());
    }

    /** After its last message, a rank of Open MPI may wait for the others outside the library. */
    @Test
    void lastMessageArrivesAlthoughItsSenderNeverCallsTheLibraryAgain() throws Exception {
        compile("farewell");
        MessagingProcess sender = new MessagingProcess("farewell", "a", 0);
        MessagingProcess receiver = new MessagingProcess("farewell", "b", 0);
        receiver.sendAddressOf(sender);
        sender.sendAddressOf(receiver);

        String sent = sender.awaitResult();
        receiver.send(sent);

        assertEquals(Integer.parseInt(sent), Integer.parseInt(receiver.awaitResult()));
    }

    /**
     * A direct connection does not need the runtimes. A restarted runtime takes the slots back and creates new
     * connections.
     */
    @Test
    void messagesArriveWhileRuntimesRestart() throws Exception {
        List<String> results = exchange(MESSAGE_PROGRAM, MESSAGES, this::restartRuntimes);
        assertTrue(
                results.stream().allMatch(result -> result.endsWith("express") || result.endsWith("carrier")),
                results::toString);
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void messagesArriveIfTheReceiverCannotTakeItsConnection() throws Exception {
        Files.delete(nodes.node("b").mailboxDirectory().resolveSibling(ConnectionServer.NAME));

        List<String> results = exchange(MESSAGE_PROGRAM, MESSAGES / 20, () -> {});

        assertFalse(results.getFirst().startsWith("0 "), "the sender has not tried the express lane");
        assertEquals("0 carrier", results.getLast());
    }

    private void restartRuntimes() throws IOException {
        for (int i = 0; i < 5; i++) {
            for (String name : List.of("a", "b")) {
                nodes.node(name).stop();
                nodes.node(name).start();
            }
        }
    }

    @Test
    void noPutIsLostWithoutInterruption() throws Exception {
        assertEquals(List.of("0 lost", "0 lost"), exchange(PUT_PROGRAM, PUTS, () -> {}));
    }

    /** Data that is lost with a connection is sent again over the next one. Each process checks all received data. */
    @Test
    void putsContinueWhileRuntimesRestart() throws Exception {
        List<String> results = exchange(PUT_PROGRAM, PUTS, this::restartRuntimes);
        assertTrue(results.stream().allMatch(result -> result.endsWith(" lost")), results::toString);
    }
}
