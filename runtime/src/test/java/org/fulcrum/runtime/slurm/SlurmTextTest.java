package org.fulcrum.runtime.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the readers of Slurm's output. */
class SlurmTextTest {
    private static final String NODE =
            "NodeName=n1 CPUAlloc=4 CPUEfctv=126 CPUTot=128 ActiveFeatures=rome,ib OS=Linux 5.14 #1 SMP"
                    + " RealMemory=9000 AllocMem=3000 MemSpecLimit=1000 State=MIXED ThreadsPerCore=2 Owner=N/A Partitions=all,long";

    private static SlurmJob job(String processors, String memory, String time, String features) {
        return SlurmJob.parse("12|9|3|1000|RUNNING|None|1|1|0|N/A|OK|n1|1|" + processors + "|cpu=4,mem=" + memory
                + ",node=1|" + time + "|long|(null)||(null)|" + features + "|");
    }

    @Test
    void taskOfAnArrayIsNamedByItsIndex() {
        SlurmJob job = job("4", "1.50G", "2-03:04:05", "(null)");

        assertEquals(
                List.of("9_3", 3L << 29, Optional.of(Duration.parse("P2DT3H4M5S")), "", Set.of()),
                List.of(job.handle(), job.memoryBytes(), job.timeLeft(), job.reservation(), job.features()));
        assertEquals(Optional.empty(), job("4", "1G", "UNLIMITED", "").timeLeft());
    }

    @Test
    void reasonCannotReplaceOtherFields() {
        SlurmNode node = SlurmNode.parse(
                NODE.replace("MIXED", "MIXED+DRAIN") + " Reason=fan CPUAlloc=0 [root@2026-01-02T03:04:05]");

        assertEquals(
                List.of(true, 4, 126, 5000L << 20, "fan CPUAlloc=0"),
                List.of(
                        node.isClosed(),
                        node.allocatedProcessors(),
                        node.processors(),
                        node.freeBytes(),
                        node.reason()));
    }

    @Test
    void targetNeedsRoomAndTheFeaturesThatTheJobUses() {
        SlurmNode node = SlurmNode.parse(NODE);

        assertTrue(node.fits(job("122", "5000M", "1:00", "rome|milan"), node));
        assertFalse(node.fits(job("123", "1G", "1:00", ""), node));
        assertFalse(node.fits(job("4", "5001M", "1:00", ""), node));
        assertFalse(SlurmNode.parse(NODE.replace("rome", "milan")).fits(job("4", "1G", "1:00", "rome|milan"), node));
        assertFalse(SlurmNode.parse(NODE.replace(",long", "")).fits(job("4", "1G", "1:00", ""), node));
    }

    @Test
    void eachEpilogOfAPatternNeedsAGuard(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("10-safe"), "# harmless for fulcrum-slurm");
        Files.writeString(directory.resolve("20-clean"), "pkill -U $SLURM_JOB_UID");

        List<SlurmSettings.Problem> problems = SlurmSettings.parse(
                        "Epilog[0]   = " + directory + "/*\nEpilogMsgTime = 2000 usec\nTaskEpilog = (null)\n"
                                + "ProctrackType = proctrack/cgroup\nJobContainerType = job_container/tmpfs\n")
                .handoverObstacles("n1");

        assertEquals(2, problems.size(), problems::toString);
        assertTrue(problems.getFirst().text().contains("job_container/tmpfs")
                && problems.getLast().text().contains("20-clean"));
    }

    private static String epilogProblems(Path directory, String name) {
        return SlurmSettings.parse("ProctrackType = proctrack/cgroup\nEpilog = " + name + "\nSLURM_CONF = " + directory
                        + "/etc/slurm.conf\nSlurmdSpoolDir = " + directory + "/%n\n")
                .handoverObstacles("n1.example.org")
                .toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"etc", "n1/conf-cache"})
    void epilogWithARelativeNameIsRead(String place, @TempDir Path directory) throws IOException {
        assertTrue(epilogProblems(directory, "clean.sh").contains("is neither beside slurm.conf"));

        Path script = Files.createDirectories(directory.resolve(place)).resolve("clean.sh");
        Files.writeString(script, "rm -rf /tmp/job");
        assertTrue(epilogProblems(directory, "clean.sh").contains(script + " has no guard"));
        assertTrue(epilogProblems(directory, "*.sh").contains(script + " has no guard"));

        Files.writeString(script, "# harmless for fulcrum-slurm");
        assertEquals("[]", epilogProblems(directory, "clean.sh"));
    }

    @Test
    void missingEpilogIsAnObstacleButAnEmptyDirectoryIsNone(@TempDir Path directory) {
        assertTrue(epilogProblems(directory, directory + "/clean.sh").contains("cannot be read"));
        assertEquals("[]", epilogProblems(directory, directory + "/*"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"REBOOT_REQUESTED", "REBOOT_ISSUED", "POWER_DOWN"})
    void nodeThatWillShutDownIsNoTarget(String flag) {
        assertFalse(SlurmNode.parse(NODE.replace("MIXED", "MIXED+" + flag))
                .fits(job("4", "1G", "1:00", ""), SlurmNode.parse(NODE)));
    }

    @ParameterizedTest
    @CsvSource({
        "60 sec, GLOBAL, GLOBAL, other, 60",
        "INFINITE, GLOBAL, GLOBAL, other, -1",
        "INFINITE, 30, 45, other, 45",
        "60 sec, 30, INFINITE, other, -1",
        "60 sec, GLOBAL, GLOBAL, long, -1"
    })
    void highestSuspendTimeOfThePartitionsCounts(
            String global, String first, String second, String spared, long limit) {
        SlurmSettings settings = SlurmSettings.parse("SuspendTime = " + global + "\nSuspendExcParts = " + spared);
        List<String> partitions = List.of(
                "PartitionName=all State=UP SuspendTimeout=9 SuspendTime=" + first,
                "PartitionName=long State=UP SuspendTime=" + second + " PowerDownOnIdle=NO",
                "PartitionName=other State=UP SuspendTime=999");

        assertEquals(
                limit,
                PowerSaving.idleLimit(settings, SlurmNode.parse(NODE), partitions)
                        .map(Duration::toSeconds)
                        .orElse(-1L));
    }
}
