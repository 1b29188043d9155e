package org.fulcrum.runtime.cluster.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.CallTraffic;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.junit.jupiter.api.Test;

class ReportBudgetTest {
    private static final int LIST_SIZE = 2_000;

    private static HomeReport home(int pid, String node) {
        return Reports.home(node, pid)
                .command("ß".repeat(256))
                .homecomingCause(Optional.of("cause"))
                .build();
    }

    private static Activity activity(int id) {
        MoveResult refused = new MoveResult.Refused(List.of(Reason.blocker("code", "t".repeat(500))));
        return new Activity(
                id, new ProcessKey("n1", id), "n1", "n2", MovePhase.DONE, 0, 0, 0, Optional.of(refused), "");
    }

    @Test
    void tooLargeReportIsShortenedAndOmittedProcessesAreCounted() throws Exception {
        NodeReport full = Reports.node("n1")
                .address("10.0.0.1:7801")
                .homes(IntStream.rangeClosed(1, LIST_SIZE)
                        .mapToObj(pid -> home(pid, pid == LIST_SIZE ? "n2" : "n1"))
                        .toList())
                .guests(IntStream.rangeClosed(1, LIST_SIZE)
                        .mapToObj(pid -> new GuestReport(new ProcessKey("n2", pid), 1, 0, 0, 0, 0, 0, CallTraffic.NONE))
                        .toList())
                .activities(IntStream.rangeClosed(1, 64)
                        .mapToObj(ReportBudgetTest::activity)
                        .toList())
                .build();
        NodeReport fitted = ReportBudget.fit(full);
        assertTrue(new WireCodec().encode(fitted).length <= WireCodec.MAX_BYTES);
        assertEquals(2 * LIST_SIZE, fitted.homes().size() + fitted.guests().size() + fitted.unlistedProcesses());
        assertEquals(LIST_SIZE, fitted.homes().getFirst().pid(), "the process that is away comes first");
    }

    @Test
    void smallReportIsNotShortened() {
        NodeReport small = Reports.node("n1")
                .homes(List.of(home(1, "n1")))
                .activities(List.of(activity(1)))
                .build();
        assertEquals(small, ReportBudget.fit(small));
    }
}
