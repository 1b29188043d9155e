package org.fulcrum.runtime.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.JobDrainPlan;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A job runs on n2 and n4, and hibernates. A job on n1 cannot leave, and a job on n3 migrates. */
class RebootPreviewTest {
    private static final String WIDE = "j-aaaaaaaaaaaa";

    private static JobDrainPlan plan(
            String node, String id, @Nullable String to, Map<String, Long> ends, String... partners) {
        return new JobDrainPlan(
                node,
                List.of(new JobDrainPlan.Step(id, id, "", "ann", "sh", to, 1 << 20, List.of(), 5_000, false, 200)),
                List.of(),
                List.of(),
                ends,
                List.of(partners));
    }

    private static RebootPreview preview(int atOnce, Map<String, Long> ends) {
        return new RebootPreview(
                new RebootOrder(List.of("n1", "n2", "n3", "n4"), atOnce, true, ""),
                List.of(
                        plan("n1", "j-stays", null, ends),
                        plan("n2", WIDE, Job.STORAGE, Map.of(), "n4"),
                        plan("n3", "j-moves", "n2", Map.of()),
                        plan("n4", WIDE + "p1", Job.STORAGE, Map.of(), "n2")),
                Duration.ofSeconds(60),
                Instant.EPOCH);
    }

    private static List<Long> starts(RebootPreview preview) {
        return Stream.of("n1", "n2", "n3", "n4")
                .map(node -> Instant.parse(preview.json(node).get("start").getAsString())
                        .getEpochSecond())
                .toList();
    }

    @Test
    void blockedNodeHasItsTurnAfterItsJobAndPartnersRebootTogether() {
        assertEquals(List.of(135L, 0L, 70L, 195L), starts(preview(1, Map.of("j-stays", 100L))));
        RebootPreview preview = preview(2, Map.of("j-stays", 100L));
        assertEquals(List.of(100L, 0L, 70L, 0L), starts(preview));

        JsonObject second = preview.json("n2");
        assertEquals("{\"" + WIDE + "\":70.0}", second.get("pauseSeconds").toString());
        assertEquals("{\"j-moves\":0.2}", preview.json("n3").get("pauseSeconds").toString());
        assertEquals(2 << 20, second.get("storedBytes").getAsLong());
        assertTrue(preview.finishesUnattended());
    }

    @Test
    void jobWithoutALimitNeedsAPerson() {
        RebootPreview preview = preview(1, Map.of());
        assertFalse(preview.finishesUnattended());
        assertTrue(preview.json("n1").get("end").isJsonNull());
        assertEquals(
                "the reboot cannot finish unattended, because these cannot leave and have no time limit: j-stays on n1",
                preview.lines().getLast());
    }
}
