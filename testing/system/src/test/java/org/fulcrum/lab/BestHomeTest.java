package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * Starts jobs with {@code fulcrum run --home best}. The nodes n1 and n3 are cordoned, so n2 is the best node whatever
 * the load is. The node n3 has {@code run.home=best}, and the default of {@code run.accept}.
 */
@Tag("lab")
@Tag("runtime.remotestart")
@Tag("native-btl.job")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BestHomeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String RUN = "fulcrum run --home best --";
    private static final String AS_USER = "setpriv --reuid=65534 --regid=65534 --clear-groups ";

    private final Lab lab = Lab.up("t-best-home", 3, Map.of(), List.of("n3: run.home=best", "n3: run.accept=users"));
    private final Path shared = lab.stateDirectory().resolve("shared files");

    @BeforeAll
    void prepare() {
        lab.exec("n1", "mkdir", "-m", "777", shared.toString()).requireSuccess();
        OpenNodes.openOnly(lab, "n2");
    }

    @AfterAll
    void down() {
        lab.close();
    }

    /** Returns a command that runs a script in the shared directory. {@code $RUN} starts a job. */
    private String[] command(String script) {
        return new String[] {"env", "--default-signal", "-C", shared.toString(), "RUN=" + RUN, "bash", "-c", script};
    }

    private String output(String script) {
        Lab.CommandResult result = lab.exec("n1", command(script));
        assertEquals("", result.errors());
        return result.requireSuccess().strip();
    }

    @Test
    void jobHasTheRightsAndSettingsOfTheCaller() throws IOException {
        Files.writeString(shared.resolve("settings.sh"), """
                hostname; id; nice; umask; pwd; cat /proc/self/limits; grep -E 'Sig(Ign|Blk)|Cap(Eff|Prm)' /proc/self/status
                printf '[%s]' "$ODD" "$@" | od -c; ls /proc/self/fd
                """);
        String script = """
                umask 027; ulimit -n 77; ulimit -S -t 500; trap '' USR2; export ODD=$'a\\nb \\xff"'
                nice -n 3 setpriv --reuid=65534 --regid=100 --groups=5,4000000000 %s sh settings.sh '' 'a b' --home
                """;
        assertEquals(output(script.formatted("")).replaceFirst("n1", "n2"), output(script.formatted(RUN)));
    }

    @Test
    void pipesCarryAllBytesAndTheStatusArrives() {
        assertEquals(output("seq 2000000 | cksum"), output("seq 2000000 | $RUN cat | cksum"));
        Lab.CommandResult result = lab.exec("n1", command("$RUN sh -c 'hostname; echo error >&2; exit 42'"));
        assertEquals(List.of(42, "n2\n", "error\n"), List.of(result.status(), result.text(), result.errors()));
        assertEquals("1\n2\n3", output("$RUN sh -c 'echo 1; echo 2 >&2; echo 3' 2>&1 <&-"));
        assertEquals("y\n141", output("$RUN yes | head -n 1; echo ${PIPESTATUS[0]}"));
        assertEquals("late", output("$RUN sh -c '(sleep 0.3; echo late) &'"));
    }

    @Test
    void environmentAndOutputAreEncrypted() throws Exception {
        String script = "WORD=CONFIDENTIAL $RUN sh -c 'hostname; yes $WORD | head -n 100000' | uniq";
        String packets = BridgeCapture.during(lab, () -> assertEquals("n2\nCONFIDENTIAL", output(script)));
        assertTrue(packets.length() > 1_000_000, "the output has not crossed the bridge");
        assertFalse(packets.contains("CONFIDENTIAL"));
    }

    /** The number of a ticket is visible in the network. A proxy of the local socket replaces the rest, the key. */
    @Test
    void ticketWithoutItsKeyStartsNoJob() throws IOException {
        Files.writeString(shared.resolve("wrong-key.py"), """
                import os, re, socket, subprocess, sys
                proxy, node = socket.socket(socket.AF_UNIX), socket.socket(socket.AF_UNIX)
                proxy.bind('/tmp/proxy.sock')
                proxy.listen()
                job = subprocess.Popen(sys.argv[1:], env=dict(os.environ, FULCRUM_SOCKET='/tmp/proxy.sock'))
                caller = proxy.accept()[0]
                proxy.close()
                node.connect('/run/fulcrum/fulcrum.sock')
                node.sendall(re.sub(b'"pid":[0-9]+', b'"pid":%d' % os.getpid(), caller.makefile('rb').readline()))
                caller.sendall(re.sub(b'[0-9a-f]{32}"', b'0' * 32 + b'"', node.makefile('rb').readline()))
                job.wait()
                """);
        Lab.CommandResult result = lab.exec("n1", command("python3 wrong-key.py $RUN hostname"));
        assertTrue(result.errors().contains("n2 has not taken the job: Key was rejected"), result.errors());
        assertEquals("", result.text());
    }

    @Test
    void outputThatCannotBeWrittenIsAnError() {
        Lab.CommandResult result = lab.exec("n1", command("LC_ALL=C $RUN echo lost >/dev/full"));
        assertEquals(74, result.status());
        assertTrue(result.errors().contains("No space left on device"), result.errors());
    }

    @Test
    void onlyFilesThatBothNodesSeeAreReopened() {
        assertEquals(
                shared + "/in\n" + shared + "/out",
                output("touch in; $RUN readlink /proc/self/fd/{0,1} <in >out; cat out"));
        lab.exec("n2", "touch", "/tmp/out").requireSuccess();
        assertEquals("n2", output("$RUN hostname >/tmp/out; cat /tmp/out"));
        assertEquals("", lab.exec("n2", "cat", "/tmp/out").requireSuccess());
    }

    @Test
    void jobsThatShareAFileOffsetLoseNothing() {
        assertEquals("a\nn2\nb", output("{ echo a; $RUN hostname; echo b; } >log; cat log"));
        assertEquals("6006", output("for i in {1..6}; do $RUN seq 1000 & echo $i; done >log; wait; wc -l <log"));
        for (String list : List.of("list", "/tmp/list")) {
            assertEquals(
                    "1 2\n3 4",
                    output("seq 4 >%s; while read a; do $RUN sh -c 'read b; echo $0 $b' $a; done <%s"
                            .formatted(list, list)));
        }
    }

    @SecondTier
    @Test
    void scriptWritesToTheLogWhileTheJobAndItsChildWrite() {
        assertEquals("job\ntrap\nend\nscript\nchild", output("""
                mkfifo step last; await() { until grep -q $1 order; do sleep 0.02; done; }
                bash -c 'trap "echo trap" USR1
                    $RUN sh -c "echo job; read x <step; (read x <last; echo child) & echo end" & wait; wait
                    echo script' >order &
                touch order; await job; kill -USR1 $!; await trap; echo >step; wait; echo >last; await child; cat order
                """));
    }

    @Test
    void writesOfSeveralJobsAreNotTorn() {
        String jobs = """
                jobs4() { for c in a b c d; do $RUN perl -e "syswrite STDOUT, '$c' x $1 . chr $2 for 1..$3" & done; wait; }
                """;
        assertEquals("4", output(jobs + "jobs4 99 0 10000 | sort -zu | tr -dc '\\0' | wc -c"));
        assertEquals("4", output(jobs + "jobs4 9999 10 200 >long; sort -u long | wc -l"));
    }

    @SecondTier
    @Test
    void otherEndOfAPipeNoticesThatTheJobHasClosedIt() {
        assertEquals("n2\nend", output("""
                mkfifo closed; $RUN sh -c 'hostname; exec >&-; read x <closed' | { cat; echo end; echo >closed; }
                """));
        assertEquals("141", output("{ yes; echo $? >closed; } | $RUN sh -c 'exec <&-; cat closed'"));
    }

    @SecondTier
    @Test
    void jobLeadsAGroupOnlyIfItsLauncherDoes() {
        String leads = "$RUN perl -e 'print getpgrp == $$ ? 1 : 0'";
        assertEquals("01", output(leads + "; setsid -w " + leads));
    }

    @SecondTier
    @Test
    void signalReachesTheChildrenOnlyIfItWasSentToTheGroup() {
        String script = """
                rm -f up; mkfifo up; set -m
                $RUN bash -c 'trap : TERM; sh -c "echo >up; sleep 1"; echo $?' 2>/dev/null &
                set +m; read <up; kill -- %s$!; wait
                """;
        assertEquals("0", output(script.formatted("")));
        assertEquals("143", output(script.replace("sleep 1", "exec sleep 60").formatted("-")));
    }

    @Test
    void jobStartsHereWithTheReasonIfItCannotStartThere() {
        assertStartsHere(
                "cd /tmp; $RUN hostname; ls -A | grep '^.fulcrum-' || true", "/tmp is not the same directory on n2");
        assertStartsHere(
                "mkdir /tmp/own; cd /tmp/own; $RUN hostname", "cannot enter the working directory /tmp/own on n2");
        assertStartsHere("cp /bin/hostname /tmp; $RUN /tmp/hostname", "n2 has no program /tmp/hostname");
        assertStartsHere("$RUN cat <(hostname)", "descriptor 63 cannot reach n2");
        assertStartsHere("unshare --map-root-user $RUN hostname", "user namespace");
        assertEquals(127, lab.exec("n1", command("$RUN no-such-program")).status());
        assertEquals(2, lab.exec("n1", "fulcrum", "run", "--home", "n2", "true").status());
    }

    /** The user cannot read the directory. So, as on NFS, a lock on the directory proves nothing, and a file must. */
    @Test
    void proofOfTheWorkingDirectoryCreatesNoFileInIt() {
        assertEquals(
                "n2\n7",
                output("mkdir -m 333 quiet; cd quiet; touch -d @7 .; " + AS_USER + "$RUN hostname; stat -c %Y ."));
    }

    @Test
    void proofOfAParentDoesNotCoverAMountOfTheOtherNode() {
        assertEquals("", output("mkdir -m 333 covered other"));
        lab.exec("n2", "mount", "--bind", shared + "/other", shared + "/covered")
                .requireSuccess();
        assertStartsHere("cd covered; " + AS_USER + "$RUN hostname", "covered is not the same directory on n2");
        lab.exec("n2", "umount", shared + "/covered").requireSuccess();
        lab.exec("n2", "mount", "--bind", shared + "/covered", shared + "/covered")
                .requireSuccess();
        assertEquals("n2", output("cd covered; " + AS_USER + "$RUN hostname"));
    }

    private void assertStartsHere(String script, String reason) {
        Lab.CommandResult result = lab.exec("n1", command(script));
        assertEquals("n1\n", result.requireSuccess());
        assertTrue(result.errors().contains(reason), result.errors());
    }

    @Test
    void nodeAcceptsJobsOfRootOnlyIfConfigured() {
        OpenNodes.openOnly(lab, "n3");
        try {
            assertStartsHere("$RUN hostname", "n3 starts jobs of root only with run.accept=all");
            assertEquals("n3", output("setpriv --reuid=65534 --regid=65534 --clear-groups $RUN hostname"));
        } finally {
            OpenNodes.openOnly(lab, "n2");
        }
    }

    @Test
    void configuredDefaultDoesNotApplyToRanksOrOtherPlacements() {
        String script =
                "for o in -- --home=here --no-auto; do fulcrum run $o hostname; done; PMIX_RANK=0 fulcrum run hostname";
        assertEquals("n2\nn3\nn3\nn3\n", lab.exec("n3", command(script)).requireSuccess());
    }

    @Test
    void signalsReachTheJobWhileNobodyReadsItsOutput() {
        assertEquals("n2\n9", output("""
                mkfifo full; sleep 170 <full >/dev/null 2>&1 & reader=$!
                $RUN sh -c 'trap "hostname >got; exit 9" USR1; yes & touch ready; wait' >full &
                until [ -e ready ]; do sleep 0.05; done; kill -USR1 $!
                until [ -s got ]; do sleep 0.05; done; cat got; kill $reader; wait $!; echo $?
                """));
    }

    @Test
    void killingTheLauncherKillsTheJobWithItsChildren() throws IOException {
        Process job = lab.startCommand("n1", command("echo $$; exec $RUN sh -c 'sleep 4711 & wait'"));
        BooleanSupplier childRuns =
                () -> lab.exec("n2", "pgrep", "-fx", "sleep 4711").status() == 0;
        Waits.until("the child runs", TIMEOUT, childRuns);
        lab.exec("n1", "kill", "-9", job.inputReader().readLine()).requireSuccess();
        Waits.until("the child has ended", TIMEOUT, () -> !childRuns.getAsBoolean());
    }

    @Test
    void terminalStopsResumesAndInterruptsTheJob() throws IOException {
        try (Terminal terminal = new Terminal(lab, "n1")) {
            terminal.type("cd /; " + RUN + " sh -c 'echo on-$(hostname); exec sed -u s/ping/pong/'\n");
            assertEquals("2", terminal.awaitText("on-n"));
            terminal.type("\032");
            terminal.awaitText("Stopped");
            assertEquals(
                    0,
                    lab.exec("n2", "pgrep", "--runstates", "T", "-x", "sed|sh").status());
            terminal.type("fg\nping 1\n");
            assertEquals("1", terminal.awaitText("pong "));
            terminal.type("\003");
            Waits.until(
                    "the launcher has ended",
                    TIMEOUT,
                    () -> lab.exec("n1", "pgrep", "fulcrum-run").status() != 0);
            terminal.type("echo status $(($? + 1000))\n");
            assertEquals("130", terminal.awaitText("status 1"));
        }
    }

    @SecondTier
    @Test
    void jobSurvivesBothRuntimesIsListedAndMoves() throws IOException, InterruptedException {
        Process job =
                lab.startCommand("n1", command("echo $$; exec $RUN sh -c 'echo $$; read line; echo $line; exit 7'"));
        String launcher = job.inputReader().readLine();
        String pid = job.inputReader().readLine();
        for (String node : List.of("n1", "n2")) {
            NodeRuntime runtime = new NodeRuntime(lab, node);
            runtime.kill();
            runtime.awaitEnd();
            runtime.start("n1", "n2", "n3");
        }
        Waits.until(
                "n1 lists the job",
                TIMEOUT,
                () -> lab.json("n1", "ps").getAsJsonArray().asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .anyMatch(p -> p.get("home").getAsString().equals("n2")
                                && p.get("pid").getAsString().equals(pid)));
        OpenNodes.openOnly(lab, "n3");
        try {
            Waits.until(
                    "the job can move",
                    TIMEOUT,
                    () -> lab.fulcrum("n1", "explain", launcher, "n3").status() == 0);
            assertTrue(lab.fulcrum("n1", "migrate", launcher, "n3")
                    .requireSuccess()
                    .contains("from n2 to n3"));
        } finally {
            OpenNodes.openOnly(lab, "n2");
        }
        job.outputWriter().append("still here\n").close();
        assertEquals("still here", job.inputReader().readLine());
        assertEquals(7, job.waitFor());
    }
}
