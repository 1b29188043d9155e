package org.fulcrum.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.MoveStorm;
import org.fulcrum.lab.ProgramRun;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs and jobs notice neither the sandbox of the service nor its restarts. */
@SecondTier
@Tag("lab")
@Tag("packaging.service")
@Tag("runtime.remotestart")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ProgramsUnderServiceTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int MOVES = 4;

    private final Lab lab = Machine.startLab("t-under-service", 3);
    private final Machine n1 = new Machine(lab, "n1");
    private final Machine n2 = new Machine(lab, "n2");
    private final Machine n3 = new Machine(lab, "n3");
    private final List<Machine> machines = List.of(n1, n2, n3);

    /** Only n2 is better than n1 for a new job. */
    @BeforeAll
    void install() throws IOException {
        for (Machine machine : machines) {
            machine.upload(Packages.deb("fulcrum-node"));
            machine.run("""
        dpkg -i *.deb; useradd alice
        [ -e /srv/cluster.key ] || fulcrum key new --key /srv/cluster.key
        cp -p /srv/cluster.key /etc/fulcrum/
        mkdir -p -m 1777 /srv/checkpoints
        printf '%%s\\n' automation=manual warm.up=no speed=%d checkpoint.directory=/srv/checkpoints checkpoint.lease=20 >/etc/fulcrum/node.properties
        fulcrum join n1""".formatted(machine.equals(n2) ? 20 : 1));
        }
        Programs.installInputs(n1.node(), 40_000_000, 5_000_000);
    }

    @BeforeEach
    void awaitCluster() {
        Machine.awaitCluster(machines);
    }

    @AfterAll
    void down() {
        lab.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "file-calls",
                "ipc-calls",
                "edge-calls",
                "event-loops",
                "family",
                "threads",
                "owners",
                "advised",
                "lasting",
                "keeps",
                "aliases",
                "ticks",
                "signals",
                "perl"
            })
    void resultIsTheSameWithAndWithoutMoves(String name) {
        Programs.Program program = Programs.byName(name);
        ProgramRun.Outcome expected =
                new ProgramRun(lab, n1.node(), name + "-alone", program.script(), ProgramRun.Start.UNMANAGED).finish();
        assertEquals(0, expected.status(), expected::toString);
        ProgramRun run = new ProgramRun(lab, n1.node(), name + "-moved", program.script(), program.start());
        MoveStorm storm = new MoveStorm(n1.node(), run.pid(TIMEOUT), TestRun.seed(), Duration.ofMillis(100));
        storm.run(MOVES);
        assertEquals(Optional.empty(), run.finish().differenceFrom(expected));
        assertEquals(
                MOVES, storm.successfulMoves().size(), () -> storm.failedMoves().toString());
    }

    @Test
    void jobOfAnotherNodeRunsOutsideTheSandboxAndSurvivesTheService() throws IOException {
        Echo job = start(n1, "--home best");
        assertEquals(
                "cat\n0\nNoNewPrivs:\t0",
                n2.run("cd /proc/" + job.pid()
                        + "; cat comm oom_score_adj; grep NoNewPrivs status; [ ns/mnt -ef /proc/1/ns/mnt ]"));
        n2.run("systemctl stop fulcrum");
        job.assertAnswers();
        n2.run("systemctl start fulcrum");
        job.assertEndsNormally();
    }

    @Test
    void nodesThatHostEachOthersProgramsRestartAtOnce() throws IOException {
        List<Echo> programs = List.of(startAway(n1, n2), startAway(n2, n1));
        restartAtOnce(machines);
        for (Echo program : programs) {
            program.assertEndsNormally();
        }
    }

    @Test
    void systemdStartsAKilledHomeNodeAgain() throws IOException {
        Echo program = startAway(n1, n2);
        // A crash within a call can lose the program, so wait until the next read sleeps in the deputy.
        Waits.until(
                "the program waits",
                TIMEOUT,
                () -> n1.run("cat /proc/" + program.pid() + "/syscall").startsWith("0 0x0 "));
        n1.run("systemctl kill --kill-who=main --signal=KILL fulcrum");
        program.assertEndsNormally();
        n1.run("systemctl start fulcrum");
    }

    @Test
    void movedJobRunsOutsideTheSandboxAndSurvivesBothServices() {
        n1.run("install -d -o alice /srv/job");
        Process caller = lab.startCommand("n1", "runuser", "alice", "-c", """
                cd /srv/job; exec </dev/null
                fulcrum run -- sh -c 'echo $$ >pid; until [ -e go ]; do sleep 0.1; done
                  { hostname; cat /proc/self/oom_score_adj; grep NoNewPrivs /proc/self/status; } >/var/tmp/result' >>out 2>&1
                cat out /var/tmp/result""");
        n1.run(
                "until [ -s /srv/job/pid ]; do sleep 0.1; done; for n in n3 n2; do fulcrum migrate --job $(cat /srv/job/pid) $n; done");
        n1.run("systemctl restart fulcrum");
        n2.run("systemctl stop fulcrum; touch /srv/job/go; systemctl start fulcrum");
        assertEquals("n2\n0\nNoNewPrivs:\t0\n", Lab.awaitResult(caller, TIMEOUT).requireSuccess());
    }

    @Test
    void relayedPipesSurviveRestartsOfBothServices() throws IOException {
        Echo job = start(n1, "--no-auto");
        lab.fulcrum("n1", "migrate", "--job", job.pid(), "n2").requireSuccess();
        job.assertAnswers();
        restartAtOnce(List.of(n1, n2));
        job.assertEndsNormally();
    }

    /** Runs last, because n1 and n3 stay off. Only n3 is drained, so n1 must notice its shutdown. */
    @Test
    @Order(Integer.MAX_VALUE)
    void movedAndProtectedJobsSurviveTheShutdownOfTheirOldNodesAndAnUpgradeOfTheNewOne() {
        n2.run("install -d -o alice /srv/off");
        String called = startInUnit(n3, "called", "best");
        String drained = startInUnit(n3, "drained", "here");
        String moved = startInUnit(n1, "moved", "here");
        String guarded = startInUnit(n1, "protected", "here --protect 1h");
        n1.run("fulcrum migrate --job " + moved + " n2; fulcrum checkpoint " + guarded);
        n3.run("fulcrum drain n3 --jobs --wait");
        n1.shutDown("reboot");
        n3.powerOff();

        String runtime = "systemctl show --value -p MainPID fulcrum";
        String before = n2.run(runtime);
        assertNotEquals(before, n2.run("dpkg -i *.deb >&2; " + runtime), "the upgrade restarts the node");
        n2.run("systemctl restart fulcrum; touch /srv/off/go");

        for (String job : List.of(called, drained, moved, guarded)) {
            Lab.CommandResult end = lab.fulcrum("n2", "wait", job);
            assertEquals(7, end.status(), () -> job + ": " + end.errors() + n2.run("fulcrum jobs; tail /srv/off/*"));
        }
        for (String name : List.of("called", "drained", "moved", "protected")) {
            assertEquals("started\nended on n2", n2.run("cat /srv/off/" + name + ".out"));
            assertEquals("HUP\nTERM", n2.run("sort -u /srv/off/" + name + ".signals"), "signals of the caller");
        }
    }

    /**
     * Starts a job and returns its id. In a shutdown, the caller's unit gets SIGTERM and SIGHUP like a login session.
     * The unit stops before the runtime, so the runtime sees these signals.
     */
    private static String startInUnit(Machine machine, String name, String home) {
        return machine.run("""
                cd /srv/off
                cat >NAME.sh <<'END'
                trap 'echo TERM >>NAME.signals' TERM; trap 'echo HUP >>NAME.signals' HUP
                fulcrum run --home HOME -- sh -c 'echo started; echo $FULCRUM_JOB >NAME.id
                  until [ -e go ]; do sleep 0.1; done; echo ended on $(hostname); exit 7' >>NAME.out 2>&1 &
                until [ "$(sort -u NAME.signals | wc -l)" = 2 ]; do sleep 0.1; done; sleep 1
                END
                install -o alice /dev/null NAME.signals
                systemd-run -q --same-dir --uid=alice -p After=fulcrum.service -p SendSIGHUP=yes -p TimeoutStopSec=2 bash NAME.sh
                until [ -s NAME.id ]; do sleep 0.1; done; cat NAME.id""".replace("NAME", name).replace("HOME", home));
    }

    /** The runtime has this flag itself, but a job would lose it. */
    @Test
    void callerWithNoNewPrivsStartsItsJobAtHome() {
        String output =
                n1.run("cd /srv; runuser -u alice -- setpriv --no-new-privs fulcrum run --home best hostname 2>&1");
        assertTrue(output.contains("no_new_privs") && output.endsWith("\nn1"), output);
    }

    private void restartAtOnce(List<Machine> restarting) {
        List<Process> restarts = restarting.stream()
                .map(machine -> lab.startCommand(machine.name(), "systemctl", "restart", "fulcrum"))
                .toList();
        restarts.forEach(restart -> Lab.awaitResult(restart, TIMEOUT).requireSuccess());
    }

    private Echo start(Machine home, String flags) throws IOException {
        return Echo.of(lab.startCommand(
                home.name(), "runuser", "alice", "-c", "cd /srv; fulcrum run " + flags + " -- " + Echo.COMMAND));
    }

    private Echo startAway(Machine home, Machine host) throws IOException {
        Echo program = start(home, "--no-auto");
        lab.fulcrum(home.name(), "migrate", program.pid(), host.name()).requireSuccess();
        program.assertAnswers();
        return program;
    }
}
