package org.fulcrum.runtime.core.residency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.core.residency.PauseState.Stage;
import org.junit.jupiter.api.Test;

class PauseStateTest {
    private static final LockRelease MIGRATION = new LockRelease(1, "m", "n1", "n2");
    private static final LockRelease HIBERNATION = new LockRelease(1, "h", "n1", "");

    private static PauseState at(Stage stage, boolean isHibernation) {
        return new PauseState(stage, isHibernation, List.of());
    }

    @Test
    void runningPartPromisesNothing() {
        assertEquals(Optional.empty(), PauseState.RUNNING.promising(MIGRATION, 0));
        assertEquals(Optional.empty(), at(Stage.RUNNING, true).promising(HIBERNATION, 0));
    }

    @Test
    void promiseToAMigrationDelaysTheResumeAndTheOwnMove() {
        PauseState paused = at(Stage.FROZEN, true).promising(MIGRATION, 0).orElseThrow();
        for (Stage next : List.of(Stage.RUNNING, Stage.ASKING, Stage.COMMITTING)) {
            assertTrue(paused.entering(next).isEmpty(), next::name);
            assertTrue(paused.without(MIGRATION).entering(next).isPresent(), next::name);
        }
        assertTrue(at(Stage.COMMITTING, true).promising(MIGRATION, 2).isEmpty());
    }

    @Test
    void promiseToAHibernationDelaysOnlyTheResume() {
        for (Stage stage : List.of(Stage.FROZEN, Stage.ASKING, Stage.COMMITTING)) {
            PauseState paused = at(stage, true).promising(HIBERNATION, 0).orElseThrow();

            assertTrue(paused.entering(Stage.COMMITTING).isPresent());
            assertTrue(paused.entering(Stage.RUNNING).isEmpty());
            assertTrue(at(stage, false).promising(HIBERNATION, 2).isEmpty());
        }
    }

    @Test
    void lowerPositionMigratesFirstIfTwoPartsAskEachOther() {
        assertTrue(at(Stage.ASKING, false).promising(MIGRATION, 2).isPresent());
        assertTrue(at(Stage.ASKING, false).promising(MIGRATION, 0).isEmpty());
    }

    @Test
    void migrationHasNotEndedWhileNoCopyHasTheLocks() {
        Optional<JobHandover> silent = Optional.empty();
        Optional<JobHandover> prepared = Optional.of(JobHandover.PREPARED);

        assertFalse(LockRelease.hasEnded(silent, silent));
        assertFalse(LockRelease.hasEnded(Optional.of(JobHandover.FROZEN), prepared));
        assertFalse(LockRelease.hasEnded(Optional.of(JobHandover.LEFT), prepared));
        assertFalse(LockRelease.hasEnded(Optional.of(JobHandover.HANDED_OVER), Optional.of(JobHandover.DISCARDED)));
        assertTrue(LockRelease.hasEnded(silent, Optional.of(JobHandover.RUNNING)));
        assertTrue(LockRelease.hasEnded(Optional.of(JobHandover.KEPT), silent));
    }
}
