package org.fulcrum.runtime.slurm.requeue.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.slurm.SiteReservations;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.SlurmPartition;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.requeue.forecast.NextStart.Purpose;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests each cause for which Slurm would not start a requeued job. At 1000 s, the job on n1 has 590 s left. */
class NextStartTest {
    private final Map<String, String> job = fields(
            "JobID=7 UserID=5 Account=science QOS=normal Partition=all State=RUNNING NodeList=n1 NumNodes=1 TimeLimit=20:00 EndTime=1590 Requeue=1");
    private final Map<String, String> partition = fields("PartitionName=all State=UP AllowQos=ALL");
    private List<String> nodeStates = List.of("MIXED", "IDLE", "IDLE");
    private List<SiteReservations.Entry> reservations = List.of();
    private Optional<String> target = Optional.empty();
    private Optional<String> stream = Optional.empty();
    private Optional<String> rival = Optional.empty();
    private Optional<String> refusal = Optional.empty();
    private Optional<String> partitionSetting = Optional.empty();
    private Optional<String> limit = Optional.empty();
    private String version = "24.11.5";
    private String requeuesByDefault = "1";
    private boolean closesNode = true;

    private static Map<String, String> fields(String text) {
        return Stream.of(text.split(" "))
                .map(word -> word.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (_, last) -> last, HashMap::new));
    }

    /** Returns the kinds of the blockers, and the word "warning" for each warning. */
    private String findings(Purpose purpose) {
        List<SlurmNode> nodes = Stream.iterate(0, i -> i < nodeStates.size(), i -> i + 1)
                .map(i -> SlurmNode.parse("NodeName=n" + (i + 1) + " Partitions=all State=" + nodeStates.get(i)))
                .toList();
        Duration pause = Duration.ofSeconds(purpose == Purpose.REBOOT ? 1800 : 30);
        return new NextStart(
                        SlurmJob.of(job),
                        new NextStart.Plan(purpose, "n1", closesNode, target, pause),
                        new NextStart.Facts(
                                1000,
                                new SlurmSettings(Map.of("SLURM_VERSION", version, "JobRequeue", requeuesByDefault)),
                                Optional.of(new SlurmPartition(partition)),
                                nodes,
                                new SiteReservations(reservations),
                                stream,
                                rival,
                                refusal,
                                partitionSetting,
                                limit))
                .findings().stream()
                        .map(reason -> reason.severity() == Reason.Severity.BLOCKER ? reason.kind() : "warning")
                        .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @EnumSource
    void harmBlocksEachRequeue(Purpose purpose) {
        assertEquals("", findings(purpose));
        stream = Optional.of("/logs does not exist");
        assertEquals("closed-stream", findings(purpose));
    }

    @ParameterizedTest
    @CsvSource({"MIGRATION, held", "REBOOT, held", "STORAGE, warning", "HOLD, ''"})
    void delayBlocksUnlessStorageIsWanted(Purpose purpose, String expected) {
        job.put("Reason", "JobHeldAdmin");
        assertEquals(expected, findings(purpose));
    }

    @ParameterizedTest
    @CsvSource({"MIGRATION, 1, ''", "REBOOT, 1, no-requeue", "STORAGE, 1, warning", "HOLD, 1, warning", "REBOOT, 0, ''"
    })
    void jobWhoseUserHasForbiddenARequeueMustNotWait(Purpose purpose, String siteDefault, String expected) {
        job.put("Requeue", "0");
        requeuesByDefault = siteDefault;
        assertEquals(expected, findings(purpose));
    }

    @ParameterizedTest
    @CsvSource({"MIGRATION, account-limit, partition-limit", "STORAGE, warning, warning"})
    void changedRulesOfTheSiteAreADelay(Purpose purpose, String ofAccount, String ofPartition) {
        limit = Optional.of("the QOS normal has MaxJobsPU=0");
        assertEquals(ofAccount, findings(purpose));
        partitionSetting = Optional.of("MinNodes=2");
        assertEquals(ofPartition, findings(purpose));
    }

    @ParameterizedTest
    @CsvSource({"MIGRATION, 2230, ''", "MIGRATION, 2229, deadline", "REBOOT, 4000, ''", "REBOOT, 3999, deadline"})
    void wholeLimitMustFitBeforeTheDeadline(Purpose purpose, String deadline, String expected) {
        job.put("Deadline", deadline);
        assertEquals(expected, findings(purpose));
    }

    @ParameterizedTest
    @CsvSource({
        "24.11.5, solver, ''",
        "25.05.8, solver, dropped-licences",
        "25.05.8, (null), ''",
        "25.11.6, solver, dropped-licences",
        "25.11.7, solver, ''",
        "25.11.10, solver, ''",
        "26.05.3, solver, ''"
    })
    void someReleasesDropLicences(String release, String licences, String expected) {
        version = release;
        job.put("Licenses", licences);
        assertEquals(expected, findings(Purpose.HOLD));
    }

    @ParameterizedTest
    @CsvSource({"State=DOWN, closed-partition", "State=INACTIVE, closed-partition", "State=DRAIN, ''"})
    void partitionMustStillStartJobs(String setting, String expected) {
        partition.putAll(fields(setting));
        assertEquals(expected, findings(Purpose.REBOOT));
    }

    @ParameterizedTest
    @CsvSource({
        "MIGRATION, , maint, n1 n2 n3, 1630, ''",
        "MIGRATION, , maint, n1 n2 n3, 1629, reservation-ahead",
        "MIGRATION, , maint, n1 n2 n3, 500, reservation-ahead",
        "MIGRATION, , maint, n1 n2, 1629, ''",
        "MIGRATION, n2, maint, n2, 1629, reservation-ahead",
        "MIGRATION, n2, maint, n1 n3, 1629, ''",
        "MIGRATION, n2, course, n2, 1629, ''",
        "STORAGE, , maint, n1, 1629, ''",
        "STORAGE, , maint, n1 n2 n3, 1629, warning",
        "REBOOT, , maint, n1, 3400, ''",
        "REBOOT, , maint, n1, 3399, reservation-ahead",
        "REBOOT, , maint, n2 n3, 1629, ''",
        "REBOOT, , course, n1, 1590, reservation-ahead",
        "REBOOT, , course, n1, 1589, ''",
        "REBOOT, , fulcrum-reboot-n1-a, n1, 1590, ''"
    })
    void remainingTimeMustFitBeforeAReservation(
            Purpose purpose, @Nullable String to, String name, String nodes, long start, String expected) {
        target = Optional.ofNullable(to);
        reservations =
                List.of(new SiteReservations.Entry(name, Set.of(nodes.split(" ")), start, 9000, name.equals("maint")));
        assertEquals(expected, findings(purpose));
    }

    @ParameterizedTest
    @CsvSource({"MIXED, reservation-ahead", "MIXED+DRAIN, ''"})
    void maintenanceOfAFurtherNodeCountsUnlessTheJobLeavesThatNodeToo(String state, String expected) {
        job.putAll(fields("NodeList=n[1-2] NumNodes=2"));
        nodeStates = List.of("MIXED", state, "IDLE", "IDLE");
        target = Optional.of("n3");
        reservations = List.of(new SiteReservations.Entry("maint", Set.of("n2"), 1600, 9000, true));
        assertEquals(expected, findings(Purpose.MIGRATION));
    }

    @ParameterizedTest
    @CsvSource({
        "MIGRATION, true, false, true, MIXED IDLE ALLOCATED, ''",
        "MIGRATION, true, true, true, MIXED IDLE IDLE, lost-turn",
        "MIGRATION, true, false, true, MIXED IDLE, lost-turn",
        "MIGRATION, true, false, true, MIXED IDLE DOWN, lost-turn",
        "MIGRATION, true, false, false, MIXED IDLE, ''",
        "MIGRATION, false, false, true, MIXED IDLE, ''",
        "REBOOT, true, false, true, MIXED IDLE, ''",
        "REBOOT, true, true, true, MIXED IDLE, lost-turn"
    })
    void jobWithARivalNeedsAPlaceholder(
            Purpose purpose, boolean hasRival, boolean isRefused, boolean isDrain, String states, String expected) {
        rival = Optional.of("QOSMaxJobsPerUserLimit").filter(_ -> hasRival);
        refusal = Optional.of("job submit limit").filter(_ -> isRefused);
        closesNode = isDrain;
        nodeStates = List.of(states.split(" "));
        assertEquals(expected, findings(purpose));
    }

    @ParameterizedTest
    @CsvSource({
        "Reason=QOSMaxJobsPerUserLimit, true",
        "Reason=QOSMaxJobsPerUserLimit UserID=6, false",
        "Reason=QOSMaxCpuPerUserLimit QOS=long, true",
        "Reason=QOSMaxCpuPerUserLimit QOS=long Partition=big, false",
        "Reason=MaxCpuRunMinsPerUser, true",
        "Reason=MaxJobsPerAccount UserID=6, true",
        "Reason=MaxJobsPerAccount Account=arts, false",
        "Reason=QOSGrpCpuLimit UserID=6 Account=arts, true",
        "Reason=AssocMaxJobsLimit QOS=long Partition=big, true",
        "Reason=AssocMaxJobsLimit UserID=6, false",
        "Reason=AssocGrpCpuLimit UserID=6 Account=arts QOS=long, true",
        "Reason=QOSMaxWallDurationPerJobLimit, false",
        "Reason=QOSMinCpuNotSatisfied, false",
        "Reason=Priority, false",
        "'Reason=Licenses Licenses=cad,solver:2', true",
        "Reason=Licenses Licenses=cad, false"
    })
    void rivalWaitsForSomethingThatTheJobHas(String other, boolean isRival) {
        job.put("Licenses", "solver:1");
        Map<String, String> pending = new HashMap<>(job);
        pending.putAll(fields("JobID=8 State=PENDING " + other));
        assertEquals(
                isRival,
                Rivals.firstReason(SlurmJob.of(job), List.of(SlurmJob.of(pending)), true)
                        .isPresent());
    }
}
