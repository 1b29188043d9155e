package org.fulcrum.views.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.Map;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.NodeBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedOperator;
import org.fulcrum.views.policy.PolicyModel.Outcome;
import org.junit.jupiter.api.Test;

class PolicyModelTest {
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");

    private final ScriptedOperator operator = new ScriptedOperator();
    private final PolicyModel model = new PolicyModel(ZoneOffset.UTC);
    private final PolicyController controller = new PolicyController(operator, model, Runnable::run);

    private void applySnapshot(PolicySnapshot policy) {
        model.apply(new ClusterBuilder().policy(policy).index());
    }

    @Test
    void theModelShowsWhoChangedThePolicyAndWhen() {
        applySnapshot(Samples.policy("full", 0));
        assertTrue(model.lastChange().startsWith("The policy has never been changed"), model.lastChange());
        applySnapshot(Samples.policy("manual", 4));
        assertEquals("Last changed by root@n3 at 2026-11-22 12:00:00 UTC (version 4).", model.lastChange());
        assertEquals("manual", model.value(PolicyChoice.AUTOMATION));
        assertEquals("3", model.value(PolicyChoice.AGGRESSIVENESS));
    }

    @Test
    void withoutASetAutomationTheLevelOfTheNodesIsShown() {
        model.apply(new ClusterBuilder()
                .nodes(new NodeBuilder("n1").automation("partial").build())
                .policy(new PolicySnapshot("full", 5, Map.of("aggressiveness", "5"), 1, "root@n1", NOON))
                .index());
        assertEquals("partial", model.value(PolicyChoice.AUTOMATION));
        assertEquals(
                "Automation is partial on 1 of 1 node, from the configuration of each node.",
                model.reportedAutomation());
    }

    @Test
    void anOlderSnapshotDoesNotHideAConfirmedChange() {
        applySnapshot(Samples.policy("full", 2));
        controller.change(PolicyChoice.AUTOMATION, "manual");
        assertEquals(
                Map.of("automation", "manual"),
                operator.policyRequests.getFirst().changes());

        assertEquals("full", model.value(PolicyChoice.AUTOMATION), "the old value is shown until the answer arrives");
        operator.policyRequests.getFirst().answer().complete(Samples.policy("manual", 3));
        applySnapshot(Samples.policy("full", 2));
        assertEquals("manual", model.value(PolicyChoice.AUTOMATION));
        assertEquals("Changed for all nodes: automation manual.", model.statusText());
    }

    @Test
    void aRefusedChangeLeavesThePolicyUnchanged() {
        applySnapshot(Samples.policy("full", 2));
        controller.change(PolicyChoice.AGGRESSIVENESS, "5");
        operator.policyRequests
                .getFirst()
                .answer()
                .completeExceptionally(new OperatorException("not-root", "only root may"));
        assertEquals(Outcome.REFUSED, model.outcome());
        assertEquals("Not changed: aggressiveness 5. only root may", model.statusText());
        assertEquals("3", model.value(PolicyChoice.AGGRESSIVENESS));
    }

    @Test
    void theCurrentValueAndASecondPendingChangeAreNotSent() {
        applySnapshot(Samples.policy("manual", 2));
        controller.change(PolicyChoice.AUTOMATION, "manual");
        assertTrue(operator.policyRequests.isEmpty());
        controller.change(PolicyChoice.AUTOMATION, "full");
        controller.change(PolicyChoice.AUTOMATION, "partial");
        assertEquals(1, operator.policyRequests.size());
    }

    @Test
    void aDefaultValueCanBeSetExplicitly() {
        applySnapshot(Samples.policy("full", 0));
        controller.change(PolicyChoice.AUTOMATION, "full");
        assertEquals(1, operator.policyRequests.size(), "nodes may be configured with other values");
    }

    @Test
    void aChangeByAnotherUserIsShownAutomatically() {
        applySnapshot(Samples.policy("full", 2));
        applySnapshot(Samples.policy("manual", 3));
        assertEquals("manual", model.value(PolicyChoice.AUTOMATION));
    }

    @Test
    void individualSettingsOmitThoseThatTheScreenChanges() {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("automation", "full");
        settings.put("aggressiveness", "2");
        settings.put("memoryThreshold", "0.8");
        settings.put("detached", "b");
        applySnapshot(new PolicySnapshot("full", 2, settings, 5, "root@n1", NOON));
        assertEquals(Map.of("detached", "b"), model.individualSettings());
    }
}
