package org.fulcrum.runtime.slurm.requeue.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.Verdict;
import org.junit.jupiter.api.Test;

class HandoverTimesTest {
    private static final Verdict OF_PROCESSES = Verdict.of(List.of(), 0, 100).withTotalMillis(200);

    private final HandoverTimes times = new HandoverTimes();

    private List<Double> estimate(HandoverTimes.Route route) {
        Verdict verdict = times.addTo(OF_PROCESSES, route);
        return List.of(verdict.estimatedTotalMillis(), verdict.estimatedPauseMillis());
    }

    @Test
    void estimateFollowsTheHandoversOfItsRoute() {
        List<Double> direct = estimate(HandoverTimes.Route.DIRECT);
        times.learn(OF_PROCESSES, HandoverTimes.Route.THROUGH_STORAGE, new MoveCost("n1", "n2", 0, 20_200, 10_100));
        assertEquals(List.of(20_200.0, 10_100.0), estimate(HandoverTimes.Route.THROUGH_STORAGE));

        times.learn(OF_PROCESSES, HandoverTimes.Route.THROUGH_STORAGE, new MoveCost("n1", "n2", 0, 10_200, 50));
        assertEquals(List.of(15_200.0, 5_100.0), estimate(HandoverTimes.Route.THROUGH_STORAGE));
        assertEquals(direct, estimate(HandoverTimes.Route.DIRECT));
    }
}
