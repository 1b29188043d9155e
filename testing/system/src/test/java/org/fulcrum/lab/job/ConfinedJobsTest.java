package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A job keeps its confinement, or does not move. */
@SecondTier
@ExtendWith(SharedLab.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.move")
@Tag("runtime.linux")
@Tag("native-btl.keeper")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ConfinedJobsTest {
    private static final String BWRAP = "bwrap --ro-bind / / --bind $PWD $PWD --dev /dev --tmpfs /tmp ";
    private static final String VIEW = """
        view() { id -u; echo $$ $PPID; pwd -P; ls -A /tmp/ /dev/ /dev/shm; grep -E '^(Cap|NoNew)' /proc/$$/status; touch ../../x /x /tmp/ro/x; cat /tmp/a; }
        echo kept >/tmp/a; exec 7</tmp/a; (sleep 0.1 & exec sleep 300) &
        /usr/bin/python3 -c "import multiprocessing as m, os, time
        pool = m.Pool(2); open('pool', 'w').close()
        while not os.path.exists('go'): time.sleep(0.05)
        print(pool.map(abs, [-1, -2])); pool.terminate()" &
        until [ -e pool ]; do sleep 0.05; done; view >before 2>&1
        """ + ScriptJob.PAUSE + "view >after 2>&1; wait $!; kill %1; cat <&7; hostname";

    private final Lab lab;

    ConfinedJobsTest(Lab lab) {
        this.lab = lab;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--unshare-pid --proc /proc",
                "--uid 0 --bind $PWD /tmp/work --chdir /tmp/work --tmpfs /tmp/ro --remount-ro /tmp/ro --new-session"
            })
    void containerSeesTheSameAfterTwoMoves(String options) throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab, "cat >inner.sh <<'END'\n" + VIEW + "\nEND\n" + BWRAP + options + " bash inner.sh; exit $?")) {
            job.moveTo("n2");
            job.moveTo("n3");
            assertEquals(0, job.finish().status(), () -> job.text("out"));
            assertEquals("[1, 2]\nkept\nn3", job.text("out"));
            assertTrue(job.text("before").contains("Read-only file system"));
            assertEquals(job.text("before"), job.text("after"));
        }
    }

    /** One program forks, one is the parent of another one, and one ends during the rounds. Each verifies its pages. */
    @ParameterizedTest
    @ValueSource(strings = {"--unshare-pid --proc /proc", "--new-session"})
    void memoryOfAContainerIsCopiedWhileItRuns(String options) throws IOException {
        Path pages = Programs.compileForAll(lab, "pages");
        String script = """
                cat >inner.sh <<'END'
                input() { until [ -e $1 ]; do sleep 0.05; done; }
                input go | PAGES 48 200 4000 2 &
                (input go | PAGES 64 200 4000 &
                 exec PAGES 96 200 4000 < <(input go)) &
                (input leave | PAGES 16 1 4000; touch left) &
                sleep 1; touch ready; wait; while pgrep -x pages >/dev/null; do sleep 0.05; done
                END
                """.replace("PAGES", pages.toString());
        try (ScriptJob job = new ScriptJob(lab, script + BWRAP + options + " bash inner.sh | sort | uniq -c")) {
            limitBandwidth(40);
            CompletableFuture<Lab.CommandResult> move =
                    CompletableFuture.supplyAsync(() -> job.migrate("n2"), Lab.OWN_THREAD);
            boolean hasRounds = KernelFeatures.has(KernelFeature.WRITE_TRACKING);
            Waits.until("pages arrive before the freeze", ScriptJob.TIMEOUT, () -> !hasRounds || hasLargeAgent("n2"));
            Files.writeString(job.file("leave"), "");
            Waits.until("the program ends", ScriptJob.TIMEOUT, () -> Files.exists(job.file("left")));
            assertFalse(hasRounds && move.isDone(), "the program has ended only after the move");
            limitBandwidth(0);
            move.join().requireSuccess();
            job.moveTo("n3");

            assertEquals(0, job.finish().status(), () -> job.text("out"));
            assertEquals("4 all pages are right", job.text("out"));
        } finally {
            limitBandwidth(0);
        }
    }

    private void limitBandwidth(int megabytesPerSecond) {
        lab.fulcrum("n1", "policy", "megabytesPerSecond=" + megabytesPerSecond).requireSuccess();
    }

    private boolean hasLargeAgent(String node) {
        return lab.exec(node, "sh", "-c", "ps -eo rss=,comm= | awk '$1 > 50000 && $2 ~ /^fulcrum/'")
                .requireSuccess()
                .lines()
                .findAny()
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource({"WAL, 0", "DELETE, 1"})
    void databaseInScratchMovesOnlyIfSqliteAcceptsACopy(String mode, int status) throws IOException {
        String script = """
                /usr/bin/python3 -c "import os, sqlite3, tempfile, time
                base = sqlite3.connect(tempfile.mkdtemp() + '/base', isolation_level=None)
                base.execute('pragma journal_mode=MODE'); base.execute('create table t(x)'); open('ready', 'w')
                while not os.path.exists('go'): time.sleep(0.05)
                base.execute('insert into t values(7)'); print(*base.execute('select x from t'))"
                """;
        try (ScriptJob job = new ScriptJob(lab, script.replace("MODE", mode))) {
            Lab.CommandResult move = job.migrate("n2");

            assertEquals(status, move.status(), move.errors());
            assertEquals(0, job.finish().status(), () -> job.text("out"));
            assertEquals("(7,)", job.text("out"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--unshare-net, namespaces",
        "--cap-add ALL, capabilities",
        "--unshare-user --disable-userns, forbids user namespaces"
    })
    void containerThatCannotBeRebuiltStays(String options, String cause) throws IOException {
        try (ScriptJob job =
                new ScriptJob(lab, BWRAP + options + " bash -c '" + ScriptJob.PAUSE + "hostname'; exit $?")) {
            String errors = job.migrate("n2").errors();
            assertTrue(errors.contains(cause), errors);
            job.finish().requireSuccess();
            assertEquals("n1", job.text("out"));
        }
    }

    @Test
    void jobWithADeviceFilterStays() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, "echo $$ >pid; " + ScriptJob.PAUSE + "hostname");
                InputStream script = Objects.requireNonNull(getClass().getResourceAsStream("device_filter.py"))) {
            String program = new String(script.readAllBytes(), StandardCharsets.UTF_8);
            String errors = lab.exec(
                            "n1",
                            "python3",
                            "-c",
                            program,
                            job.text("pid"),
                            "fulcrum",
                            "migrate",
                            "--job",
                            job.id(),
                            "n2")
                    .errors();
            assertTrue(errors.contains("cannot apply the device filter"), errors);
            job.moveTo("n2");
            job.finish().requireSuccess();
            assertEquals("n2", job.text("out"));
        }
    }

    /** If the kernel has no Landlock, the job has only no_new_privs, and moves. */
    @Test
    void jobWithLandlockRulesStays() throws IOException {
        String restrict =
                "setpriv --no-new-privs perl -e '$a = pack(q(Q), 64); syscall(446, syscall(444, $a, 8, 0), 0) or mkdir q(rules); exec @ARGV' ";
        try (ScriptJob job = new ScriptJob(
                lab, restrict + "bash -c '" + ScriptJob.PAUSE + "hostname; grep NoNewPrivs /proc/$$/status'")) {
            boolean hasRules = Files.exists(job.file("rules"));
            System.out.println("this kernel has Landlock: " + hasRules);
            assertEquals(hasRules, job.migrate("n2").errors().contains("Landlock"));
            job.finish().requireSuccess();
            assertEquals((hasRules ? "n1" : "n2") + "\nNoNewPrivs:\t1", job.text("out"));
        }
    }

    /** As under mpirun, the terminal is not the controlling terminal of a session. */
    @Test
    void containerWithATerminalOfItsJobMovesTwiceAndHibernates() throws IOException {
        String script = """
    exec /usr/bin/python3 -c "import os, subprocess
    master, slave = os.openpty()
    subprocess.run(['bwrap', '--unshare-user', '--dev-bind', '/', '/', 'sh', '-c', '%s hostname'], stdout=slave)
    print(os.read(master, 2).decode())"
    """.formatted(ScriptJob.PAUSE);
        try (ScriptJob job = new ScriptJob(lab, script)) {
            job.travel();
            assertEquals(0, job.finish().status(), () -> job.text("out"));
            assertEquals("n2", job.text("out"));
        }
    }

    @Test
    void orphanStaysInItsContainerAndFindsAnOldFileThatIsBound() throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "echo old >/tmp/old$((6 * 7)); sleep 3; exec $JOB >out 2>&1",
                BWRAP + "--bind /tmp/old$((6 * 7)) /tmp/file sh -c '( (" + ScriptJob.PAUSE
                        + "id -un; cat /tmp/file) & ) | cat'; exit $?")) {
            job.travel();
            job.finish().requireSuccess();
            assertEquals("nobody\nold", job.text("out"));
        }
    }
}
