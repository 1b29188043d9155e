package org.fulcrum.lab.slurm;

import static org.fulcrum.lab.slurm.BatchJob.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Compares the answers of {@code fulcrum survey} with real migrations, hibernations and checkpoints. */
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SecondTier
class SlurmSurveyTest extends SlurmSite {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final String WAIT = "touch ready; sleep 900";

    /** Only n1 has this directory. */
    private static final String DISK = "/run/fulcrum/disk";

    /**
     * A kind of job.
     *
     * @param answers whether the job can migrate, hibernate and be protected
     * @param cause a part of the reason that both the survey and a refused migration must give
     */
    private record Sample(String name, String answers, String cause, String options, String script) {
        static Sample movable(String name, String script) {
            return new Sample(name, "yes yes yes", "", "", script);
        }

        static Sample blocked(String name, String cause, String script) {
            return new Sample(name, "no no no", cause, "", script);
        }
    }

    /** The blocked jobs come first, so that the multi-node job has left n2 before the migrations. */
    private static final List<Sample> SAMPLES = List.of(
            new Sample("two nodes", "no no unknown", "no job network", "-N 2", WAIT),
            new Sample("running srun", "no no unknown", "has a running srun", "", "srun sh -c '" + WAIT + "'"),
            new Sample(
                    "connection",
                    "no no yes",
                    "FULCRUM_RESET=127.0.0.1:7911",
                    "",
                    "exec 5<>/dev/tcp/127.0.0.1/7911; " + WAIT),
            Sample.blocked("local file", "exists only on this node", "exec 5>" + DISK + "/$$; " + WAIT),
            Sample.blocked("local TMPDIR", "its TMPDIR", "export TMPDIR=" + DISK + "; " + WAIT),
            Sample.blocked(
                    "SQLite",
                    "SQLite",
                    python("d = sqlite3.connect(\"/tmp/db%d\" % os.getpid()); d.execute(\"create table t(a)\")")),
            Sample.blocked("stopped", "stopped by a signal", "sleep 900 & kill -STOP $!; " + WAIT),
            Sample.blocked(
                    "traced",
                    "is traced",
                    python("os.fork() or (c.ptrace(0, 0, 0, 0), time.sleep(900)); time.sleep(0.5)")),
            Sample.blocked(
                    "seccomp",
                    "seccomp filter",
                    python(
                            "f = ctypes.c_uint64(0x7fff000000000006); c.prctl(38, 1, 0, 0, 0); assert c.prctl(22, 2, (ctypes.c_uint64 * 2)(1, ctypes.addressof(f))) == 0")),
            Sample.blocked(
                    "netlink",
                    "is a netlink socket",
                    python("s = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW); s.bind((0, 1))")),
            Sample.blocked(
                    "native AIO",
                    "the mapping of /[aio]",
                    python("assert c.syscall(206, 1, ctypes.byref(ctypes.c_ulong())) == 0")),
            Sample.blocked("opted out", "", "#FULCRUM off\n" + WAIT),
            Sample.blocked("suspended", "is suspended", WAIT),
            new Sample("no requeue", "yes yes no", "", "--no-requeue", WAIT),
            new Sample("between steps", "yes yes unknown", "", "", "srun true; " + WAIT),
            new Sample("network refused", "yes yes no", "", "--export ALL,FULCRUM_NETWORK=off", "srun true; " + WAIT),
            new Sample("array task", "yes yes yes", "", "--array 3", WAIT),
            Sample.movable("plain", WAIT),
            Sample.movable("UDP", "exec 5<>/dev/udp/127.0.0.1/7911; " + WAIT),
            Sample.movable("pipeline", "(echo unread; " + WAIT + ") | sleep 900"),
            Sample.movable("orphan", "(setsid sleep 900 &); " + WAIT),
            Sample.movable("scratch file", "exec 5>/tmp/own$$; " + WAIT),
            Sample.movable("lock", "exec 5>lock; flock 5; " + WAIT),
            Sample.movable(
                    "threads",
                    python("threading.Thread(target=time.sleep, args=[900]).start(); m = mmap.mmap(-1, 9999)")),
            Sample.movable(
                    "own connection",
                    python(
                            "s = socket.create_server((\"127.0.0.1\", 0)); a = socket.create_connection(s.getsockname()); b = s.accept()")));

    /** The survey must group the causes of the samples under these titles. */
    private static final List<String> OBSTACLES = List.of(
            "multi-node job without a job network",
            "running srun without a job network",
            "TCP connection that leaves the job",
            "socket that depends on its node",
            "file or directory on a local disk",
            "SQLite database in a scratch directory",
            "process that a signal has stopped",
            "process under a debugger or tracer",
            "seccomp filter",
            "mapped device, huge pages or native AIO",
            "suspended job",
            "job that must not be requeued",
            "script with srun");

    SlurmSurveyTest() {
        super("survey-jobs");
    }

    private static String python(String code) {
        return "/usr/bin/python3 -c 'import ctypes, mmap, os, socket, sqlite3, threading, time; c = ctypes.CDLL(None); "
                + code + "; open(\"ready\", \"w\").close(); time.sleep(900)'";
    }

    @BeforeAll
    void prepareSite() throws IOException {
        Closeable unusedUndo = configure("PartitionName=crowd Nodes=ALL OverSubscribe=FORCE:40");
        BatchJob.shell(lab, "n1", "install -d -m 1777 " + DISK);
        Process unusedServer = lab.startCommand(
                "n1",
                "/usr/bin/python3",
                "-c",
                "import socket, time; s = socket.create_server(('127.0.0.1', 7911)); time.sleep(9999)");
    }

    @AfterEach
    void cancelJobs() {
        run("scancel -Q -u $(id -u nobody); until [ -z \"$(squeue -h)\" ]; do sleep 0.2; done");
    }

    private Map<Sample, BatchJob> submit(List<Sample> samples, String options) throws IOException {
        Map<Sample, BatchJob> jobs = new LinkedHashMap<>();
        for (Sample sample : samples) {
            jobs.put(sample, new BatchJob(lab, "-p crowd --mem 100 " + sample.options + " " + options, sample.script));
        }
        jobs.forEach((sample, job) -> run(sample.name.equals("suspended") ? "scontrol suspend " + job.id() : "true"));
        return jobs;
    }

    private <T> T withoutDaemons(Callable<T> work) throws Exception {
        List<NodeRuntime> runtimes =
                NODES.stream().map(node -> new NodeRuntime(lab, node)).toList();
        runtimes.forEach(NodeRuntime::terminateForRestart);
        runtimes.forEach(NodeRuntime::awaitEnd);
        try {
            return work.call();
        } finally {
            runtimes.forEach(NodeRuntime::start);
            runtimes.getFirst().awaitConnected("n2", "n3");
            runtimes.getLast().awaitConnected("n2");
        }
    }

    /** A survey examines one job after the other, so its time grows with their number. */
    private String survey(String node, String command) {
        return lab.exec(node, Duration.ofSeconds(15).multipliedBy(SAMPLES.size()), "sh", "-c", command)
                .requireSuccess()
                .strip();
    }

    /** Surveys each node as pdsh would, and merges the results. */
    private JsonObject surveyEachNode(String user) throws IOException {
        Path results = lab.stateDirectory().resolve("surveys");
        StringBuilder text = new StringBuilder();
        for (String node : NODES) {
            survey(node, user + "fulcrum survey --json --shared " + lab.stateDirectory() + " 2>&1")
                    .lines()
                    .forEach(line -> text.append(node).append(": ").append(line).append('\n'));
        }
        Files.writeString(results, text);
        return JsonParser.parseString(run("fulcrum survey --json --merge - <" + results))
                .getAsJsonObject();
    }

    private static JsonObject reportOf(JsonObject survey, BatchJob job) {
        return survey.getAsJsonArray("nodes").get(0).getAsJsonObject().getAsJsonArray("jobs").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(report -> report.get("id").getAsString().matches(job.name() + "(_3)?"))
                .findFirst()
                .orElseThrow(() -> new AssertionError(job.name() + " is missing in " + survey));
    }

    private static String answers(JsonObject report) {
        return Stream.of("migrate", "hibernate", "protect")
                .map(ability -> report.getAsJsonObject(ability).get("answer").getAsString())
                .collect(Collectors.joining(" "));
    }

    private static void assertAnswers(Map<Sample, BatchJob> jobs, JsonObject survey) {
        assertAll(jobs.entrySet().stream().map(entry -> () -> {
            JsonObject report = reportOf(survey, entry.getValue());
            assertEquals(entry.getKey().answers, answers(report), entry.getKey().name + ": " + report);
            assertContains(entry.getKey().cause, report.get("migrate").toString());
        }));
    }

    private static List<String> outcome(Lab.CommandResult result) {
        return List.of(result.status() == 0 ? "yes" : "no", result.text() + result.errors());
    }

    /** Each sample migrates and hibernates in turn. Beside five other classes, that takes up to 20 s per sample. */
    @Test
    @Timeout(value = 1_800, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void surveyWithStoppedDaemonsAgreesWithMigrationAndHibernation() throws Exception {
        Map<Sample, BatchJob> jobs = submit(SAMPLES, "");
        JsonObject survey = withoutDaemons(() -> surveyEachNode(""));
        assertAnswers(jobs, survey);
        JsonObject ofDaemons =
                JsonParser.parseString(survey("n3", "fulcrum survey --json")).getAsJsonObject();
        assertAnswers(jobs, ofDaemons);
        assertEquals(survey.get("shares"), ofDaemons.get("shares"));
        Set<String> titles = survey.getAsJsonArray("obstacles").asList().stream()
                .map(obstacle -> obstacle.getAsJsonObject().get("title").getAsString())
                .collect(Collectors.toSet());
        assertEquals(
                List.of(),
                OBSTACLES.stream().filter(title -> !titles.contains(title)).toList(),
                titles::toString);
        jobs.forEach((sample, job) -> {
            List<String> migration = outcome(job.migrate("n2"));
            assertContains(sample.cause, migration.getLast());
            if (migration.getFirst().equals("yes")) {
                job.awaitFields("RUNNING n2", "State", "NodeList");
                job.awaitSettled();
            }
            List<String> hibernation = outcome(lab.exec("n3", TIMEOUT, "fulcrum", "hibernate", job.name()));
            assertTrue(
                    sample.answers.startsWith(migration.getFirst() + " " + hibernation.getFirst() + " "),
                    sample.name + ": " + migration + hibernation);
            job.close();
        });
    }

    @Test
    void protectedJobsGetCheckpointsExactlyWhereTheSurveySaysSo() throws IOException {
        Set<String> names =
                Set.of("connection", "local file", "SQLite", "no requeue", "pipeline", "lock", "own connection");
        Stream<Sample> withNetwork = Stream.of(Sample.movable("srun", "srun sh -c '" + WAIT + "'"));
        Map<Sample, BatchJob> jobs = submit(
                Stream.concat(withNetwork, SAMPLES.stream().filter(sample -> names.contains(sample.name)))
                        .toList(),
                "--export ALL,FULCRUM_PROTECT=1h");
        JsonObject survey = JsonParser.parseString(run("fulcrum survey --json")).getAsJsonObject();
        assertAnswers(jobs, survey);
        jobs.forEach((sample, job) -> {
            List<String> checkpoint = outcome(lab.exec("n3", TIMEOUT, "fulcrum", "checkpoint", job.name()));
            assertTrue(sample.answers.endsWith(" " + checkpoint.getFirst()), sample.name + ": " + checkpoint);
        });
    }

    @Test
    void onlyDaemonsJudgeTheJobsThatFulcrumHasChanged() throws Exception {
        BatchJob moved = new BatchJob(lab, "-p crowd --mem 100 -w n2", WAIT);
        moved.migrate("n1").requireSuccess();
        moved.awaitSettled();
        List<BatchJob> jobs = List.of(
                moved,
                new BatchJob(lab, "-p crowd --mem 100 --export ALL,FULCRUM_PROTECT=1h", WAIT),
                new BatchJob(
                        lab,
                        "-p crowd --mem 100 -N 2 --ntasks-per-node 1 --export ALL,FULCRUM_NETWORK=on",
                        "srun sh -c '" + WAIT + "'"));
        String pid = BatchJob.shell(
                lab,
                "n3",
                "cd /; " + AS_USER + "fulcrum run --no-auto -- sleep 900 </dev/null >/dev/null 2>&1 & echo $!");
        try {
            awaitText("slurm/" + jobs.getLast().id() + " nobody 2 2 yes yes yes", "fulcrum survey | tr -s ' '");
            awaitText(" nobody 1 1 yes yes yes", "fulcrum survey --local | tr -s ' '");
            JsonObject ofDaemons =
                    JsonParser.parseString(run("fulcrum survey --json")).getAsJsonObject();
            JsonObject survey = withoutDaemons(() -> surveyEachNode(""));
            for (BatchJob job : jobs) {
                assertContains("yes yes ", answers(reportOf(ofDaemons, job)));
                assertEquals("unknown unknown unknown", answers(reportOf(survey, job)));
            }
            assertContains("outside these jobs", survey.toString());
        } finally {
            run("kill " + pid);
        }
        NodeRuntime stopped = new NodeRuntime(lab, "n2");
        stopped.terminateForRestart();
        stopped.awaitEnd();
        String partial = attempt("fulcrum survey; echo status $?");
        stopped.start("n1", "n3");
        assertContains("n2: not surveyed: ", partial);
        assertContains("status 3", partial);
    }

    @Test
    void siteWithoutFulcrumGetsTheSameAnswersAsRootAndNoYesAsUser() throws Exception {
        Path plugin = lab.stateDirectory().resolve("slurm/job_submit.lua");
        String original = Files.readString(plugin);
        Files.writeString(
                plugin, "function slurm_job_submit() return slurm.SUCCESS end\nslurm_job_modify = slurm_job_submit\n");
        try (Closeable _ = configure("JobFileAppend=0")) {
            boolean unusedDone = withoutDaemons(() -> {
                Map<Sample, BatchJob> jobs = submit(SAMPLES, "");
                JsonObject survey = surveyEachNode("");
                assertAnswers(jobs, survey);
                JsonObject ofUser = surveyEachNode(AS_USER);
                jobs.forEach((sample, job) -> {
                    assertTrue(reportOf(survey, job).get("isHypothetical").getAsBoolean(), sample.name);
                    assertFalse(answers(reportOf(ofUser, job)).contains("yes"), sample.name);
                });
                assertContains("only by root", ofUser.toString());
                return true;
            });
        } finally {
            Files.writeString(plugin, original);
        }
    }
}
