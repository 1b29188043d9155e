package org.fulcrum.runtime.job.protection;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.fulcrum.runtime.linux.agent.Agent;

/** A Python program that executes one statement after the other. Its statements are files in a control directory. */
final class PythonLoop {
    private static final String LOOP = """
            import itertools, os, sys, time
            control = sys.argv[1]
            sys.path.insert(0, control)
            os.chdir(sys.argv[2])
            for number in itertools.count(1):
                while not os.path.exists(f"{control}/{number}"): time.sleep(0.002)
                try: exec(open(f"{control}/{number}").read()); answer = ""
                except BaseException as error: answer = repr(error)
                os.symlink("=" + answer, f"{control}/{number}.done")
            """;

    final int pid;
    private final Path control;
    private int statements;

    /** Turns an agent of root into the program. */
    PythonLoop(Agent agent, Path control, Path work) throws IOException {
        this.control = control;
        for (String name : List.of("changes.py", "odd_paths.py", "sharing.py")) {
            try (InputStream script = Objects.requireNonNull(PythonLoop.class.getResourceAsStream(name))) {
                Files.copy(script, control.resolve(name));
            }
        }
        pid = agent.localPid();
        agent.become(GuardedProgram.USER);
        agent.execute(List.of("/usr/bin/python3", "-ISB", "-c", LOOP, control.toString(), work.toString()));
        run("import changes; from sharing import *");
    }

    void start(String statement) throws IOException {
        Files.move(
                Files.writeString(control.resolve("next"), statement), control.resolve(Integer.toString(++statements)));
    }

    void run(String statement) throws IOException {
        start(statement);
        Path answer = control.resolve(statements + ".done");
        await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(2))
                .until(() -> Files.isSymbolicLink(answer));
        assertEquals("=", Files.readSymbolicLink(answer).toString(), statement);
    }
}
