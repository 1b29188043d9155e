package org.fulcrum.runtime.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.core.balance.Availability;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.linux.proc.ProcStat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobActivityTest {
    @ParameterizedTest
    @CsvSource({
        "100, 0, 10, false, false",
        "2, 98, 10, true, false",
        "100, 0, 20000, false, true",
        "0, 0, 1, false, false"
    })
    void jobNeedsItsHomeIfItForksOrCallsOften(
            long ownTicks, long childTicks, long calls, boolean forks, boolean callsOften) {
        JobActivity activity = new JobActivity();
        for (int second = 0; second < 5; second++) {
            activity.update(
                    Map.of(
                            1,
                            new JobActivity.Sample(
                                    new ProcStat('R', second * ownTicks, second * childTicks, 1, 0, 0),
                                    second * calls)),
                    second * 1_000L);
        }
        assertEquals(List.of(forks, callsOften), List.of(activity.forks(), activity.callsOften()));
    }

    /** A pipeline keeps two processes runnable, but the node lets it use only half a processor. */
    @ParameterizedTest
    @CsvSource({"50, 2, 2", "25, 4, 2", "25, 0.25, 0.25"})
    void demandIsThePartOfTheLoadThatTheJobCauses(long ticksPerSecond, double load, double demand) {
        JobActivity activity = new JobActivity();
        for (long second = 0; second < 3; second++) {
            activity.update(
                    Map.of(1, new JobActivity.Sample(new ProcStat('S', 0, second * ticksPerSecond, 1, 0, 0), 0)),
                    second * 1_000);
        }
        NodeView node = new NodeView("n1", "lab", 0.5, 1, load, 0, 1L << 30, 0, 0, 0, Availability.OPEN);

        assertEquals(demand, activity.demandOn(node), 1e-9);
    }
}
