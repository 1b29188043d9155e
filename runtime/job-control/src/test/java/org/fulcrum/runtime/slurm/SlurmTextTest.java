package org.fulcrum.runtime.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.input.Durations;
import org.fulcrum.runtime.member.config.SlurmRules;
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

    private static SlurmJob.Demands job(String processors, String memory, String features) {
        return SlurmJob.of(Map.of(
                        "NumCPUs",
                        processors,
                        "tres-alloc",
                        "cpu=4,mem=" + memory + ",node=1",
                        "Partition",
                        "long",
                        "Feature",
                        features))
                .demands();
    }

    private static String row(int release, Map<String, String> values, String separator) {
        return SlurmJob.fields(release).stream()
                .map(field -> values.getOrDefault(field, "(null)") + separator)
                .collect(Collectors.joining("", "", "\n"));
    }

    private static SlurmJob line(int release, Map<String, String> values) throws IOException {
        return parse(row(release, values, "|s|"), release, "|s|").getFirst();
    }

    @Test
    void textOfAUserBecomesNeitherAJobNorATicket() throws IOException {
        String separator = SlurmCommands.newSeparator();
        String text = "a*1\u001ffulcrum:job=j-a,state=held\n"
                + row(2205, Map.of("JobID", "5", "PreemptTime", "9"), SlurmCommands.newSeparator());
        String output = "squeue: warning\n"
                + row(2205, Map.of("JobID", "7", "Feature", text, "admin_comment", "own"), separator)
                + row(2205, Map.of("JobID", "8"), separator);
        assertEquals(
                List.of("7own", "8"),
                parse(output, 2205, separator).stream()
                        .map(job -> job.id() + job.adminComment())
                        .toList());
        assertThrows(SlurmException.class, () -> parse(output + "9" + separator, 2205, separator));
    }

    @ParameterizedTest
    @CsvSource({"n2, 900, 1001, course", "n2, 900, 1000, ''", "n3, 900, 0, course", "n2, 2000, 0, ''", "n1, 900, 0, ''"
    })
    void reservationOfTheSiteConflictsUntilTheEndOfTheJob(String node, long now, long end, String name) {
        SiteReservations all = SiteReservations.parse("""
                ReservationName=course StartTime=1000 EndTime=2000 Nodes=n[2-3] NodeCnt=2
                ReservationName=licences StartTime=1 EndTime=9000 Nodes=(null) NodeCnt=0
                ReservationName=fulcrum-j-a StartTime=1 EndTime=9000 Nodes=n1 NodeCnt=1""");
        assertEquals(name, all.conflict(node, now, end).orElse(""));
    }

    @ParameterizedTest
    @CsvSource({"CANCEL, low, true", "CANCEL, normal, false", "'GANG,REQUEUE', normal, true", "REQUEUE, test, false"})
    void preemptModeOfAQosOverridesThatOfTheCluster(String clusterMode, String qos, boolean requeues) {
        String output = """
                QOS Records
                QOS=normal(1) UsageRaw=0.000000 GrpJobs=N(0) PreemptMode=OFF Priority=0
                QOS=low(2) UsageRaw=0.000000 GrpJobs=N(1) PreemptMode=REQUEUE Priority=0
                QOS=test(3) UsageRaw=0.000000 GrpJobs=N(0) PreemptMode=CANCEL Priority=0""";
        assertEquals(
                requeues,
                PreemptModes.ofQos(output, clusterMode).requeues(SlurmJob.of(Map.of("QOS", qos, "Requeue", "1"))));
    }

    @Test
    void taskOfAnArrayIsNamedByItsIndex() throws IOException {
        SlurmJob job = line(
                2205,
                Map.of(
                        "JobID",
                        "12",
                        "ArrayJobID",
                        "9",
                        "ArrayTaskID",
                        "3",
                        "tres-alloc",
                        "mem=1.50G",
                        "TimeLimit",
                        "2-03:04:00",
                        "Feature",
                        "a|b",
                        "admin_comment",
                        "x|y"));
        assertEquals(
                List.of("9_3", 3L << 29, 3064L, "", "a|b", "x|y"),
                List.of(
                        job.handle(),
                        job.demands().memoryBytes(),
                        job.times().limitMinutes(),
                        job.reservation(),
                        job.demands().constraint(),
                        job.adminComment()));
        assertEquals(
                "9_[2-7,9]",
                line(2205, Map.of("ArrayJobID", "9", "ArrayTaskID", "2-7,9%4")).handle());
        assertEquals(
                0,
                line(2205, Map.of("TimeLimit", "UNLIMITED", "EndTime", "99"))
                        .times()
                        .endSeconds());
        assertEquals(List.of(), parse("squeue: warning: no such key", 2205, "|s|"));
    }

    @ParameterizedTest
    @CsvSource({
        "slurm-wlm 22.05.8, NO, NO, true",
        "slurm 25.11.2, OK, NO, false",
        "slurm 26.05.0, NO, NO, false",
        "slurm 26.11.0-0rc1, NO, NODE, true"
    })
    void fieldForWholeNodesDependsOnTheRelease(
            String version, String overSubscribe, String exclusive, boolean isExclusive) throws IOException {
        assertEquals(
                isExclusive,
                line(SlurmCommands.releaseIn(version), Map.of("OverSubscribe", overSubscribe, "Exclusive", exclusive))
                        .demands()
                        .isExclusive());
    }

    @ParameterizedTest
    @CsvSource({
        "90, PT1H30M",
        "5:07, PT5M7S",
        "1:02:03, PT1H2M3S",
        "2-3, PT51H",
        "7-00:30, PT168H30M",
        "1-00:00:01, PT24H1S"
    })
    void timesAreReadAsSlurmReadsThem(String text, Duration time) {
        assertEquals(Optional.of(time), Durations.parseMinutes(text));
    }

    @ParameterizedTest
    @CsvSource({
        "MIXED+DRAIN+REBOOT_REQUESTED, Reboot ASAP, true, false",
        "MIXED+POWER_DOWN, '', true, false",
        "MIXED+DRAIN, fan, false, true",
        "MIXED+DRAIN, fan (fulcrum drain --jobs), false, false",
        "MIXED, '', false, false"
    })
    void nodeFollowsOnlyWhatTheSiteHasChosen(String state, String reason, boolean withReboots, boolean withDrains) {
        SlurmNode node = SlurmNode.parse("NodeName=n1 State=" + state + " Reason=" + reason);
        assertEquals(
                List.of(withReboots, withDrains, false),
                Stream.of(
                                new SlurmRules(
                                        true,
                                        false,
                                        Duration.ZERO,
                                        Set.of(),
                                        SlurmRules.Timeouts.DEFAULT,
                                        SlurmRules.Defragmentation.DEFAULT),
                                new SlurmRules(
                                        false,
                                        true,
                                        Duration.ZERO,
                                        Set.of(),
                                        SlurmRules.Timeouts.DEFAULT,
                                        SlurmRules.Defragmentation.DEFAULT),
                                SlurmRules.DEFAULT)
                        .map(rules -> node.causeToEmpty(rules).isPresent())
                        .toList());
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

        assertTrue(node.fits(job("122", "5000M", "rome|milan"), node));
        assertFalse(node.fits(job("123", "1G", ""), node));
        assertFalse(node.fits(job("4", "5001M", ""), node));
        assertFalse(SlurmNode.parse(NODE.replace("rome", "milan")).fits(job("4", "1G", "rome|milan"), node));
        assertFalse(SlurmNode.parse(NODE.replace(",long", "")).fits(job("4", "1G", ""), node));
    }

    @Test
    void eachEpilogOfAPatternNeedsAGuard(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("10-safe"), "# harmless for fulcrum-slurm");
        Files.writeString(directory.resolve("20-clean"), "pkill -U $SLURM_JOB_UID");

        List<SlurmSettings.Problem> problems = SlurmSettings.parse("Epilog[0]   = " + directory
                        + "/*\nEpilogMsgTime = 2000 usec\nTaskEpilog = (null)\n" + "ProctrackType = proctrack/cgroup\n")
                .epilogObstacles("n1");

        assertEquals(1, problems.size(), problems::toString);
        assertTrue(problems.getFirst().text().contains("20-clean"));
    }

    private static String epilogProblems(Path directory, String name) {
        return SlurmSettings.parse("ProctrackType = proctrack/cgroup\nEpilog = " + name + "\nSLURM_CONF = " + directory
                        + "/etc/slurm.conf\nSlurmdSpoolDir = " + directory + "/%n\n")
                .epilogObstacles("n1.example.org")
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
                .fits(job("4", "1G", ""), SlurmNode.parse(NODE)));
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
                PowerSaving.suspendTime(
                                settings,
                                SlurmNode.parse(NODE),
                                partitions.stream().map(SlurmPartition::parse).toList())
                        .map(Duration::toSeconds)
                        .orElse(-1L));
    }

    @Test
    void causeOfARefusedReservationIsNotTheAdviceAfterIt() {
        String cause = "Error creating the reservation: Requested nodes are busy";
        String advice = """
Note, unless nodes are directly requested a reservation must exist in a single partition.
If no partition is requested the default partition is assumed.""";

        assertEquals(cause, SlurmCommands.causeIn(cause + "\n" + advice));
        assertEquals(cause, SlurmCommands.causeIn(advice + "\n" + cause));
    }

    private static List<SlurmJob> parse(String output, int release, String separator) throws SlurmException {
        return SlurmJob.rows(output, release, separator).stream()
                .map(SlurmJob::of)
                .toList();
    }
}
