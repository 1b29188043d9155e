package org.fulcrum.install;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.fulcrum.lab.Lab;

/** A program that repeats each line of its input. */
record Echo(Process process, String pid) {
    /** The command that starts the program. */
    static final String COMMAND = "sh -c 'echo $$; exec cat'";

    static Echo of(Process process) throws IOException {
        Echo echo = new Echo(process, process.inputReader().readLine());
        echo.assertAnswers();
        return echo;
    }

    void assertAnswers() throws IOException {
        process.outputWriter().write("hello\n");
        process.outputWriter().flush();
        assertEquals("hello", process.inputReader().readLine());
    }

    void assertEndsNormally() throws IOException {
        assertAnswers();
        Lab.awaitResult(process, Machine.TIMEOUT).requireSuccess();
    }
}
