package org.fulcrum.chaos;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.fulcrum.lab.Lab;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lets the nodes of protected jobs fail at random, like {@code ./fulcrum lab chaos --crashes}. */
@SecondTier
@Tag("lab")
@Tag("chaos")
@Tag("runtime.job")
class ProtectedChaosTest {
    @ParameterizedTest
    @ValueSource(strings = {"--crashes 12", "--crashes 8 --parts"})
    void jobsRunOnceAndHaveTheFilesOfAnUndisturbedRun(String arguments) throws InterruptedException {
        ChaosOptions options = ChaosOptions.parse(
                (arguments + " --seed " + (Math.floorMod(TestRun.seed(), 1 << 20) + 1)).split(" ", -1));
        try (Lab lab = Lab.upWithArguments("t-crashes", options.labArguments().toArray(String[]::new))) {
            Tally tally = new ProtectedChaos(lab, options).runAll();
            assertTrue(tally.isSuccess(false) && tally.restarts() > 0, tally.table(options));
        }
    }
}
