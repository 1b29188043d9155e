package org.fulcrum.runtime.reboot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.runtime.archive.PackedJson;
import org.fulcrum.runtime.cluster.codec.WireCodec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs rolling reboots against nodes that only exist as states, under virtual time. */
class RebootStepsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(100);

    private final Map<String, Machine> machines = new TreeMap<>();
    private final List<String> rebooted = new ArrayList<>();
    private long nowMillis = 1;
    private long maxClosed;
    private RebootPlan plan = start(1, "n1", "n2", "n3");

    private static final class Machine {
        private int boot;
        private int offSeconds;
        private int rebootSeconds = 5;
        private int movableJobs = 2;
        private boolean hasStuckJob;
        private boolean isDrained;
        private boolean holdsJobs;
        private boolean blockerHasLimit;
        private boolean canReserve = true;
        private boolean isReserved;
        private boolean hasStoredJob;
        private boolean hasReleasedRooms;
        private List<String> partners = List.of();
        private boolean hasForecast = true;
        private boolean isOutsideSlurm;
        private boolean isHealthy = true;
        private Probe.Check check = Probe.Check.NOT_RUN;

        Probe probe() {
            List<NodeNeed> needs = new ArrayList<>(Collections.nCopies(movableJobs, NodeNeed.moving("j-a")));
            if (hasStuckJob) {
                needs.add(new NodeNeed(NodeNeed.Kind.JOB, "j-b", "uses a GPU"));
            }
            return new Probe(
                    UUID.nameUUIDFromBytes(("boot" + boot).getBytes(StandardCharsets.UTF_8))
                            .toString(),
                    true,
                    true,
                    NodeAvailability.State.OPEN,
                    "",
                    new Emptying(isDrained, needs, List.of()),
                    "noon",
                    false,
                    "",
                    "",
                    check,
                    "no disk",
                    hasForecast
                            ? new Probe.Forecast(
                                    true,
                                    needs.stream()
                                            .filter(need -> !need.underWay())
                                            .toList(),
                                    hasStuckJob && blockerHasLimit ? 1 : 0,
                                    isReserved,
                                    holdsJobs)
                            : null,
                    isOutsideSlurm,
                    partners,
                    hasForecast
                            ? new Probe.StoredJobs(
                                    true,
                                    hasStoredJob ? List.of(new NodeNeed(NodeNeed.Kind.JOB, "j-c", "waits")) : List.of(),
                                    true)
                            : null,
                    null);
        }
    }

    private RebootPlan start(int atOnce, String... names) {
        Stream.of(names).forEach(name -> machines.put(name, new Machine()));
        return RebootPlan.of(new RebootOrder(List.of(names), atOnce, true, ""), "n1", "root", nowMillis);
    }

    private Machine machine(String name) {
        return Objects.requireNonNull(machines.get(name));
    }

    private void run(int seconds, BooleanSupplier losesOrder) {
        for (int second = 0; second < seconds; second++) {
            nowMillis += 1000;
            for (Machine machine : machines.values()) {
                machine.offSeconds = Math.max(0, machine.offSeconds - 1);
                machine.movableJobs =
                        Math.max(0, machine.movableJobs - (machine.isDrained && !machine.holdsJobs ? 1 : 0));
            }
            Map<String, Probe> probes = RebootSteps.toProbe(plan).keySet().stream()
                    .filter(name -> machine(name).offSeconds == 0)
                    .collect(
                            Collectors.toMap(name -> name, name -> machine(name).probe()));
            RebootSteps.Turn turn = RebootSteps.next(plan, probes, nowMillis, TIMEOUT);
            plan = turn.plan();
            turn.orders().stream().filter(_ -> !losesOrder.getAsBoolean()).forEach(this::carryOut);
            maxClosed = Math.max(
                    maxClosed,
                    plan.nodes().stream()
                            .filter(node -> machine(node.name()).isDrained
                                    && node.stage() != RebootStage.OPENING
                                    && !node.isDead())
                            .count());
        }
    }

    private void run(int seconds) {
        run(seconds, () -> false);
    }

    private void carryOut(RebootSteps.Order order) {
        Machine machine = machine(order.node().name());
        switch (order.kind()) {
            case DRAIN, CLOSE -> {
                machine.isDrained = true;
                machine.holdsJobs = order.kind() == RebootSteps.Kind.CLOSE && machine.hasForecast;
            }
            case RESERVE -> machine.isReserved = machine.canReserve;
            case RELEASE -> machine.hasReleasedRooms = true;
            case RESTORE -> machine.isDrained = false;
            case CHECK -> machine.check = machine.isHealthy ? Probe.Check.PASSED : Probe.Check.FAILED;
            case RESTART -> {
                assertEquals(List.of(), machine.probe().emptying().needs());
                machine.boot++;
                machine.offSeconds = machine.rebootSeconds;
                rebooted.add(order.node().name());
            }
        }
        plan = plan.with(order.next());
    }

    private String stages() {
        return plan.nodes().stream().map(node -> node.stage().name()).collect(Collectors.joining(" "));
    }

    @Property(tries = 200)
    void eachNodeRebootsOnceAndFewAreClosedTogether(
            @ForAll @IntRange(min = 1, max = 4) int atOnce, @ForAll Random random) {
        rebooted.clear();
        maxClosed = 0;
        plan = start(atOnce, "n1", "n2", "n3", "n4", "n5");
        machines.values().forEach(machine -> machine.hasForecast = random.nextInt(5) > 0);
        machines.values().forEach(machine -> machine.isOutsideSlurm = random.nextBoolean());
        machines.values().forEach(machine -> machine.blockerHasLimit = random.nextBoolean());
        machines.values().forEach(machine -> machine.canReserve = random.nextBoolean());
        machines.values()
                .forEach(machine -> machine.partners = List.of("n" + random.nextInt(1, 6), "n" + random.nextInt(1, 9)));
        for (int round = 0; round < 4; round++) {
            plan = random.nextBoolean() ? plan : Succession.takeOver(plan.summary(), "n2", nowMillis);
            machines.values().forEach(machine -> machine.hasStuckJob = random.nextInt(4) > 0);
            run(random.nextInt(60), () -> random.nextInt(3) == 0);
        }
        machines.values().forEach(machine -> machine.hasStuckJob = false);
        run(300, () -> random.nextInt(3) == 0);
        assertEquals("DONE DONE DONE DONE DONE", stages());
        assertEquals(List.copyOf(machines.keySet()), rebooted.stream().sorted().toList());
        assertTrue(maxClosed <= atOnce && machines.values().stream().noneMatch(machine -> machine.isDrained));
    }

    @Test
    void nodeWhoseJobCannotLeaveLetsTheOthersGoFirst() {
        machine("n1").hasStuckJob = true;
        run(600);
        assertEquals("BLOCKED DONE DONE", stages());
        assertEquals(
                "waits until noon at the latest; job j-b: uses a GPU",
                plan.nodes().getFirst().detail());
        machine("n1").hasStuckJob = false;
        run(20);
        assertEquals(List.of("n2", "n3", "n1"), rebooted);
    }

    @Test
    void blockedNodesCloseOneAtATimeAndKeepTheirJobs() {
        machines.values().forEach(machine -> machine.hasStuckJob = true);
        machine("n3").movableJobs = 999;
        run(600);
        assertEquals(
                List.of("BLOCKED BLOCKED BLOCKED", 1L, 2), List.of(stages(), maxClosed, machine("n1").movableJobs));
        assertEquals(999, machine("n3").movableJobs);

        machine("n3").hasStuckJob = false;
        run(60);
        assertTrue(machine("n3").movableJobs < 999);
    }

    @Test
    void nodeWhoseBlockerHasALimitStaysOpenUntilThatJobEnds() {
        machine("n1").hasStuckJob = true;
        machine("n1").blockerHasLimit = true;
        run(600);
        assertEquals(
                List.of("BLOCKED DONE DONE", true, false, 2),
                List.of(stages(), machine("n1").isReserved, machine("n1").isDrained, machine("n1").movableJobs));

        machine("n1").hasStuckJob = false;
        run(20);
        assertEquals("DONE DONE DONE", stages());
    }

    @Test
    void blockedNodeClosesIfSlurmRefusesItsReservation() {
        machine("n1").hasStuckJob = true;
        machine("n1").blockerHasLimit = true;
        machine("n1").canReserve = false;
        run(600);
        assertTrue(machine("n1").isDrained);
    }

    @Test
    void nodeKeepsItsTurnUntilItsStoredJobsRun() {
        machine("n1").hasStoredJob = true;
        run(90);
        assertEquals(List.of("OPENING WAITING WAITING", false), List.of(stages(), machine("n1").isDrained));

        machine("n1").hasStoredJob = false;
        machine("n2").hasStoredJob = true;
        run(200);
        assertEquals(List.of("DONE FAILED SKIPPED", true), List.of(stages(), machine("n2").hasReleasedRooms));
        assertEquals(
                "has rebooted, but a job is still stored; job j-c: waits",
                plan.nodes().get(1).detail());
    }

    @Test
    void nodesOfOneJobWaitForTurnsTogether() {
        plan = start(2, "n1", "n2", "n3", "n4");
        machine("n2").partners = List.of("n4");
        machine("n4").partners = List.of("n2");
        run(3);
        assertEquals("EMPTYING WAITING WAITING WAITING", stages().replace("REBOOTING", "EMPTYING"));
        run(100);
        assertEquals(List.of("n1", "n2", "n4", "n3"), rebooted);
    }

    @Test
    void deadNodeDelaysTheOthersOnlyBriefly() {
        machine("n1").offSeconds = 999;
        run(50);
        assertEquals("BLOCKED DONE DONE", stages());
        run(50);
        assertEquals(List.of("FAILED DONE DONE", ""), List.of(stages(), plan.stop()));
    }

    @Test
    void secondNodeThatDiesInItsDrainStopsTheReboot() {
        for (String name : List.of("n1", "n2")) {
            machine(name).movableJobs = 999;
            while (!machine(name).isDrained) {
                run(1);
            }
            machine(name).offSeconds = 999;
        }
        run(100);
        assertEquals(List.of("FAILED FAILED SKIPPED", true), List.of(stages(), machine("n1").hasReleasedRooms));
    }

    @Test
    void cancellationDoesNotWaitForADeadNode() {
        machine("n1").offSeconds = 999;
        run(2);
        plan = plan.stopped("cancelled");
        run(1);
        assertEquals("SKIPPED SKIPPED SKIPPED", stages());
    }

    @Test
    void nodeWhoseBlockerEndsTakesTheTurnOfABlockedNode() {
        machines.values().forEach(machine -> machine.hasStuckJob = true);
        run(60);
        machine("n2").hasStuckJob = false;
        run(60);
        assertEquals(List.of("BLOCKED DONE BLOCKED", 1L), List.of(stages(), maxClosed));

        plan = plan.stopped("cancelled");
        run(5);
        assertEquals("SKIPPED DONE SKIPPED", stages());
        assertTrue(machines.values().stream().noneMatch(machine -> machine.isDrained));
    }

    @Test
    void failedCheckStopsTheRebootAndOpensTheNodesThatWait() {
        machine("n1").hasStuckJob = true;
        machine("n2").isHealthy = false;
        run(60);
        assertEquals("SKIPPED FAILED SKIPPED", stages());
        assertEquals(
                List.of(false, true, "failed"),
                List.of(
                        machine("n1").isDrained,
                        machine("n2").isDrained,
                        NodeReboots.statusOf(plan, "").state()));
    }

    @Test
    void nodeThatDoesNotReturnStopsTheReboot() {
        machine("n1").rebootSeconds = 999;
        run(90);
        assertEquals("REBOOTING WAITING WAITING", stages());
        run(20);
        assertEquals("FAILED SKIPPED SKIPPED", stages());
    }

    @Test
    void cancellationFinishesThePresentNode() {
        run(2);
        plan = plan.stopped("cancelled");
        run(60);
        assertEquals(
                List.of("DONE SKIPPED SKIPPED", "cancelled"),
                List.of(stages(), NodeReboots.statusOf(plan, "").state()));
    }

    @Test
    void nodeThatSomebodyOpensIsNotRebooted() {
        machine("n1").movableJobs = 99;
        run(5);
        machine("n1").isDrained = false;
        run(5);
        assertEquals(List.of("FAILED SKIPPED SKIPPED", List.of()), List.of(stages(), rebooted));
    }

    @Test
    void storedPlanSurvivesARestartAndKeepsACancellation(@TempDir Path directory) throws IOException {
        run(4);
        PlanStore store = new PlanStore(directory);
        RebootPlan unusedFirst = store.merge(plan.stopped("cancelled"));
        run(5);
        RebootPlan merged = store.merge(plan);
        assertEquals(List.of("cancelled", Optional.of(merged)), List.of(merged.stop(), new PlanStore(directory).get()));
    }

    @Test
    void copyOfTheLargestPlanFitsIntoARequest() {
        String[] names = IntStream.range(0, RebootOrder.MAX_NODES)
                .mapToObj(i -> "rack" + i / 40 + "-node" + i + ".cluster.example.org")
                .toArray(String[]::new);
        plan = start(names.length, names);
        assertTrue(PackedJson.pack(plan.summary()).length() < WireCodec.MAX_BYTES / 2);

        machines.forEach((name, machine) -> machine.boot = name.hashCode());
        run(2);
        assertTrue(PackedJson.pack(plan.summary()).length() < WireCodec.MAX_BYTES - 1024);
    }

    @Test
    void rebootedNodeOutsideSlurmOpensBeforeTheNextOneDrains() {
        plan = RebootPlan.of(new RebootOrder(List.of("n1", "n2"), 1, false, ""), "n1", "root", nowMillis);
        machines.values().forEach(machine -> machine.isOutsideSlurm = true);

        for (int second = 0; second < 60; second++) {
            run(1);
            assertFalse(machine("n1").isDrained && machine("n2").isDrained, this::stages);
        }

        assertEquals("DONE DONE", stages());
    }
}
