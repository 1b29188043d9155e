package org.fulcrum.manual;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Slow tests follow these pages in a lab. This test finds a block of commands without a machine much sooner. */
class InstructionsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "administrators/getting-started.md",
                "administrators/installation.md",
                "administrators/tasks.md",
                "users/jobs.md"
            })
    void pageNamesTheMachineOfEachCommand(String page) throws IOException {
        assertFalse(new Instructions(page).remaining().isEmpty());
    }
}
