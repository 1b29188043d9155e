package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.fulcrum.lab.Lab.CommandResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Upgrades three real nodes of release 1b1cbce, one by one, while programs and an MPI job run. The check builds that
 * release from the history of the clone. So only {@code ./fulcrum test --upgrade} runs it.
 */
@Tag("lab")
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UpgradeCheck {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    /** Programs that stay away from home under release 1b1cbce. */
    private static final List<String> PROGRAMS = List.of("xz", "gzip", "perl", "bc", "threads", "vectors");

    private final Path oldRelease;
    private final Lab lab;

    UpgradeCheck() throws IOException {
        String script = System.getProperty("fulcrum.test.repository") + "/packaging/lab/old-release.sh";
        Process build = new ProcessBuilder(script, "1b1cbce", System.getProperty("java.home")).start();
        oldRelease = Path.of(Lab.awaitResult(build, TIMEOUT).requireSuccess().strip());
        lab = Lab.up("t-upgrade", NODES.size(), Map.of(), List.of("n1: stop.own=stay"));
    }

    @BeforeEach
    void startOldRelease() throws IOException {
        for (String node : NODES) {
            NodeRuntime runtime = stop(node);
            // The old release executes programs in its run directory.
            lab.exec(node, "mount", "-o", "remount,exec", "/run/fulcrum").requireSuccess();
            Files.writeString(
                    runtime.configFile(),
                    Files.readString(runtime.configFile()).replaceAll("(run.accept|cluster.key|tls.sites)=.*", ""));
        }
        lab.exec(
                        "n1",
                        "sh",
                        "-c",
                        "cd $0/native-btl/target/native && cp -r fulcrum-run fulcrum-mpirun openmpi $1/bin",
                        oldRelease.toString(),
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

    private static void startNewRelease(NodeRuntime runtime) throws IOException {
        Files.writeString(runtime.configFile(), "security=off\n", StandardOpenOption.APPEND);
        runtime.start(NODES.toArray(String[]::new));
    }

    @Test
    void newHomeNodeTakesOverProgramsOnOldHosts() throws IOException {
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
        NodeRuntime runtime = stop("n1");

        Files.writeString(
                runtime.configFile(),
                "cluster.key=" + runtime.configFile().resolveSibling("cluster.key") + "\n",
                StandardOpenOption.APPEND);
        assertFails(
                "start this node with security=off",
                lab.exec(
                        "n1",
                        "fulcrum",
                        "node",
                        "--config",
                        runtime.configFile().toString()));
        startNewRelease(runtime);

        Waits.until(
                "all are at home",
                Duration.ofMinutes(1),
                () -> home.processes().stream()
                        .allMatch(p -> p.get("residency").getAsString().equals("AT_HOME")),
                () -> NodeRuntime.logLines(lab, "n1"));
        assertEquals(
                PROGRAMS.size(),
                NodeRuntime.logLines(lab, "n1").stream()
                        .filter(line -> line.contains("reconnected to the body on n2"))
                        .count());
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

    @Test
    void mpiJobRunsWhileAllNodesAreUpgraded() throws IOException {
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

        startNewRelease(stop("n1"));
        mpi.until(
                "the first rank is at home",
                () -> job.ranks().stream()
                        .allMatch(r -> r.get("residency").getAsString().equals("AT_HOME")));
        assertFails("n2 runs release 1b1cbce", lab.fulcrum("n1", "migrate", first, "n2"));
        assertFails("n2 runs release 1b1cbce", lab.fulcrum("n2", "migrate", second, "n1"));
        lab.fulcrum("n1", "migrate", second, "n3").requireSuccess();
        assertObeys("n2", "n1", second, 2);
        assertObeys("n1", "n2", first, 4);
        assertTrue(mpi.startJob(NODES, "/ep", List.of("--host", "n1,n2", "-n", "2", mpi.path("ep"), "--size", "S"))
                .end()
                .requireSuccess()
                .contains("verified=yes"));

        startNewRelease(stop("n3"));
        lab.fulcrum("n2", "migrate", first, "n3").requireSuccess();
        startNewRelease(stop("n2"));
        job.moveRandomly(1, 6);
        MpiLab.assertFinishesCorrectly(job, 3);
    }

    /** Gives each kind of order on one node, for another node and one of its processes. */
    private void assertObeys(String node, String origin, String process, int aggressiveness) {
        lab.fulcrum(origin, "class", process, "urgent").requireSuccess();
        assertFails("runs release 1b1cbce", lab.fulcrum(origin, "explain", process, origin));
        lab.fulcrum(origin, "drain", node, "--plan").requireSuccess();
        assertTrue(lab.fulcrum(origin, "cordon", node, "--reason", "new disk")
                .requireSuccess()
                .contains("new disk"));
        lab.fulcrum(origin, "undrain", node).requireSuccess();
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

    private static void assertFails(String reason, CommandResult result) {
        String text = result.text() + result.errors();
        assertEquals(1, result.status(), text);
        assertTrue(text.contains(reason), text);
    }
}
