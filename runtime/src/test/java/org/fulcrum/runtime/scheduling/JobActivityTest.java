package org.fulcrum.runtime.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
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
            activity.update(Map.of(
                    1,
                    new JobActivity.Sample(
                            new ProcStat('R', second * ownTicks, second * childTicks, 1, 0, 0), second * calls)));
        }
        assertEquals(List.of(forks, callsOften), List.of(activity.forks(), activity.callsOften()));
    }
}
