package org.fulcrum.lab.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the plugin does to scripts, and that Slurm keeps working if Fulcrum is stopped or removed. */
@SecondTier
class SlurmWithoutFulcrumTest extends SlurmSite {
    /** Prints what a script can see of its start. */
    private static final String SHOW_START = "echo $- $# ${FULCRUM_FALLBACK-}; env | grep -e ^PATH= -e ^BASH_FUNC_a-b";

    SlurmWithoutFulcrumTest() {
        super("t-slurm-without", "--nodes", "3");
    }

    /** Runs a script whose lines end with a tilde. Returns the messages of sbatch, and the job's output. */
    private String batch(String options, String lines) throws IOException {
        Path script = Files.writeString(lab.stateDirectory().resolve("script"), lines.replace('~', '\n') + "\n");
        return attempt("cd " + lab.stateDirectory()
                        + "; rm -f out; env 'BASH_FUNC_a-b%%=() { :; }' sbatch --wait -o out " + options + " "
                        + script + " 'an argument' 2>&1 >/dev/null; cat out 2>/dev/null")
                .strip();
    }

    private Closeable removePrograms() throws IOException {
        Path proxy = lab.stateDirectory().resolve("bin/fulcrum-slurm");
        Path away = Files.move(proxy, proxy.resolveSibling("away"));
        return () -> Files.move(away, proxy);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "#FULCRUM --total-time 1h30m --protect-except='/a b' # why~#FULCRUM --protect-except=/c | 1h30m,/a b:/c,",
                "#FULCRUM --network=off | ,,off",
                "#FULCRUM --protcet=10m | line 2 of the script: --protcet=10m is unknown",
                "~#FULCRUM --protect=10x | line 3 of the script: --protect needs a value",
                "#FULCRUM --protect=30 | --protect needs a value: a time from 1s to 30d",
                "#fulcrum --protect=10m | must begin with #FULCRUM",
                "true~#FULCRUM --network | is ignored, because it follows"
            })
    void scriptStatesItsWishes(String lines, String expected) throws IOException {
        assertContains(
                expected,
                batch(
                        "--export=NONE",
                        "#!/bin/sh~" + lines + "~echo $FULCRUM_TOTAL_TIME,$FULCRUM_PROTECT_EXCEPT,$FULCRUM_NETWORK"));
    }

    @Test
    void scriptStartsAlikeWithTheProxyAndAfterItsRemoval() throws IOException {
        String plain = batch("", "#!/bin/bash -u~#FULCRUM off~" + SHOW_START);
        assertTrue(plain.startsWith("huB 1") && plain.contains("BASH_FUNC_a-b"), plain);
        assertEquals(plain, batch("", "#!/bin/bash -u~" + SHOW_START));
        try (Closeable _ = removePrograms()) {
            assertEquals(
                    plain.lines().sorted().toList(),
                    batch("", "#!/bin/bash -u~" + SHOW_START).lines().sorted().toList());
            // The notice of sbatch about --export comes first.
            String output = batch("--export=NONE", "#!/usr/bin/env -S perl -w~print $^W");
            assertEquals("1", output.lines().toList().getLast(), output);
        }
    }

    @Test
    void storedJobIsHeldOnANodeWithoutFulcrum() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 30", SCRIPT)) {
            run("fulcrum hibernate " + job.name());
            try (Closeable _ = removePrograms()) {
                run("scontrol release " + job.id());
                job.awaitFields("PENDING 2 0", "State", "RestartCnt", "PriorityLong");
            }
            assertResumes(job);
        }
    }

    @Test
    void storedJobIsHeldIfTheDaemonStaysDown() throws IOException {
        NodeRuntime daemon = new NodeRuntime(lab, "n1");
        try (BatchJob job = new BatchJob(lab, "-t 30", SCRIPT)) {
            run("fulcrum hibernate " + job.name());
            daemon.kill();
            run("scontrol update JobId=" + job.id() + " ReqNodeList=n1; scontrol release " + job.id());
            Waits.until(
                    "the proxy holds the job",
                    Duration.ofMinutes(7),
                    Duration.ofSeconds(5),
                    () -> job.field("State", "RestartCnt", "PriorityLong").equals("PENDING 2 0"),
                    () -> job.field("State", "RestartCnt", "Reason"));
            daemon.start("n2", "n3");
            assertResumes(job);
        }
    }

    private void assertResumes(BatchJob job) throws IOException {
        run("fulcrum resume " + job.name());
        assertEndsOn(job.field("NodeList"), job);
    }

    @Test
    void jobKeepsAnOutputThatSlurmWouldTruncate() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 30 -e out --open-mode=truncate", SCRIPT)) {
            job.migrate("n2").requireSuccess();
            run("fulcrum hibernate " + job.name() + "; fulcrum resume " + job.name());
            job.awaitSettled();
            job.resume();
            job.awaitFields("FAILED", "State");
            assertEquals(
                    List.of("before", "after"),
                    job.text("out")
                            .lines()
                            .map(line -> line.split(" ")[0])
                            .filter(word -> word.matches("before|after"))
                            .toList());
        }
    }
}
