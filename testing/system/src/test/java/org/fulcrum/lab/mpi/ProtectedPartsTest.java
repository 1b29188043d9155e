package org.fulcrum.lab.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LammpsDumps;
import org.fulcrum.lab.Mpi;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lets protected jobs with parts on n1 and n2 lose a node. n3 gives the orders. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Tag("native-btl.guard")
@Timeout(value = 400, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ProtectedPartsTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final String OPTIONS = "--nodes n1,n2 --protect 1h";

    /**
     * In step N, the second part renames an old file onto a new one, which the first part then overwrites. Both append
     * to one log, the second part keeps its own file open, and the first part notes its steps in /tmp. The step waits
     * for the file goN.
     */
    private static final String STEPS = """
            set -e
            for i in 1 2; do echo "old $i" >old$i; done
            coproc SECOND { ssh n2 "cd $PWD; exec 3>open; while read -r i; do mv old\\$i new\\$i; echo \\$i >&3; echo second \\$i >>log; echo; done"; }
            scratch=/tmp/${PWD##*/}; mkdir $scratch; touch ready
            for i in 1 2; do
              until [ -e go$i ]; do sleep 0.05; done
              echo $i >>$scratch/step
              : >new$i; echo $i >&${SECOND[1]}; read -r <&${SECOND[0]}
              echo first $i >>log; cat new$i; echo used >new$i; touch done$i
            done
            until [ -e go ]; do sleep 0.05; done
            echo end >>$scratch/step
            """;

    private final Lab lab = Lab.up("t-protparts", NODES.size());
    private final List<String> switchedOff = new ArrayList<>();

    @AfterEach
    void switchOn() {
        switchedOff.forEach(lab::on);
        switchedOff.clear();
        PartsJob.assertNothingIsLeft(lab, NODES);
    }

    @AfterAll
    void down() {
        lab.close();
    }

    private void cutPower(String node) {
        lab.off(node);
        switchedOff.add(node);
    }

    private static void step(PartsJob job, int number) throws IOException {
        Files.writeString(job.file("go" + number), "");
        job.awaitFile("done" + number);
    }

    /** Returns a job that has made its first step before its checkpoint, and its second one after it. */
    private PartsJob start() throws IOException {
        PartsJob job = new PartsJob(lab, "n3", OPTIONS, STEPS);
        job.awaitFile("ready");
        job.awaitProtected();
        step(job, 1);
        job.checkpoint();
        step(job, 2);
        return job;
    }

    private static void assertRanOnce(PartsJob job) throws IOException {
        assertEquals("old 1\nold 2", job.finish());
        assertEquals(
                List.of("1\n2", "second 1\nfirst 1\nsecond 2\nfirst 2", "used"),
                List.of(job.text("open"), job.text("log"), job.text("new2")));
    }

    private static void awaitEvent(PartsJob job, String text) {
        Supplier<String> events = () -> job.order("events")
                .text()
                .lines()
                .filter(line -> line.contains(job.id()))
                .collect(Collectors.joining("\n"));
        Waits.until("an event has " + text, PartsJob.TIMEOUT, () -> events.get().contains(text), events::get);
    }

    private static void awaitRestart(PartsJob job) {
        awaitEvent(job, "has died on one of its 2 nodes");
    }

    private void kill(String node, String program) {
        lab.exec(node, "pkill", "-KILL", "--oldest", "--exact", program).requireSuccess();
    }

    /** The other part loses its connection and ends the script, which must not count as the end of the job. */
    @Test
    void jobRestartsWithItsFilesAfterTheDeathOfAFurtherPart() throws IOException {
        try (PartsJob job = start()) {
            kill("n2", "fulcrum-keeper");
            awaitRestart(job);
            assertRanOnce(job);
            awaitScratch(job, "n1", "step:1\nstep:2\nstep:end");
        }
    }

    /** Waits until the job's directory in /tmp of a node has these lines, each with the name of its file. */
    private void awaitScratch(PartsJob job, String node, String expected) {
        Supplier<String> lines =
                () -> lab.exec(node, "sh", "-c", "cd $0 && grep -rH '' | LC_ALL=C sort", scratchOf(job))
                        .text()
                        .strip();
        Waits.until(
                "the files return to " + node,
                PartsJob.TIMEOUT,
                () -> lines.get().equals(expected),
                lines::get);
    }

    private static String scratchOf(PartsJob job) {
        return "/tmp/" + job.file("").getFileName();
    }

    /** Both parts change their scratch files after the checkpoint, and again after the restart. */
    @SecondTier
    @ParameterizedTest
    @CsvSource({"n1, n2", "n2, n1"})
    void survivingNodeGetsTheFinalScratchFilesAndKeepsOtherChanges(String survivor, String failing) throws IOException {
        String script = """
                cat >work.sh <<'END'
                shared=$1; mkdir /tmp/${shared##*/}; cd /tmp/${shared##*/}
                for name in appended rewritten removed renamed early late; do echo 1 >$name; done; touch $shared/ready$2
                until [ -e $shared/go1 ]; do sleep 0.05; done
                for name in appended rewritten removed renamed early late created new; do echo 2 >>$name; done
                echo x$RANDOM$(date +%N) >rewritten; mkdir directory; echo 2 >directory/file; touch $shared/done$2
                until [ -e $shared/go ]; do sleep 0.05; done
                for name in appended renamed early late created new directory/file; do echo 3 >>$name; done
                echo 3 >rewritten; rm removed; mv renamed target
                END
                ssh n2 bash $PWD/work.sh $PWD n2 & bash work.sh $PWD n1; wait
                """;
        try (PartsJob job = new PartsJob(lab, "n3", OPTIONS, script)) {
            job.awaitFile("readyn1");
            job.awaitFile("readyn2");
            job.awaitProtected();
            job.checkpoint();
            Files.writeString(job.file("go1"), "");
            job.awaitFile("done" + survivor);
            lab.exec(survivor, "sh", "-c", "echo other | tee -a $0/early $0/new", scratchOf(job))
                    .requireSuccess();
            cutPower(failing);
            awaitRestart(job);
            lab.exec(survivor, "sh", "-c", "echo other >>$0/late", scratchOf(job))
                    .requireSuccess();
            String id = job.id() + (survivor.equals("n1") ? "" : "p1");

            assertEquals("", job.finish());
            awaitScratch(
                    job,
                    survivor,
                    Stream.of(
                                    "appended:1 2 3",
                                    "created:2 3",
                                    "directory/file:2 3",
                                    "rewritten:3",
                                    "target:1 2 3",
                                    "early:1 2 3",
                                    "early.before-restart." + id + ":1 2 other",
                                    "new:2 3",
                                    "new.before-restart." + id + ":2 other",
                                    "late:1 2 other",
                                    "late." + id + ":1 2 3")
                            .map(file -> file.split(":", -1))
                            .flatMap(file -> Stream.of(file[1].split(" ")).map(line -> file[0] + ":" + line))
                            .sorted()
                            .collect(Collectors.joining("\n")));
        }
    }

    @SecondTier
    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void jobSurvivesAPowerFailure(String node) throws IOException {
        try (PartsJob job = start()) {
            cutPower(node);
            awaitRestart(job);
            assertRanOnce(job);
            Waits.until(
                    "the checkpoint is gone",
                    PartsJob.TIMEOUT,
                    () -> lab.exec(
                                            "n3",
                                            "sh",
                                            "-c",
                                            "ls -d $0/checkpoints/*/$1-*",
                                            lab.stateDirectory().toString(),
                                            job.id())
                                    .status()
                            != 0);
            switchOn();
            job.awaitState("ended");
            assertEquals(
                    "",
                    lab.exec(
                                    node,
                                    "sh",
                                    "-c",
                                    "grep -h 'job $1.* has died with' $0/runtime*.log".replace("$1", job.id()),
                                    lab.stateDirectory().resolve(node).toString())
                            .text());
        }
    }

    @SecondTier
    @Test
    void jobIsProtectedAgainAfterMigrationsAndAHibernation() throws IOException {
        try (PartsJob job = start()) {
            job.move("n2", "n3");
            job.awaitProtected();
            job.order("hibernate", job.id()).requireSuccess();
            job.order("resume", job.id(), "n3").requireSuccess();
            job.move("n1", "n2");
            job.awaitProtected();
            cutPower("n2");
            awaitRestart(job);
            assertRanOnce(job);
        }
    }

    @SecondTier
    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void jobOutlivesAGuard(String node) throws IOException {
        try (PartsJob job = start()) {
            kill(node, "fulcrum-guard");
            awaitEvent(job, "was killed");
            job.checkpoint();
            cutPower("n2");
            awaitRestart(job);
            assertRanOnce(job);
        }
    }

    @SecondTier
    @Test
    void otherWriterOfAFileThatAFurtherPartHasOpenKeepsTheJobStored() throws IOException {
        try (PartsJob job = start()) {
            Path log = Path.of(lab.exec(
                            "n1",
                            "sh",
                            "-c",
                            "ls -d $0/checkpoints/*/$1-*/undo/*[0-9]",
                            lab.stateDirectory().toString(),
                            job.id())
                    .requireSuccess()
                    .lines()
                    .toList()
                    .getLast());
            String file = job.file("open").toString();
            Waits.until("the guards have noticed the other writer", PartsJob.TIMEOUT, () -> {
                lab.exec("n3", "sh", "-c", "echo other >>$0", file).requireSuccess();
                return countOf(file, log) > 8;
            });
            // A change after the last record would count as the job's, and hide that its real write is unknown.
            int records = countOf(file, log);
            lab.exec("n3", "sh", "-c", "echo other >>$0", file).requireSuccess();
            Waits.until("the log has the last write", PartsJob.TIMEOUT, () -> countOf(file, log) > records);
            cutPower("n2");
            awaitEvent(job, "open was also changed by another program");
            job.awaitState("stored");
            job.order("kill", job.id()).requireSuccess();
            job.awaitState("ended");
            assertTrue(job.text("open").endsWith("other"));
        }
    }

    /**
     * The second part writes without any call that waits. The first part holds one of its files, and reopens the other.
     */
    @SecondTier
    @ParameterizedTest
    @EnumSource(names = {"JOB_FROZEN", "JOB_LOG_BEGUN", "JOB_SENT", "JOB_CHECKPOINT_WRITTEN"})
    void previousCheckpointCountsIfAFurtherPartFailsInTheNextOne(JobFaultPoint point) throws IOException {
        String script = """
                set -e
                exec 3>>held
                coproc SECOND { ssh n2 "cd $PWD; exec 3>>held 4>>reopened; echo; while read -r i; do echo second \\$i >&3; echo second \\$i >&4; echo; done"; }
                read -r <&${SECOND[0]}; touch ready
                until [ -e go1 ]; do sleep 0.05; done
                for i in 1 2; do
                  echo first $i >&3; echo first $i >>reopened; sleep 1
                  echo $i >&${SECOND[1]}; read -r <&${SECOND[0]}; sleep 1
                done
                touch done1; until [ -e go ]; do sleep 0.05; done
                """;
        try (PartsJob job = new PartsJob(lab, "n3", OPTIONS, script)) {
            job.awaitFile("ready");
            job.awaitProtected();
            job.checkpoint();
            NodeRuntime runtime = new NodeRuntime(lab, "n2");
            runtime.setFaultPoint(point.name(), "kill");
            assertNotEquals(
                    0,
                    Waits.untilNotBusy(PartsJob.TIMEOUT, () -> job.order("checkpoint", job.id()))
                            .status());
            runtime.restartAfterEnd(NODES);
            step(job, 1);
            kill("n2", "fulcrum-keeper");
            awaitRestart(job);
            assertEquals("", job.finish());
            String lines = "first 1\nsecond 1\nfirst 2\nsecond 2";
            assertEquals(List.of(lines, lines), List.of(job.text("held"), job.text("reopened")));
        }
    }

    private static int countOf(String text, Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).split(Pattern.quote(text), -1).length - 1;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @SecondTier
    @Test
    void localFileOfAFurtherPartEndsTheProtection() throws IOException {
        lab.exec("n2", "install", "-d", "-m", "1777", "/run/fulcrum/local").requireSuccess();
        String script =
                "until [ -e go1 ]; do sleep 0.05; done; ssh n2 touch /run/fulcrum/local/file; touch done1; until [ -e go ]; do sleep 0.05; done";
        try (PartsJob job = new PartsJob(lab, "n3", OPTIONS, script)) {
            job.awaitProtected();
            step(job, 1);
            awaitEvent(job, "/run/fulcrum/local/file, which is a local file");
            assertEquals("", job.finish());
        }
    }

    @SecondTier
    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void lammpsWritesTheDumpsOfAnUndisturbedRun(String node) throws IOException {
        try (PartsJob job = new PartsJob(lab, "n3", OPTIONS, LammpsDumps.script(lab))) {
            job.awaitFile(LammpsDumps.EARLY_DUMP);
            job.checkpoint();
            job.awaitFile(LammpsDumps.LATER_DUMP);
            cutPower(node);
            awaitRestart(job);
            assertEquals(LammpsDumps.OUTPUT, job.finish());
        }
    }

    @SecondTier
    @ParameterizedTest
    @CsvSource({"OPEN_MPI_4, fulcrum mpirun --map-by node, n1", "MPICH, fulcrum mpirun -ppn 1, n2"})
    void noMessageOfMpiIsLostOrRepeated(Mpi mpi, String command, String node) throws IOException {
        assumeTrue(mpi.isAvailable(), mpi + " requires micromamba");
        String launcher = mpi == Mpi.MPICH ? "FULCRUM_MPIRUN=" + mpi.command("mpirun") + " " + command : command;
        try (PartsJob job =
                new PartsJob(lab, "n3", OPTIONS, PartsJob.exchange(launcher + " -n 2", mpi.installIn(lab)))) {
            job.awaitText("err", "exchange:");
            job.checkpoint();
            job.checkpoint();
            cutPower(node);
            awaitRestart(job);
            String output = job.finish();
            assertTrue(output.endsWith(" errors=0"), output);
        }
    }
}
