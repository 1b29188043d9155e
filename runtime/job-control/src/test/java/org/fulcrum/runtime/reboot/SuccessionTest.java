package org.fulcrum.runtime.reboot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.runtime.archive.PackedJson;
import org.fulcrum.runtime.wire.RecordFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the change of the leader in a reboot of n1 to n5, which n1 leads. */
class SuccessionTest {
    private static final Set<String> ALL = Set.of("n1", "n2", "n3", "n4", "n5");
    private static final RebootPlan PLAN = Succession.withStandbys(
            RebootPlan.of(new RebootOrder(ALL.stream().sorted().toList(), 1, true, ""), "n1", "root", 1), ALL);

    /** A node as release 0.3 has stored it. */
    public record OldNode(
            String name,
            RebootStage stage,
            long sinceMillis,
            long seenMillis,
            String boot,
            NodeAvailability.State before,
            String reasonBefore,
            String detail) {}

    /** A plan as release 0.3 has stored it. */
    public record OldPlan(
            String leader,
            String by,
            long startedMillis,
            long version,
            int atOnce,
            boolean hibernates,
            String reason,
            String stop,
            List<OldNode> nodes,
            List<String> warnings) {}

    @Test
    void standbysAreTheNodesThatRebootLastOrAreDone() {
        assertEquals(List.of("n5", "n4"), PLAN.standbys());
        RebootPlan later = PLAN.with(PLAN.nodes().get(1).in(RebootStage.DONE, 2, ""));
        assertEquals(List.of("n2", "n5"), Succession.withStandbys(later, ALL).standbys());
    }

    @Test
    void secondStandbyWaitsLonger() {
        Set<String> present = Set.of("n2", "n3", "n4", "n5");
        long silence = Succession.SILENCE_MILLIS + 1;
        assertEquals(
                List.of(true, false, true, false),
                List.of(
                        Succession.isDue(PLAN, "n5", silence, present),
                        Succession.isDue(PLAN, "n4", silence, present),
                        Succession.isDue(PLAN, "n4", 2 * silence, present),
                        Succession.isDue(PLAN, "n2", 9 * silence, present)));
    }

    @Test
    void standbyThatIsCutOffDoesNotTakeOver() {
        assertFalse(Succession.isDue(PLAN, "n5", Long.MAX_VALUE, Set.of("n4", "n5")));
    }

    @Test
    void formerLeaderCannotChangeThePlanOfItsSuccessor(@TempDir Path directory) throws IOException {
        PlanStore store = new PlanStore(directory);
        RebootPlan unusedFirst = store.merge(PLAN.with(PLAN.nodes(), List.of("a warning")));
        RebootPlan next = store.merge(Succession.takeOver(PLAN.summary(), "n5", 2));
        RebootPlan stale = PLAN.stopped("n2 has failed")
                .with(PLAN.nodes().get(1).dead(3, ""))
                .with(PLAN.nodes().get(2));

        assertEquals(List.of(next, List.of("a warning")), List.of(store.merge(stale), next.warnings()));
        assertTrue(stale.isSupersededBy(next));
    }

    @Test
    void planOfRelease03OpensAndItsDrainedNodeIsNotTakenForRebooted(@TempDir Path directory) throws IOException {
        OldPlan old = new OldPlan(
                "n1",
                "root",
                1,
                7,
                1,
                true,
                "reboot",
                "",
                List.of(new OldNode("n2", RebootStage.EMPTYING, 0, 0, "", NodeAvailability.State.OPEN, "", "")),
                List.of());
        new RecordFiles<>(Files.createDirectory(directory.resolve("reboot")), ".plan", OldPlan.class, 1)
                .store("latest", old);
        RebootPlan stored = new PlanStore(directory).get().orElseThrow();

        assertEquals(
                stored,
                PackedJson.unpack(PackedJson.pack(old), RebootPlan.class).orElseThrow());
        assertEquals(1, Succession.takeOver(stored, "n3", 2).count(RebootStage.REOPENING));
    }
}
