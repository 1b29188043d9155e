package org.fulcrum.runtime.scheduling;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.cluster.message.ControlMessage.VersionedPolicy;
import org.fulcrum.runtime.core.balance.Automation;
import org.fulcrum.runtime.core.balance.Policy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PolicyKeeperTest {
    @TempDir
    private Path directory;

    private PolicyKeeper keeper(String name) {
        return new PolicyKeeper(name, Optional.of(directory.resolve(name)), Policy.NONE);
    }

    @Test
    void changeReachesOtherNodesAndSurvivesRestart() throws Exception {
        PolicyKeeper n1 = keeper("n1");
        PolicyKeeper n2 = keeper("n2");
        assertTrue(n1.versionedPolicy().isEmpty());
        n1.change(Map.of("automation", "manual", "aggressiveness", "5"), "root@n1");
        assertTrue(n2.receive(n1.versionedPolicy().orElseThrow()).isEmpty());
        assertEquals(Automation.MANUAL, n2.parameters().automation());
        assertEquals(n1.snapshot(), n2.snapshot());
        assertEquals("root@n1", n2.snapshot().changedBy());
        assertEquals(n2.snapshot(), keeper("n2").snapshot(), "a new runtime reads the stored policy");
    }

    @Test
    void olderPolicyIsAnsweredWithNewerPolicy() throws Exception {
        PolicyKeeper n1 = keeper("n1");
        PolicyKeeper n2 = keeper("n2");
        n1.change(Map.of("aggressiveness", "2"), "root@n1");
        VersionedPolicy old = n1.versionedPolicy().orElseThrow();
        n1.change(Map.of("aggressiveness", "4"), "root@n1");
        assertTrue(n2.receive(old).isEmpty());
        assertEquals(n1.versionedPolicy(), n1.receive(old), "the answer is the newer policy");
        assertTrue(n2.receive(n1.versionedPolicy().orElseThrow()).isEmpty());
        assertEquals(4, n2.snapshot().aggressiveness());
    }

    @Test
    void allNodesChooseTheSameOfTwoSimultaneousPolicies() throws Exception {
        PolicyKeeper n1 = keeper("n1");
        PolicyKeeper n2 = keeper("n2");
        n1.change(Map.of("aggressiveness", "1"), "root@n1");
        n2.change(Map.of("aggressiveness", "5"), "root@n2");
        VersionedPolicy first = n1.versionedPolicy().orElseThrow();
        n1.receive(n2.versionedPolicy().orElseThrow());
        n2.receive(first);
        assertEquals(n1.snapshot(), n2.snapshot());
        assertEquals(5, n1.snapshot().aggressiveness());
    }

    @Test
    void unreadablePolicyIsIgnored() {
        PolicyKeeper n1 = keeper("n1");
        n1.receive(new VersionedPolicy(7, "n9", "root@n9", 1, "telepathy on\n"));
        assertEquals(0, n1.snapshot().version());
    }

    @Test
    void invalidChangeIsRefused() {
        OperatorException refused = assertThrows(
                OperatorException.class, () -> keeper("n1").change(Map.of("automation", "perhaps"), "root@n1"));
        assertEquals("bad-policy", refused.code());
    }

    @Test
    void damagedFileMeansManual() throws Exception {
        Files.createDirectories(directory.resolve("n1"));
        Files.writeString(directory.resolve("n1/policy.properties"), "version=many\n");
        PolicyKeeper keeper = keeper("n1");
        keeper.setInitial(Policy.NONE);

        assertEquals(
                List.of(0L, "manual"),
                List.of(keeper.snapshot().version(), keeper.snapshot().automation()));
        assertTrue(keeper.snapshot().toString().contains("policy.properties:"));
    }

    @Test
    void changeIsStoredWhenTheDiskAcceptsIt() throws Exception {
        Path obstacle = Files.createDirectories(directory.resolve("n1/policy.properties.new"));
        PolicyKeeper keeper = keeper("n1");
        keeper.changeForbidden("eve", true, "root@n1");
        assertEquals(
                "not-kept",
                assertThrows(OperatorException.class, keeper::requireStored).code());

        Files.delete(obstacle);

        await().atMost(Duration.ofSeconds(20))
                .until(() -> keeper("n1").forbidden().contains("eve"));
        keeper.requireStored();
    }

    @Test
    void resetReturnsToTheConfigurationAsANewVersion() throws Exception {
        PolicyKeeper keeper = new PolicyKeeper("n1", Optional.empty(), Policy.parse("automation partial"));
        keeper.change(Map.of("automation", "full", "forbidden", "n7"), "root");
        PolicySnapshot reset = keeper.change(Map.of(Policy.RESET, "all"), "root");
        assertEquals(
                List.of("partial", 2L, Set.of("n7")), List.of(reset.automation(), reset.version(), keeper.forbidden()));
    }
}
