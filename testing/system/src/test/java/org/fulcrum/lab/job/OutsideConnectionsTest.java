package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.OutsideServer;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs with sockets that lead out of the job. */
@ExtendWith(SharedLab.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OutsideConnectionsTest {
    private static final String PYTHON = """
        exec /usr/bin/python3 -u - <<'END'
        import os, socket, time
        server = os.environ['HOST'], int(os.environ['PORT'])
        def connect(service):
            s = socket.create_connection(server); s.sendall(service.encode() + b'\\n'); return s
        def pause():
            open('ready', 'w').close()
            while not os.path.exists('go'): time.sleep(0.05)
        """;

    /** The server frees the licence only after a reset. */
    private static final String LICENSED = """
        def take():
            s = connect('licence ' + os.getcwd()); s.sendall(b'granted\\n'); print(s.recv(99).decode().strip()); return s
        s = take(); pause()
        try: s.recv(1, socket.MSG_DONTWAIT)
        except BlockingIOError: print('kept')
        except ConnectionResetError: take()
        """;

    private final Lab lab;
    private final OutsideServer server;
    private final String peer;

    OutsideConnectionsTest(Lab lab) throws IOException {
        this.lab = lab;
        server = OutsideServer.start(lab);
        peer = server.host() + ":" + server.port();
    }

    @AfterAll
    void stopServer() throws IOException {
        server.close();
    }

    private ScriptJob start(String home, String peers, String program) throws IOException {
        return new ScriptJob(
                lab,
                home,
                server.setup() + "FULCRUM_RESET=" + peers + " exec $JOB >out 2>errors",
                PYTHON + program + "END");
    }

    private static void assertContains(String part, Lab.CommandResult result) {
        String text = result.text() + result.errors();
        assertTrue(text.contains(part), text);
    }

    private void assertEnds(ScriptJob job, String output, int resets) throws IOException {
        job.resume();
        assertEquals(0, job.order("wait").status(), () -> job.text("errors"));
        assertEquals(output, job.text("out"));
        assertEquals(
                resets,
                job.text("errors")
                        .lines()
                        .filter(line -> line.contains(" was reset"))
                        .count(),
                () -> job.text("errors"));
    }

    @Test
    void connectionIsResetOnlyIfThatIsAllowed() throws IOException {
        try (ScriptJob job = start("here", "9", LICENSED)) {
            assertContains("FULCRUM_RESET=" + peer, job.migrate("n2"));
            assertContains(peer + " is reset", job.migrate("n2", "--reset-connections"));
            assertEnds(job, "granted\ngranted", 1);
        }
    }

    @SecondTier
    @ParameterizedTest
    @ValueSource(strings = {"here", "--nodes n1"})
    void unseenResetOutlivesFurtherMoves(String home) throws IOException {
        try (ScriptJob job = start(home, "$HOST:$PORT", LICENSED)) {
            job.travel();
            assertEnds(job, "granted\ngranted", 1);
            assertContains(peer + " is reset", lab.fulcrum("n3", "events", "--json"));
        }
    }

    @SecondTier
    @ParameterizedTest
    @ValueSource(strings = {"here", "--nodes n1"})
    void hibernationResetsOnlyWithTheOption(String home) throws IOException {
        try (ScriptJob job = start(home, "", LICENSED)) {
            assertContains("FULCRUM_RESET=" + peer, job.order("hibernate"));
            assertContains(peer + " is reset", job.order("hibernate", "--reset-connections"));
            job.order("resume").requireSuccess();
            assertEnds(job, "granted\ngranted", 1);
        }
    }

    @SecondTier
    @ParameterizedTest
    @ValueSource(strings = {"", "--hibernate"})
    void drainResetsOnlyWithTheOption(String target) throws IOException {
        String drain = "fulcrum drain n1 --jobs --wait " + target;
        try (ScriptJob job = start("here", "", LICENSED)) {
            assertContains(peer, lab.exec("n3", ScriptJob.TIMEOUT, "sh", "-c", drain + " --deadline 3"));
            assertContains(
                    peer + " is reset", lab.exec("n3", ScriptJob.TIMEOUT, "sh", "-c", drain + " --reset-connections"));
            lab.fulcrum("n3", "undrain", "n1").requireSuccess();
            assertEnds(job, "granted\ngranted", 1);
        }
    }

    @SecondTier
    @Test
    void socketsThatLoseNothingNeedNoSetting() throws IOException {
        try (ScriptJob job = start("here", "", """
            closed = connect('closed'); closed.recv(99, socket.MSG_PEEK | socket.MSG_WAITALL)
            remote, own, local = (socket.socket(type=socket.SOCK_DGRAM) for _ in range(3))
            remote.connect(server); own.bind(('127.0.0.1', 0)); local.connect(own.getsockname())
            kernel = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW); kernel.bind((0, 0)); port = kernel.getsockname()
            pause()
            local.send(b'own'); remote.send(b'x')
            print(closed.makefile().read(), own.recv(9), remote.getpeername() == server, kernel.getsockname() == port)
            """)) {
            job.travel();
            assertEnds(job, "farewell b'own' True True", 0);
        }
    }

    @Test
    void connectionThatOnlySendsIsQuiet() throws IOException {
        try (ScriptJob job = start("here", "$PORT", """
            s = connect('licence ' + os.getcwd()); time.sleep(0.1); s.sendall(b'no whole line'); pause()
            try: s.send(b'.')
            except ConnectionResetError: print('reset')
            """)) {
            job.moveTo("n2");
            assertEnds(job, "reset", 1);
        }
    }

    @SecondTier
    @Test
    void connectionInUseNeedsTheOptionAndEndsWithAnError() throws IOException {
        try (ScriptJob job = start("here", "$PORT", """
            s = connect('stream'); open('ready', 'w').close()
            try: s.makefile().read()
            except ConnectionResetError: print('cut')
            """)) {
            assertContains("was in use for 60 s", job.migrate("n2"));
            assertContains("while it is in use", job.migrate("n2", "--reset-connections"));
            assertEnds(job, "cut", 1);
        }
    }

    @SecondTier
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void checkpointResetsOnlyItsImage(boolean crashes) throws IOException {
        try (ScriptJob job = start("here --protect 1h", "", LICENSED.replace(": take()", ": print('reset')"))) {
            job.order("checkpoint").requireSuccess();
            if (crashes) {
                lab.exec("n1", "pkill", "-KILL", "--oldest", "--exact", "fulcrum-keeper")
                        .requireSuccess();
                Waits.until(
                        "the job restarts",
                        ScriptJob.TIMEOUT,
                        () -> job.text("errors").contains(peer));
            }
            assertEnds(job, crashes ? "granted\nreset" : "granted\nkept", crashes ? 1 : 0);
        }
    }

    @SecondTier
    @Test
    void unixConnectionOfAnEventLoopIsResetByItsPath() throws IOException {
        Process listener = lab.startCommand(
                "n1",
                "python3",
                "-c",
                "import os, socket; os.umask(0); s = socket.create_server('/tmp/service', family=socket.AF_UNIX); print(flush=True); s.accept()[0].recv(1)");
        assertEquals("", listener.inputReader().readLine());
        try (ScriptJob job = start("here", "/tmp/service", """
            s = socket.socket(socket.AF_UNIX); s.connect('/tmp/service'); open('ready', 'w').close()
            import select; select.select([s, os.pipe()[0]], [], []); pause()
            try: s.recv(1)
            except ConnectionResetError: print('reset')
            """)) {
            job.travel();
            assertEnds(job, "reset", 1);
            Lab.awaitResult(listener, ScriptJob.TIMEOUT).requireSuccess();
        }
    }

    /** Starts a journal on a node, which prints its first message and ends. */
    private Process startJournal(String node) throws IOException {
        Process journal = lab.startCommand(node, "sh", "-ec", """
            mount --mkdir -t tmpfs journal /run/systemd; trap 'umount -l /run/systemd' EXIT; umask 0; mkdir /run/systemd/journal
            python3 -uc "from socket import *; s = socket(AF_UNIX, SOCK_DGRAM); s.bind('/run/systemd/journal/socket'); print(); print(s.recv(99).decode())"
            """);
        assertEquals("", journal.inputReader().readLine());
        return journal;
    }

    @SecondTier
    @Test
    void messagesReachTheJournalOfTheNewNode() throws IOException {
        Process first = startJournal("n1");
        Process second = startJournal("n2");
        try (ScriptJob job = start("here", "", """
            s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM); s.connect('/run/systemd/journal/socket')
            s.send(b'before'); pause(); s.send(b'after')
            """)) {
            job.moveTo("n2");
            assertEnds(job, "", 0);
            assertEquals("before", first.inputReader().readLine());
            assertEquals("after", second.inputReader().readLine());
        }
    }
}
