package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.fulcrum.lab.Lab.CommandResult;
import org.fulcrum.lab.mpi.MpiLab;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Upgrades three real nodes of the previous release, one by one, while programs and jobs run. Security is on. The test
 * builds that release from the history of the clone.
 */
@SecondTier
@Tag("lab")
@Tag("runtime.cluster")
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UpgradeTest {
    private static final String OLD_RELEASE = "0.4";
    private static final String OLD_VERSIONS = OLD_RELEASE + " (protocol 3)";
    private static final String NEW_VERSIONS = NodeRelease.CURRENT.describe();
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    /** Programs that stay away from home under the old release. */
    private static final List<String> PROGRAMS = List.of("xz", "gzip", "perl", "bc", "threads", "vectors");

    private final Lab lab = Lab.up("t-upgrade", NODES.size(), Map.of(), List.of("n1: stop.own=stay"));

    /** An old release refuses the keys that it does not know. */
    private void startRelease(String number) throws IOException {
        String commit = Checkout.run("packaging/release-commit.sh", number);
        Path oldRelease = Path.of(Checkout.run("testing/lab/old-release.sh", commit, System.getProperty("java.home")));
        String oldKeys = Files.readString(
                Path.of(Checkout.run("find", oldRelease.resolve("runtime").toString(), "-name", "ConfigKeys.java")));
        for (String node : NODES) {
            Path config = stop(node).configFile();
            Files.write(
                    config,
                    Files.readAllLines(config).stream()
                            .filter(line -> oldKeys.contains('"' + line.split("=", 2)[0] + '"'))
                            .toList());
        }
        lab.exec(
                        "n1",
                        "sh",
                        "-c",
                        "cd $0/native-btl/target/native && cp -r fulcrum-run fulcrum-mpirun openmpi $1/bin",
                        oldRelease.toString(),
                        lab.stateDirectory().toString())
                .requireSuccess();
        lab.exec(
                        "n1",
                        "sh",
                        "-c",
                        "rm -f $0/checkpoints/*/.fulcrum-store-1; find $0 -name marked-store -delete",
                        lab.stateDirectory().toString())
                .requireSuccess();
        for (int i = 0; i < NODES.size(); i++) {
            new NodeRuntime(lab, NODES.get(i))
                    .startWith(oldRelease + "/fulcrum", NODES.subList(0, i + 1).toArray(String[]::new));
        }
    }

    @AfterEach
    void down() {
        lab.close();
    }

    private NodeRuntime stop(String node) {
        NodeRuntime runtime = new NodeRuntime(lab, node);
        runtime.terminate();
        runtime.awaitEnd();
        return runtime;
    }

    private void upgrade(String node) {
        stop(node).start(NODES.toArray(String[]::new));
    }

    @Test
    void newHomeNodeTakesOverProgramsOnOldHosts() throws IOException {
        startRelease(OLD_RELEASE);
        LabNode home = LabNode.of(lab, "n1");
        Programs.installInputs(home, 40_000_000, 5_000_000);
        Map<ProgramRun, Programs.Program> runs = new LinkedHashMap<>();
        for (String name : PROGRAMS) {
            Programs.Program program = Programs.byName(name);
            runs.put(new ProgramRun(lab, home, name + "-moved", program.script(), program.start()), program);
        }
        runs.keySet()
                .forEach(run -> lab.fulcrum("n1", "migrate", String.valueOf(run.pid(TIMEOUT)), "n2")
                        .requireSuccess());
        upgrade("n1");

        Waits.until(
                "the new runtime serves all programs",
                Duration.ofMinutes(1),
                () -> reconnections() == PROGRAMS.size(),
                () -> NodeRuntime.logLines(lab, "n1"));
        runs.forEach((run, program) -> assertEquals(
                Optional.empty(),
                run.finish()
                        .differenceFrom(new ProgramRun(
                                        lab,
                                        home,
                                        program.name() + "-alone",
                                        program.script(),
                                        ProgramRun.Start.UNMANAGED)
                                .finish()),
                program.name()));
    }

    private long reconnections() {
        return NodeRuntime.logLines(lab, "n1").stream()
                .filter(line -> line.contains("reconnected to the body on n2"))
                .count();
    }

    @Test
    void movedJobsKeepTheirCallersAndCrossReleases() throws IOException {
        startRelease(OLD_RELEASE);
        CalledJob ofNewCaller = new CalledJob("n1", "first");
        CalledJob ofOldCaller = new CalledJob("n3", "second");
        CalledJob crossing = new CalledJob("n1", "third");
        CalledJob movingAgain = new CalledJob("n1", "fourth");
        movingAgain.migrate("n2").requireSuccess();
        ofNewCaller.migrate("n2").requireSuccess();
        ofOldCaller.migrate("n2").requireSuccess();

        upgrade("n1");
        for (String node : List.of("n2", "n1", "n3")) {
            crossing.migrate(node).requireSuccess();
        }
        ofNewCaller.assertEndsOn("n2");

        upgrade("n2");
        ofOldCaller.assertEndsOn("n2");
        movingAgain.migrate("n1").requireSuccess();
        movingAgain.assertEndsOn("n1");
        crossing.assertEndsOn("n3");
    }

    /** Each release that can store jobs stays in this list. */
    @ParameterizedTest
    @ValueSource(strings = {"0.3", "0.4"})
    void storedAndProtectedJobsOfAnOldReleaseContinue(String release) throws IOException {
        startRelease(release);
        StepJob stored = new StepJob("n3", "");
        StepJob running = new StepJob("n1", "--protect 10h");
        StepJob crashing = new StepJob("n2", "--protect 10h");
        StepJob leftBehind = new StepJob("n1", "");
        List<StepJob> jobs = List.of(stored, leftBehind, running, crashing);
        for (StepJob job : jobs) {
            job.step(1);
        }
        running.order("checkpoint");
        crashing.order("checkpoint");
        for (StepJob job : jobs) {
            job.step(2);
        }
        stored.order("hibernate");

        upgrade("n3");
        if (release.equals(OLD_RELEASE)) { // a node of an older release takes no requests
            leftBehind.order("hibernate");
        }
        upgrade("n1");
        leftBehind.order("hibernate");
        upgrade("n2");
        leftBehind.order("resume");
        leftBehind.assertRanOnce("1 2 3");
        stored.order("resume");
        stored.assertRanOnce("1 2 3");
        running.order("checkpoint");
        running.step(3);
        for (String node : List.of("n2", "n1")) {
            lab.off(node);
        }

        crashing.assertRanOnce("1 2 2 3");
        running.assertRanOnce("1 2 3 3");
    }

    /** The first part of each job waits for the second one, which makes the steps. */
    @ParameterizedTest
    @ValueSource(strings = "0.4")
    void storedAndProtectedMultiNodeJobsOfAnOldReleaseContinue(String release) throws IOException {
        startRelease(release);
        StepJob stored = new StepJob("n3", "--nodes n1,n2");
        StepJob running = new StepJob("n3", "--nodes n1,n2 --protect 10h");
        StepJob crashing = new StepJob("n3", "--nodes n1,n2 --protect 10h");
        List<StepJob> jobs = List.of(stored, running, crashing);
        for (StepJob job : jobs) {
            job.step(1);
        }
        running.order("checkpoint");
        crashing.order("checkpoint");
        for (StepJob job : jobs) {
            job.step(2);
        }
        stored.order("hibernate");

        upgrade("n2");
        running.order("checkpoint");
        upgrade("n1");
        upgrade("n3");
        stored.order("resume");
        stored.assertRanOnce("1 2 3");
        running.order("checkpoint");
        running.step(3);
        lab.off("n2");

        crashing.assertRanOnce("1 2 2 3");
        running.assertRanOnce("1 2 3 3");
    }

    /**
     * A job whose steps append, overwrite, replace, create and remove files. No rollback changes its file
     * {@code steps}.
     */
    private final class StepJob {
        private static final int MAX_STARTS = 5;
        private static final String SCRIPT = """
    set -e; echo $FULCRUM_JOB >id; echo 0 | tee sum >last; touch input{1,2,3}
    for i in 1 2 3; do
      until [ -e go$i ]; do sleep 0.1; done
      echo $(($(<sum) + i)) >next; mv next sum; mkdir step$i; rm input$i
      echo $(<last); echo $i >last; echo -n "$i " >>steps
    done
    until [ -e go ]; do sleep 0.1; done
    """;

        private final Path directory = Files.createTempDirectory(lab.stateDirectory(), "job");

        StepJob(String home, String ownOptions) throws IOException {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
            String options = ownOptions + (ownOptions.contains("--protect") ? " --protect-except steps" : "");
            Files.writeString(directory.resolve("steps.sh"), SCRIPT);
            String command =
                    options.contains("--nodes") ? "ssh n2 \"cd $PWD; FULCRUM_JOB=$FULCRUM_JOB bash steps.sh\"" : SCRIPT;
            start(home, options, command);
            for (int attempt = 1; attempt < MAX_STARTS && hasMissedItsPart(); attempt++) {
                Files.delete(directory.resolve("out"));
                start(home, options, command);
            }
        }

        /** On a busy machine, a node of release 0.4 can miss the pid of a new part. It then refuses the job. */
        private boolean hasMissedItsPart() {
            Path id = directory.resolve("id");
            Waits.until(
                    "the job starts",
                    Duration.ofMinutes(2),
                    () -> Files.exists(id) || text("out").contains("before it took the connection"),
                    () -> text("out"));
            return !Files.exists(id);
        }

        private void start(String home, String options, String command) {
            lab.exec(
                            home,
                            "setpriv",
                            "--reuid=nobody",
                            "--regid=nogroup",
                            "--clear-groups",
                            "env",
                            "-C",
                            directory.toString(),
                            "HOME=/nonexistent", // otherwise, a remote bash fails to read root's .bashrc
                            "bash",
                            "-c",
                            "touch steps out; exec setsid -f fulcrum run " + options
                                    + " -- bash -c \"$0\" </dev/null >>out 2>&1",
                            command)
                    .requireSuccess();
        }

        private String text(String name) {
            try {
                return Files.readString(directory.resolve(name)).strip();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void step(int number) throws IOException {
            Files.writeString(directory.resolve("go" + number), "");
            Waits.until(
                    "step " + number,
                    Duration.ofMinutes(2),
                    () -> text("steps").endsWith(Integer.toString(number)),
                    () -> text("out") + lab.fulcrum("n3", "events").text());
        }

        void order(String verb) {
            lab.exec("n3", Duration.ofMinutes(2), "fulcrum", verb, text("id")).requireSuccess();
        }

        void assertRanOnce(String steps) throws IOException {
            step(3);
            Files.createFile(directory.resolve("go"));
            order("wait");
            assertEquals(List.of("0\n1\n2", "6", steps), List.of(text("out"), text("sum"), text("steps")));
        }
    }

    /** A job that needs its first home for a signal, its output, a scratch file and its status. */
    private final class CalledJob {
        private static final String SCRIPT = """
            trap 'hostname | tee -a /tmp/$0; exit 7' USR1
            echo before >/tmp/$0
            echo $FULCRUM_JOB $$
            while sleep 0.1; do :; done
            """;

        private final String firstHome;
        private final String name;
        private final Process caller;
        private final String id;
        private final String pid;

        CalledJob(String firstHome, String name) throws IOException {
            this.firstHome = firstHome;
            this.name = name;
            caller = lab.startCommand(
                    firstHome,
                    "setpriv",
                    "--reuid=nobody",
                    "--regid=nogroup",
                    "--clear-groups",
                    "env",
                    "-C",
                    "/",
                    "fulcrum",
                    "run",
                    "--",
                    "bash",
                    "-c",
                    SCRIPT,
                    name);
            String[] words =
                    Objects.requireNonNull(caller.inputReader().readLine()).split(" ", 2);
            id = words[0];
            pid = words[1];
        }

        CommandResult migrate(String node) {
            return lab.fulcrum("n1", "migrate", "--job", id, node);
        }

        void assertEndsOn(String home) throws IOException {
            lab.exec(firstHome, "kill", "-USR1", pid).requireSuccess();

            assertEquals(home, caller.inputReader().readLine());
            assertEquals(7, Lab.awaitResult(caller, TIMEOUT).status());
            assertEquals(
                    "before\n" + home + "\n",
                    lab.exec(firstHome, "cat", "/tmp/" + name).requireSuccess());
        }
    }

    @Test
    void mpiJobRunsWhileAllNodesAreUpgraded() throws IOException {
        startRelease(OLD_RELEASE);
        MpiLab mpi = MpiLab.on(lab);
        MpiJob job = new MpiJob(
                lab,
                TIMEOUT,
                "exchange",
                List.of("--host", "n1,n2,n3", "-n", "3", mpi.path("exchange"), "--messages", MpiLab.MANY_MESSAGES));
        mpi.until(
                "all ranks exchange messages",
                () -> job.ranks().stream()
                                .filter(r -> r.get("cpuSeconds").getAsDouble() > 1)
                                .count()
                        == 3);
        Map<String, String> rankOf = job.ranks().stream()
                .collect(Collectors.toMap(
                        r -> r.get("home").getAsString(), r -> r.get("home").getAsString() + ":" + r.get("pid")));
        String first = Objects.requireNonNull(rankOf.get("n1"));
        String second = Objects.requireNonNull(rankOf.get("n2"));
        lab.fulcrum("n1", "migrate", first, "n2").requireSuccess();

        upgrade("n1");
        mpi.until("the new runtime serves the first rank", () -> reconnections() == 1);
        assertShowsMixedReleases();
        lab.fulcrum("n1", "migrate", first, "n3").requireSuccess();
        lab.fulcrum("n1", "migrate", first, "home").requireSuccess();
        lab.fulcrum("n2", "migrate", second, "n1").requireSuccess();
        lab.fulcrum("n1", "migrate", second, "n3").requireSuccess();
        assertObeys("n2", "n1", second, 2);
        assertObeys("n1", "n2", first, 4);
        assertTrue(mpi.startJob(NODES, "/ep", List.of("--host", "n1,n2", "-n", "2", mpi.path("ep"), "--size", "S"))
                .end()
                .requireSuccess()
                .contains("verified=yes"));

        upgrade("n3");
        lab.fulcrum("n2", "migrate", first, "n3").requireSuccess();
        upgrade("n2");
        assertFalse(lab.fulcrum("n1", "nodes").requireSuccess().contains("mixed releases"));
        job.moveRandomly(TestRun.seed(), 6);
        MpiLab.assertFinishesCorrectly(job, 3);
    }

    /** Only n1 has the new release. */
    private void assertShowsMixedReleases() {
        String mix = "mixed releases: " + OLD_VERSIONS + " on n2, n3; " + NEW_VERSIONS + " on n1";
        String nodes = lab.fulcrum("n1", "nodes").requireSuccess();
        assertTrue(nodes.contains(mix), nodes);
        String config = new NodeRuntime(lab, "n1").configFile().toString();
        String report = lab.exec("n1", "fulcrum", "doctor", "--config", config).requireSuccess();
        assertTrue(report.contains(mix) && report.contains("n2 has the same key"), report);
    }

    /** Gives each kind of order on one node, for another node and one of its processes. */
    private void assertObeys(String node, String origin, String process, int aggressiveness) {
        lab.fulcrum(origin, "class", process, "urgent").requireSuccess();
        lab.fulcrum(origin, "explain", process, origin).requireSuccess();
        lab.fulcrum(origin, "drain", node, "--plan").requireSuccess();
        assertTrue(lab.fulcrum(origin, "cordon", node, "--reason", "new disk of " + node)
                .requireSuccess()
                .contains("new disk"));
        lab.fulcrum(origin, "undrain", node).requireSuccess();
        Waits.until(
                "the events of the other node arrive",
                Duration.ofMinutes(1),
                () -> lab.fulcrum(origin, "events").requireSuccess().contains("new disk of " + node));
        lab.fulcrum(origin, "policy", "aggressiveness=" + aggressiveness).requireSuccess();
        Waits.until(
                "the policy arrives",
                Duration.ofMinutes(1),
                () -> lab.json(node, "policy")
                                .getAsJsonObject()
                                .get("aggressiveness")
                                .getAsInt()
                        == aggressiveness);
    }
}
