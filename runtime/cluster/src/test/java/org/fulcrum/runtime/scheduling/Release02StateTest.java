package org.fulcrum.runtime.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.testing.Release02State;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the policy and the availability that release 0.2 has stored. */
class Release02StateTest {
    @Test
    void drainOfJobsContinues(@TempDir Path directory) throws IOException {
        AvailabilityFile file = new AvailabilityFile(Release02State.copy("n1", directory));

        assertEquals(
                List.of(NodeAvailability.State.DRAINING, "new memory"),
                List.of(file.read().state(), file.read().reason()));
        assertEquals(
                Optional.of(new JobDrainOrder(false, Optional.of(Instant.parse("2026-12-29T15:56:41.813Z")), false)),
                file.readJobOrder());
    }

    @Test
    void policyOpens(@TempDir Path directory) throws IOException {
        PolicySnapshot policy =
                new PolicyKeeper("n1", Optional.of(Release02State.copy("n1", directory)), Policy.NONE).snapshot();

        assertEquals(1, policy.version());
        assertEquals(List.of("manual", "root@n1"), List.of(policy.automation(), policy.changedBy()));
    }
}
