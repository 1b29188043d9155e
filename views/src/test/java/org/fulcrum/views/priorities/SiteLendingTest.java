package org.fulcrum.views.priorities;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Samples;
import org.junit.jupiter.api.Test;

class SiteLendingTest {
    private final SiteLending lending = new SiteLending();

    private SiteLending.Loan lent(ClusterBuilder cluster) {
        lending.apply(cluster.index());
        return lending.partners(cluster.index()).getFirst().lent();
    }

    private static ClusterBuilder sites(int guestsThere) {
        return Samples.twoSites(Samples.site("b", true, 0, guestsThere), 0);
    }

    private static Activity push(Optional<MoveResult> result) {
        return new Activity(
                1,
                new ProcessKey("n1", 7),
                "n3",
                "n1",
                MovePhase.STREAM,
                0,
                0,
                0,
                result,
                ReasonMarks.OF_PRIORITY + ": n3 was busy");
    }

    @Test
    void guestIsShownWhileItIsPushedOutAndForTenMinutesAfterwards() {
        SiteLending.Loan during =
                lent(sites(1).processes(Samples.working("n1", 7, "n3", 150, 0)).activities(push(Optional.empty())));
        assertEquals("b lends 1.5 CPUs to 1 guest of a", during.describe());
        assertEquals("b is pushing out 1 guest", during.describePushes());

        lent(sites(0).activities(push(Optional.of(Samples.moved("n3", "n1")))));
        assertEquals(
                "b has pushed out 1 guest in the last 10 min",
                lent(sites(0).after(590)).describePushes());
        assertEquals("", lent(sites(0).after(610)).describePushes());
    }
}
