package org.fulcrum.runtime.slurm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.SlurmQueue;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests who sees which of Slurm's jobs. */
class SlurmFactsTest {
    private static final Visibility OPERATOR = new Visibility(Caller.runtimeOf("n1"), true);
    private static final Caller BOB = new Caller("bob", Role.OWNER, "n1", 6);

    private static SlurmOverview overview(String privateData, Visibility view) {
        SlurmNode node = SlurmNode.parse(
                "NodeName=n1 CPUAlloc=3 CPUTot=4 RealMemory=1024 AllocMem=256 State=MIXED+DRAIN Reason=fan [root@2026-01-01T00:00:00]");
        SlurmQueue queue = new SlurmQueue(
                List.of(
                        new SlurmQueue.Entry("1", "1", 5, "ann", "running", List.of("n1"), 2, 0, "secret"),
                        new SlurmQueue.Entry("2", "2", 6, "bob", "running", List.of("n1"), 1, 100, "own")),
                Map.of(5, 10L, 6, 1L));
        return new SlurmFacts(Instant.EPOCH, SlurmSettings.parse("PrivateData = " + privateData), List.of(node), queue)
                .overview(view, "", "");
    }

    private static List<String> jobs(SlurmOverview overview) {
        return overview.node("n1.example.org").orElseThrow().jobs().stream()
                .map(job -> job.user() + ":" + job.name())
                .toList();
    }

    @Test
    void operatorSeesEverything() {
        SlurmOverview overview = overview("jobs,nodes", OPERATOR);
        SlurmOverview.Node node = overview.node("n1").orElseThrow();

        assertEquals(List.of("ann:secret", "bob:own"), jobs(overview));
        assertEquals(11, overview.waitingJobs());
        assertEquals(new SlurmOverview.Node("mixed+drain", "fan", 4, 3, 1L << 30, 1L << 28, 2, node.jobs()), node);
    }

    @Test
    void viewerSeesNoNamesOfOtherUsersJobs() {
        assertEquals(List.of("ann:", "bob:own"), jobs(overview("none", new Visibility(BOB, true))));
    }

    @ParameterizedTest
    @CsvSource({"'accounts,jobs', true", "none, false"})
    void privateDataOrTheRoleHidesOtherUsersJobs(String privateData, boolean isViewer) {
        SlurmOverview overview = overview(privateData, new Visibility(BOB, isViewer));

        assertEquals(List.of("bob:own"), jobs(overview));
        assertEquals(1, overview.waitingJobs());
    }

    @Test
    void privateDataHidesNodes() {
        assertEquals(Map.of(), overview("nodes", new Visibility(BOB, true)).nodes());
    }
}
