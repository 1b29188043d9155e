package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.function.Supplier;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the files and pipes of protected jobs, before and after a restart. */
@SecondTier
@Tag("lab")
@Tag("runtime.job")
class ProtectedJobFilesTest extends ProtectedJobLab {
    ProtectedJobFilesTest() {
        super("t-prot-files");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void jobSharesItsOutputWithItsCaller(boolean restarts) throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "here --protect 1h",
                "dash -c 'echo before; timeout 200 $JOB <job.sh; echo after' >out 2>&1",
                "trap 'echo end' EXIT; " + SCRIPT)) {
            step(job, 1);
            job.order("checkpoint").requireSuccess();
            step(job, 2);
            if (restarts) {
                signal(job, "KILL", "fulcrum-keeper");
                awaitProtected(job, 3);
            }
            job.finish().requireSuccess();
            assertEquals("before\n1\n2\nend\nafter", job.text("out"));
        }
    }

    /** The guard has changed the C library of such a program, and the image must contain that change. */
    @Test
    void programThatSeeksOftenRestartsAndMigrates() throws IOException {
        String seeker =
                "perl -e 'open F, $^X; sysseek F, $_, 0 for 1..9999; mkdir q(seeks); until (-e q(go)) { sysseek F, 1, 0; sysread F, $_, 3; /ELF/ or die; select $a, $a, $a, 0.01 }' & ";
        try (ScriptJob job = start(
                "", seeker + "until [ -e seeks ]; do sleep 0.05; done; trap 'wait $! || exit 1' EXIT; " + SCRIPT)) {
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            job.moveTo(row(job).get("home").getAsString().equals("n2") ? "n3" : "n2");
            awaitProtected(job, 4);
            assertRanOnce(job);
        }
    }

    @Test
    void jobSharesFilesLocksAndQueuesWithItsFirstHome() throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "here --protect 1h",
                "exec $JOB >out 2>&1",
                "echo own >/dev/shm/own; " + ScriptJob.PAUSE
                        + "cat /tmp/staged; flock -n /tmp/staged true || echo locked; ipcs -q | grep -c root; rm /dev/shm/own")) {
            awaitProtected(job, 2);
            lab.exec(
                            "n1",
                            "sh",
                            "-ec",
                            "cp /dev/shm/own /tmp/staged; ipcmk -Q; fulcrum checkpoint $0; exec 5</tmp/staged; flock 5; touch $1; fulcrum wait $0; ipcrm --all=msg",
                            job.id(),
                            job.file("go").toString())
                    .requireSuccess();
            assertEquals("own\nlocked\n1", job.text("out"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void scratchFilesLeaveTheFirstHomeAndReturn(boolean restarts) throws IOException {
        String file = "/tmp/returning-" + restarts;
        try (ScriptJob job = start("", "echo a >" + file + "; trap 'echo b >>" + file + "' EXIT; " + SCRIPT)) {
            if (restarts) {
                signal(job, "KILL", "fulcrum-keeper");
            } else {
                job.moveTo("n2");
            }
            awaitProtected(job, 3);
            assertRanOnce(job);
            assertEquals(
                    "a\nb\n", lab.exec("n1", "sh", "-c", "cat $0*; rm $0", file).text());
        }
    }

    @Test
    void restartNamesTheStagedFileThatItsCheckpointLacks() throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "here --protect 1h",
                "echo >/tmp/forgotten; sleep 3; $JOB >out 2>&1; rm /tmp/forgotten",
                ScriptJob.PAUSE)) {
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            Waits.until(
                    "the restart has a warning",
                    ScriptJob.TIMEOUT,
                    () -> lab.json("n3", "events").toString().matches(".*at a restart, [^\"]*/tmp/forgotten.*"));
            assertEquals(0, job.finish().status());
        }
    }

    @Test
    void checkpointSucceedsWhileItsWitnessLacksTheJobsFiles() throws IOException {
        try (ScriptJob job = start()) {
            String directory = job.file("").toString();
            lab.exec("n2", "mount", "-t", "tmpfs", "lost", directory).requireSuccess();
            job.order("checkpoint").requireSuccess();
            lab.exec("n2", "umount", directory).requireSuccess();
            assertRanOnce(job);
        }
    }

    @Test
    void rollbackLeavesAnExceptedLogAloneAndKeepsWhatItRemoves() throws IOException {
        try (ScriptJob job = start(
                " --protect-except common", "exec 5>>common; " + SCRIPT.replace("echo $i;", "echo $i >&5; echo $i;"))) {
            Files.writeString(job.file("common"), "other\n", StandardOpenOption.APPEND);
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            assertRanOnce(job);
            assertEquals("1\n2\nother\n2", job.text("common"));
            assertEquals(
                    "3",
                    lab.exec("n1", "sh", "-c", "cat $0/rolled-back-$1-*/*-sum", store.toString(), job.id())
                            .text()
                            .strip());
        }
    }

    /** The job has removed an open directory, another task uses its new one, and an editor has replaced its script. */
    @Test
    void jobRestartsBesideOtherUsersOfItsDirectory() throws IOException {
        try (ScriptJob job = start(
                "",
                "set -e; mkdir old1 old2; exec 5<old2; "
                        + SCRIPT.replace("echo $i;", "rmdir old$i; echo $i;").replace("; hostname", "\nhostname"))) {
            Files.writeString(job.file("step2/other"), "of another task");
            Files.move(
                    Files.writeString(job.file("edited"), "exit 1\n"),
                    job.file("job.sh"),
                    StandardCopyOption.REPLACE_EXISTING);
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            assertRanOnce(job);
            assertEquals("of another task", job.text("step2/other"));
        }
    }

    @Test
    void rollbackIsReportedAlthoughTheFirstResumeIsRefused() throws IOException {
        try (ScriptJob job = start("", "echo old >input; exec 5<input; " + SCRIPT)) {
            Files.writeString(job.file("input"), "more", StandardOpenOption.APPEND);
            signal(job, "KILL", "fulcrum-keeper");
            awaitEventWith(job, "stays stored.*/input.*the job has died on n1");
            Waits.until(
                    "the job resumes",
                    ScriptJob.TIMEOUT,
                    () -> job.order("resume", "--force").status() == 0);
            awaitEventWith(job, "has resumed.*the job has died on n1.*rolled-back-");
            assertRanOnce(job);
        }
    }

    private void awaitEventWith(ScriptJob job, String pattern) {
        Supplier<String> events = () -> lab.fulcrum("n3", "events").text();
        Waits.until(
                pattern,
                ScriptJob.TIMEOUT,
                () -> events.get().lines().anyMatch(line -> line.matches(".*" + job.id() + ".*" + pattern + ".*")),
                events::get);
    }

    private static String inContainer(String directory) {
        return "touch bound; bwrap --ro-bind / / --dev /dev --tmpfs /tmp --bind bound /tmp/file --unshare-pid --proc /proc --bind $PWD "
                + directory + " --chdir " + directory + " bash -c 'touch /tmp/own; "
                + SCRIPT.replace("mkdir", "echo $i >>/tmp/file; mkdir") + "'; exit $?";
    }

    /** The undo log leaves out the job's own /tmp, but not a shared directory that is bound there. */
    @ParameterizedTest
    @ValueSource(strings = {"$PWD", "/mnt", "/tmp/work"})
    void filesOfAContainerAreRolledBack(String directory) throws IOException {
        try (ScriptJob job = start("", inContainer(directory))) {
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            assertRanOnce(job);
            assertEquals("1\n2", job.text("bound"));
        }
    }

    @Test
    void containerRestartsFromIncrements() throws IOException {
        String holder =
                "bwrap --dev-bind / / --unshare-user perl -e '$m = 7; $m x= 2e8; mkdir q(filled); select $a, $a, $a, 0.05 until -e q(go); exit($m =~ tr/7// != 2e8)' & ";
        try (ScriptJob job = start(
                "", holder + "until [ -e filled ]; do sleep 0.05; done; trap 'wait $! || exit 1' EXIT; " + SCRIPT)) {
            long bytes = lab.json("n1", "checkpoint", job.id())
                    .getAsJsonObject()
                    .getAsJsonObject("result")
                    .getAsJsonObject("cost")
                    .get("bytes")
                    .getAsLong();
            assertEquals(KernelFeatures.has(KernelFeature.WRITE_TRACKING), bytes < 50_000_000, bytes + " bytes");
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            assertRanOnce(job);
        }
    }

    /** The guard builds the frame of the interrupted write, and the runtime continues it. Python drops a short rest. */
    @Test
    void writeToAFullPipeContinuesAfterARestart() throws IOException {
        try (ScriptJob job = start("", """
                /usr/bin/python3 -u -c 'print("x" * 5000000)' | {
                  head -c 1 >/dev/null; trap 'wc -c >count' EXIT
                """ + SCRIPT + "; }")) {
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            assertRanOnce(job);
            assertEquals("5000000", job.text("count"));
        }
    }
}
