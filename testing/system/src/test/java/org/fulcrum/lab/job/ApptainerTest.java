package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.fulcrum.lab.Apptainer;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs with containers of Apptainer. */
@SecondTier
@EnabledIf(value = "org.fulcrum.lab.Apptainer#isAvailable", disabledReason = "Apptainer requires micromamba and FUSE")
@Tag("lab")
@Tag("runtime.job")
@Tag("native-btl.keeper")
class ApptainerTest extends ProtectedJobLab {
    private static final String EXEC = "apptainer exec --no-home --bind $PWD:/data --pwd /data ";
    private static final String VIEW =
            """
        view() { id -un; echo $$ $PPID; pwd -P; ls -A / /etc /dev/; stat -c "%U %a" /opt/numbers; grep -E "^(Cap|NoNew)" /proc/$$/status; touch /opt/new; cat /tmp/a$$; }
        echo kept >/tmp/a$$; exec 7</opt/numbers; read -r first <&7; view >before 2>&1
        """ + ScriptJob.PAUSE + "view >after 2>&1; seq 2 100000 | cmp - <(cat <&7) && hostname; exit 7";

    ApptainerTest() throws IOException {
        super("t-apptainer");
        Apptainer.installIn(lab);
    }

    private ScriptJob viewer(String call) throws IOException {
        return new ScriptJob(lab, Apptainer.SETUP + call + " bash -c '" + VIEW + "'; exit $?");
    }

    private void assertSameView(ScriptJob job, String node) throws IOException {
        assertEquals(7, job.finish().status(), () -> job.text("out"));
        assertEquals(node, job.text("out"));
        assertContains("Read-only file system", job.text("before"));
        assertEquals(job.text("before"), job.text("after"));
    }

    @AfterEach
    void noServerIsLeft() throws IOException {
        for (String node : lab.nodes()) {
            Waits.until(
                    "the servers on " + node + " end",
                    Duration.ofSeconds(20),
                    () -> lab.exec(node, "pgrep", "squashfuse").status() == 1);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                EXEC + "$IMAGES/image.sif",
                EXEC + "--containall $IMAGES/image.sif",
                "exec " + EXEC + "$IMAGES/sandbox",
                "cp -a $IMAGES/sandbox .; printf '#!/bin/sh\\n\"$@\"\\nexit' >sandbox/.singularity.d/runscript; apptainer build run.sif sandbox; apptainer run --no-home --bind $PWD:/data --pwd /data run.sif",
                "cp $IMAGES/image.sif /tmp/$$.sif; exec " + EXEC + "--bind /var/cache /tmp/$$.sif"
            })
    void containerSeesTheSameAfterTwoMigrationsAndAHibernation(String call) throws IOException {
        try (ScriptJob job = viewer(call)) {
            job.travel();
            assertSameView(job, "n2");
        }
    }

    /** The target creates large processes before the freeze. They must still end up in their container. */
    @ParameterizedTest
    @ValueSource(strings = {"", "--containall "})
    void largeProcessesKeepTheirMemoryAndTheirContainer(String option) throws IOException {
        String script =
                Apptainer.SETUP + """
            cat >large.pl <<'END'
            $child = fork; $letter = $child ? 'p' : 'c'; $memory = $letter; $memory x= 100 << 20;
            sub view { join ' ', $$, getppid, (-e '/opt/numbers'), (-e '/usr/bin/env'), `cat /proc/self/uid_map; grep ^Cap /proc/$$/status` }
            $before = view; open MARK, $child ? '>parent' : '>child';
            until (-e 'go') { open MARK, '>ready' if -e 'parent' && -e 'child'; select $a, $a, $a, 0.05 }
            wait; print view() eq $before && $memory !~ /[^$letter]/ ? "right\\n" : "wrong\\n";
            END
            """ + EXEC + option + "--env LC_ALL=C $IMAGES/image.sif perl large.pl; exit $?";
        try (ScriptJob job = new ScriptJob(lab, script)) {
            job.travel();
            job.finish().requireSuccess();
            assertEquals("right\nright", job.text("out"));
        }
    }

    @Test
    void replacementOfTheStarterForwardsSignalsAndTheirEnd() throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                Apptainer.SETUP + EXEC
                        + "$IMAGES/image.sif sh -c 'touch inside; exec sleep 99' & until [ -e inside ]; do sleep 0.1; done; "
                        + ScriptJob.PAUSE + "kill -USR1 $!; wait $!")) {
            job.moveTo("n2");
            assertEquals(128 + 10, job.finish().status());
        }
    }

    @Test
    void changedImageIsRefusedUntilTheOldOneIsBack() throws IOException {
        try (ScriptJob job = viewer("cp -p $IMAGES/image.sif .; " + EXEC + "image.sif")) {
            overwrite(job, "other.sif");
            assertContains(
                    "has changed since the container started", job.migrate("n2").errors());
            overwrite(job, "image.sif");
            job.order("hibernate").requireSuccess();
            overwrite(job, "other.sif");
            assertContains(
                    "images of Apptainer that have changed",
                    job.order("resume", "n2", "--force").errors());
            overwrite(job, "image.sif");
            job.order("resume", "n2").requireSuccess();
            Files.delete(job.file("image.sif"));
            job.moveTo("n3");
            job.moveTo("n2");
            assertSameView(job, "n2");
        }
    }

    @Test
    void writeIntoTheMiddleOfAnImageKeepsTheJobOnItsNode() throws IOException {
        try (ScriptJob job = viewer("cp -p $IMAGES/image.sif .; " + EXEC + "image.sif")) {
            String image = job.file("image.sif").toString();
            lab.exec("n1", "chmod", "a+r", image).requireSuccess();
            job.explain("n2").requireSuccess();
            // The time of the write must be at least 2 s after the start of the container.
            lab.exec("n1", "sh", "-c", "sleep 2; dd if=$0 of=$0 bs=4K skip=200 seek=200 count=1 conv=notrunc", image)
                    .requireSuccess();

            assertContains(
                    "has changed since the container started", job.migrate("n2").errors());
            assertSameView(job, "n1");
        }
    }

    @Test
    void starterKeepsASharedLockAndStaysWithALockOfItsOwn() throws IOException {
        String program =
                "touch ready; until [ -e alone ]; do sleep 0.05; done; exec 9>&-; touch closed; " + ScriptJob.PAUSE;
        try (ScriptJob job = new ScriptJob(
                lab,
                Apptainer.SETUP + "exec 9>lock; flock 9; exec " + EXEC + "$IMAGES/image.sif bash -c '" + program
                        + "'")) {
            job.travel();
            Files.createFile(job.file("alone"));
            job.await("closed");

            assertEquals(
                    1,
                    lab.exec("n1", "flock", "-n", job.file("lock").toString(), "true")
                            .status());
            assertContains("only Apptainer has the lock", job.migrate("n3").errors());
            job.finish().requireSuccess();
        }
    }

    @Test
    void newHelpersHaveTheLimitsAndTheNicenessOfTheStarter() throws IOException {
        String helpers =
                "for p in $! $(pgrep -P $! squashfuse); do echo $(ps -o nice= $p) $(</proc/$p/oom_score_adj) $(prlimit -p $p --cpu -o soft,hard --noheadings); done";
        try (ScriptJob job = new ScriptJob(
                lab,
                Apptainer.SETUP + "choom -n 321 -- nice -n 19 prlimit --cpu=500:600 " + EXEC
                        + "$IMAGES/image.sif sh -c 'touch inside; exec sleep 99' & until [ -e inside ]; do sleep 0.1; done; "
                        + ScriptJob.PAUSE + helpers + "; kill $!; wait")) {
            job.travel();
            job.finish().requireSuccess();
            assertEquals("19 321 500 600\n19 321 500 600", job.text("out"));
        }
    }

    /** The filter allows all calls. */
    @Test
    void starterWithASeccompFilterIsRefused() throws IOException {
        String filter =
                "setpriv --no-new-privs perl -e '$f = pack(q(SCCL), 6, 0, 0, 0x7fff0000); $p = pack(q(Sx6P8), 1, $f); syscall(317, 1, 0, $p) and die; exec @ARGV' ";
        try (ScriptJob job = viewer(filter + EXEC + "$IMAGES/image.sif")) {
            String reasons = job.explain("n2").text();

            assertTrue(reasons.lines().anyMatch(line -> line.matches(".*\\(starter\\).*seccomp filter.*")), reasons);
            assertSameView(job, "n1");
        }
    }

    private void overwrite(ScriptJob job, String image) {
        lab.exec(
                        "n1",
                        "cp",
                        "--preserve=timestamps",
                        Apptainer.IMAGES + "/" + image,
                        job.file("image.sif").toString())
                .requireSuccess();
    }

    @Test
    void changedProgramOfASandboxKeepsTheJobStored() throws IOException {
        try (ScriptJob job = viewer("cp -a $IMAGES/sandbox .; " + EXEC + "sandbox")) {
            job.order("hibernate").requireSuccess();
            Path program = job.file("sandbox/bin/bash");
            Path old = Files.move(program, job.file("old"));
            Files.copy(job.file("sandbox/bin/sh"), program);
            assertContains(
                    "has changed: /bin/bash",
                    job.order("resume", "n2", "--force").errors());
            Files.move(old, program, StandardCopyOption.REPLACE_EXISTING);
            job.order("resume", "n2").requireSuccess();
            assertSameView(job, "n2");
        }
    }

    @Test
    void stoppedServerAndTargetWithoutFuseAreRefused() throws IOException {
        try (ScriptJob job = viewer(EXEC + "$IMAGES/image.sif")) {
            signal(job, "STOP", "squashfuse_ll");
            String silent = job.migrate("n2").errors();
            signal(job, "CONT", "squashfuse_ll");
            lab.exec("n2", "mount", "--bind", "/etc/passwd", "/dev/fuse").requireSuccess();
            String withoutDevice = job.explain("n2").text();
            String diagnosis = lab.exec(
                            "n2",
                            "sh",
                            "-c",
                            Apptainer.SETUP + "fulcrum doctor --config "
                                    + lab.stateDirectory().resolve("n2/node.properties"))
                    .text();
            lab.exec("n2", "umount", "/dev/fuse").requireSuccess();

            assertContains("the FUSE server of Apptainer", silent);
            assertContains("cannot open /dev/fuse", withoutDevice);
            assertContains("/dev/fuse", diagnosis);
            assertSameView(job, "n1");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--writable-tmpfs --unsquash $IMAGES/image.sif, false",
        "--compat --overlay $PWD/layer:ro $PWD/sandbox, false",
        "--writable-tmpfs --overlay /tmp/layer$$:ro $PWD/sandbox, true"
    })
    void changesToTheImageMigrateAndRollBack(String image, boolean crashes) throws IOException {
        String inside =
                "echo 0 >/opt/sum; cat /bin/sleep >/opt/nap; LC_ALL=C perl -e \"unlink q(/opt/numbers); chmod 0755, q(/opt/nap)\"; "
                        + "/opt/nap 999 & exec 7>/opt/log 8</etc/passwd; "
                        + SCRIPT.replace("sum; mkdir", "sum; echo $(($(</opt/sum) + i)) >/opt/sum; echo $i >&7; mkdir")
                                .replace(
                                        "exit 5", "kill $! && ls /opt >left && cat /opt/sum /opt/log >changes; exit 5");
        try (ScriptJob job = start(
                "",
                Apptainer.SETUP
                        + "cp -a $IMAGES/sandbox .; mkdir -p layer/opt; touch layer/opt/tool; cp -a layer /tmp/layer$$; "
                        + EXEC + image + " bash -c '" + inside + "'; exit $?")) {
            if (crashes) {
                signal(job, "KILL", "fulcrum-keeper");
                awaitProtected(job, 3);
                job.order("hibernate").requireSuccess();
                job.order("resume", "n1").requireSuccess();
            }
            job.travel();
            assertRanOnce(job);
            assertEquals("log\nnap\nsum" + (image.contains("layer") ? "\ntool" : ""), job.text("left"));
            assertEquals("3\n1\n2", job.text("changes"));
        }
    }

    @Test
    void readOnlyOverlayMigrates() throws IOException {
        try (ScriptJob job = viewer("mkdir -p layer/upper/etc layer/work; touch layer/upper/etc/added; " + EXEC
                + "--overlay layer:ro $IMAGES/image.sif")) {
            job.travel();
            assertSameView(job, "n2");
            assertContains("added", job.text("after"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--overlay $(mktemp -d -p $PWD), wait",
        "--underlay, wait",
        "--writable-tmpfs, start the container with --unsquash"
    })
    void unknownLayoutGetsOneReason(String option, String remedy) throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab, Apptainer.SETUP + EXEC + option + " $IMAGES/image.sif sh -c '" + ScriptJob.PAUSE + "'")) {
            assertLinesMatch(
                    List.of("cannot move", " *blocker job-confined: Apptainer .*; " + remedy + ".*"),
                    job.explain("n2").text().lines().toList());
            job.finish().requireSuccess();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {EXEC + "$IMAGES/image.sif", EXEC + "--containall $IMAGES/image.sif", EXEC + "$IMAGES/sandbox"})
    void containerRestartsAfterACrash(String call) throws IOException {
        try (ScriptJob job = start(
                "",
                Apptainer.SETUP + call + " bash -c '" + SCRIPT.replace("mkdir", "touch /opt/new 2>&-; mkdir")
                        + "'; exit $?")) {
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            job.order("checkpoint").requireSuccess();
            assertRanOnce(job);
        }
    }

    @ParameterizedTest
    @CsvSource({"here, apptainer exec", "here, apptainer exec --sharens", "'--nodes n1,n2', apptainer exec"})
    void ranksInContainersMigrateDuringLargeMessages(String home, String call) throws IOException {
        String script = Apptainer.SETUP + """
            cat >pair.py <<'END'
            import os, time
            from mpi4py import MPI
            world, step = MPI.COMM_WORLD, 0
            while not world.bcast(os.path.exists('go')):
                step += 1
                assert world.sendrecv(bytes([step % 256]) * 2**20, 1 - world.rank) == bytes([step % 256]) * 2**20
                open('ready', 'a').close(); time.sleep(0.01)
            os.write(1, b'right\\n')
            END
            mpirun.openmpi -x HOME -x PATH -x APPTAINER_SILENT --oversubscribe --map-by node -n 2 CALL --bind /usr,/etc/alternatives,/etc/openmpi $IMAGES/image.sif /usr/bin/python3 pair.py
            """.replace("CALL", call);
        try (ScriptJob job = new ScriptJob(lab, home, "exec $JOB >out 2>errors", script)) {
            if (home.contains("--nodes")) {
                lab.fulcrum("n3", "migrate", "--job", job.id() + "/n2", "n3").requireSuccess();
                job.order("hibernate").requireSuccess();
                job.order("resume").requireSuccess();
            } else {
                job.travel();
            }
            job.resume();
            Waits.until(
                    "the job ends",
                    ScriptJob.TIMEOUT,
                    () -> row(job).get("state").getAsString().equals("ended"),
                    () -> job.text("out")
                            + lab.exec(job.home(), "ps", "-Lu", "nobody", "-o", "pid,ppid,stat,wchan:24,comm")
                                    .text());
            assertEquals(0, job.callerResult().status(), () -> job.text("errors"));
            assertFalse(job.text("errors").contains("errno"), () -> job.text("errors"));
            assertEquals("right\nright", job.text("out"));
        }
    }

    /** The nodes do not see a checkout in /tmp. */
    private Closeable installSetuid(boolean usesKernel) throws IOException {
        String script = Files.readString(Checkout.labScript(Checkout.own(), "setuid-apptainer.sh"));
        lab.exec("n1", "bash", "-c", script, "setuid-apptainer.sh", Apptainer.IMAGES, usesKernel ? "yes" : "no")
                .requireSuccess();
        return () -> lab.exec("n1", "umount", "--lazy", "/home").requireSuccess();
    }

    /** Such ranks read each other's memory, and must still be allowed to do so. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ranksOfASetuidInstallationMigrate(boolean usesKernel) throws IOException {
        assumeTrue(
                !usesKernel || Files.readString(Path.of("/proc/filesystems")).contains("squashfs"),
                "this kernel has no SquashFS");
        try (Closeable _ = installSetuid(usesKernel)) {
            ranksInContainersMigrateDuringLargeMessages("here", "/home/apptainer exec");
        }
    }

    @Test
    void containerOfASetuidInstallationRestartsAfterACrash() throws IOException {
        try (Closeable _ = installSetuid(false)) {
            containerRestartsAfterACrash("/home/" + EXEC + "$IMAGES/image.sif");
        }
    }
}
