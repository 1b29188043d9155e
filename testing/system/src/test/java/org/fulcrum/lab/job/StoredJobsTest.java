package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stores jobs, and lets files, disks, runtimes and machines fail. */
@SecondTier
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StoredJobsTest {
    private static final String NAME = "t-stored-jobs";
    private static final String SCRIPT =
            "f=$(mktemp); echo $$ >$f; " + ScriptJob.PAUSE + "[ $(<$f) = $$ ] && hostname >>ends; exit 5";

    private final Lab lab = Lab.up(NAME, 3);
    private final Path store = lab.stateDirectory().resolve("checkpoints").resolve(NAME);

    @AfterAll
    void down() {
        lab.close();
    }

    private List<Path> directoriesOf(ScriptJob job) {
        try (Stream<Path> all = Files.list(store)) {
            return all.filter(path -> path.toString().contains(job.id())).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void assertEndsOnlyOn(String node, ScriptJob job) throws IOException {
        job.resume();
        assertEquals(5, job.order("wait").status(), () -> job.text("out"));
        assertEquals(node, job.text("ends"));
        Waits.until(
                "the image is gone", ScriptJob.TIMEOUT, () -> directoriesOf(job).isEmpty());
    }

    private static void assertRefused(String cause, Lab.CommandResult result) {
        assertTrue(result.status() == 1 && result.errors().contains(cause), result.errors() + result.text());
    }

    @Test
    void jobsOutliveACutInThePowerOfAllNodes() throws IOException {
        try (ScriptJob first = new ScriptJob(lab, SCRIPT);
                ScriptJob moved = new ScriptJob(lab, SCRIPT)) {
            moved.moveTo("n2");
            lab.fulcrum("n3", "hibernate", first.id(), moved.id()).requireSuccess();

            SharedLab.NODES.forEach(lab::off);
            SharedLab.NODES.forEach(lab::on);
            new NodeRuntime(lab, "n3").awaitConnected("n1", "n2");

            for (ScriptJob job : List.of(first, moved)) {
                job.awaitState("stored");
                job.order("resume", "n1").requireSuccess();
                assertRefused("is not stored", job.order("resume", "n2"));
                assertEndsOnlyOn("n1", job);
            }
        }
    }

    @Test
    void drainStoresAJobWithoutRoomUntilANodeOpens() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, SCRIPT)) {
            List.of("n2", "n3")
                    .forEach(node -> lab.fulcrum(node, "cordon", node).requireSuccess());
            lab.fulcrum("n1", "drain", "n1", "--jobs", "--hibernate", "--wait").requireSuccess();
            job.awaitState("stored");

            lab.fulcrum("n2", "undrain", "n2").requireSuccess();

            assertEndsOnlyOn("n2", job);
            assertEquals(5, job.callerResult().status());
        } finally {
            SharedLab.NODES.forEach(node -> lab.fulcrum(node, "undrain", node).requireSuccess());
        }
    }

    @Test
    void killEndsAStoredJobAndItsCaller() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, "$JOB 2>&1 | cat; echo $PIPESTATUS", SCRIPT)) {
            assertRefused("--nohup", job.order("hibernate"));
            job.order("hibernate", "--nohup").requireSuccess();

            job.order("kill").requireSuccess();

            assertEquals(143, job.order("wait").status());
            assertEquals("143\n", job.callerResult().text());
            assertEquals(List.of(), directoriesOf(job));
        }
    }

    @Test
    void emptyMountPointDoesNotMeanThatAJobIsGone() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, SCRIPT)) {
            job.order("hibernate").requireSuccess();
            lab.exec("n2", "mount", "-t", "tmpfs", "empty", store.toString()).requireSuccess();
            Lab.CommandResult result = job.order("resume", "n2");
            lab.exec("n2", "umount", "--lazy", store.toString()).requireSuccess();

            assertRefused("not mounted", result);
            job.order("resume", "n2").requireSuccess();
            assertEndsOnlyOn("n2", job);
        }
    }

    @Test
    void jobResumesAlthoughItsHomeHasNotFoundTheNameOfItsUser() throws IOException {
        Path users = Files.write(
                lab.stateDirectory().resolve("passwd"),
                Files.readAllLines(Path.of("/etc/passwd")).stream()
                        .filter(line -> !line.startsWith("man:"))
                        .toList());
        lab.exec("n1", "mount", "--bind", users.toString(), "/etc/passwd").requireSuccess();
        Process caller = lab.startCommand(
                "n1",
                "setpriv",
                "--reuid=6",
                "--regid=6",
                "--clear-groups",
                "env",
                "-C",
                "/",
                "fulcrum",
                "run",
                "--",
                "sh",
                "-c",
                "echo $FULCRUM_JOB; exec sleep 300 </dev/null >/dev/null 2>&1");
        String id = Objects.requireNonNull(caller.inputReader().readLine());
        lab.fulcrum("n3", "hibernate", id).requireSuccess();
        lab.exec("n1", "umount", "--lazy", "/etc/passwd").requireSuccess();
        assertTrue(lab.json("n3", "jobs", id).toString().contains("uid:6"));

        lab.fulcrum("n3", "resume", id, "n2").requireSuccess();

        lab.fulcrum("n3", "kill", id).requireSuccess();
    }

    @Test
    void secondReturnOfScratchFilesOutlivesTheRuntimeOfTheFirstHome() throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "(until [ -e late ]; do sleep 0.1; done; echo b >>/tmp/late) & " + ScriptJob.PAUSE
                        + "echo a >/tmp/late")) {
            job.moveTo("n2");
            job.finish().requireSuccess();
            NodeRuntime runtime = new NodeRuntime(lab, "n1");
            runtime.kill();
            runtime.restartAfterEnd(SharedLab.NODES);

            Files.createFile(job.file("late"));

            Waits.until(
                    "the later line returns",
                    ScriptJob.TIMEOUT,
                    () -> lab.exec("n1", "cat", "/tmp/late").text().equals("a\nb\n"));
        }
    }

    /** The job maps both caches, and then loses the right to open that of nscd. */
    @Test
    void cachesOfNameServicesTravelAsCopies() throws IOException {
        Process daemon = lab.startCommand(
                "n1",
                "sh",
                "-ec",
                "mount -t tmpfs caches /var/cache; cd /var/cache; mkdir nscd; printf %032d 0 | tee users >nscd/passwd; chown 990 users; exec 5<>users 6<>nscd/passwd; echo; cat; umount -l /var/cache");
        assertEquals("", daemon.inputReader().readLine());
        String script = """
    exec /usr/bin/python3 -c "import ctypes, os
    mmap = ctypes.CDLL(None).mmap; mmap.restype = ctypes.c_void_p
    caches = [mmap(None, 32, 1, 1, os.open('/var/cache/' + name, 0), None) for name in ('users', 'nscd/passwd')]
    os.close(4); os.system('%s')
    print(*(ctypes.string_at(cache, 32).count(0) for cache in caches))"
    """.formatted(ScriptJob.PAUSE);
        try (ScriptJob job = new ScriptJob(lab, script)) {
            lab.exec("n1", "chmod", "600", "/var/cache/nscd/passwd").requireSuccess();
            job.moveTo("n2");
            job.order("hibernate").requireSuccess();
            job.order("resume", "n3").requireSuccess();

            job.finish().requireSuccess();
            assertEquals("0 12", job.text("out"));
        } finally {
            daemon.getOutputStream().close();
        }
    }

    /** In one of the two connections, the server's end closes first, and so waits on the listener's port. */
    @Test
    void jobGetsItsPortBackOnTheNodeThatItHasJustLeft() throws IOException {
        String script = """
    /usr/bin/python3 -c "import os, socket
    server = socket.socket(); server.bind(('127.0.0.1', 0)); server.listen()
    ends = [(socket.create_connection(server.getsockname()), server.accept()) for _ in range(2)]
    os.dup(ends[0][0].fileno()); os.system('%s')" && hostname >ends; exit 5
    """.formatted(ScriptJob.PAUSE);
        try (ScriptJob job = new ScriptJob(lab, script)) {
            job.order("hibernate").requireSuccess();
            job.order("resume", "n1").requireSuccess();
            assertEndsOnlyOn("n1", job);
        }
    }

    @Test
    void changedFileNeedsForce() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, "echo old >input; exec 7<input; " + SCRIPT)) {
            job.order("hibernate").requireSuccess();
            Files.writeString(job.file("input"), "changed");

            assertRefused(job.file("input").toString(), job.order("resume"));
            job.order("resume", "n2", "--force").requireSuccess();

            assertEndsOnlyOn("n2", job);
        }
    }

    @Test
    void programOutlivesTheUpgradeOfItsFile() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, "cp /bin/bash shell; exec ./shell -c '" + SCRIPT + "'")) {
            job.order("hibernate").requireSuccess();
            Files.copy(Path.of("/bin/dash"), job.file("shell"), StandardCopyOption.REPLACE_EXISTING);

            job.order("resume", "n2").requireSuccess();

            assertEndsOnlyOn("n2", job);
        }
    }

    @Test
    void otherUsersCanNeitherReadNorResumeAnImageAndADamagedOneStaysStored() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, SCRIPT)) {
            job.order("hibernate").requireSuccess();
            Path image = directoriesOf(job).getFirst().resolve("image");
            byte[] whole = Files.readAllBytes(image);
            String stranger = "setpriv --reuid games --regid games --clear-groups ";

            assertEquals("nobody", Files.getOwner(image).getName());
            assertRefused("Permission denied", lab.exec("n2", "sh", "-c", stranger + "cat " + image));
            assertNotEquals(
                    0,
                    lab.exec("n2", "sh", "-c", stranger + "fulcrum resume " + job.id())
                            .status());
            Files.write(image, new byte[whole.length]);
            assertRefused("damaged", job.order("resume"));

            Files.write(image, whole);
            job.order("resume", "n2").requireSuccess();
            assertEndsOnlyOn("n2", job);
        }
    }

    @Test
    void restoredCopyOfAnImageDoesNotRunAgain() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, SCRIPT)) {
            job.order("hibernate").requireSuccess();
            String directory = directoriesOf(job).getFirst().toString();
            lab.exec("n1", "cp", "-a", directory, job.file("backup").toString()).requireSuccess();
            job.order("resume", "n2").requireSuccess();
            assertEndsOnlyOn("n2", job);
            lab.exec("n1", "cp", "-a", job.file("backup").toString(), directory).requireSuccess();

            assertRefused("is not stored", job.order("resume", "n3"));

            lab.exec("n1", "rm", "-r", directory).requireSuccess();
        }
    }

    @Test
    void jobOutlivesARotationOfTheKey() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, SCRIPT)) {
            job.order("hibernate").requireSuccess();
            Path key = lab.stateDirectory().resolve("n1/cluster.key");

            for (int step = 1; step <= 3; step++) {
                Waits.until(
                        "the key takes step " + step,
                        ScriptJob.TIMEOUT,
                        () -> lab.fulcrum("n1", "key", "rotate", "--key", key.toString())
                                        .status()
                                == 0);
                for (String node : List.of("n2", "n3")) {
                    Files.write(lab.stateDirectory().resolve(node).resolve("cluster.key"), Files.readAllBytes(key));
                }
            }

            Waits.until(
                    "the job resumes",
                    ScriptJob.TIMEOUT,
                    () -> job.order("resume", "n2").status() == 0);
            assertEndsOnlyOn("n2", job);
        }
    }

    /** The limit for the size of files stands for a quota: the free room does not show it. */
    @Test
    void jobContinuesIfItsImageDoesNotFit() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, "head -c 30M /dev/urandom >$(mktemp); " + SCRIPT)) {
            String runtime =
                    lab.exec("n1", "pgrep", "-o", "java").requireSuccess().strip();
            lab.exec("n1", "prlimit", "--pid", runtime, "--fsize=12582912:").requireSuccess();
            Lab.CommandResult result = job.order("hibernate");
            lab.exec("n1", "prlimit", "--pid", runtime, "--fsize=unlimited:").requireSuccess();

            assertRefused("could not be stored", result);
            assertEndsOnlyOn("n1", job);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "hibernate, JOB_SENT, n1, n1",
        "hibernate, JOB_HANDED_OVER, n1, n3",
        "hibernate, JOB_STORED, n1, n3",
        "resume, JOB_TAKEN, n2, n3",
        "resume, JOB_PREPARED, n2, n2",
        "resume, JOB_RESUMED, n2, n2"
    })
    void jobRunsOnceAfterARuntimeHasDied(String verb, JobFaultPoint point, String failing, String home)
            throws IOException {
        try (ScriptJob job = new ScriptJob(lab, SCRIPT)) {
            NodeRuntime runtime = new NodeRuntime(lab, failing);
            if (verb.equals("resume")) {
                job.order("hibernate").requireSuccess();
            }
            runtime.setFaultPoint(point.name(), "kill");
            CompletableFuture<Lab.CommandResult> order = CompletableFuture.supplyAsync(
                    () -> verb.equals("resume") ? job.order(verb, failing) : job.order(verb), Lab.OWN_THREAD);
            runtime.restartAfterEnd(SharedLab.NODES);
            Lab.CommandResult unusedResult = order.join();

            if (home.equals("n3")) {
                Waits.until(
                        "the job resumes",
                        ScriptJob.TIMEOUT,
                        () -> job.order("resume", home).status() == 0);
            }

            assertEndsOnlyOn(home, job);
            assertEquals(5, job.callerResult().status());
        }
    }

    @Test
    void cancelledOrdersChangeNothing() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, SCRIPT)) {
            cancelAt(JobFaultPoint.JOB_FROZEN, "n1", job, () -> job.order("hibernate"));
            job.awaitState("running");
            job.order("hibernate").requireSuccess();
            cancelAt(JobFaultPoint.JOB_TAKEN, "n2", job, () -> job.order("resume", "n2"));

            job.order("resume", "n3").requireSuccess();

            assertEndsOnlyOn("n3", job);
        }
    }

    private void cancelAt(JobFaultPoint point, String node, ScriptJob job, Supplier<Lab.CommandResult> order)
            throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, node);
        runtime.setFaultPoint(point.name(), "hold");
        CompletableFuture<Lab.CommandResult> result = CompletableFuture.supplyAsync(order, Lab.OWN_THREAD);
        Waits.until("the order reaches " + point, ScriptJob.TIMEOUT, () -> Files.exists(runtime.heldFile()));
        Waits.until(
                "the order is cancelled",
                ScriptJob.TIMEOUT,
                () -> job.order("cancel").status() == 0);
        Files.deleteIfExists(runtime.heldFile());
        assertRefused("cancelled", result.join());
    }
}
