package org.fulcrum.views.kit.data;

import static org.fulcrum.runtime.api.reboot.RebootStage.BLOCKED;
import static org.fulcrum.runtime.api.reboot.RebootStage.DONE;
import static org.fulcrum.runtime.api.reboot.RebootStage.EMPTYING;
import static org.fulcrum.runtime.api.reboot.RebootStage.WAITING;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.views.Samples;
import org.fulcrum.views.SlurmSamples;
import org.junit.jupiter.api.Test;

class RebootTimelineTest {
    private static Optional<Long> minutesLeft(SlurmSamples sample) {
        SnapshotIndex cluster = sample.build();
        return RebootTimeline.of(cluster.reboot(), cluster)
                .end()
                .map(end -> Duration.between(Samples.TAKEN_AT, end).toMinutes());
    }

    @Test
    void endIsKnownBeforeTheFirstNodeIsDone() {
        assertEquals(Optional.of(20L), minutesLeft(new SlurmSamples().reboot(1, EMPTYING, WAITING, WAITING, WAITING)));
        assertEquals(Optional.of(10L), minutesLeft(new SlurmSamples().reboot(2, EMPTYING, EMPTYING, WAITING, WAITING)));
    }

    @Test
    void endFollowsThePaceSoFar() {
        assertEquals(Optional.of(20L), minutesLeft(new SlurmSamples().reboot(1, DONE, EMPTYING, WAITING)));
    }

    @Test
    void blockedNodesTakeTheirTurnsAtTheTimeLimitsOfTheirJobs() {
        assertEquals(Optional.of(60L + 20), minutesLeft(new SlurmSamples().blockedReboot()));
    }

    @Test
    void endIsUnknownWhileANodeWaitsForAJobWithoutAKnownEnd() {
        assertEquals(Optional.empty(), minutesLeft(new SlurmSamples().reboot(1, DONE, BLOCKED)));
    }

    @Test
    void silentNodeGetsNoTurnAndItsJobsDoNotDelayTheEnd() {
        SlurmSamples sample = new SlurmSamples()
                .job(1, Optional.of(ObstacleKind.RUNNING_SRUN), "n2")
                .reboot(1, EMPTYING, BLOCKED, WAITING);
        assertEquals(Optional.of(65L), minutesLeft(sample));
        assertEquals(Optional.of(10L), minutesLeft(sample.silentNodeWithOneProtectedJob()));
    }

    @Test
    void nodeThatFallsSilentInItsDrainLosesItsTurn() {
        SlurmSamples sample = new SlurmSamples().reboot(1, WAITING, EMPTYING, WAITING);
        assertEquals(Optional.of(15L), minutesLeft(sample));
        assertEquals(Optional.of(10L), minutesLeft(sample.silentNodeWithOneProtectedJob()));
    }
}
