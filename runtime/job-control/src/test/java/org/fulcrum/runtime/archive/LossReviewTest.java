package org.fulcrum.runtime.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.job.JobName;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.platform.OutageTimeouts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Deaths and losses as the archivist n1 sees them, under virtual time. */
class LossReviewTest {

    private final Map<String, NodeReport> reports = new TreeMap<>();
    private final Map<String, Long> silentSince = new HashMap<>();
    private final Set<String> left = new HashSet<>();
    private final Set<String> refusing = new HashSet<>();
    private final Map<String, Loss> losses = new HashMap<>();
    private final List<StoredEvent> events = new ArrayList<>();
    private final Rosters rosters = new Rosters();
    private long now = 1_000_000;
    private final DeathWatch watch = new DeathWatch((name, incarnation) -> left.contains(name), now);
    private final LossReview review = new LossReview(
            (name, incarnation) -> left.contains(name),
            (name, incarnation) -> refusing.contains(name),
            OutageTimeouts.DEFAULT,
            rosters,
            events::add);

    /** The program n1:1 runs on n2, and the program n2:2 on n3. */
    LossReviewTest() {
        report("n1", 1, 1, away("n2", 1));
        report("n2", 1, 1, away("n3", 2));
        report("n3", 1, 1);
        pass(15);
    }

    private static HomeReport away(String host, int pid) {
        return Reports.home(host, pid)
                .residency(Residency.AWAY)
                .aliveMillis(900_000)
                .build();
    }

    private static HomeReport lost(String host, int pid) {
        return Reports.home(host, pid).residency(Residency.LOST).build();
    }

    private void report(String node, long incarnation, long sequence, HomeReport... homes) {
        reports.put(
                node,
                Reports.node(node)
                        .incarnation(incarnation)
                        .sequence(sequence)
                        .homes(List.of(homes))
                        .build());
        silentSince.remove(node);
    }

    private void silence(String... nodes) {
        Arrays.stream(nodes).forEach(node -> silentSince.put(node, now));
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += 1000;
            List<MemberTable.Row<NodeReport>> rows = reports.values().stream()
                    .map(report -> new MemberTable.Row<>(
                            report.name(), report, now - silentSince.getOrDefault(report.name(), now)))
                    .filter(row -> row.ageMillis() <= 60_000)
                    .toList();
            Set<String> inView = rows.stream()
                    .filter(row -> row.ageMillis() < 2000)
                    .map(MemberTable.Row::name)
                    .collect(Collectors.toSet());
            SiteView site = new SiteView("n1", rows, inView);
            review.update(site, watch.update(site, losses, now), losses, now)
                    .forEach(loss -> losses.put(loss.node(), loss));
        }
    }

    private List<String> shown() {
        return losses.values().stream()
                .filter(Loss::isShown)
                .map(Loss::toNodeLoss)
                .map(loss -> loss.node()
                        + (loss.back() ? " back " : " " + loss.word() + " ")
                        + loss.programs().stream().map(NodeLoss.Program::key).toList()
                        + (loss.unreachable().isEmpty()
                                ? ""
                                : " unreachable "
                                        + loss.unreachable().stream()
                                                .map(NodeLoss.Program::key)
                                                .toList()))
                .toList();
    }

    private List<String> listedEvents() {
        return EventLog.merge(events, List.of(), false).events().stream()
                .map(event -> event.kind().word() + " "
                        + event.process().map(ProcessKey::toString).orElse(event.node()))
                .toList();
    }

    @Test
    void silentNodeIsNotRespondingUntilTheTimeoutsHaveEndedItsPrograms() {
        silence("n2");
        pass(7);
        assertEquals(List.of(), shown());

        pass(1);
        assertEquals(List.of("n2 not responding [] unreachable [n1:1, n2:2]"), shown());
        pass(112);
        assertEquals(List.of("node n2"), listedEvents());

        report("n1", 1, 2, lost("n2", 1));
        pass(299);
        assertEquals(List.of("n2 not responding [n1:1] unreachable [n2:2]"), shown());

        pass(1);
        assertEquals(List.of("n2 dead [n1:1, n2:2]"), shown());
        assertEquals(List.of("node n2", "death n2", "loss n2:2"), listedEvents());
    }

    @Test
    void protectedJobIsUnreachableUntilItRestartsAndIsNeverLost() {
        Roster.Entry first = new Roster.Entry(new JobLabel("j-a", "", "", "", 0, "ann", 5, true), Set.of(5), "");
        Roster.Entry second = new Roster.Entry(new JobLabel("j-b", "", "", "", 0, "ann", 6, true), Set.of(6), "");
        report("n1", 1, 2);
        report("n2", 1, 2, Reports.home("n2", 5).build(), Reports.home("n2", 6).build());
        rosters.add(new Roster("n2", 1, List.of(first, second), Set.of()));
        pass(1);
        silence("n2");
        pass(8);
        assertEquals(List.of("n2 not responding [] unreachable [n2:5, n2:6]"), shown());
        rosters.add(new Roster("n3", 1, List.of(first), Set.of()));
        pass(1);
        assertEquals(List.of("n2 not responding [] unreachable [n2:6]"), shown());
        report("n2", 2, 1);
        pass(1);
        assertEquals(List.of(), shown());
        assertEquals(List.of("node n2", "death n2"), listedEvents());
    }

    @Test
    void refusedConnectionProvesTheDeathAndTheLossOfGuests() {
        silence("n2");
        refusing.add("n2");
        pass(8);

        assertEquals(List.of("n2 dead [n1:1] unreachable [n2:2]"), shown());
        assertEquals(List.of("death n2", "loss n1:1"), listedEvents());
    }

    @Test
    void programAtHomeStaysUnreachableUntilItsNodeIsBackWithoutIt() {
        report("n1", 1, 2);
        report("n2", 1, 2, Reports.home("n2", 5).build());
        pass(1);
        silence("n2");
        pass(1000);
        assertEquals(List.of("n2 dead [] unreachable [n2:5]"), shown());

        report("n2", now, 1);
        pass(1);
        assertEquals(List.of("n2 back [n2:5]"), shown());
    }

    @Test
    void cleanRestartAfterAnOutageIsNoDeath() {
        silence("n2");
        pass(20);
        report("n2", 1, 30);
        pass(5);
        left.add("n2");
        refusing.add("n2");
        silence("n2");
        pass(20);
        report("n2", now, 1);
        pass(5);

        assertEquals(List.of("node n2", "node n2"), listedEvents());
    }

    @Test
    void lossOfRelease01IsADeathWithLostPrograms() {
        String stored = """
{"node":"n2","site":"a","incarnation":1,"sequence":1,"revision":1,"sinceMillis":5,"back":false,
"dismissed":false,"presumed":[{"home":"n2","pid":2,"uid":0,"user":"","command":""}],"confirmed":[]}""";

        losses.put("n2", PackedJson.parse(stored, Loss.class).orElseThrow());

        assertEquals(List.of("n2 dead [n2:2]"), shown());
    }

    @Test
    void lossOutlivesTheReportsAboutIt() {
        silence("n2");
        report("n1", 1, 2, lost("n2", 1));
        pass(420);
        report("n1", 1, 3);
        pass(10);
        assertEquals(List.of("n2 dead [n1:1, n2:2]"), shown());
    }

    @Test
    void farewellIsNoDeathEvenIfItComesLate() {
        left.add("n3");
        silence("n3");
        pass(20);
        assertEquals(List.of(), events);
        silence("n2");
        pass(20);
        left.add("n2");
        pass(1);
        assertEquals(List.of(), shown());
        assertEquals(List.of(), listedEvents());
    }

    @Test
    void healedPartitionLeavesNoLoss() {
        silence("n2");
        pass(20);
        report("n2", 1, 30);
        pass(1);
        assertEquals(List.of(), shown());
        assertEquals(List.of("node n2", "node n2"), listedEvents());
        silence("n2");
        pass(10);
        assertEquals(List.of("n2 not responding [] unreachable [n1:1]"), shown());
    }

    @Test
    void recoveredProgramIsNoLongerLost() {
        silence("n2");
        pass(20);
        report("n1", 1, 2, lost("n2", 1));
        report("n2", now, 1, away("n3", 2));
        pass(1);
        assertEquals(List.of("n2 back [n1:1]"), shown());
        assertFalse(listedEvents().contains("loss n2:2"));
    }

    @Test
    void newProgramWithTheSamePidIsNoSurvivor() {
        silence("n2");
        pass(40);
        report("n1", 1, 2, lost("n2", 1));
        report("n2", now, 1, Reports.home("n2", 2).aliveMillis(1000).build());
        pass(1);
        assertEquals(List.of("n2 back [n1:1, n2:2]"), shown());
    }

    @Test
    void quickRestartLosesOnlyGuests() {
        report("n1", 1, 2, lost("n2", 1));
        report("n2", now, 1);
        pass(1);
        assertEquals(List.of("n2 back [n1:1]"), shown());
        assertEquals(List.of("death n2"), listedEvents());
    }

    @Test
    void nodeThatHearsNobodyDeclaresOnlyThoseDeadThatStayAway() {
        silence("n2", "n3");
        pass(120);
        report("n2", 1, 200, away("n3", 2));
        pass(25);
        assertEquals(List.of(), shown());
        pass(10);
        assertEquals(List.of("n3 not responding [] unreachable [n2:2]"), shown());
    }

    @Test
    void dismissedDeathIsNotDeclaredAgain() {
        silence("n2");
        pass(10);
        Loss before = Objects.requireNonNull(losses.get("n2"));
        losses.put("n2", before.asDismissed());
        report("n1", 1, 2, lost("n2", 1));
        pass(20);
        assertEquals(List.of(), shown());
        assertTrue(Loss.ORDER.compare(before.asDismissed(), before.revised(true, List.of(), List.of())) > 0);
    }

    private void close(String node, NodeAvailability.State state, String orderedBy, HomeReport... homes) {
        reports.put(
                node,
                Reports.node(node)
                        .incarnation(1)
                        .sequence(2)
                        .homes(List.of(homes))
                        .availability(new NodeAvailability(
                                state, "new memory", orderedBy, Instant.ofEpochMilli(now), 0, List.of()))
                        .build());
    }

    private Optional<String> absenceOf(String node) {
        return Optional.ofNullable(losses.get(node)).map(Loss::off).map(off -> off.orderedBy() + ": " + off.reason());
    }

    @Test
    void drainedNodeIsOffUntilItIsBack() {
        report("n2", 1, 2);
        close("n3", NodeAvailability.State.DRAINED, "root@n1");
        pass(1);
        silence("n3");
        refusing.add("n3");
        pass(1000);
        assertEquals(Optional.of("root@n1: new memory"), absenceOf("n3"));
        assertEquals(List.of(), shown());
        assertEquals(List.of("node n3"), listedEvents());

        report("n3", now, 1);
        pass(1);
        assertEquals(Optional.empty(), absenceOf("n3"));
        assertEquals(List.of(), shown());
    }

    @ParameterizedTest
    @EnumSource(names = "OPEN", mode = EnumSource.Mode.EXCLUDE)
    void closedNodeWithADeputyDies(NodeAvailability.State state) {
        report("n1", 1, 2);
        close("n2", state, "root@n1", away("n3", 2));
        pass(1);
        silence("n2");
        refusing.add("n2");
        pass(10);

        assertEquals(Optional.empty(), absenceOf("n2"));
        assertEquals(List.of("n2 dead [] unreachable [n2:2]"), shown());
    }

    @Test
    void nodeThatHasClosedItselfDies() {
        report("n2", 1, 2);
        close("n3", NodeAvailability.State.DRAINED, NodeAvailability.ITSELF);
        pass(1);
        silence("n3");
        refusing.add("n3");
        pass(10);

        assertEquals(List.of("n3 dead []"), shown());
    }

    @Test
    void lostJobHasOneEventWithItsName() {
        JobLabel render = new JobLabel("j-a", "12", "render", "bash slurm_script", 0, "root", 5, false);
        rosters.add(new Roster("n2", 1, List.of(new Roster.Entry(render, Set.of(5, 6), "")), Set.of(7)));
        report("n1", 1, 2);
        report(
                "n2",
                1,
                2,
                IntStream.of(5, 6, 7)
                        .mapToObj(pid -> Reports.home("n2", pid).build())
                        .toArray(HomeReport[]::new));
        pass(1);
        silence("n2");
        pass(20);
        report("n2", now, 1);
        pass(1);

        assertEquals(
                List.of("", "slurm/12 render"),
                EventLog.merge(events, List.of(), false).events().stream()
                        .filter(event -> event.kind() == ClusterEvent.Kind.LOSS)
                        .map(event -> event.jobName().map(JobName::name).orElse(""))
                        .sorted()
                        .toList());
    }
}
