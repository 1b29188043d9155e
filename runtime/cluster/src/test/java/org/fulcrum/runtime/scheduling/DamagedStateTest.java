package org.fulcrum.runtime.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.input.Damage;

/** Feeds the readers of the stored policy and availability with damaged and oversized input. */
class DamagedStateTest {

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void policy(@ForAll long seed) throws Exception {
        Damage.ofFile(
                "policy.properties",
                "version=3\nnode=n1\nby=root@n1\nsinceMillis=5\npolicy=automation partial\\nmargin 0.2\\n\n",
                seed,
                Damage.Never.class,
                file -> {
                    PolicySnapshot policy =
                            new PolicyKeeper("n1", Optional.of(file.resolveSibling("")), Policy.NONE).snapshot();
                    if (policy.version() == 0 && policy.changedBy().startsWith("of ")) {
                        assertEquals("manual", policy.automation());
                        Damage.assertClear(policy.changedBy());
                    }
                });
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void availability(@ForAll long seed) throws Exception {
        Damage.ofFile(
                "standing.properties",
                "state=DRAINED\nreason=fan\nby=root\nsince=2026-03-01T12\\:00\\:00Z\njobs=yes\ndeadline=2026-03-01T13\\:00\\:00Z\n",
                seed,
                Damage.Never.class,
                file -> {
                    AvailabilityFile stored = new AvailabilityFile(file.resolveSibling(""));
                    stored.readJobOrder();
                    NodeAvailability availability = stored.read();
                    assertFalse(availability.isOpen());
                    if (availability.orderedBy().equals("itself")) {
                        Damage.assertClear(availability.reason());
                    }
                });
    }
}
